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

test("json(schema) reads the dates that it has written, and leaves strings that the schema accepts", () => {
  const at = new Date(1_700_000_000_000);
  const order = { at, text: at.toISOString(), list: [at, null], union: { sent: at } };
  const validate = (given: unknown) => {
    const value = given as typeof order;
    // Only the first issue is reported, and that of the union at its object.
    const dates = [
      [value.at, ["at"]],
      [value.list[0], [{ key: "list" }, 0]],
      [value.union.sent, ["union"]],
    ] as const;
    const path = dates.find(([date]) => typeof date === "string")?.[1];
    return path === undefined ? { value } : { issues: [{ message: "expected a date", path }] };
  };
  const type = json({ "~standard": { validate } });
  assert.deepEqual(type.decode(Buffer.from(type.encode(order))), order);
  assert.throws(() => type.decode(Buffer.from(JSON.stringify({ ...order, at: "today" }))), /at: expected a date/);
});

test("json(schema) writes the schema's output only if `write` says so", () => {
  const schema = { "~standard": { validate: () => ({ value: { id: 1 } as object }) } };
  assert.equal(json(schema).encode({ secret: 2 }), '{"secret":2}');
  assert.equal(json(schema, { write: "output" }).encode({ secret: 2 }), '{"id":1}');
});
