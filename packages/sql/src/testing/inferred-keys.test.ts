/** Statements without formats, whose key format comes from the newest record. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson, registerTestSerializer } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

/** The stream `s` writes records without the header `samsa.types`. */
async function openWithKey(context: TestContext, format: string, type: string): Promise<TestService> {
  const service = openTestService();
  context.after(() => service.close());
  await executeStatements(
    service,
    `CREATE STREAM s (id ${type} KEY, n INT) WITH (KAFKA_TOPIC='s', KEY_FORMAT='${format}', VALUE_FORMAT='JSON');`,
  );
  return service;
}

const keyFormats = ["KAFKA", "JSON", "AVRO", "PROTOBUF", "JSON_SR"];

test("a listed key column without formats is read in the format of the topic's keys", async (context) => {
  for (const format of keyFormats)
    for (const [type, key, json] of [
      ["INT", "1234", "1234"],
      ["BIGINT", "12345678", "12345678"],
      ["VARCHAR", "'1.10'", '"1.10"'],
      ["BYTES", "TO_BYTES('1234', 'utf8')", '"MTIzNA=="'],
    ] as const) {
      const service = await openWithKey(context, format, type);
      await executeStatements(
        service,
        `CREATE STREAM r AS SELECT * FROM s;
        INSERT INTO s VALUES (${key}, 1);
        CREATE TABLE t (id ${type} PRIMARY KEY) WITH (KAFKA_TOPIC='s');
        CREATE STREAM u (id ${type} KEY, n INT) WITH (KAFKA_TOPIC='R');`,
      );
      for (const name of ["t", "u"])
        assert.deepEqual(await queryRowsAsJson(service, `SELECT * FROM ${name};`), [`[${json},1]`]);
    }
});

test("a listed INT key reads digits with leading zeros as their number", async (context) => {
  const service = await openWithKey(context, "KAFKA", "VARCHAR");
  await executeStatements(
    service,
    "INSERT INTO s VALUES ('0012', 1); CREATE STREAM t (id INT KEY) WITH (KAFKA_TOPIC='s');",
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), ["[12,1]"]);
});

test("the format of windowed keys is inferred without their windows", async (context) => {
  for (const format of keyFormats)
    for (const [window, properties] of [
      ["SESSION (1 HOUR)", "WINDOW_TYPE='SESSION'"],
      ["TUMBLING (SIZE 1 HOUR)", "WINDOW_TYPE='TUMBLING', WINDOW_SIZE='1 HOUR'"],
    ]) {
      const service = await openWithKey(context, format, "VARCHAR");
      await executeStatements(
        service,
        `CREATE TABLE r AS SELECT id, COUNT(*) AS n FROM s WINDOW ${window} GROUP BY id;
        INSERT INTO s VALUES ('a', 1);
        CREATE TABLE t WITH (KAFKA_TOPIC='R', ${properties});
        CREATE TABLE u (id VARCHAR PRIMARY KEY) WITH (KAFKA_TOPIC='R', ${properties});`,
      );
      for (const name of ["t", "u"])
        assert.deepEqual(await queryRowsAsJson(service, `SELECT id, n FROM ${name};`), ['["a",1]']);
    }
});

test("an inferred stream over binary keys passes them on to its results", async (context) => {
  const service = await openWithKey(context, "KAFKA", "INT");
  await executeStatements(
    service,
    `INSERT INTO s VALUES (7, 1);
    CREATE STREAM t WITH (KAFKA_TOPIC='s');
    CREATE STREAM r AS SELECT * FROM t;
    INSERT INTO s VALUES (7, 2);`,
  );
  assert.deepEqual([...(service.records("R")[0]?.key ?? [])], [0, 0, 0, 7]);
});

test("a listed INT key is not read as binary if the keys are text that is not all JSON", async (context) => {
  for (const [first, second, rows] of [
    ["+123", "-012", ["[123,1]", "[-12,2]"]],
    ["0012", "1234", ["[12,1]", "[1234,2]"]],
    ["1234", "none", ["[1234,1]"]],
  ] as const) {
    const service = await openWithKey(context, "KAFKA", "VARCHAR");
    await executeStatements(
      service,
      `INSERT INTO s VALUES ('${first}', 1); INSERT INTO s VALUES ('${second}', 2);
      CREATE STREAM t (id INT KEY) WITH (KAFKA_TOPIC='s');`,
    );
    assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), rows);
    assert.equal(service.problems.length, 2 - rows.length);
  }
});

