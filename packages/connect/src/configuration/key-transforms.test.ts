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

function routed(settings: Record<string, string>, isSink = true) {
  const texts = Object.fromEntries(Object.entries(settings).map(([name, each]) => [`transforms.a.${name}`, each]));
  const chain = createTransformChain({ transforms: ["a"], predicates: [] }, { written: texts, texts }, Date.now);
  const offset = isSink ? 0 : undefined;
  const value = { value: { op: "c", source: {}, after: { plain: "a", wrapped: { value: "a" } } } };
  const record = { topic: "users", partition: 0, offset, timestampMs: 0, headers: [], key: { value: {} }, value };
  const { topic, key } = chain.apply(record)!;
  return { topic, cause: chain.keyConversion(record, key) };
}

const router = { type: "RegexRouter", regex: "(?<name>.*)s" };

test("a router is named if the first release gave a sink's record another topic, or any record another key", () => {
  for (const replacement of [`\${name}`, "$0", "a\\.$1"]) {
    assert.equal(routed({ ...router, replacement }).cause, "RegexRouter");
    assert.equal(routed({ ...router, replacement }, false).cause, undefined);
  }
  assert.equal(routed({ type: "unwrap", "route.by.field": "wrapped" }).cause, "unwrap");
  assert.equal(routed({ type: "unwrap", "route.by.field": "plain" }).cause, undefined);
  const route = { type: "route", "topic.regex": ".*", "topic.replacement": "all", "key.field.regex": ".*" };
  assert.equal(routed({ ...route, "key.field.replacement": "$0" }, false).cause, "route");
});

test("a replacement in the syntax of the first release gives the same topic, and is not named", () => {
  assert.deepEqual(routed({ ...router, replacement: "$1.$<name>.$&$$" }), {
    topic: "user.user.users$",
    cause: undefined,
  });
});
