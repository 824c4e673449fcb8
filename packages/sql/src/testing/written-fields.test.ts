/** Rows that are written with a producer's schema, whose fields differ from the columns. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { SchemaType } from "@samsa/registry/schemas";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, registerTestSerializer } from "./schema-records.ts";

async function openCopy(context: TestContext, column: string, type: SchemaType, schema: string | object) {
  const service = openTestService();
  context.after(() => service.close());
  const serialize = await registerTestSerializer(service, "copy-value", type, schema);
  await executeStatements(
    service,
    `CREATE STREAM t (v ${column}) WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'JSON');
    CREATE STREAM copy (v ${column}) WITH (KAFKA_TOPIC = 'copy', VALUE_FORMAT = '${type === "JSON" ? "JSON_SR" : type}');
    INSERT INTO copy SELECT * FROM t;`,
  );
  /** Asserts the plain value that is written for the JSON, and returns the reports. */
  return (json: string, expected: object | undefined): string => {
    const count = service.records("copy").length;
    service.write("t", { key: null, value: Buffer.from(`{"v":${json}}`), timestamp: 0 });
    const written = service.records("copy")[count]?.value;
    assert.deepEqual(written && Buffer.from(written), expected && serialize(expected));
    const reasons = service.problems.splice(0).map(({ reason }) => reason);
    return reasons.join();
  };
}

test("a nullable Avro field without a column gets its default, and a NULL column stays null", async (context) => {
  const fields = [
    { name: "v", type: ["int", "null"], default: 2 },
    { name: "currency", type: ["string", "null"], default: "EUR" },
    { name: "note", type: ["null", "string"] },
  ];
  const assertCopy = await openCopy(context, "INT", "AVRO", { type: "record", name: "R", fields });
  assert.equal(assertCopy("null", { v: null, currency: "EUR", note: null }), "");
});

test("a nullable property of a JSON Schema without a column is omitted", async (context) => {
  const type = ["string", "null"];
  const properties = { v: { type }, currency: { type, default: "EUR" }, size: { type, enum: ["S"] } };
  const assertCopy = await openCopy(context, "VARCHAR", "JSON", { type: "object", properties });
  assert.equal(assertCopy("null", { v: null }), "");
});

for (const [column, type, schema, json] of [
  ["DOUBLE", "AVRO", avroRecordSchema({ v: ["null", "float"] }), "@"],
  ["DECIMAL(38, 18)", "AVRO", avroRecordSchema({ v: "double" }), "@"],
  ["MAP<VARCHAR, DOUBLE>", "AVRO", avroRecordSchema({ v: { type: "map", values: "float" } }), '{"a":@}'],
  ["ARRAY<DECIMAL(38, 18)>", "PROTOBUF", 'syntax = "proto3"; message M { repeated float v = 1; }', "[@]"],
] as const)
  test(`${column} with more digits than its float in ${type} is rounded and reported`, async (context) => {
    const assertCopy = await openCopy(context, column, type, schema);
    const reportsOf = (text: string) => assertCopy(text, { v: JSON.parse(text) });
    assert.equal(reportsOf(json.replace("@", "19.99")), "");
    assert.match(reportsOf(json.replace("@", "0.333333333333333333")), /^V.* 0\.3{16,} is rounded/);
  });

test("a DOUBLE beyond the range of its float is skipped and reported", async (context) => {
  const assertCopy = await openCopy(context, "DOUBLE", "AVRO", avroRecordSchema({ v: "float" }));
  const reports = assertCopy("1e300", undefined);
  assert.match(reports, /1e\+300/);
  assert.doesNotMatch(reports, /rounded/);
});

test("a DOUBLE for a union of float and double is not rounded", async (context) => {
  const assertCopy = await openCopy(context, "DOUBLE", "AVRO", avroRecordSchema({ v: ["float", "double"] }));
  assert.equal(assertCopy(String(1 / 3), { v: { double: 1 / 3 } }), "");
});

test("a DECIMAL beyond 64 bits is written to a JSON integer, unless that is Connect's int64", async (context) => {
  const open = (keywords: object) =>
    openCopy(context, "DECIMAL(22, 2)", "JSON", { properties: { v: { type: "integer", ...keywords } } });
  const v = 2n ** 64n - 1n;
  const assertCopy = await open({ title: "org.apache.kafka.connect.data.Decimal" });
  assert.equal(assertCopy(String(v), { v }), "");
  assert.match(assertCopy("1.5", undefined), /1\.50/);
  const assertNarrowCopy = await open({ "connect.type": "int64" });
  assert.match(assertNarrowCopy(String(v), undefined), /outside the range of int64/);
});

test("a DECIMAL is written in base64 if Connect's title is beside the alternatives null and string", async (context) => {
  const v = { title: "org.apache.kafka.connect.data.Decimal", oneOf: [{ type: "null" }, { type: "string" }] };
  const assertCopy = await openCopy(context, "DECIMAL(9, 0)", "JSON", { properties: { v } });
  assert.equal(assertCopy("1234", { v: "BNI=" }), "");
});

test("a VARCHAR with a number or ISO 8601 is written to a JSON time in microseconds", async (context) => {
  const v = { type: "integer", title: "io.debezium.time.MicroTimestamp" };
  const assertCopy = await openCopy(context, "VARCHAR", "JSON", { properties: { v } });
  assert.equal(assertCopy("1700000000123456", { v: 1700000000123456 }), "");
  assert.equal(assertCopy("-1", { v: -1 }), "");
  assert.equal(assertCopy('"2023-11-14T22:13:20.123456"', { v: 1700000000123456 }), "");
  assert.match(assertCopy('"soon"', undefined), /is not a valid timestamp/);
});

test("a required nullable JSON property without a column is written as null", async (context) => {
  const type = ["string", "null"];
  const properties = { v: { type }, note: { type }, size: { type } };
  const assertCopy = await openCopy(context, "VARCHAR", "JSON", { properties, required: ["note"] });
  assert.equal(assertCopy('"a"', { v: "a", note: null }), "");
});

test("a DATE is written to a JSON integer whose title is beside its alternatives", async (context) => {
  const date = { title: "org.apache.kafka.connect.data.Date", oneOf: [{ type: "null" }, { type: "integer" }] };
  const assertCopy = await openCopy(context, "DATE", "JSON", { properties: { v: { anyOf: [date] } } });
  assert.equal(assertCopy("19000", { v: 19000 }), "");
});
