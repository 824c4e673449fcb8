/** Listed columns over the branches of unions, the keys of maps, recursive types and JSON inside a schema. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { SchemaType } from "@samsa/registry/schemas";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson, avroRecordSchema as record, registerTestSerializer } from "./schema-records.ts";

/** Creates the stream `t`. Its `copy` writes plain values and inserts the texts, and returns the rows and reports. */
async function openStream(context: TestContext, schema: string | object, columns = "", type: SchemaType = "AVRO") {
  const service = openTestService();
  context.after(() => service.close());
  const serialize = await registerTestSerializer(service, "t-value", type, schema);
  await executeStatements(
    service,
    `CREATE STREAM t ${columns} WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = '${type === "JSON" ? "JSON_SR" : type}');`,
  );
  return async (value: string | object): Promise<{ row: string | undefined; reports: string }> => {
    service.problems.length = 0;
    if (typeof value === "string") await executeStatements(service, `INSERT INTO t VALUES (${value});`);
    else service.write("t", { key: null, value: serialize(value), timestamp: 0 });
    const rows = await queryRowsAsJson(service, "SELECT * FROM t;");
    return { row: rows.at(-1), reports: service.problems.map(({ reason }) => reason).join("\n") };
  };
}

const card = record({ amount: "int" }, "Card");
const cash = record({ amount: "int", currency: "string" }, "Cash");
const withDefault = { type: "record", name: "D", fields: [{ name: "n", type: "int", default: 7 }] };
const entries = (key: unknown): object => ({
  type: "array",
  items: { ...record({ key, value: "int" }, "E"), "connect.internal.type": "MapEntry" },
});

test("INSERT is refused if a STRUCT has a field that the Avro union branch or map key lacks", async (context) => {
  for (const [type, column, value, name] of [
    [[card, cash], "STRUCT<card STRUCT<amount INT, x INT>>", "STRUCT(card := STRUCT(amount := 1, x := 2))", "P.CARD.X"],
    [[card, "string"], "STRUCT<amount INT, x INT>", "STRUCT(amount := 1, x := 2)", "P.X"],
    [["string", { type: "array", items: card }], "ARRAY<STRUCT<amount INT, x INT>>", "ARRAY[STRUCT(x := 2)]", "P.X"],
    [entries(card), "MAP<STRUCT<amount INT, x INT>, INT>", "MAP(STRUCT(amount := 1, x := 2) := 3)", "P.X"],
    [["null", "R"], "STRUCT<x INT>", "STRUCT(x := 2)", "P.X"],
  ] as const) {
    const copy = await openStream(context, record({ p: type }), `(p ${column})`);
    await assert.rejects(copy(value), new RegExp(`no field for the column ${name}`));
  }
});

test("a STRUCT is written to the branch of a union that has all its fields", async (context) => {
  const copy = await openStream(context, record({ p: [card, cash] }), "(p STRUCT<amount INT, currency STRING>)");
  const expected = { row: '[{"AMOUNT":1,"CURRENCY":"NOK"}]', reports: "" };
  assert.deepEqual(await copy("STRUCT(amount := 1, currency := 'NOK')"), expected);
});

test("INSERT writes a column to only one field, and is refused if two columns match one field", async (context) => {
  const twoColumns = await openStream(context, record({ AB: "int" }), "(`ab` INT, `aB` INT)");
  await assert.rejects(twoColumns("1, 2"), /several columns match the field AB/);
  const twoFields = await openStream(context, record({ ab: "int", aB: "int" }), "(AB INT)");
  await assert.rejects(twoFields("1"), /aB is required, and there is no such column/);
  const schema = 'syntax = "proto2"; message M { optional int32 ab = 1; optional int32 Ab = 2; }';
  const service = openTestService();
  context.after(() => service.close());
  const serialize = await registerTestSerializer(service, "t-value", "PROTOBUF", schema);
  await executeStatements(
    service,
    "CREATE STREAM t (AB INT) WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'PROTOBUF'); INSERT INTO t VALUES (1);",
  );
  assert.deepEqual(service.records("t")[0]?.value, serialize({ ab: 1 }));
});

