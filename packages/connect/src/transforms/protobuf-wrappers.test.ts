/** Transforms on fields in Protobuf's wrappers, which Confluent's converter writes with `wrapper.for.nullables`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createTransformChain } from "../configuration/transform-chain.ts";
import type { Data, Schema } from "../connector/index.ts";
import { registryTypeToConnectSchema } from "../converters/registry/registry-types.ts";
import type { ReportProblem } from "./transform.ts";

const wrapped = (value: string | number | null): Data => ({
  schema: registryTypeToConnectSchema({ kind: typeof value === "number" ? "int64" : "string", encoding: "wrapper" }),
  value: value === null ? null : { value },
});

function struct(given: Record<string, Data>): Data {
  const entries = Object.entries(given);
  const fields = entries.map(([field, { schema }]) => ({ ...(schema as Schema), field }));
  const value = Object.fromEntries(entries.map(([name, each]) => [name, each.value]));
  return { schema: { type: "struct", fields }, value };
}

const text = (value: string): Data => ({ schema: { type: "string" }, value });
const insertOf = (after: Data): Data => struct({ op: text("c"), source: struct({}), after, ts_ms: wrapped(99) });
const row = struct({ name: wrapped("a"), count: wrapped(7), note: wrapped(null) });

function transformed(settings: Record<string, string>, value: Data, report?: ReportProblem) {
  const texts = Object.fromEntries(Object.entries(settings).map(([name, each]) => [`transforms.it.${name}`, each]));
  const chain = createTransformChain({ transforms: ["it"], predicates: [] }, { written: texts, texts }, Date.now);
  const position = { topic: "orders", partition: 0, offset: 0, timestampMs: 0 };
  const record = chain.apply({ ...position, key: { value: null }, value, headers: [] }, report);
  assert(record !== undefined);
  return record;
}

test("the unwrap transform routes by the value in a wrapper", () => {
  const topicBy = (field: string) => transformed({ type: "unwrap", "route.by.field": field }, insertOf(row)).topic;
  assert.deepEqual(["name", "count", "note"].map(topicBy), ["a", "7", "orders"]);
});

test("the outbox transform reads the topic, the partition, the time and the payload from wrappers", () => {
  const columns = { id: wrapped(2), aggregatetype: wrapped("order"), aggregateid: text("7") };
  const routed = (settings: Record<string, string>, payload = '{"a":1}') =>
    transformed({ type: "outbox", ...settings }, insertOf(struct({ ...columns, payload: wrapped(payload) })));
  const { topic, partition, timestampMs, value } = routed({ "table.fields.additional.placement": "id:partition" });
  assert.deepEqual([topic, partition, timestampMs, value.value], ["outbox.event.order", 2, 99, { value: '{"a":1}' }]);
  assert.equal(routed({ "table.field.event.timestamp": "id" }).timestampMs, 2);
  assert.deepEqual(routed({ "table.expand.json.payload": "true" }).value.value, { a: 1 });
  assert.equal(routed({ "route.tombstone.on.empty.payload": "true" }, "").value.value, null);
});

test("Cast and TimestampConverter convert the value in a wrapper, but not that of another struct", () => {
  const cast = { type: "Cast", spec: "name:string,count:int32,note:string" };
  assert.deepEqual(transformed(cast, row).value.value, { name: "a", count: 7, note: null });
  const nested = struct({ name: struct({ value: text("a") }) });
  assert.deepEqual(transformed(cast, nested).value.value, { name: '{"value":"a"}' });
  assert.equal(transformed({ type: "TimestampConverter", "target.type": "Timestamp" }, wrapped(7)).value.value, 7);
});

test("MaskField puts its replacement into a wrapper, and reports an envelope whose op is in one", () => {
  const mask = { type: "MaskField", fields: "name,count,note", replacement: "5" };
  assert.deepEqual(transformed(mask, row).value.value, { name: { value: "5" }, count: { value: 5 }, note: null });
  const event = struct({ op: wrapped("c"), source: struct({ connector: text("mongodb") }), after: wrapped("{}") });
  const problems: string[] = [];
  transformed(mask, event, (problem) => problems.push(problem));
  assert.match(problems.join(), /has not masked/);
});

test("the unwrap transform makes a tombstone of a deletion that has an empty text in place of null", () => {
  const deletion = struct({ op: text("d"), source: struct({}), before: text(""), after: text("") });
  assert.equal(transformed({ type: "unwrap" }, deletion).value.value, null);
});
