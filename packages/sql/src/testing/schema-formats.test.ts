/** Formats with schemas, over schemas and records as ksqlDB, Kafka Connect and other producers write them. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { createFunctionRegistry } from "../language/expressions/calls/registry.ts";
import { printSourceDefinition } from "../language/statements/print-source.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { runSqlTest } from "./run-test.ts";
import { avroRecordSchema, queryRowsAsJson, registerTestSerializer } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

function open(context: TestContext): TestService {
  const service = openTestService();
  context.after(() => service.close());
  return service;
}

/** Writes the values to the topic `t`. */
async function produce(
  service: TestService,
  type: "AVRO" | "JSON" | "PROTOBUF",
  schema: string | object,
  ...values: unknown[]
) {
  const serialize = await registerTestSerializer(service, "t-value", type, schema);
  for (const value of values) service.write("t", { key: null, value: serialize(value), timestamp: 0 });
}

/** The rows of a new stream over the topic `t`. */
async function read(service: TestService, columns: string, format: string, more = ""): Promise<string[]> {
  await executeStatements(
    service,
    `DROP STREAM IF EXISTS s; CREATE STREAM s ${columns} WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = '${format}'${more});`,
  );
  return queryRowsAsJson(service, "SELECT * FROM s;");
}

const schemaOf = async ({ registry }: TestService, subject: string) =>
  (await registry.latest(subject))?.source.schema ?? "";
const hexOf = (service: TestService, topic: string, part: "key" | "value") =>
  service.records(topic).map((record) => record[part] && Buffer.from(record[part]).toString("hex"));
const proto = (text: string): string => `syntax = "proto3"; ${text}`;

test("schema fields without a column are ignored, and numbers and times are converted to the declared columns", async (context) => {
  const service = open(context);
  const made = { type: "long", logicalType: "timestamp-micros" };
  const schema = avroRecordSchema({
    id: "int",
    made,
    big: "long",
    extra: ["null", "string", "int"],
    next: ["null", "R"],
  });
  await produce(service, "AVRO", schema, { id: 1, made: 2500, big: 2n ** 53n + 1n, extra: "x", next: null });
  assert.deepEqual(await read(service, "(id VARCHAR, made BIGINT, big DOUBLE)", "AVRO"), [
    '["1",2500,9.007199254740992E15]',
  ]);
  assert.deepEqual(await read(service, "", "AVRO"), [
    '[1,"1970-01-01T00:00:00.002",9007199254740993,{"STRING":"x","INT":null},null]',
  ]);
  await assert.rejects(
    read(service, "(id BOOLEAN)", "AVRO"),
    /t-value does not match\. The column ID is BOOLEAN, but int32/,
  );
  await assert.rejects(read(service, "(id INT)", "JSON_SR"), /of the type AVRO, not JSON_SR/);
});

test("SQL infers columns for Protobuf maps, wrappers and uint64, and still reads them with an earlier release's column types", async (context) => {
  const service = open(context);
  const schema = proto(`import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";
    message M { repeated E1Entry stock = 1; google.protobuf.StringValue city = 2; uint64 n = 3; google.protobuf.Struct extra = 4;
      message E1Entry { string key = 1; int32 value = 2; } }`);
  await produce(service, "PROTOBUF", schema, {
    stock: [{ key: "x", value: 2 }],
    city: { value: "Oslo" },
    n: 2n ** 63n,
  });
  assert.deepEqual(await read(service, "", "PROTOBUF"), ['[{"x":2},"Oslo",9223372036854775808,null]']);
  const earlier = "(stock ARRAY<STRUCT<key STRING, value INT>>, city STRUCT<value STRING>)";
  assert.deepEqual(await read(service, earlier, "PROTOBUF"), ['[[{"KEY":"x","VALUE":2}],{"VALUE":"Oslo"}]']);
  assert.deepEqual(await read(service, "(n BIGINT)", "PROTOBUF"), []);
  assert.equal(service.problems[0]?.reason, "N: 9223372036854775808 is outside the range of int64");
});