test("SQL reports a NULL that is replaced by an Avro default inside a union branch or a map key", async (context) => {
  const none = "STRUCT(n := CAST(NULL AS INT))";
  for (const [field, columns, value, path] of [
    [{ type: [withDefault, "string"] }, "", `STRUCT(d := ${none})`, "P->D->N"],
    [{ type: [withDefault, "string"] }, "(p STRUCT<n INT>)", none, "P->N"],
    [{ type: ["int", "string"], default: 7 }, "", "STRUCT(`INT` := CAST(NULL AS INT))", "P"],
    [{ type: entries(withDefault) }, "", `MAP(${none} := 1)`, "P[]->N"],
  ] as const) {
    const copy = await openStream(context, { type: "record", name: "R", fields: [{ name: "p", ...field }] }, columns);
    assert.ok((await copy(value)).reports.startsWith(`${path} is NULL, which its field cannot keep.`), value);
  }
});

test("a SQL query reports a record with a null key in a MAP column", async (context) => {
  const copy = await openStream(context, record({ m: entries(["null", "string"]) }));
  assert.equal((await copy({ m: [{ key: "null", value: 1 }] })).reports, "");
  assert.match((await copy({ m: [{ key: null, value: 1 }] })).reports, /key of the MAP is NULL/);
});

test("a SQL query reports a STRUCT field that no branch of the Avro union has", async (context) => {
  const copy = await openStream(context, record({ p: [card, "string"] }), "(p STRUCT<total INT>)");
  assert.match((await copy({ p: { amount: 1 } })).reports, /no field for TOTAL.*no column reads amount/);
});

test("a STRUCT column reads and writes a recursive schema with that schema's field names and time units", async (context) => {
  const at = { type: "long", logicalType: "timestamp-micros" };
  const schema = record({ at, next: ["null", "R"], other: ["null", "string", "R"] });
  const columns = "(`AT` TIMESTAMP, next STRUCT<`AT` TIMESTAMP>, other STRUCT<r STRUCT<`AT` TIMESTAMP>>)";
  const copy = await openStream(context, schema, columns);
  const leaf = { at: 2000, next: null, other: null };
  const time = "'1970-01-01T00:00:00.002'";
  const expected = { row: `[${time},{"AT":${time}},{"R":{"AT":${time}}}]`.replaceAll("'", '"'), reports: "" };
  assert.deepEqual(await copy({ at: 2000, next: leaf, other: leaf }), expected);
  assert.deepEqual(await copy(`${time}, STRUCT(\`AT\` := ${time}), STRUCT(r := STRUCT(\`AT\` := ${time}))`), expected);

  const message = 'syntax = "proto3"; message M { int32 a_b = 1; repeated M more = 2; }';
  const copyMessage = await openStream(context, message, "(more ARRAY<STRUCT<a_b INT>>)", "PROTOBUF");
  assert.equal((await copyMessage({ more: [{ aB: 2 }] })).row, '[[{"A_B":2}]]');
});

test("a STRUCT column matches names case-insensitively when it reads a field that contains JSON text", async (context) => {
  const schema = record({ p: { type: "string", "connect.name": "io.debezium.data.Json" } });
  const copy = await openStream(context, schema, "(p ARRAY<STRUCT<a INT, `b` INT, `B` INT>>)");
  assert.equal((await copy({ p: '[{"a":1,"b":2}]' })).row, '[[{"A":1,"b":2,"B":null}]]');
});

test("CREATE STREAM is refused if it declares a recursive Avro record as a MAP column", async (context) => {
  const schema = { ...withDefault, fields: [...withDefault.fields, { name: "p", type: ["null", "D"], default: null }] };
  await assert.rejects(openStream(context, schema, "(p MAP<STRING, INT>)"), /cannot be converted/);
});

test("SQL does not read an invalid UUID in a union as base64 for the union's bytes branch", async (context) => {
  const copy = await openStream(context, record({ p: [{ type: "string", logicalType: "uuid" }, "bytes"] }));
  assert.equal((await copy({ p: "abcd" })).row, '[{"STRING":"abcd","BYTES":null}]');
});

test("a TIMESTAMP column takes its time unit from the matching branch of a JSON Schema's oneOf", async (context) => {
  const p = { oneOf: [{ type: "string" }, { type: "integer", title: "io.debezium.time.MicroTimestamp" }] };
  const copy = await openStream(context, { type: "object", properties: { p } }, "(p TIMESTAMP)", "JSON");
  assert.equal((await copy({ p: 2000 })).row, '["1970-01-01T00:00:00.002"]');
});

