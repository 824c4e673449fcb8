/** Streams and tables over topics that Kafka Connect's JsonConverter has written with `schemas.enable=true`. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { findColumnWarnings } from "../serving/service/schemas/column-warnings.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, queryRowsAsJson, registerTestSerializer } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

const struct = (...names: string[]) => ({ type: "struct", fields: names.map((field) => ({ field, type: "int32" })) });
const keyOf = (id: number) => ({ schema: struct("id"), payload: { id } });
const rowOf = (id: number, n: number) => ({ schema: struct("id", "n"), payload: { id, n } });
const json = (value: unknown): Buffer => (Buffer.isBuffer(value) ? value : Buffer.from(JSON.stringify(value)));

async function open(context: TestContext, create: string, ...records: [unknown, unknown][]): Promise<TestService> {
  const service = openTestService();
  context.after(() => service.close());
  for (const [key, value] of records)
    service.write("t", { key: key === null ? null : json(key), value: json(value), timestamp: 1 });
  await executeStatements(service, create);
  return service;
}

async function assertRows(service: TestService, ...rows: string[]): Promise<void> {
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), rows);
  assert.deepEqual(service.problems, []);
}

const [createStream, createTable] = [
  "CREATE STREAM t WITH (KAFKA_TOPIC='t');",
  "CREATE TABLE t WITH (KAFKA_TOPIC='t');",
];

test("a null payload deletes the row of a table", async (context) => {
  for (const tombstone of [{ schema: null, payload: null }, { schema: struct("id", "n"), payload: null }, null])
    for (const more of ["", ", TIMESTAMP='n'"]) {
      const create = `CREATE TABLE t (id INT PRIMARY KEY, n BIGINT) WITH (KAFKA_TOPIC='t'${more});`;
      const records: [unknown, unknown][] = [1, 2].map((id) => [keyOf(id), rowOf(id, 5)]);
      await assertRows(await open(context, create, ...records, [keyOf(1), tombstone]), "[2,5]");
    }
});

test("a payload without a schema is the row", async (context) => {
  const key = { schema: null, payload: null };
  const value = { schema: null, payload: { id: 1, n: 5 } };
  await assertRows(await open(context, createStream, [key, value]), "[null,1,5]");
  const listed = "CREATE STREAM t (id INT, n INT) WITH (KAFKA_TOPIC='t');";
  await assertRows(await open(context, listed, [null, value]), "[1,5]");
});

test("a key is unwrapped also if the value has no schema", async (context) => {
  for (const create of [createStream, createTable])
    await assertRows(await open(context, create, [keyOf(1), { n: 5 }], [keyOf(2), { n: 6 }]), "[1,5]", "[2,6]");
});

test("a payload without fields is a single column with WRAP_SINGLE_VALUE = FALSE", async (context) => {
  const create = "CREATE STREAM t WITH (KAFKA_TOPIC='t', WRAP_SINGLE_VALUE=FALSE);";
  await assertRows(await open(context, create, [null, { schema: { type: "string" }, payload: "a" }]), '["a"]');
});

test("a stream without ENVELOPE reports once that its columns miss the payload", async (context) => {
  for (const [columns, count] of Object.entries({ "id INT": 1, "payload STRUCT<id INT>": 0 })) {
    const create = `CREATE STREAM t (${columns}) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');`;
    const service = await open(context, create, [null, rowOf(1, 5)], [null, { id: 2 }], [null, rowOf(3, 5)]);
    await queryRowsAsJson(service, "SELECT * FROM t;");
    assert.equal(service.problems.filter(({ reason }) => reason.includes("ENVELOPE = 'UNWRAPPED'")).length, count);
  }
});

test("CREATE warns if a key column hides a field with another value", async (context) => {
  for (const id of [1, 9]) {
    const service = await open(context, createStream, [keyOf(id), rowOf(1, 5)]);
    const source = service.catalogue.sources.get("T");
    assert(source !== undefined);
    const records = [{ key: json(keyOf(id)), value: json(rowOf(1, 5)), headers: [] }];
    const warnings = await findColumnWarnings(source, service.registry, async () => records);
    assert.match(String(warnings), id === 1 ? /^$/ : /ID is read from the key/);
  }
});

test("a payload that no column reads is also reported with the header samsa.types", async (context) => {
  for (const type of ["int32", "decimal(5,2)"]) {
    const service = await open(context, "CREATE STREAM t (n DOUBLE) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');");
    const headers = [{ key: "samsa.types", value: json({ topic: "t", value: `struct<n ${type}>` }) }];
    service.write("t", { key: null, value: json(rowOf(1, 5)), headers, timestamp: 1 });
    await queryRowsAsJson(service, "SELECT * FROM t;");
    assert.match(String(service.problems[0]?.reason), /ENVELOPE = 'UNWRAPPED'/);
  }
});

test("the JSON null deletes the row of a table without ENVELOPE", async (context) => {
  for (const more of ["", ", TIMESTAMP='n'"]) {
    const create = `CREATE TABLE t (id INT PRIMARY KEY, n BIGINT) WITH (KAFKA_TOPIC='t', FORMAT='JSON'${more});`;
    await assertRows(await open(context, create, [1, { n: 5 }], [2, { n: 6 }], [1, null]), "[2,6]");
  }
});

test("keys that look like numbers are inferred as text, unless a listed key column is a number", async (context) => {
  const keys = ["007", "1.10", "1.1"];
  const service = await open(
    context,
    createTable,
    ...keys.map((key): [Buffer, unknown] => [Buffer.from(key), rowOf(1, 5)]),
  );
  await assertRows(service, ...keys.map((key) => `["${key}",1,5]`));
  const listed = "CREATE TABLE t (id INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='t');";
  await assertRows(await open(context, listed, [1, rowOf(1, 5)]), "[1,5]");
});

test("a key with a null payload does not decide the key columns", async (context) => {
  const noKey = { schema: { type: "string" }, payload: null };
  const service = await open(context, createStream, [keyOf(1), { n: 5 }], [noKey, { n: 6 }]);
  await assertRows(service, "[1,5]", "[null,6]");
});

test("an inferred ROWKEY gets another name if the value has that field", async (context) => {
  const service = await open(context, createStream, ["a", { rowkey: "b" }]);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT rowkey_1, rowkey FROM t;"), ['["a","b"]']);
});

test("a query reports each record in which a key column hides another value", async (context) => {
  const records: [unknown, unknown][] = [
    [null, { id: 7, n: 5 }],
    [{ id: 1 }, { ID: 8, n: 5 }],
    [{ id: 2 }, { id: "x", n: 5 }],
    [{ id: 3 }, { n: 5 }],
    [{ id: 4 }, { id: 4, n: 5 }],
  ];
  const service = await open(context, createStream, ...records);
  assert.equal((await queryRowsAsJson(service, "SELECT * FROM t;")).length, 5);
  assert.equal(service.problems.length, 3);
  for (const [index, value] of ["7", "8", '"x"'].entries())
    assert.match(String(service.problems[index]?.reason), new RegExp(`ID is read from the key.* ${value}`));
});

test("other JSON with the fields schema and payload is read as it is", async (context) => {
  await assertRows(await open(context, createStream, [null, { schema: { v: 2 }, payload: 1 }]), '["{\\"v\\":2}",1]');
  const schema = "CREATE STREAM t (schema VARCHAR) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');";
  await assertRows(await open(context, schema, [null, { schema: "v1", payload: 1 }]), '["v1"]');
});

test("a listed column PAYLOAD is the converter's payload, unless the row has that field", async (context) => {
  const create = (type: string) => `CREATE STREAM t (payload ${type}) WITH (KAFKA_TOPIC='t');`;
  await assertRows(await open(context, create("STRUCT<n INT>"), [keyOf(1), rowOf(1, 5)]), '[{"N":5}]');
  const outbox = { schema: struct("payload"), payload: { payload: 5 } };
  await assertRows(await open(context, create("INT"), [null, outbox]), "[5]");
});

test("a payload without fields that does not fit its column is NULL", async (context) => {
  const create = "CREATE STREAM t (n INT) WITH (KAFKA_TOPIC='t', WRAP_SINGLE_VALUE=FALSE);";
  const service = await open(context, create, [null, { schema: { type: "string" }, payload: "a" }]);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), ["[null]"]);
  assert.equal(service.problems.length, 1);
});

async function warningsOf(service: TestService, key: unknown, value: unknown): Promise<string[]> {
  const source = service.catalogue.sources.get("T");
  assert(source !== undefined);
  return findColumnWarnings(source, service.registry, async () => [
    { key: json(key), value: json(value), headers: [] },
  ]);
}

async function fill(service: TestService, create: string, ...records: [unknown, unknown][]): Promise<void> {
  for (const [key, value] of records) service.write("t", { key: json(key), value: json(value), timestamp: 1 });
  await executeStatements(service, create);
}

test("a REAL key in JSON is the same as its field in an Avro value", async (context) => {
  const service = openTestService();
  context.after(() => service.close());
  const schema = avroRecordSchema({ id: "float", ids: { type: "array", items: "float" } });
  const key = { id: 0.1, ids: [2.2, 123456790] };
  const value = (await registerTestSerializer(service, "t-value", "AVRO", schema))(key);
  await fill(service, createStream, [key, value]);
  assert.deepEqual(await warningsOf(service, key, value), []);
  await queryRowsAsJson(service, "SELECT * FROM t;");
  assert.deepEqual(service.problems, []);
  const doubles = await open(context, createStream, [{ id: 16777217 }, { id: 16777216, n: 1 }]);
  await queryRowsAsJson(doubles, "SELECT * FROM t;");
  assert.equal(doubles.problems.length, 1);
});

test("a key column with the name of a field of Debezium's envelope gets no warning", async (context) => {
  const value = { before: null, after: { op: "x", n: 5 }, op: "c", source: {} };
  const service = await open(context, createTable, [{ op: "x" }, value]);
  assert.deepEqual(await warningsOf(service, { op: "x" }, value), []);
  await assertRows(service, '["x",5]');
});

test("an inferred key column does not hide a field whose name differs only in case", async (context) => {
  await assertRows(await open(context, createTable, [{ id: 1 }, { id: 1, ID: 7 }]), "[1,7]");
});

test("a table with only a VALUE_FORMAT reads keys with a payload", async (context) => {
  const service = openTestService();
  context.after(() => service.close());
  const value = await registerTestSerializer(service, "t-value", "AVRO", avroRecordSchema({ n: "int" }));
  await fill(service, "CREATE TABLE t WITH (KAFKA_TOPIC='t', VALUE_FORMAT='AVRO');", [keyOf(1), value({ n: 5 })]);
  await assertRows(service, "[1,5]");
});

test("the JSON null also deletes a row with white space around it, and in JSON_SR", async (context) => {
  for (const format of ["JSON", "JSON_SR"]) {
    const service = openTestService();
    context.after(() => service.close());
    const schema = { type: "object", properties: { n: { type: "integer" } } };
    const prefix = (await registerTestSerializer(service, "t-value", "JSON", schema))({}).subarray(0, 5);
    const value = (text: string) => Buffer.concat([...(format === "JSON" ? [] : [prefix]), Buffer.from(text)]);
    const create = `CREATE TABLE t (id INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='t', KEY_FORMAT='JSON', VALUE_FORMAT='${format}');`;
    await fill(service, create, [1, value('{"n":5}')], [2, value('{"n":null}')], [1, value("null\n")]);
    await assertRows(service, "[2,null]");
  }
});

test("a row's own field __op keeps its value in Debezium's envelope", async (context) => {
  const event = (after: object) => ({ before: null, after, op: "c", source: {} });
  await assertRows(await open(context, createTable, [{ id: 1 }, event({ id: 1, __OP: "x" })]), '[1,"x"]');
  await assertRows(await open(context, createStream, [{ id: 1 }, event({ id: 1, __op: 7 })]), '[1,"c",7]');
});

test("CREATE warns of a column __op that gets neither the operation nor a field", async (context) => {
  const value = { before: null, after: { id: 1, n: 5 }, op: "c", source: {} };
  for (const [type, warning] of Object.entries({ INT: /no field for __OP/, VARCHAR: /^$/ })) {
    const create = `CREATE STREAM t (id INT KEY, __op ${type}) WITH (KAFKA_TOPIC='t');`;
    assert.match(String(await warningsOf(await open(context, create, [{ id: 1 }, value]), { id: 1 }, value)), warning);
  }
});