test("JSON_SR resolves $ref, reads an open object as a string, and rejects a row that violates the schema", async (context) => {
  const service = open(context);
  const properties = {
    id: { type: "integer", minimum: 1 },
    to: { $ref: "#/definitions/Place" },
    data: { type: "object" },
  };
  const definitions = { Place: { type: "object", properties: { city: { type: "string" } } } };
  await produce(
    service,
    "JSON",
    { type: "object", properties, required: ["id"], definitions },
    { id: 1, to: { city: "Oslo" }, data: { a: 1 } },
  );
  await read(service, "", "JSON_SR");
  await executeStatements(service, "INSERT INTO s (id) VALUES (2);");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM s;"), [
    '[1,{"CITY":"Oslo"},"{\\"a\\":1}"]',
    "[2,null,null]",
  ]);
  for (const id of ["NULL", "0"])
    await assert.rejects(executeStatements(service, `INSERT INTO s (id) VALUES (${id});`), /^Refusal: .*\bid\b/);
});

test("an INSERT that omits a column writes the default of the column's Avro field", async (context) => {
  const service = open(context);
  await produce(service, "AVRO", {
    type: "record",
    name: "R",
    fields: [
      { name: "id", type: "int" },
      { name: "n", type: "int", default: 7 },
    ],
  });
  await read(service, "", "AVRO");
  await executeStatements(service, "INSERT INTO s (id) VALUES (1);");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM s;"), ["[1,7]"]);
});