test("a SQL query reports a STRUCT column that names the keys of a google.protobuf.Struct without its fields wrapper", async (context) => {
  const schema =
    'syntax = "proto3"; import "google/protobuf/struct.proto"; message M { google.protobuf.Struct p = 1; }';
  const value = { p: { fields: { a: { numberValue: 1 } } } };
  const byKeys = await openStream(context, schema, "(p STRUCT<a INT>)", "PROTOBUF");
  assert.match((await byKeys(value)).reports, /no field for A.*no column reads fields/);
  const byFields = await openStream(
    context,
    schema,
    "(p STRUCT<fields STRUCT<a STRUCT<numberValue INT>>>)",
    "PROTOBUF",
  );
  assert.deepEqual(await byFields(value), { row: '[{"FIELDS":{"A":{"NUMBERVALUE":1}}}]', reports: "" });
});

const object = (properties: object, more = {}): object => ({ type: "object", properties, ...more });
const micros = { type: "integer", title: "io.debezium.time.MicroTimestamp" };

test("a TIMESTAMP column takes its time unit from a JSON Schema through $ref, oneOf and additionalProperties", async (context) => {
  const oneOf = [object({ t: micros }, { required: ["t"] }), object({ b: {} }, { required: ["b"] })];
  for (const [p, column] of [
    [{ $ref: "#" }, "STRUCT<t TIMESTAMP>"],
    [{ $ref: "#" }, "MAP<STRING, TIMESTAMP>"],
    [{ oneOf }, "STRUCT<t TIMESTAMP>"],
    [object({ a: {} }, { oneOf }), "STRUCT<t TIMESTAMP>"],
    [object({ t: micros }), "MAP<STRING, TIMESTAMP>"],
    [{ type: "object", additionalProperties: micros }, "STRUCT<t TIMESTAMP>"],
    [{ oneOf: [{ type: "string" }, object({ t: micros })] }, "STRUCT<t TIMESTAMP>"],
  ] as const) {
    const copy = await openStream(context, object({ t: micros, p }), `(p ${column})`, "JSON");
    assert.match((await copy({ p: { t: 2000 } })).row ?? "", /T00:00:00\.002/, JSON.stringify(p));
  }
});

test("a STRUCT column reads all properties of an object in a JSON Schema's oneOf, even a property named object", async (context) => {
  const text = { type: "string" };
  for (const branch of [object({ object: text, a: text }), object({ object: text })]) {
    const schema = object({ p: { oneOf: [text, branch] } });
    const copy = await openStream(context, schema, "(p STRUCT<object STRING, a STRING>)", "JSON");
    assert.equal((await copy({ p: { object: "x", a: "y", b: 1 } })).row, '[{"OBJECT":"x","A":"y"}]');
    const inferred = await openStream(context, schema, "", "JSON");
    assert.equal((await inferred({ p: "x" })).row, '[{"STRING":"x","OBJECT":null}]');
  }
});

test("a DOUBLE is written to a union's double, also if a float precedes it", async (context) => {
  const copy = await openStream(context, record({ p: ["float", "double"] }), "(p DOUBLE)");
  assert.equal((await copy("0.1")).row, "[0.1]");
});

test("SQL columns read and write the properties of a JSON Schema whose root is an anyOf or a oneOf", async (context) => {
  const schema = { anyOf: [object({ t: micros }), object({ n: { type: "integer" } })] };
  const copy = await openStream(context, schema, "(t TIMESTAMP)", "JSON");
  assert.equal((await copy({ t: 2000 })).row, '["1970-01-01T00:00:00.002"]');
  const required = { oneOf: [object({ n: {} }, { required: ["n"] }), object({ b: {} }, { required: ["b"] })] };
  const insert = await openStream(context, required, "(n INT, b INT)", "JSON");
  assert.deepEqual(await insert("1, NULL"), { row: "[1,null]", reports: "" });
});

const millis = { type: "integer", title: "org.apache.kafka.connect.data.Timestamp" };
const byPattern = { type: "object", patternProperties: { "^t$": micros, "^m$": millis } };

