/** The checks of keys must not change what transforms write. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { customTransformPlugin, transform } from "../transforms/custom-transform.ts";
import { builtInTransforms } from "../transforms/index.ts";
import { createTransformChain } from "./transform-chain.ts";

test("a custom transform is called once for a record whose key is checked", () => {
  let calls = 0;
  const counting = transform((record) => ({ ...record, key: { value: { id: ++calls } } }));
  const plugins = [...builtInTransforms, customTransformPlugin("count", counting)];
  const texts = { "transforms.a.type": "Cast", "transforms.a.spec": "id:int32", "transforms.b.type": "count" };
  const requested = { transforms: ["a", "b"], predicates: [] };
  const chain = createTransformChain(requested, { written: texts, texts }, Date.now, plugins);
  const data = { value: { id: 7 } };
  const record = { topic: "users", partition: 0, offset: 0, timestampMs: 0, headers: [], key: data, value: data };
  assert.equal(chain.keyConversion(record, chain.apply(record)!.key), undefined);
  assert.deepEqual(chain.keySteps(record), [["count", []]]);
  assert.equal(calls, 1);
});
