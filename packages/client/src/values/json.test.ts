/** The values that the JSON type refuses. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json } from "./json.ts";

test("json() refuses a collection or a Promise that would be written as an empty object", () => {
  for (const a of [new Set([1]), new Map([["b", 1]]), [1].values(), new ArrayBuffer(1), Promise.resolve(1)])
    assert.throws(() => json().encode({ a }), /a is an object of the class \w+, which cannot be represented in JSON/);
  assert.equal(json().encode([{}, new Map(), new (class {})(), "{}"]), '[{},{},{},"{}"]');
  assert.equal(json().encode([new Headers(), new FormData()]), "[{},{}]");
});

test("json() reads a name with an escape correctly after an object whose name has a backslash there", () => {
  const objects = ["C:\\\\", "C:\\a", "C:\na"].map((name) => ({ id: ['":', null], [name]: { 1: [name] } }));
  assert.deepEqual(
    objects.map((each) => json().decode(Buffer.from(JSON.stringify(each)))),
    objects,
  );
});