test("a TIMESTAMP column takes its time unit from a JSON Schema's patternProperties, tuples, allOf and if/then", async (context) => {
  const [struct, map, value] = ["STRUCT<t TIMESTAMP>", "MAP<STRING, TIMESTAMP>", { t: 2000 }];
  for (const [p, column, plain] of [
    [byPattern, struct, value],
    [{ oneOf: [{ type: "string" }, byPattern] }, struct, value],
    [{ patternProperties: { t: micros }, additionalProperties: false }, map, value],
    [object({ a: {} }, { additionalProperties: micros }), struct, value],
    [object({ a: micros }, { additionalProperties: micros }), map, value],
    [{ oneOf: [{ type: "string" }, object({ a: {} }, { additionalProperties: micros })] }, struct, value],
    [object({ a: {} }, JSON.parse(`{"if":{},"then":${JSON.stringify(object({ t: micros }))}}`)), struct, value],
    [{ type: "array", items: [micros, micros], additionalItems: false }, "ARRAY<TIMESTAMP>", [2000]],
    [{ allOf: [{ type: "integer" }, micros] }, "TIMESTAMP", 2000],
    [{ ...micros, type: "number" }, "TIMESTAMP", 2000],
  ] as const) {
    const copy = await openStream(context, object({ p }), `(p ${column})`, "JSON");
    const { row = "", reports } = await copy({ p: plain });
    assert.match(row + reports, /T00:00:00\.002"[\]}]+$/, JSON.stringify(p));
  }
});

test("a SQL query skips and reports a row if the JSON Schema allows several time units for a TIMESTAMP column", async (context) => {
  for (const [p, column, plain] of [
    [{ anyOf: [micros, millis] }, "TIMESTAMP", 2000],
    [{ anyOf: [object({ t: micros }), object({ t: { type: "integer" } })] }, "STRUCT<t TIMESTAMP>", { t: 2000 }],
    [object({ t: millis }, { additionalProperties: micros }), "MAP<STRING, TIMESTAMP>", { x: 2000 }],
    [{ type: "array", items: [micros, millis] }, "ARRAY<TIMESTAMP>", [2000, 2]],
  ] as const) {
    const copy = await openStream(context, object({ p }), `(p ${column})`, "JSON");
    const { row, reports } = await copy({ p: plain });
    assert.equal(row, undefined);
    assert.match(reports, /several time units/);
  }
});

test("INSERT writes a TIMESTAMP in the unit of any part of allOf", async (context) => {
  const copy = await openStream(
    context,
    object({ p: { allOf: [{ type: "integer" }, micros] } }),
    "(p TIMESTAMP)",
    "JSON",
  );
  assert.equal((await copy("'1970-01-01T00:00:02'")).row, '["1970-01-01T00:00:02.000"]');
});

test("a DECIMAL column takes its scale from a JSON Schema's patternProperties or anyOf, and an ambiguous scale is reported", async (context) => {
  const decimal = (scale: string): object => ({
    type: "string",
    title: "org.apache.kafka.connect.data.Decimal",
    "connect.parameters": { scale },
  });
  for (const [schema, expected] of [
    [{ patternProperties: { "^p$": decimal("2") } }, /^\[-26588\.24]$/],
    [{ anyOf: [object({ p: decimal("2") }), object({ p: { type: "null" } })] }, /^\[-26588\.24]$/],
    [{ anyOf: [object({ p: decimal("2") }), object({ p: decimal("1") })] }, /is not a decimal/],
  ] as const) {
    const copy = await openStream(context, schema, "(p DECIMAL(10, 2))", "JSON");
    const { row, reports } = await copy({ p: "1234" });
    assert.match(row ?? reports, expected);
  }
});

test("SQL converts nested values inside JSON Schema unions and Connect's map entries to their column types", async (context) => {
  const either = { type: ["object", "string"], properties: { s: {} } };
  const mapOf = (value: object) => ({
    type: "array",
    "connect.type": "map",
    items: object({ key: { type: "string" }, value }),
  });
  const timed = mapOf({ patternProperties: { "^at$": micros } });
  for (const [schema, column, p, expected] of [
    [either, "STRUCT<`object` STRUCT<s STRING>, `string` STRING>", { s: "x" }, '{"object":{"S":"x"},"string":null}'],
    [
      either,
      "STRUCT<`object` STRUCT<s STRUCT<a INT>>, `string` STRING>",
      { s: { a: 1 } },
      '{"object":{"S":{"A":1}},"string":null}',
    ],
    [mapOf({}), "MAP<STRING, STRING>", [{ key: "k", value: "x" }], '{"k":"x"}'],
    [
      timed,
      "MAP<STRING, STRUCT<at TIMESTAMP>>",
      [{ key: "k", value: { at: 2_000_000 } }],
      '{"k":{"AT":"1970-01-01T00:00:02.000"}}',
    ],
  ] as const) {
    const copy = await openStream(context, object({ p: schema }), `(p ${column})`, "JSON");
    assert.deepEqual(await copy({ p }), { row: `[${expected}]`, reports: "" });
  }
});

test("SQL reads a recursive branch of an Avro union as JSON text", async (context) => {
  const copy = await openStream(context, record({ p: ["string", "R"] }));
  assert.equal((await copy({ p: { p: "x" } })).row, '[{"STRING":null,"R":"{\\"p\\":\\"x\\"}"}]');
});
