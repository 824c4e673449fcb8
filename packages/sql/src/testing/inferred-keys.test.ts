/** Statements without formats, whose key format comes from the newest record. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson } from "./schema-records.ts";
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
