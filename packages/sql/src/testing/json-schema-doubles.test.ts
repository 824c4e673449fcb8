/** The text of a number is the key of queries that read it as VARCHAR, so it must not differ between releases. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { registerTestSerializer } from "./schema-records.ts";

const prefixLength = 5;

test("JSON_SR writes a DOUBLE with the same text as JSON, also in nested columns", async (context) => {
  const service = openTestService();
  context.after(() => service.close());
  await executeStatements(
    service,
    `CREATE STREAM t (d DOUBLE, a ARRAY<DOUBLE>, m MAP<VARCHAR, STRUCT<d DOUBLE, n BIGINT>>)
      WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'JSON');
    CREATE STREAM copy WITH (VALUE_FORMAT = 'JSON_SR') AS SELECT * FROM t;`,
  );
  const text = '{"D":1.0,"A":[0.5,-0.0,1.0E21,1.0E-4,null],"M":{"a":{"D":2.0,"N":2},"b":null}}';
  service.write("t", { key: null, value: Buffer.from(text), timestamp: 0 });
  assert.equal(String(service.records("COPY")[0]?.value).slice(prefixLength), text);
});

const number = { type: "number" };

for (const [column, field, value] of [
  ["DECIMAL(10, 2)", number, "1.50"],
  ["BIGINT", { type: ["number", "null"] }, "9007199254740993"],
  ["DOUBLE", { ...number, "connect.type": "float32" }, "0.123456789012"],
  ["ARRAY<DOUBLE>", { type: "array", items: { type: "integer", oneOf: [number] } }, "[1.0,1.0E21,-1.0E300]"],
  ["ARRAY<DECIMAL(38, 18)>", { type: "array", items: number }, "[0.333333333333333333]"],
  ["MAP<VARCHAR, DECIMAL(10, 2)>", { type: "object", additionalProperties: number }, '{"a":100.00}'],
  ["STRUCT<a BIGINT>", { type: "object", properties: { a: number } }, '{"a":-9223372036854775807}'],
] as const)
  test(`JSON_SR writes all digits of ${column} into a number of a producer's schema`, async (context) => {
    const service = openTestService();
    context.after(() => service.close());
    await registerTestSerializer(service, "copy-value", "JSON", { type: "object", properties: { v: field } });
    await executeStatements(
      service,
      `CREATE STREAM t (v ${column}) WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'JSON');
      CREATE STREAM copy (v ${column}) WITH (KAFKA_TOPIC = 'copy', PARTITIONS = 1, VALUE_FORMAT = 'JSON_SR');
      INSERT INTO copy SELECT * FROM t;`,
    );
    const text = `{"v":${value}}`;
    service.write("t", { key: null, value: Buffer.from(text), timestamp: 0 });
    assert.equal(String(service.records("copy")[0]?.value).slice(prefixLength), text);
  });
