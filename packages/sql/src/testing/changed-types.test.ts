/** A field whose new type gives the same data another meaning in its column is reported. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, registerTestSerializer } from "./schema-records.ts";

/** Each schema has the field `v`. The name makes it a new version. */
const schemas = {
  AVRO: (v: unknown, name: string) => avroRecordSchema({ v }, name),
  PROTOBUF: (v: unknown, name: string) => `syntax = "proto3"; message ${name} { ${v} v = 1; }`,
  JSON_SR: (v: unknown, title: string) => ({ title, type: "object", properties: { v } }),
};

type Version = readonly [type: unknown, plain: unknown];

const text: Version = ["string", "abcd"];
const bytes: Version = ["bytes", Buffer.from("abcd")];
const either: Version = [["string", "bytes"], "abcd"];
const long: Version = ["long", 1000];
const date: Version = [{ type: "int", logicalType: "date" }, 1];
const uuid: Version = [{ type: "string", logicalType: "uuid" }, "00000000-0000-0000-0000-000000000000"];
const decimal: Version = [{ type: "bytes", logicalType: "decimal", precision: 4, scale: 2 }, Buffer.of(1)];
const timestamp = (unit: string): Version => [{ type: "long", logicalType: `timestamp-${unit}` }, 0];
const integer = (title?: string): Version => [{ type: "integer", title }, 1000];
const jsonText: Version = [{ type: "string" }, "abcd"];
const jsonDecimal = (type: string, plain: unknown, scale = "2"): Version => [
  { type, title: "org.apache.kafka.connect.data.Decimal", "connect.type": "bytes", "connect.parameters": { scale } },
  plain,
];
const base64Decimal = (scale: string): Version => jsonDecimal("string", "BM4=", scale);
const isoTime: Version = [{ type: "string", title: "io.debezium.time.ZonedTimestamp" }, "2024-01-01T00:00:00Z"];
const jsonDocument: Version = [{ type: "string", "connect.name": "io.debezium.data.Json" }, "{}"];
const array = ([items, plain]: Version): Version => [{ type: "array", items }, [plain]];
const nested = ([values, k]: Version): Version => [avroRecordSchema({ m: { type: "map", values } }), { m: { k } }];
const repeated = ([type, plain]: Version): Version => [`repeated ${type}`, [plain]];

const changes: [format: keyof typeof schemas, column: string, change: string, Version[], isReported: boolean][] = [
  ["AVRO", "VARCHAR", "string to bytes", [text, bytes], true],
  ["AVRO", "BYTES", "bytes to string", [bytes, text], true],
  ["AVRO", "VARCHAR", "string to a union with bytes", [text, either], true],
  ["AVRO", "STRUCT<m MAP<VARCHAR, VARCHAR>>", "string to bytes", [text, bytes].map(nested), true],
  ["PROTOBUF", "ARRAY<VARCHAR>", "string to bytes", [text, bytes].map(repeated), true],
  ["AVRO", "TIMESTAMP", "microseconds to long", [timestamp("micros"), long], true],
  ["AVRO", "TIMESTAMP", "long to microseconds", [long, timestamp("micros")], true],
  ["AVRO", "BIGINT", "milliseconds to microseconds", ["millis", "micros"].map(timestamp), true],
  ["JSON_SR", "TIMESTAMP", "microseconds to integer", [integer("io.debezium.time.MicroTimestamp"), integer()], true],
  ["JSON_SR", "VARCHAR", "a decimal in base64 to string", [base64Decimal("2"), jsonText], true],
  ["JSON_SR", "VARCHAR", "a decimal in base64 to another scale", ["2", "3"].map(base64Decimal), true],
  ["JSON_SR", "VARCHAR", "date to string", [integer("io.debezium.time.Date"), jsonText], true],
  [
    "JSON_SR",
    "VARCHAR",
    "a decimal number and integer to string",
    [jsonDecimal("number", 1.5), integer(), jsonText],
    false,
  ],
  ["JSON_SR", "VARCHAR", "a list of decimals in base64 to string", [array(base64Decimal("2")), jsonText], true],
  ["JSON_SR", "VARCHAR", "a list of strings to string", [array(jsonText), jsonText], false],
  ["JSON_SR", "TIMESTAMP", "integer to ISO 8601", [integer(), isoTime], true],
  ["JSON_SR", "TIMESTAMP", "microseconds to ISO 8601", [integer("io.debezium.time.MicroTimestamp"), isoTime], false],
  ["JSON_SR", "TIMESTAMP", "string to ISO 8601", [[jsonText[0], isoTime[1]], isoTime], false],
  ["AVRO", "VARCHAR", "bytes to JSON", [bytes, jsonDocument], true],
  ["AVRO", "VARCHAR", "string to JSON", [text, jsonDocument], false],
  ["AVRO", "VARCHAR", "date to string", [date, text], false],
  ["AVRO", "VARCHAR", "uuid to bytes", [uuid, bytes], true],
  ["AVRO", "VARCHAR", "decimal to bytes", [decimal, bytes], true],
  ["AVRO", "TIMESTAMP", "date to long", [date, long], true],
  ["AVRO", "DATE", "milliseconds to long", [timestamp("millis"), long], true],
  ["AVRO", "BIGINT", "date to milliseconds", [date, timestamp("millis")], true],
  ["AVRO", "VARCHAR", "string to uuid and decimal", [text, uuid, decimal], false],
  ["AVRO", "DATE", "milliseconds to microseconds", ["millis", "micros"].map(timestamp), false],
  ["AVRO", "DATE", "date to long", [date, long], false],
  ["AVRO", "TIMESTAMP", "date to microseconds", [date, timestamp("micros")], false],
  ["AVRO", "VARCHAR", "bytes to bytes", [bytes, bytes], false],
  ["AVRO", "VARCHAR", "a union to its other order", [either, [["bytes", "string"], "abcd"]], false],
  ["AVRO", "TIMESTAMP", "milliseconds to long", [timestamp("millis"), long], false],
  ["AVRO", "TIMESTAMP", "milliseconds to microseconds", ["millis", "micros"].map(timestamp), false],
  ["AVRO", "BIGINT", "long to microseconds", [long, timestamp("micros")], false],
];