test("binary keys are not inferred as text or JSON if only the newest is printable", async (context) => {
  const service = await openWithKey(context, "KAFKA", "INT");
  await executeStatements(
    service,
    `INSERT INTO s VALUES (200, 1); INSERT INTO s VALUES (825373492, 2);
    CREATE STREAM t (id INT KEY) WITH (KAFKA_TOPIC='s');
    CREATE STREAM u WITH (KAFKA_TOPIC='s');`,
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT id FROM t;"), ["[200]", "[825373492]"]);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT rowkey FROM u;"), ['["AAAAyA=="]', '["MTIzNA=="]']);
});

test("CREATE needs a KEY_FORMAT if a BIGINT key is also valid in the schema of another topic", async (context) => {
  const service = await openWithKey(context, "KAFKA", "BIGINT");
  await registerTestSerializer(service, "other-key", "AVRO", '"long"');
  await executeStatements(service, "INSERT INTO s VALUES (25198593, 1);");
  const create = (name: string, properties = "") =>
    executeStatements(service, `CREATE TABLE ${name} (id BIGINT PRIMARY KEY) WITH (KAFKA_TOPIC='s'${properties});`);
  await assert.rejects(create("t"), /Add KEY_FORMAT/);
  await create("t", ", KEY_FORMAT='KAFKA'");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT id FROM t;"), ["[25198593]"]);
  await registerTestSerializer(service, "s-key", "AVRO", '"long"');
  await create("u");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT id FROM u;"), ["[8192]"]);
});

test("CREATE needs a KEY_FORMAT if the listed type would misread the bytes of the keys", async (context) => {
  for (const [written, key, listed, topic] of [
    ["VARCHAR", "'1234'", "INT", "R"],
    ["BIGINT", "7", "DOUBLE", "R"],
    ["INT", "7", "VARCHAR", "s"],
  ] as const) {
    const service = await openWithKey(context, "KAFKA", written);
    await executeStatements(service, `CREATE STREAM r AS SELECT * FROM s; INSERT INTO s VALUES (${key}, 1);`);
    const create = `CREATE STREAM t (id ${listed} KEY) WITH (KAFKA_TOPIC='${topic}'`;
    await assert.rejects(executeStatements(service, `${create});`), /KEY_FORMAT/);
    await executeStatements(service, `${create}, KEY_FORMAT='KAFKA');`);
  }
});

test("a listed key whose custom type is VARCHAR is read as text", async (context) => {
  const service = await openWithKey(context, "KAFKA", "VARCHAR");
  await executeStatements(
    service,
    `INSERT INTO s VALUES ('a,b', 1); INSERT INTO s VALUES ('1.10', 2);
    CREATE TYPE code AS VARCHAR; CREATE STREAM t (id code KEY) WITH (KAFKA_TOPIC='s');`,
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT id FROM t;"), ['["a,b"]', '["1.10"]']);
});

test("CREATE needs a KEY_FORMAT for a listed BYTES key if the keys are text that is not base64", async (context) => {
  for (const format of ["JSON", "AVRO", "JSON_SR"]) {
    const service = await openWithKey(context, format, "VARCHAR");
    await executeStatements(service, "INSERT INTO s VALUES ('NO', 1); INSERT INTO s VALUES ('NL', 2);");
    const create = "CREATE TABLE t (id BYTES PRIMARY KEY) WITH (KAFKA_TOPIC='s'";
    await assert.rejects(executeStatements(service, `${create});`), /KEY_FORMAT/);
    await executeStatements(service, `${create}, KEY_FORMAT='KAFKA');`);
    assert.deepEqual(await queryRowsAsJson(service, "SELECT n FROM t;"), ["[1]", "[2]"]);
  }
});

test("CREATE needs a KEY_FORMAT if a query writes the keys in a format that records do not show", async (context) => {
  for (const [format, type, key, row] of [
    ["PROTOBUF_NOSR", "INT", "20000", "[20000,1]"],
    ["DELIMITED", "VARCHAR", `'5" nail'`, '["5\\" nail",1]'],
  ] as const) {
    const service = await openWithKey(context, format, type);
    await executeStatements(service, `CREATE STREAM r AS SELECT * FROM s; INSERT INTO s VALUES (${key}, 1);`);
    const create = `CREATE STREAM t (id ${type} KEY) WITH (KAFKA_TOPIC='R'`;
    await assert.rejects(executeStatements(service, `${create});`), new RegExp(`KEY_FORMAT = '${format}'`));
    await executeStatements(service, `${create}, KEY_FORMAT='${format}');`);
    assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM t;"), [row]);
  }
});
