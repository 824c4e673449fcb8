/** The transform `outbox` with the forms that columns have in Samsa's sources and in Debezium's. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createTransformChain } from "../configuration/transform-chain.ts";
import type { Data, Schema } from "../connector/index.ts";
import { JsonConverter } from "../converters/json-converter.ts";
import type { ConnectRecord, ReportProblem } from "./transform.ts";

const text = (value: string | null): Data => ({ schema: { type: "string", optional: true }, value });
const event = { id: text("1"), aggregatetype: text("order"), aggregateid: text("7"), payload: text('{"total":5}') };

function routed(
  settings: Record<string, string>,
  columns: Record<string, Data>,
  op = "c",
  report?: ReportProblem,
): ConnectRecord | undefined {
  const given = Object.entries({ type: "outbox", ...settings });
  const texts = Object.fromEntries(given.map(([name, value]) => [`transforms.it.${name}`, value]));
  const chain = createTransformChain({ transforms: ["it"], predicates: [] }, { written: texts, texts }, Date.now);
  assert.deepEqual(chain.errors, []);
  const row = Object.entries({ ...event, ...columns });
  const fields = row.map(([field, { schema }]) => ({ ...(schema as Schema), field }));
  const after = op === "t" ? null : Object.fromEntries(row.map(([name, { value }]) => [name, value]));
  const schema: Schema = { type: "struct", fields: [{ type: "struct", fields, field: "after" }] };
  const value = { schema, value: { op, source: {}, after, ts_ms: 99 } };
  const position = { topic: "shop.outbox", partition: undefined, offset: undefined, timestampMs: undefined };
  return chain.apply({ ...position, key: { value: null }, value, headers: [] }, report);
}

test("the outbox transform takes the record's timestamp from a column in each time mode, and rejects other values", () => {
  const timestampOf = (at: Data) => routed({ "table.field.event.timestamp": "at" }, { at })?.timestampMs;
  const counted = (name: string, value: unknown): Data => ({ schema: { type: "int64", name }, value });
  const timeMs = 1_700_000_000_999;
  assert.equal(timestampOf(text("2023-11-14T22:13:20.999999Z")), timeMs);
  assert.equal(timestampOf(text("2023-11-14T23:13:20.999+01:00")), timeMs);
  assert.equal(timestampOf(counted("io.debezium.time.Timestamp", timeMs)), timeMs);
  assert.equal(timestampOf(counted("io.debezium.time.MicroTimestamp", 1_700_000_000_999_999)), timeMs);
  assert.equal(timestampOf(counted("io.debezium.time.NanoTimestamp", 1_700_000_000_999_999_999n)), timeMs);
  assert.equal(timestampOf(counted("io.debezium.time.MicroTimestamp", -1500)), -2);
  assert.equal(timestampOf(text(null)), 99);
  assert.throws(() => timestampOf(text("infinity")), /column at .* infinity/);
  assert.throws(() => routed({ "table.field.event.timestamp": "when" }, {}), /no column when/);
});

test("the outbox transform sets no partition if the partition column is null, so the key decides it", () => {
  const partitionOf = (value: number | null) =>
    routed({ "table.fields.additional.placement": "part:partition" }, { part: { schema: { type: "int32" }, value } });
  assert.deepEqual([partitionOf(2)?.partition, partitionOf(null)?.partition], [2, undefined]);
});

test("the outbox transform rejects a row whose routing column is null", () => {
  assert.equal(routed({}, {})?.topic, "outbox.event.order");
  assert.throws(() => routed({}, { aggregatetype: text(null) }), /aggregatetype .* null/);
});

test("the outbox transform drops a truncate record", () => {
  assert.equal(routed({}, {}, "t"), undefined);
});

test("the outbox transform writes an expanded JSON payload inside an envelope as an object, not as a string", () => {
  const settings = { "table.expand.json.payload": "true", "table.fields.additional.placement": "price:envelope" };
  const schema: Schema = { type: "bytes", name: "org.apache.kafka.connect.data.Decimal", parameters: { scale: "2" } };
  const record = routed(settings, { price: { schema, value: "12.30" } });
  assert(record !== undefined);
  const converter = new JsonConverter({ hasSchemas: true, decimals: "NUMERIC", replacesNull: false });
  const expected = '{"schema":null,"payload":{"payload":{"total":5},"price":12.30}}';
  assert.equal(String(converter.toBytes(record.topic, record.value)), expected);
});

test("the outbox transform reports an update that it skips", () => {
  const problems: string[] = [];
  assert.equal(
    routed({}, {}, "u", (problem) => problems.push(problem)),
    undefined,
  );
  assert.match(problems.join(), /skipped an update/);
});

test("the outbox transform rejects a partition that is not a whole number, and two envelope fields with one name", () => {
  const placed = (placement: string, part: string) => () =>
    routed({ "table.fields.additional.placement": placement }, { part: text(part) });
  for (const part of ["", "eu", "1.5"]) assert.throws(placed("part:partition", part), /not a partition/);
  assert.throws(placed("part:envelope:payload", "1"), /name of its own/);
});