test("ALTER STREAM … ADD COLUMN registers a new schema version only if SQL itself registered the subject", async (context) => {
  const service = open(context);
  await produce(service, "AVRO", avroRecordSchema({ id: "int" }), { id: 1 });
  await read(service, "", "AVRO");
  await produce(service, "AVRO", avroRecordSchema({ id: "int", city: ["null", "string"] }), { id: 2, city: "x" });
  const schema = await schemaOf(service, "t-value");
  await executeStatements(
    service,
    "CREATE OR REPLACE STREAM s WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'AVRO'); ALTER STREAM s ADD COLUMN more INT;",
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM s;"), ["[1,null,null]", '[2,"x",null]']);
  assert.equal(await schemaOf(service, "t-value"), schema);
  await executeStatements(
    service,
    `CREATE STREAM own (a STRUCT<b STRUCT<x INT>>, a_b STRUCT<y INT>) WITH (KAFKA_TOPIC = 'own', VALUE_FORMAT = 'AVRO');
    ALTER STREAM own ADD COLUMN n INT; INSERT INTO own (a_b, n) VALUES (STRUCT(y := 1), 2);`,
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM own;"), ['[null,{"Y":1},2]']);
});

test("a query continues with the schema that ksqlDB has registered for its result", async (context) => {
  const service = open(context);
  const schema = proto(
    "message ConnectDefault1 { int32 N = 1; repeated ConnectDefault2Entry M = 2; message ConnectDefault2Entry { string key = 1; int32 value = 2; } }",
  );
  await registerTestSerializer(service, "OUT-value", "PROTOBUF", schema);
  await executeStatements(
    service,
    `CREATE STREAM s (n INT) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON');
    CREATE STREAM out WITH (VALUE_FORMAT = 'PROTOBUF') AS SELECT n, MAP('x' := n) AS m FROM s; INSERT INTO s VALUES (2);`,
  );
  assert.equal(await schemaOf(service, "OUT-value"), schema);
  assert.deepEqual(hexOf(service, "OUT", "value"), ["000000000100" + "0802" + "12050a01781002"]);
});

test("key schemas are inferred, and keys are equal regardless of their schema id", async (context) => {
  const service = open(context);
  const value = await registerTestSerializer(service, "t-value", "AVRO", avroRecordSchema({ n: "int" }));
  const keys = [
    await registerTestSerializer(service, "t-key", "AVRO", '"string"'),
    await registerTestSerializer(service, "t-key", "AVRO", ["null", "string"]),
  ];
  await executeStatements(
    service,
    `CREATE STREAM s WITH (KAFKA_TOPIC = 't', FORMAT = 'AVRO');
    CREATE TABLE page_sums AS SELECT ROWKEY, SUM(n) AS n FROM s GROUP BY ROWKEY;
    CREATE TABLE pairs AS SELECT ROWKEY, n, COUNT(*) AS c FROM s GROUP BY ROWKEY, n;`,
  );
  for (const key of keys) service.write("t", { key: key("k1"), value: value({ n: 2 }), timestamp: 0 });
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM page_sums;"), ['["k1",4]']);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM pairs;"), ['["k1",2,2]']);
  assert.equal(await schemaOf(service, "PAGE_SUMS-key"), '"string"');
  assert.match(await schemaOf(service, "PAIRS-key"), /"name":"PairsKey","namespace":"io.confluent.ksql.avro_schemas"/);
  await registerTestSerializer(service, "p-key", "PROTOBUF", proto("message K { int32 a = 1; string b = 2; }"));
  await executeStatements(
    service,
    "CREATE TABLE p (v INT) WITH (KAFKA_TOPIC = 'p', FORMAT = 'PROTOBUF'); INSERT INTO p VALUES (1, 'x', 5);",
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT a, b, v FROM p;"), ['[1,"x",5]']);
});

test("VALUE_SCHEMA_ID and VALUE_SCHEMA_FULL_NAME select a stream's Protobuf schema and message type", async (context) => {
  const service = open(context);
  await registerTestSerializer(
    service,
    "other",
    "PROTOBUF",
    proto("package shop; message A { bool x = 1; } message B { int32 n = 1; }"),
  );
  await read(service, "", "PROTOBUF", ", VALUE_SCHEMA_ID = 1, VALUE_SCHEMA_FULL_NAME = 'shop.B'");
  await registerTestSerializer(service, "t-value", "PROTOBUF", proto("message Newer { string s = 1; }"));
  await executeStatements(service, "INSERT INTO s (`n`) VALUES (3);");
  assert.deepEqual(hexOf(service, "t", "value"), ["0000000001" + "0202" + "0803"]);
  const source = service.catalogue.sources.get("S");
  assert.match(
    source ? printSourceDefinition(source) : "",
    /\(`n` INTEGER\).*VALUE_SCHEMA_ID = '1', VALUE_SCHEMA_FULL_NAME = 'shop.B'/,
  );
  await assert.rejects(
    executeStatements(service, "CREATE STREAM r WITH (VALUE_SCHEMA_ID = 1) AS SELECT * FROM s;"),
    /no field for the column n/,
  );
  const asAvro = "CREATE STREAM a WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'AVRO', VALUE_SCHEMA_ID = 1);";
  await assert.rejects(executeStatements(service, asAvro), /with the id 1 is of the type PROTOBUF, not AVRO/);
});

test("WRAP_SINGLE_VALUE = FALSE reads and writes a primitive schema as a single column", async (context) => {
  const service = open(context);
  await produce(service, "AVRO", '"int"', 1);
  await assert.rejects(read(service, "", "AVRO"), /WRAP_SINGLE_VALUE = FALSE/);
  await assert.rejects(read(service, "(n INT)", "AVRO"), /WRAP_SINGLE_VALUE = FALSE/);
  await read(service, "", "AVRO", ", WRAP_SINGLE_VALUE = FALSE");
  await executeStatements(
    service,
    "CREATE STREAM j WITH (VALUE_FORMAT = 'JSON_SR', WRAP_SINGLE_VALUE = FALSE) AS SELECT * FROM s; INSERT INTO s (ROWVAL) VALUES (2);",
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM s;"), ["[1]", "[2]"]);
  assert.deepEqual(hexOf(service, "J", "value"), ["000000000232"]);
});

test("PROTOBUF_NOSR writes no schema id, and writes NULL in the configured nullable representation", async (context) => {
  const cases = [
    ["", "0801", '[1,1,""]'],
    [", VALUE_PROTOBUF_NULLABLE_REPRESENTATION = 'OPTIONAL'", "0801", "[1,1,null]"],
    [", VALUE_PROTOBUF_NULLABLE_REPRESENTATION = 'WRAPPER'", "0a020801", "[1,1,null]"],
  ];
  for (const [property, hex, row] of cases) {
    const service = open(context);
    await executeStatements(
      service,
      `CREATE STREAM s (k INT KEY, n INT, t STRING) WITH (KAFKA_TOPIC = 't', FORMAT = 'PROTOBUF_NOSR'${property}); INSERT INTO s (k, n) VALUES (1, 1);`,
    );
    assert.deepEqual([hexOf(service, "t", "key"), hexOf(service, "t", "value")], [["0801"], [hex]]);
    assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM s;"), [row]);
  }
});

test("a SQL test file can use schema registry formats", async () => {
  const functions = createFunctionRegistry(createSimulation({ seed: 1 }).world("sql"));
  const text = (total: string) => `
    CREATE STREAM s (k VARCHAR KEY, price DECIMAL(6, 2)) WITH (KAFKA_TOPIC = 's', FORMAT = 'AVRO');
    CREATE TABLE t WITH (FORMAT = 'PROTOBUF') AS SELECT k, SUM(price) AS total FROM s GROUP BY k;
    CREATE TABLE inferred WITH (KAFKA_TOPIC = 'T', FORMAT = 'PROTOBUF');
    INSERT INTO s VALUES ('a', 19.99); ASSERT VALUES inferred (k, total) VALUES ('a', ${total});`;
  const run = (total: string) =>
    runSqlTest({ name: "formats", text: text(total), failure: undefined }, functions, () => "");
  assert.equal((await run("19.99")).failure, undefined);
  assert.match((await run("1.00")).failure ?? "", /TOTAL of record 1 of INFERRED is 19\.99/);
});

test("a NULL that the output format cannot store is reported with its path", async (context) => {
  const service = open(context);
  await registerTestSerializer(service, "own-value", "AVRO", {
    ...avroRecordSchema({}),
    fields: [{ name: "N", type: "int", default: 7 }],
  });
  await executeStatements(
    service,
    `CREATE TABLE t (id INT PRIMARY KEY, n INT, l ARRAY<STRUCT<x INT>>, m MAP<STRING, INT>) WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'JSON');
    CREATE TABLE nosr WITH (VALUE_FORMAT = 'PROTOBUF_NOSR') AS SELECT * FROM t;
    CREATE TABLE optional WITH (VALUE_FORMAT = 'PROTOBUF') AS SELECT * FROM t;
    CREATE TABLE defaults WITH (VALUE_FORMAT = 'AVRO', VALUE_SCHEMA_ID = 1) AS SELECT id, n FROM t;
    CREATE TABLE single WITH (VALUE_FORMAT = 'DELIMITED') AS SELECT id, n FROM t;
    INSERT INTO t VALUES (1, 0, ARRAY[STRUCT(x := 0)], MAP('a' := 0));
    INSERT INTO t VALUES (2, NULL, ARRAY[STRUCT(x := CAST(NULL AS INT))], MAP('a' := CAST(NULL AS INT)));
    INSERT INTO t (id, n) VALUES (3, 1);`,
  );
  assert.deepEqual(
    service.problems.map(({ doing, reason }) => `${doing.split(" ").at(-1)} ${reason.split(" is NULL")[0]}`),
    [
      "NOSR N",
      "NOSR L[]->X",
      "NOSR M[]",
      "DEFAULTS N",
      "SINGLE The only value column",
      "NOSR L",
      "NOSR M",
      "OPTIONAL L",
      "OPTIONAL M",
    ],
  );
});

test("an integer SUM that overflows is reported, and is exact again when the sum fits its type", async (context) => {
  const service = open(context);
  await executeStatements(
    service,
    `CREATE STREAM s (id INT KEY, n INT, b BIGINT) WITH (KAFKA_TOPIC = 's', VALUE_FORMAT = 'JSON');
    CREATE TABLE sums AS SELECT id, SUM(n) AS n, SUM(b) AS b FROM s GROUP BY id;
    INSERT INTO s VALUES (1, 2147483647, 9223372036854775807);
    INSERT INTO s VALUES (1, 1, 1);
    INSERT INTO s VALUES (1, -2, -2);`,
  );
  assert.deepEqual(
    service
      .records("SUMS")
      .slice(1)
      .map(({ value }) => `${value}`),
    ['{"N":-2147483648,"B":-9223372036854775808}', '{"N":2147483646,"B":9223372036854775806}'],
  );
  assert.deepEqual(
    [...new Set(service.problems.map(({ reason }) => reason))],
    [
      "The sum 2147483648 does not fit INT, so it is -2147483648. CAST the argument to BIGINT.",
      "The sum 9223372036854775808 does not fit BIGINT, so it is -9223372036854775808. CAST the argument to DECIMAL(38, 0).",
    ],
  );
});

test("SQL reads and writes an Avro UUID of the type fixed as BYTES, and reads a time as any type of number", async (context) => {
  const service = open(context);
  const time = { type: "long", logicalType: "local-timestamp-micros" };
  const schema = avroRecordSchema({
    id: { type: "fixed", name: "U", size: 16, logicalType: "uuid" },
    a: time,
    b: time,
  });
  await produce(service, "AVRO", schema, { id: Buffer.alloc(16), a: 5, b: 6 });
  const row = '["AAAAAAAAAAAAAAAAAAAAAA==",5.0,6.0]';
  assert.deepEqual(await read(service, "(id BYTES, a DOUBLE, b DECIMAL(20, 1))", "AVRO"), [row]);
  await executeStatements(service, "INSERT INTO s VALUES ('AAAAAAAAAAAAAAAAAAAAAA==', 5, 6);");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM s;"), [row, row]);
});

test("a SQL test starts a deleted topic anew, and its failure shows the reported rows", async () => {
  const functions = createFunctionRegistry(createSimulation({ seed: 1 }).world("sql"), []);
  const run = async (text: string) =>
    (await runSqlTest({ name: "", text, failure: undefined }, functions, String)).failure;
  const create = (name: string, type: string, format: string) =>
    `CREATE STREAM ${name} (v ${type}) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='${format}');`;
  const first = `${create("s", "INT", "AVRO")} INSERT INTO s VALUES (1); INSERT INTO s VALUES (2); ASSERT VALUES s VALUES (1);`;
  const second = `${create("s", "VARCHAR", "PROTOBUF")} INSERT INTO s VALUES ('a'); ASSERT VALUES s VALUES ('a');`;
  assert.equal(await run(`${first} DROP STREAM s DELETE TOPIC; ${second}`), undefined);
  const unfit = `${create("s", "BIGINT", "JSON")} ${create("r", "INT", "JSON")} CREATE STREAM o AS SELECT * FROM r;
    INSERT INTO s VALUES (3000000000);`;
  assert.match(
    String(await run(`${unfit} ASSERT VALUES o VALUES (1);`)),
    /only 0 records.*\nWhile .*`V` .*3000000000/s,
  );
  assert.match(String(await run(`${unfit} ASSERT VALUES r VALUES (1);`)), /^Line 2.*Record 1 of R cannot be read/);
});

test("ASSERT VALUES fails if the expected STRUCT has a field that the column lacks", async () => {
  const functions = createFunctionRegistry(createSimulation({ seed: 1 }).world("sql"), []);
  const text = `CREATE STREAM s (v STRUCT<a INT>) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
    INSERT INTO s VALUES (STRUCT(a := 1)); ASSERT VALUES s VALUES (STRUCT(a := 1, b := 2));`;
  const { failure } = await runSqlTest({ name: "", text, failure: undefined }, functions, String);
  assert.match(String(failure), /V has no field B/);
});
