/** Headers as an object. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { headersByName, toHeaderList } from "./repeated-headers.ts";

test("headers with the names of inherited properties become own properties, also when repeated", () => {
  const names = ["a", "__proto__", "toString", "__proto__"];
  const list = names.map((key, index) => ({ key, value: Buffer.of(index) }));
  const byName = headersByName(list);
  assert.equal(Object.getPrototypeOf(byName), Object.prototype);
  assert.deepEqual(Object.values(byName), [Buffer.of(0), Buffer.of(3), Buffer.of(2)]);
  assert.deepEqual(toHeaderList(byName), list);
});
