/** Rows that are written to a topic of JSON have the topic's field names, if the stream or table was inferred. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { printSourceDefinition } from "../language/statements/print-source.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

function openWithRecord(context: TestContext, value: object, key?: object): TestService {
  const service = openTestService();
  context.after(() => service.close());
  const bytesOf = (json: object) => Buffer.from(JSON.stringify(json));
  service.write("t", { key: key === undefined ? null : bytesOf(key), value: bytesOf(value), timestamp: 1 });
  return service;
}

/** Returns the key and the value of the newest record after the statements. */
async function writtenBy(service: TestService, statements: string): Promise<string[]> {
  await executeStatements(service, statements);
  const { key, value } = service.records("t").at(-1) ?? assert.fail();
  return [key, value].flatMap((bytes) => (bytes === null ? [] : [Buffer.from(bytes).toString()]));
}

const order = { item: "a book", unitPrice: 800 };
const insert = "INSERT INTO t (item, unitprice) VALUES ('a pen', 200);";
const inserted = '{"item":"a pen","unitPrice":200}';
const upperCase = '{"ITEM":"a pen","UNITPRICE":200}';

test("INSERT writes the topic's field names if the columns or the format were inferred", async (context) => {
  for (const create of [
    "CREATE STREAM t WITH (KAFKA_TOPIC='t');",
    "CREATE STREAM t WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');",
    "CREATE STREAM t (item VARCHAR, unitprice INT) WITH (KAFKA_TOPIC='t');",
  ]) {
    const service = openWithRecord(context, order);
    assert.deepEqual(await writtenBy(service, create + insert), [inserted], create);
    assert.deepEqual(await queryRowsAsJson(service, "SELECT item FROM t;"), ['["a book"]', '["a pen"]']);
  }
});

test("INSERT writes upper case for a statement as 0.7 stored it, also after CREATE OR REPLACE", async (context) => {
  const service = openWithRecord(context, order);
  const stored = "CREATE STREAM t (item VARCHAR, unitprice BIGINT) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');";
  const replace = "CREATE OR REPLACE STREAM t WITH (KAFKA_TOPIC='t');";
  assert.deepEqual(await writtenBy(service, stored + replace + insert), [upperCase]);
});

test("an empty VALUE_FIELD_NAMES makes an inferred stream write upper case", async (context) => {
  const create = "CREATE STREAM t WITH (KAFKA_TOPIC='t', VALUE_FIELD_NAMES='[]');";
  assert.deepEqual(await writtenBy(openWithRecord(context, order), create + insert), [upperCase]);
});

test("CREATE OR REPLACE keeps the field names and adds those of new columns, and the definition shows them", async (context) => {
  const service = openWithRecord(context, order);
  await executeStatements(service, "CREATE STREAM t WITH (KAFKA_TOPIC='t');");
  service.write("t", { key: null, value: Buffer.from('{"ITEM":"ink","unitPrice":1,"note":""}'), timestamp: 2 });
  await executeStatements(service, "CREATE OR REPLACE STREAM t WITH (KAFKA_TOPIC='t');");
  const definition = printSourceDefinition(service.catalogue.sources.get("T") ?? assert.fail());
  assert.deepEqual(
    await writtenBy(service, `DROP STREAM t; ${definition}; INSERT INTO t VALUES ('a pen', 200, 'red');`),
    ['{"item":"a pen","unitPrice":200,"note":"red"}'],
  );
});

test("INSERT leaves out a missing column and writes NULL as null, but writes both as null in upper case", async (context) => {
  const service = openWithRecord(context, { ...order, note: "a gift" });
  const insertInto = (name: string) => `INSERT INTO ${name} (item, unitprice) VALUES ('a pen', NULL);`;
  assert.deepEqual(await writtenBy(service, `CREATE STREAM t WITH (KAFKA_TOPIC='t'); ${insertInto("t")}`), [
    '{"item":"a pen","unitPrice":null}',
  ]);
  const listed =
    "CREATE STREAM s (item VARCHAR, unitprice INT, note VARCHAR) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');";
  assert.deepEqual(await writtenBy(service, listed + insertInto("s")), [
    '{"ITEM":"a pen","UNITPRICE":null,"NOTE":null}',
  ]);
});

test("nested fields keep their names, and the keys of a map are not renamed", async (context) => {
  const service = openWithRecord(context, { id: 1, lines: [{ Id: 2 }], tags: { id: { iD: 3 } } });
  const columns = "(id INT, lines ARRAY<STRUCT<id INT>>, tags MAP<VARCHAR, STRUCT<id INT>>)";
  const statements = `CREATE STREAM t ${columns} WITH (KAFKA_TOPIC='t');
    INSERT INTO t VALUES (4, ARRAY[STRUCT(id := 5)], MAP('ID' := STRUCT(id := 6)));`;
  assert.deepEqual(await writtenBy(service, statements), ['{"id":4,"lines":[{"Id":5}],"tags":{"ID":{"iD":6}}}']);
});

test("INSERT into an inferred table writes the same key as the topic's producer", async (context) => {
  const service = openWithRecord(context, order, { orderId: 7 });
  const statements = `CREATE TABLE t WITH (KAFKA_TOPIC='t'); INSERT INTO t VALUES (STRUCT(orderid := 7), 'a pen', 200);`;
  assert.deepEqual(await writtenBy(service, statements), ['{"orderId":7}', inserted]);
});

test("INSERT INTO … SELECT writes the topic's field names in keys, values and the header of types", async (context) => {
  const service = openWithRecord(context, order, { orderId: 7 });
  const statements = `CREATE STREAM t WITH (KAFKA_TOPIC='t');
    CREATE STREAM s (rowkey STRUCT<orderid BIGINT> KEY, item VARCHAR, unitprice BIGINT) WITH (KAFKA_TOPIC='s', FORMAT='JSON');
    INSERT INTO t SELECT * FROM s;
    INSERT INTO s VALUES (STRUCT(orderid := 8), 'a pen', 200);`;
  assert.deepEqual(await writtenBy(service, statements), ['{"orderId":8}', inserted]);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT rowkey->orderid, unitprice FROM t;"), ["[7,800]", "[8,200]"]);
  const again = `CREATE STREAM again WITH (KAFKA_TOPIC='t'); INSERT INTO again VALUES (STRUCT(orderid := 9), 'a pen', 200);`;
  assert.deepEqual(await writtenBy(service, again), ['{"orderId":9}', inserted]);
});

test("VALUE_FIELD_NAMES is refused unless it is a JSON list of names for the format JSON", async (context) => {
  const service = openWithRecord(context, order);
  const create = (properties: string) =>
    executeStatements(service, `CREATE STREAM t (item VARCHAR) WITH (KAFKA_TOPIC='t', ${properties});`);
  for (const names of ["item", "[1]", "{}"])
    await assert.rejects(create(`VALUE_FORMAT='JSON', VALUE_FIELD_NAMES='${names}'`), /must be a JSON list of names/);
  await assert.rejects(create(`VALUE_FORMAT='DELIMITED', VALUE_FIELD_NAMES='["item"]'`), /does not support/);
});