for (const [format, column, change, versions, isReported] of changes)
  test(`${column} over ${format} keeps its rows from ${change}, ${isReported ? "with" : "without"} a report`, async (context) => {
    for (const envelope of ["", ", ENVELOPE = 'UNWRAPPED'"]) {
      const service = openTestService();
      context.after(() => service.close());
      await executeStatements(
        service,
        `CREATE STREAM t (v ${column}) WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = '${format}'${envelope});
        CREATE STREAM copy WITH (VALUE_FORMAT = 'JSON') AS SELECT * FROM t;`,
      );
      for (const [index, [type, v]] of versions.entries()) {
        const schema = schemas[format](type, `V${index}`);
        const write = await registerTestSerializer(service, "t-value", format === "JSON_SR" ? "JSON" : format, schema);
        service.write("t", { key: null, value: write({ v }), timestamp: 0 });
      }
      assert.equal(service.records("COPY").length, versions.length);
      const reasons = service.problems.map(({ reason }) => reason).join();
      assert.match(reasons, isReported ? /^The field of `V`\S* has changed from/ : /^$/);
    }
  });

test("a DATE with an ENVELOPE reports a string field whose digits it reads as days", async (context) => {
  const service = openTestService();
  context.after(() => service.close());
  await executeStatements(
    service,
    `CREATE STREAM t (v DATE) WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'JSON_SR', ENVELOPE = 'UNWRAPPED');
    CREATE STREAM copy WITH (VALUE_FORMAT = 'JSON') AS SELECT * FROM t;`,
  );
  const write = await registerTestSerializer(service, "t-value", "JSON", schemas.JSON_SR({ type: "string" }, "V"));
  for (const v of ["2024-01-01", "20240101"]) service.write("t", { key: null, value: write({ v }), timestamp: 0 });
  assert.equal(service.records("COPY").length, 2);
  const reasons = service.problems.map(({ reason }) => reason);
  assert.deepEqual(reasons, ['`V` is DATE, so the string "20240101" is read as a number of days.']);
});

const untyped = [["TIMESTAMP", "microseconds", 1704070923456000, [1704070923456, "9999-12-31T23:59:59Z"]]] as const;

for (const [column, encoding, misread, others] of untyped)
  test(`${column} with an ENVELOPE reports ${encoding} in a record without types`, async (context) => {
    const service = openTestService();
    context.after(() => service.close());
    await executeStatements(
      service,
      `CREATE STREAM t (v ${column}) WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'JSON', ENVELOPE = 'DEBEZIUM');
      CREATE STREAM copy AS SELECT * FROM t;`,
    );
    for (const v of [...others, misread]) {
      assert.equal(service.problems.length, 0);
      const value = Buffer.from(JSON.stringify({ after: { v }, source: {}, op: "c" }));
      service.write("t", { key: null, value, timestamp: 0 });
    }
    assert.match(service.problems.map(({ reason }) => reason).join(), /a year after 9999/);
  });

for (const [field, withValue] of [
  ["E", (value: number) => value],
  ["repeated E", (value: number) => [value]],
  ["map<string, E>", (value: number) => ({ a: value })],
] as const)
  test(`a query reports a number in a Protobuf field of ${field} only if the enum lacks it`, async (context) => {
    const service = openTestService();
    context.after(() => service.close());
    const schema = `syntax = "proto3"; message M { ${field} v = 1; } enum E { A = 0; B = 1; }`;
    const serialize = await registerTestSerializer(service, "t-value", "PROTOBUF", schema);
    await executeStatements(
      service,
      `CREATE STREAM t WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'PROTOBUF');
      CREATE STREAM copy WITH (VALUE_FORMAT = 'JSON') AS SELECT v FROM t;`,
    );
    for (const number of [1, 7]) {
      service.write("t", { key: null, value: serialize({ v: withValue(number) }), timestamp: 0 });
      assert.match(service.problems.map(({ reason }) => reason).join(), number === 7 ? /its enum lacks/ : /^$/);
    }
    assert.equal(service.records("COPY").length, 2);
  });
