/** Streams and tables over the topics of database connectors, with inferred formats and columns. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { defaultUnavailablePlaceholder, typesHeaderName } from "@samsa/values";
import { buildQueryTopology } from "../engine/running/query-graph.ts";
import { printSourceDefinition } from "../language/statements/print-source.ts";
import { decodeRecordsToRows, type RecordRowsOptions } from "../serving/reads/pull/record-rows.ts";
import { QueryMemory } from "../serving/reads/query-memory.ts";
import { findColumnWarnings } from "../serving/service/schemas/column-warnings.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, queryRowsAsJson, registerTestSerializer } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

const rowType =
  "struct<id int64,city string,price decimal(10,2) as text,placed timestamptz(6) as text,day date as text,note string>";
const types = { topic: "orders", envelope: "debezium", key: "struct<id int64>", value: rowType };

function order(id: number, price: string, more: object = {}): object {
  return { id, city: "Oslo", price, placed: "2026-01-05T10:15:32.299686Z", day: "2026-02-28Z", note: "long", ...more };
}

const json = (value: unknown): Buffer | null => (value === null ? null : Buffer.from(JSON.stringify(value)));

function write(service: TestService, key: unknown, value: unknown, header: object | null = types): void {
  const headers = header === null ? [] : [{ key: typesHeaderName, value: JSON.stringify(header) }];
  service.write("orders", { key: json(key), value: json(value), headers, timestamp: 1 });
}

function change(service: TestService, op: string, id: number, row: object | null): void {
  write(service, { id }, { before: op === "d" ? { id } : null, after: row, source: {}, op });
  if (op === "d") write(service, { id }, null);
}

function open(context: TestContext): TestService {
  const service = openTestService();
  context.after(() => service.close());
  return service;
}

function definition(service: TestService, name: string): string {
  const source = service.catalogue.sources.get(name);
  assert(source !== undefined);
  return printSourceDefinition(source);
}

const createTable = "CREATE TABLE orders WITH (KAFKA_TOPIC = 'orders');";

test("a table over Debezium's envelope gets the key, the types and the deletions of the database", async (context) => {
  const service = open(context);
  change(service, "r", 1, order(1, "9.00"));
  await executeStatements(service, `${createTable} CREATE TABLE copy AS SELECT * FROM orders;`);
  assert.equal(
    definition(service, "ORDERS"),
    "CREATE TABLE ORDERS (ID BIGINT PRIMARY KEY, CITY STRING, PRICE DECIMAL(10, 2), PLACED TIMESTAMP, DAY DATE, NOTE STRING) " +
      "WITH (KAFKA_TOPIC = 'orders', KEY_FORMAT = 'JSON', VALUE_FORMAT = 'JSON', ENVELOPE = 'DEBEZIUM')",
  );
  change(service, "c", 2, order(2, "100.00"));
  change(service, "u", 2, order(2, "12.30", { note: defaultUnavailablePlaceholder }));
  change(service, "d", 1, null);
  for (const table of ["orders", "copy"])
    assert.deepEqual(await queryRowsAsJson(service, `SELECT * FROM ${table};`), [
      '[2,"Oslo",12.30,"2026-01-05T10:15:32.299","2026-02-28","long"]',
    ]);
  assert.deepEqual(service.problems, []);
  await assert.rejects(executeStatements(service, "INSERT INTO orders (id) VALUES (5);"), /read-only/);
});

test("SQL rejects or reports MongoDB documents that are JSON strings, and names the connector setting that emits rows", async (context) => {
  const service = open(context);
  const event = { before: null, after: '{"_id": 1,"city": "Oslo"}', source: { connector: "mongodb" }, op: "c" };
  write(service, { id: "1" }, event, null);
  await assert.rejects(executeStatements(service, createTable), /document.format=row/);
  await executeStatements(service, createTable.replace("WITH", "(id VARCHAR PRIMARY KEY, city VARCHAR) WITH"));
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM orders;"), []);
  assert.match(JSON.stringify(service.problems), /document.format=row/);
  const source = service.catalogue.sources.get("ORDERS");
  assert(source !== undefined);
  const records = [{ key: json({ id: "1" }), value: json(event) as Buffer, headers: [] }];
  for (const envelope of ["DEBEZIUM", "UNWRAPPED"] as const)
    assert.match(
      String(await findColumnWarnings({ ...source, envelope }, service.registry, async () => records)),
      /=row/,
    );
});

test("a CDC value that does not fit its column is NULL and reported, and the rest of the change is applied", async (context) => {
  const service = open(context);
  change(service, "c", 1, order(1, "9.00"));
  await executeStatements(service, createTable);
  change(service, "u", 1, order(1, "NaN", { city: "Bergen", placed: "infinity" }));
  change(service, "u", 7, order(7, "1.00", { note: defaultUnavailablePlaceholder }));
  write(service, { id: 8 }, { id: 8 });
  assert.deepEqual(await queryRowsAsJson(service, "SELECT id, city, price, placed, note FROM orders;"), [
    '[1,"Bergen",null,null,"long"]',
    '[7,"Oslo",1.00,"2026-01-05T10:15:32.299",null]',
  ]);
  assert.deepEqual(
    service.problems.map(({ reason }) => reason),
    [
      '`PRICE` is DECIMAL(10, 2), but the JSON has "NaN". The column is NULL.',
      '`PLACED` is TIMESTAMP, but the JSON has "infinity". The column is NULL.',
      "NOTE is NULL: the change event omits this unchanged large value, and no earlier row has it.",
      "The value is not a change event in Debezium's envelope.",
    ],
  );
});

test("a table reports a placeholder in a key change, and takes no value from an earlier row with the new key", async (context) => {
  const service = open(context);
  change(service, "c", 1, order(1, "9.00"));
  await executeStatements(service, `${createTable} CREATE TABLE copy AS SELECT * FROM orders;`);
  const value = json({ after: { id: 1, note: defaultUnavailablePlaceholder }, source: {}, op: "c" });
  const headers = [{ key: "__debezium.oldkey", value: '{"id":2}' }];
  service.write("orders", { key: json({ id: 1 }), value, headers, timestamp: 1 });
  for (const table of ["orders", "copy"])
    assert.deepEqual(await queryRowsAsJson(service, `SELECT id, note FROM ${table};`), ["[1,null]"]);
  assert.match(JSON.stringify(service.problems), /NOTE is NULL/);
});

test("a join keeps the NULL of a superseded row after its deletion, and reports why", async (context) => {
  const service = open(context);
  change(service, "c", 1, order(1, "9.00"));
  await executeStatements(
    service,
    `${createTable} CREATE STREAM visits (id BIGINT) WITH (KAFKA_TOPIC = 'visits', FORMAT = 'JSON', PARTITIONS = 1);
     CREATE STREAM joined AS SELECT v.id, note FROM visits v JOIN orders o ON v.id = o.id;`,
  );
  const value = json({ after: { id: 2, note: defaultUnavailablePlaceholder }, source: {}, op: "c" });
  const headers = [{ key: "__samsa.superseded", value: "true" }];
  service.write("orders", { key: json({ id: 2 }), value, headers, timestamp: 1 });
  await executeStatements(service, "INSERT INTO visits (id) VALUES (2);");
  change(service, "d", 2, null);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM joined;"), ["[2,null]"]);
  assert.match(JSON.stringify(service.problems), /NOTE is NULL: the row was gone/);
});

test("SUM over a CDC table writes a DECIMAL with 38 digits, and a table over the result topic infers that type", async (context) => {
  const service = open(context);
  change(service, "c", 1, order(1, "1.00"));
  await executeStatements(
    service,
    `${createTable} CREATE TABLE totals AS SELECT city, SUM(price) AS total FROM orders GROUP BY city;`,
  );
  for (const id of [2, 3, 4]) change(service, "c", id, order(id, "99999999.99"));
  change(service, "d", 4, null);
  const { key, value, headers = [] } = service.records("TOTALS").at(-1) ?? {};
  assert.deepEqual([`${key}`, `${value}`], ["Oslo", '{"TOTAL":199999999.98}']);
  assert.deepEqual(
    headers.map((header) => JSON.parse(`${header.value}`)),
    [
      {
        topic: "TOTALS",
        key: "struct<CITY string>",
        keyFormat: "kafka",
        value: "struct<TOTAL decimal(38,2) as number>",
      },
    ],
  );
  await executeStatements(service, "CREATE TABLE again WITH (KAFKA_TOPIC = 'TOTALS');");
  assert.match(
    definition(service, "AGAIN"),
    /\(CITY STRING PRIMARY KEY, TOTAL DECIMAL\(38, 2\)\).*KEY_FORMAT = 'KAFKA'/,
  );
});

test("a query writes no samsa.types header if the header is disabled or an earlier release created the query", async (context) => {
  const service = open(context);
  await executeStatements(
    service,
    `CREATE STREAM s (op VARCHAR, h ARRAY<STRUCT<key STRING, value BYTES>> HEADERS) WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'JSON');`,
  );
  service.version = 2;
  await executeStatements(service, "CREATE STREAM stored AS SELECT * FROM s;");
  service.version = 3;
  await executeStatements(service, "SET 'samsa.types.header' = 'false'; CREATE STREAM off AS SELECT * FROM s;");
  change(service, "c", 1, order(1, "1.00"));
  for (const topic of ["STORED", "OFF"])
    assert.deepEqual(
      service.records(topic).map(({ value, headers }) => [`${value}`, headers]),
      [['{"OP":"c","H":[]}', []]],
    );
});

test("a stream over Debezium's envelope has a row with __op for each change", async (context) => {
  const service = open(context);
  change(service, "c", 1, order(1, "9.00"));
  change(service, "d", 1, null);
  await executeStatements(
    service,
    "CREATE STREAM changes WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'JSON', TIMESTAMP = 'placed');",
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT __op, id, price FROM changes;"), [
    '["c",1,9.00]',
    '["d",1,null]',
  ]);
  write(service, { id: 2 }, { after: order(2, "1.00", { added: true }), source: {}, op: "c" });
  await executeStatements(service, "CREATE OR REPLACE STREAM changes WITH (KAFKA_TOPIC = 'orders');");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT added FROM changes WHERE id = 2;"), ["[true]"]);
});

test("a truncate record deletes the rows of a SQL table", async (context) => {
  const service = open(context);
  change(service, "c", 1, order(1, "9.00"));
  await executeStatements(service, `${createTable} CREATE TABLE copy AS SELECT * FROM orders;`);
  change(service, "c", 2, order(2, "9.00"));
  write(service, null, { source: {}, op: "t" });
  change(service, "c", 3, order(3, "9.00"));
  for (const table of ["orders", "copy"])
    assert.deepEqual(await queryRowsAsJson(service, `SELECT id FROM ${table};`), ["[3]"]);
});

test("a truncate record keeps and reports the SQL table rows of other partitions that have its timestamp", async (context) => {
  const service = open(context);
  for (const id of [1, 2, 3]) change(service, "c", id, order(id, "9.00"));
  write(service, null, { source: {}, op: "t" });
  await executeStatements(service, createTable);
  const source = service.catalogue.sources.get("ORDERS");
  const records = service.records("orders").map(({ key, value, headers = [] }, offset) => ({
    key: key as Buffer,
    value: value as Buffer,
    headers: { headers },
    offset,
    partition: offset < 2 ? 0 : 1,
    timestamp: offset === 0 ? 1 : 2,
  }));
  const reasons: string[] = [];
  const ids: unknown[] = [];
  const options: RecordRowsOptions = {
    log: ({ reason }) => reasons.push(reason),
    memory: new QueryMemory().openAccount(),
  };
  for await (const rows of decodeRecordsToRows({ source } as never, [records], options))
    ids.push(...rows.map((row) => row.at(-1)));
  assert.deepEqual(ids, [2]);
  assert.match(reasons.join(), /same timestamp remain: 1/);
});

test("a query over a CDC table reports a renamed column and a new primary key column, but not a dropped column", async (context) => {
  const service = open(context);
  const send = (key: object, after: object, keyType: string, value: string) =>
    write(
      service,
      key,
      { after, source: {}, op: "c" },
      { ...types, key: `struct<${keyType}>`, value: `struct<${value}>` },
    );
  send({ id: 1 }, { id: 1, name: "a" }, "id int64", "id int64,name string");
  await executeStatements(service, `${createTable} CREATE TABLE copy AS SELECT * FROM orders;`);
  send({ id: 1 }, { id: 1 }, "id int64", "id int64");
  send({ id: 1 }, { id: 1, title: "a" }, "id int64", "id int64,title string");
  send({ id: 1, shop: 2 }, { id: 1, shop: 2, name: "b" }, "id int64,shop int64", "id int64,shop int64,name string");
  assert.deepEqual(
    service.problems.map(({ reason }) => reason),
    [
      "The row has no field for NAME, which is NULL. It may have been renamed: no column reads title.",
      "The key also has shop, which the PRIMARY KEY lacks. Rows that differ only there replace each other.",
    ],
  );
});

test("a join with a CDC table repartitions the table, because the connector serializes keys differently", async (context) => {
  const service = open(context);
  change(service, "c", 1, order(1, "9.00"));
  await executeStatements(
    service,
    `${createTable} CREATE STREAM clicks (id BIGINT KEY, page VARCHAR) WITH (KAFKA_TOPIC = 'clicks', VALUE_FORMAT = 'JSON');
    CREATE STREAM joined AS SELECT c.id, page, price FROM clicks c JOIN orders o ON c.id = o.id;`,
  );
  change(service, "u", 1, order(1, "12.30"));
  await executeStatements(service, "INSERT INTO clicks (ROWTIME, id, page) VALUES (5, 1, 'home');");
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM joined;"), ['[1,"home",12.30]']);
  const [query] = service.catalogue.queries.values();
  const target = service.catalogue.sources.get("JOINED");
  assert(query !== undefined && target !== undefined);
  assert.match(buildQueryTopology(query, target, () => {}).builder.describe(), /TOTABLE-\d+-repartition/);
});

test("SQL decodes columns with the units and encodings in the samsa.types header, and keeps microsecond keys distinct", async (context) => {
  const service = open(context);
  const at = "at timestamp(6) as debezium";
  const header = {
    topic: "orders",
    key: `struct<${at}>`,
    value: `struct<${at},seen timestamp(6) as debezium,price decimal(4,2) as bytes>`,
  };
  for (const micros of [1001, 1002])
    write(service, { at: micros }, { at: micros, seen: 2_000_500, price: "BM4=" }, header);
  await executeStatements(
    service,
    `${createTable} CREATE STREAM listed (seen TIMESTAMP, at BIGINT, price DECIMAL(4, 2)) WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'JSON');`,
  );
  assert.match(definition(service, "ORDERS"), /AT STRING PRIMARY KEY.*ENVELOPE = 'UNWRAPPED'/);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM orders;"), [
    '["1001","1970-01-01T00:00:02.000",12.30]',
    '["1002","1970-01-01T00:00:02.000",12.30]',
  ]);
  assert.equal((await queryRowsAsJson(service, "SELECT * FROM listed;"))[0], '["1970-01-01T00:00:02.000",1001,12.30]');
  const source = service.catalogue.sources.get("ORDERS");
  assert(source !== undefined);
  const records = service
    .records("orders")
    .map(({ key, value, headers = [] }) => ({ key: key as Buffer, value: value as Buffer, headers }));
  assert.deepEqual(await findColumnWarnings(source, service.registry, async () => records), [
    "Times are cut to milliseconds in SEEN. A VARCHAR column keeps all digits.",
  ]);
});

test("SQL infers column types from the schema in Debezium's JSON, or else from its source.columns field", async (context) => {
  const service = open(context);
  const struct = (field: string | undefined, ...fields: object[]) => ({ type: "struct", field, fields });
  const id = { type: "int32", field: "id" };
  const price = {
    type: "bytes",
    field: "price",
    name: "org.apache.kafka.connect.data.Decimal",
    parameters: { scale: "2", "connect.decimal.precision": "6" },
  };
  const schema = struct(undefined, struct("before", id, price), struct("after", id, price), struct("source"), {
    type: "string",
    field: "op",
  });
  const payload = { before: null, after: { id: 1, price: "BM4=" }, source: {}, op: "c" };
  write(service, { schema: struct(undefined, id), payload: { id: 1 } }, { schema, payload }, null);
  await executeStatements(service, createTable);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM orders;"), ["[1,12.30]"]);
  const source = { columns: "bigint|numeric(10,2)|date" };
  write(service, { id: 2 }, { before: null, after: { id: 2, price: "1.50", day: null }, source, op: "c" }, null);
  await executeStatements(service, "CREATE TABLE older WITH (KAFKA_TOPIC = 'orders');");
  assert.match(definition(service, "OLDER"), /\(ID BIGINT PRIMARY KEY, PRICE DECIMAL\(10, 2\), DAY DATE\)/);
});

test("a Debezium envelope in Avro is unwrapped by default, but not with VALUE_FORMAT = 'AVRO'", async (context) => {
  const service = open(context);
  const row = avroRecordSchema({ id: "long", price: "string", note: "string" }, "Value");
  const envelope = avroRecordSchema({
    before: ["null", row],
    after: ["null", "Value"],
    source: "string",
    op: "string",
  });
  const key = await registerTestSerializer(service, "orders-key", "AVRO", avroRecordSchema({ id: "long" }));
  const value = await registerTestSerializer(service, "orders-value", "AVRO", envelope);
  const headers = [{ key: typesHeaderName, value: JSON.stringify(types) }];
  for (const [price, note] of [
    ["9.00", "long"],
    ["12.30", defaultUnavailablePlaceholder],
  ]) {
    const after = { id: 1, price, note };
    service.write("orders", {
      key: key({ id: 1 }),
      value: value({ before: null, after, source: "", op: "u" }),
      headers,
      timestamp: 1,
    });
  }
  await executeStatements(
    service,
    `${createTable} CREATE STREAM kept WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'AVRO');`,
  );
  assert.deepEqual(await queryRowsAsJson(service, "SELECT * FROM orders;"), ['[1,12.30,"long"]']);
  assert.deepEqual(await queryRowsAsJson(service, "SELECT op, after->price FROM kept;"), ['["u",9.00]', '["u",12.30]']);
});

test("SQL infers only basic JSON types for a schemaless topic, and refuses to infer columns from an empty topic", async (context) => {
  const service = open(context);
  await assert.rejects(
    executeStatements(service, createTable),
    /ORDERS needs columns and a VALUE_FORMAT, because the topic orders has no record/,
  );
  const send = (value: string) =>
    service.write("orders", { key: Buffer.from("7"), value: Buffer.from(value), timestamp: 1 });
  send('{"n":1,"ratio":0.5,"at":"2026-01-05","more":null,"a":1,"A":2}');
  send('{"n":2,"ratio":1,"at":"2026-01-05","more":{"a":1.10},"a":1,"A":2}');
  await executeStatements(service, "CREATE STREAM s WITH (KAFKA_TOPIC = 'orders');");
  assert.match(
    definition(service, "S"),
    /\(ROWKEY STRING KEY, N BIGINT, RATIO DOUBLE, AT STRING, MORE STRING, `a` BIGINT, A BIGINT\)/,
  );
  send('{"n":2.5}');
  assert.deepEqual((await queryRowsAsJson(service, "SELECT * FROM s;")).slice(1), [
    '["7",2,1.0,"2026-01-05","{\\"a\\":1.10}",1,2]',
    '["7",2,null,null,null,null,null]',
  ]);
  assert.match(service.problems[0]?.reason ?? "", /`N` is BIGINT, so 2\.5 has lost its fraction/);
});

for (const [watermarks, ofSession, ofJoin] of [
  [
    "true",
    "it is older than the grace period, so it is not counted",
    "it is older than the grace period, so it is not joined",
  ],
  ["false", "its session has closed, so it is not counted", "the join no longer has all rows that it could match"],
])
  test(`window aggregates and stream joins report a row that arrives after their GRACE PERIOD, with watermarks ${watermarks}`, async (context) => {
    const service = open(context);
    change(service, "c", 1, order(1, "9.00"));
    await executeStatements(
      service,
      `SET 'samsa.watermarks' = '${watermarks}';
      CREATE STREAM changes WITH (KAFKA_TOPIC = 'orders');
      CREATE STREAM pays (id BIGINT KEY, n INT) WITH (KAFKA_TOPIC = 'pays', FORMAT = 'JSON', PARTITIONS = 1);
      CREATE TABLE a AS SELECT id, COUNT(*) FROM pays WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 1 SECOND) GROUP BY id;
      CREATE TABLE b AS SELECT id, COUNT(*) FROM pays WINDOW SESSION (1 SECOND, GRACE PERIOD 1 SECOND) GROUP BY id;
      CREATE STREAM c AS SELECT * FROM changes JOIN pays WITHIN 1 SECOND GRACE PERIOD 1 SECOND ON changes.id = pays.id;
      INSERT INTO pays (ROWTIME, id, n) VALUES (9000, 1, 1);
      INSERT INTO pays (ROWTIME, id, n) VALUES (8500, 1, 1);`,
    );
    assert.equal(service.problems.length, 0);
    await executeStatements(service, "INSERT INTO pays (ROWTIME, id, n) VALUES (1, 1, 1);");
    change(service, "c", 1, order(1, "9.00"));
    assert.deepEqual(
      service.problems.map(({ reason }) => reason.split(". ")[0]),
      ["its window has closed, so it is not counted there", ofSession, ofJoin],
    );
  });

test("a SQL table keeps its rows and reports it if one of several tables in its topic is truncated", async (context) => {
  const service = open(context);
  change(service, "c", 1, order(1, "9.00"));
  await executeStatements(service, `${createTable} CREATE TABLE copy AS SELECT * FROM orders;`);
  change(service, "c", 1, order(1, "9.50"));
  const headers = [{ key: "__samsa.merged", value: "true" }];
  service.write("orders", { key: null, value: json({ source: {}, op: "t" }), headers, timestamp: 1 });
  for (const table of ["orders", "copy"])
    assert.deepEqual(await queryRowsAsJson(service, `SELECT id FROM ${table};`), ["[1]"]);
  assert.match(service.problems.map(({ reason }) => reason).join(), /several tables/);
});
