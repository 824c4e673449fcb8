/** Statements with given formats, whose keys and columns come from the registry. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { formatSqlType } from "../common/values/sql-type.ts";
import { findColumnWarnings } from "../serving/service/schemas/column-warnings.ts";
import { RemoteRegistry } from "../storage/formats/registry/schema-registry.ts";
import { RegistrySubject } from "../storage/formats/registry/subject.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, queryRowsAsJson, registerTestSerializer } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

function open(context: TestContext): TestService {
  const service = openTestService();
  context.after(() => service.close());
  return service;
}

const registerMessage = (service: TestService, part: string, fields: string) =>
  registerTestSerializer(service, `t-${part}`, "PROTOBUF", `syntax = "proto3"; message M { ${fields} }`);

const registerRecord = (service: TestService, part: string, fields: Record<string, unknown>) =>
  registerTestSerializer(service, `t-${part}`, "AVRO", avroRecordSchema(fields));

async function warningsOf(service: TestService): Promise<string> {
  const source = service.catalogue.sources.get("T");
  assert(source !== undefined);
  return String(await findColumnWarnings(source, service.registry, async () => []));
}

const columnsOf = (service: TestService) =>
  service.catalogue.sources.get("T")?.columns.map(({ name, type }) => `${name} ${formatSqlType(type)}`);

async function writeDifferentIds(service: TestService): Promise<void> {
  const key = await registerMessage(service, "key", "int32 id = 1;");
  const value = await registerMessage(service, "value", "int32 id = 1; int32 n = 2;");
  service.write("t", { key: key({ id: 1 }), value: value({ id: 7, n: 5 }), timestamp: 1 });
}

test("a stream whose Protobuf key would hide a field reads and writes the field, and CREATE warns", async (context) => {
  for (const columns of ["", "(id INT, n INT)"]) {
    const service = open(context);
    await writeDifferentIds(service);
    await executeStatements(service, `CREATE STREAM t ${columns} WITH (KAFKA_TOPIC='t', FORMAT='PROTOBUF');`);
    await executeStatements(service, "INSERT INTO t VALUES (8, 6);");
    assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), ["[7,5]", "[8,6]"]);
    assert.match(await warningsOf(service), /no key column/);
  }
});

test("a stream with listed columns and given formats gets no key column from the key's schema, and CREATE warns", async (context) => {
  const defaults =
    "SET 'ksql.persistence.default.format.key'='AVRO'; SET 'ksql.persistence.default.format.value'='AVRO';";
  for (const create of [
    "CREATE STREAM t (a INT, b INT) WITH (KAFKA_TOPIC='t', FORMAT='AVRO');",
    "CREATE STREAM t (a INT, b INT) WITH (KAFKA_TOPIC='t', KEY_FORMAT='AVRO', VALUE_FORMAT='JSON');",
    "CREATE OR REPLACE STREAM t (a INT, b INT) WITH (KAFKA_TOPIC='t', KEY_FORMAT='AVRO', VALUE_FORMAT='AVRO');",
    `${defaults} CREATE STREAM t (a INT, b INT) WITH (KAFKA_TOPIC='t');`,
  ]) {
    const service = open(context);
    await registerRecord(service, "key", { id: "int" });
    await registerRecord(service, "value", { a: "int", b: "int" });
    await executeStatements(service, `${create} INSERT INTO t VALUES (7, 8);`);
    assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), ["[7,8]"]);
    assert.match(await warningsOf(service), /no key column/);
  }
});

test("a stream without listed columns infers the key, and keeps it when replaced", async (context) => {
  for (const properties of [
    "",
    ", KEY_FORMAT='AVRO'",
    ", FORMAT='AVRO'",
    ", FORMAT='AVRO', KEY_SCHEMA_ID=1",
    ", FORMAT='AVRO', KEY_SCHEMA_FULL_NAME='K'",
    ", FORMAT='AVRO', WINDOW_TYPE='SESSION'",
  ]) {
    const service = open(context);
    await registerTestSerializer(service, "t-key", "AVRO", '"int"');
    await registerRecord(service, "value", { n: "int" });
    await executeStatements(service, `CREATE STREAM t WITH (KAFKA_TOPIC='t'${properties});`);
    await executeStatements(service, "CREATE OR REPLACE STREAM t WITH (KAFKA_TOPIC='t', FORMAT='AVRO');");
    assert.deepEqual(columnsOf(service), ["ROWKEY INTEGER", "N INTEGER"]);
    assert.equal(await warningsOf(service), "");
  }
});

test("a table whose Protobuf key hides a field reports a different value", async (context) => {
  const service = open(context);
  await writeDifferentIds(service);
  await executeStatements(service, "CREATE TABLE t WITH (KAFKA_TOPIC='t', FORMAT='PROTOBUF');");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), ["[1,5]"]);
  assert.match(String(service.problems[0]?.reason), /ID is read from the key.* 7/);
});

test("a stream gets no key column if the key has a map, another format or a window", async (context) => {
  const header = JSON.stringify({ topic: "t", key: "struct<id int32>", window: "session" });
  const keys: ((service: TestService) => Promise<unknown>)[] = [
    (service) => registerRecord(service, "key", { tags: { type: "map", values: "int" } }),
    (service) => registerMessage(service, "key", "int32 id = 1;"),
    async (service) => {
      const key = (await registerRecord(service, "key", { id: "int" }))({ id: 1 });
      const value = (await registerRecord(service, "value", { n: "int" }))({ n: 1 });
      service.write("t", { key, value, timestamp: 1, headers: [{ key: "samsa.types", value: header }] });
    },
  ];
  for (const registerKey of keys) {
    const service = open(context);
    await registerKey(service);
    await registerRecord(service, "value", { n: "int" });
    await executeStatements(service, "CREATE STREAM t WITH (KAFKA_TOPIC='t', FORMAT='AVRO');");
    assert.deepEqual(columnsOf(service), ["N INTEGER"]);
    assert.match(await warningsOf(service), /no key column/);
  }
});

test("CREATE OR REPLACE adds a new field, and keeps a missing key and the types that read the others", async (context) => {
  const service = open(context);
  const time = { type: "long", logicalType: "local-timestamp-millis" };
  const fields = { made: time, times: { type: "array", items: time } };
  await registerRecord(service, "value", fields);
  const properties = "WITH (KAFKA_TOPIC='t', FORMAT='AVRO')";
  await executeStatements(service, `CREATE STREAM t (made BIGINT, times ARRAY<BIGINT>) ${properties};`);
  assert.equal(await warningsOf(service), "");
  await registerRecord(service, "key", { id: "int" });
  await registerRecord(service, "value", { ...fields, n: "int" });
  const replace = `CREATE OR REPLACE STREAM t ${properties};`;
  await executeStatements(service, replace);
  assert.deepEqual(columnsOf(service), ["MADE BIGINT", "TIMES ARRAY<BIGINT>", "N INTEGER"]);
  await registerRecord(service, "value", { ...fields, n: "long" });
  await executeStatements(service, replace);
  assert.equal(columnsOf(service)?.at(-1), "N BIGINT");
  await registerRecord(service, "value", { ...fields, n: "boolean" });
  await assert.rejects(executeStatements(service, replace), /boolean cannot be converted/);
});

test("CREATE OR REPLACE widens a decimal, but not its key or the rows that a query has stored", async (context) => {
  const service = open(context);
  const declare = (key: string, price: string) =>
    executeStatements(
      service,
      `CREATE OR REPLACE TABLE t (id ${key} PRIMARY KEY, price ${price}) WITH (KAFKA_TOPIC='t', FORMAT='JSON', PARTITIONS=1);`,
    );
  const query = "CREATE OR REPLACE TABLE dear AS SELECT id, price > 9 AS dear FROM t;";
  await declare("INT", "DECIMAL(5,2)");
  await executeStatements(service, query);
  await declare("INT", "DECIMAL(10,2)");
  await assert.rejects(declare("INT", "DECIMAL(10,3)"), /Column PRICE of T cannot be changed/);
  await assert.rejects(declare("BIGINT", "DECIMAL(10,2)"), /Column ID of T cannot be changed/);
  await assert.rejects(executeStatements(service, query), /earlier type of T.PRICE/);
});

test("a text with more digits than its time field is reported when it is written", async (context) => {
  const service = open(context);
  const time = (unit: string) => ({ type: "long", logicalType: `timestamp-${unit}` });
  await registerRecord(service, "value", { a: time("millis"), b: time("micros"), c: [time("millis"), "string"] });
  await executeStatements(
    service,
    "CREATE STREAM t (a VARCHAR, b VARCHAR, c VARCHAR) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='AVRO');",
  );
  for (const fraction of ["123000", "123456", "1234567"]) {
    const text = `'2024-02-29T10:00:00.${fraction}Z'`;
    await executeStatements(service, `INSERT INTO t VALUES (${text}, ${text}, ${text});`);
  }
  assert.deepEqual(
    service.problems.map(({ reason }) =>
      reason
        .match(/^(\w) .*\.(\d+)Z' is truncated/)
        ?.slice(1)
        .join(),
    ),
    ["A,123456", "A,1234567", "B,1234567"],
  );
});

test("a key of PROTOBUF_NOSR is not inferred as text, although its bytes are printable", async (context) => {
  const service = open(context);
  await executeStatements(
    service,
    `CREATE STREAM s (id VARCHAR KEY, n INT) WITH (KAFKA_TOPIC='t', KEY_FORMAT='PROTOBUF_NOSR', VALUE_FORMAT='JSON');
    INSERT INTO s VALUES ('123e4567-e89b-12d3-a456-426614174000', 1);`,
  );
  await assert.rejects(executeStatements(service, "CREATE TABLE t WITH (KAFKA_TOPIC='t');"), /needs a key/);
});

test("a stream without a key column has no warning about its key format on a server without a registry", async (context) => {
  const service = open(context);
  await executeStatements(
    service,
    "CREATE STREAM t (n INT) WITH (KAFKA_TOPIC='t', KEY_FORMAT='AVRO', VALUE_FORMAT='JSON');",
  );
  const source = service.catalogue.sources.get("T");
  assert(source !== undefined);
  const registry = new RemoteRegistry(undefined, {
    world: createSimulation({ seed: 1 }).world("sql"),
    logger: silentLogger,
  });
  const schemas = new RegistrySubject(registry, "t-key", { name: "AVRO" });
  const unconnected = { ...source, keyFormat: { ...source.keyFormat, schemas } };
  assert.deepEqual(await findColumnWarnings(unconnected, registry, async () => []), []);
});

test("CREATE warns if a key with a schema is read in the format KAFKA, except as BYTES", async (context) => {
  for (const type of ["VARCHAR", "BYTES"]) {
    const service = open(context);
    await executeStatements(
      service,
      `CREATE TABLE t (id ${type} PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='AVRO');`,
    );
    assert.equal(await warningsOf(service), "");
    await registerTestSerializer(service, "t-key", "AVRO", '"string"');
    assert.match(await warningsOf(service), type === "BYTES" ? /^$/ : /KEY_FORMAT = 'AVRO'/);
  }
});

test("CREATE without formats uses the Protobuf message of the newest record, unless another is named", async (context) => {
  const service = open(context);
  const schema = `syntax = "proto3"; package shop;
    message Item { int32 item = 1; } message Order { Item item = 1; message Key { int32 id = 1; } }`;
  const key = await registerTestSerializer(service, "t-key", "PROTOBUF", schema, "Order.Key");
  const value = await registerTestSerializer(service, "t-value", "PROTOBUF", schema, "Order");
  service.write("t", { key: key({ id: 1 }), value: value({ item: { item: 2 } }), timestamp: 1 });
  await executeStatements(
    service,
    "CREATE TABLE t WITH (KAFKA_TOPIC='t'); INSERT INTO t VALUES (3, STRUCT(item := 4));",
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT id, item->item FROM t;"), ["[1,2]", "[3,4]"]);
  assert.equal(await warningsOf(service), "");
  await executeStatements(
    service,
    "DROP TABLE t; CREATE TABLE t WITH (KAFKA_TOPIC='t', VALUE_SCHEMA_FULL_NAME='shop.Item');",
  );
  assert.deepEqual(columnsOf(service), ["ID INTEGER", "ITEM INTEGER"]);
});

test("a text that a bytes field returns differently is reported when it is written", async (context) => {
  const service = open(context);
  await registerRecord(service, "value", { a: ["null", "bytes"], b: ["bytes", "string"] });
  await executeStatements(
    service,
    "CREATE STREAM t (a VARCHAR, b VARCHAR) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='AVRO');",
  );
  for (const text of ["YWI=", "", "12", "a-b_"])
    await executeStatements(service, `INSERT INTO t VALUES ('${text}', '${text}');`);
  assert.deepEqual(
    service.problems.map(({ reason }) => reason.replace(/ has .* so/, "")),
    ["A '12' becomes '1w=='.", "A 'a-b_' becomes 'a+b/'."],
  );
});

test("a BYTES column over a string field reports a text that base64 would cut", async (context) => {
  const service = open(context);
  await executeStatements(
    service,
    `CREATE STREAM s (a VARCHAR) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='AVRO');
    CREATE STREAM t (a BYTES) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='AVRO');`,
  );
  for (const text of ["YWI=", "-_8", "", "NO", "a b"])
    await executeStatements(service, `INSERT INTO s VALUES ('${text}');`);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), ['["YWI="]', '["+/8="]', '[""]']);
  assert.equal(service.problems.length, 2);
});
