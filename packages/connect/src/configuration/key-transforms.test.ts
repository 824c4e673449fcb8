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

function routed(settings: Record<string, string>, isSink = true, nextType?: string) {
  const texts = Object.fromEntries(Object.entries(settings).map(([name, each]) => [`transforms.a.${name}`, each]));
  if (nextType) texts["transforms.b.type"] = nextType;
  const transforms = nextType ? ["a", "b"] : ["a"];
  const chain = createTransformChain({ transforms, predicates: [] }, { written: texts, texts }, Date.now);
  const offset = isSink ? 0 : undefined;
  const numbers = { zero: 0, integer: 7, fraction: 0.1 };
  const after = {
    plain: "a",
    wrapped: { value: "a" },
    empty: "",
    unset: null,
    time: "2024-01-02T00:00:00Z",
    ...numbers,
  };
  const unset = { field: "unset", type: "string", optional: true, default: "eu" } as const;
  const schema = { type: "struct", fields: [{ field: "after", type: "struct", fields: [unset] }] } as const;
  const value = { schema, value: { op: "c", source: {}, after } };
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

test("route.by.field is named if its value is empty, a fraction, or a null that gets its default", () => {
  const by = (field: string) => ({ type: "unwrap", "route.by.field": field });
  for (const field of ["empty", "zero", "fraction"]) assert.equal(routed(by(field)).cause, "unwrap", field);
  for (const field of ["integer", "unset", "missing"]) assert.equal(routed(by(field)).cause, undefined, field);
  assert.deepEqual(routed({ ...by("unset"), "replace.null.with.default": "true" }), { topic: "eu", cause: "unwrap" });
});

test("TimestampRouter is named only if its format had another meaning in the first release", () => {
  const by = (format: string) => routed({ type: "TimestampRouter", "timestamp.format": format });
  for (const format of ["u-MM", "F", "ss.S", "SSSS", "yyyy[MM]"])
    assert.equal(by(format).cause, "TimestampRouter", format);
  for (const format of ["yyyyMMdd", "uuuu", "ssSSS", "'Fu'yy"]) assert.equal(by(format).cause, undefined, format);
  assert.deepEqual(by("yyyy'q'Q"), { topic: "users-1970q1", cause: undefined });
});

test("outbox is named if TimestampRouter gets its time from a text", () => {
  const by = (column: string) => ({
    ...{ type: "outbox", "route.by.field": "plain", "table.field.event.timestamp": column },
    ...Object.fromEntries(["id", "key", "payload"].map((each) => [`table.field.event.${each}`, "plain"])),
  });
  assert.equal(routed(by("time"), false, "TimestampRouter").cause, "outbox");
  assert.equal(routed(by("integer"), false, "TimestampRouter").cause, undefined);
  assert.equal(routed(by("time"), false).cause, undefined);
});
