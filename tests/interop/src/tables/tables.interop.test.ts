/** DuckDB and pyiceberg read topics as tables, by Samsa's catalog and from the files alone. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { Kafka } from "@samsa/client";
import { Registry } from "@samsa/registry";
import { freePorts } from "../targets.ts";
import { TableFixture } from "./table-fixture.ts";
import { openReaders, type TableReaders } from "./table-readers.ts";

let fixture: TableFixture;
let catalog: string;
let readers: TableReaders;
let kafka: Kafka;
let registry: Registry;

before(async () => {
  const [registryPort = 0] = await freePorts(1);
  fixture = await TableFixture.open({
    "samsa.tables.commit.interval.ms": "1000",
    "samsa.registry.port": String(registryPort),
  });
  ({ catalog, kafka } = fixture);
  registry = new Registry({ url: `http://127.0.0.1:${registryPort}` });
  readers = openReaders();
});

after(async () => {
  await readers?.[Symbol.asyncDispose]();
  await fixture?.[Symbol.asyncDispose]();
});

test("each SELECT on an Iceberg table includes the record that was acknowledged just before it", async () => {
  assert.match(await fixture.topics("create", "orders", "--table", "--partitions", "3"), /The table orders/);
  const producer = kafka.producer();
  for (let cents = 1; cents <= 20; cents++) {
    await producer.send("orders", { key: String(cents), value: JSON.stringify({ city: "Oslo", cents }) });
    const sql = "SELECT city, count(*), max(cents) FROM samsa.kafka.orders GROUP BY city";
    assert.deepEqual(await readers.query({ engine: "duckdb", catalog, sql }), [["Oslo", cents, cents]]);
  }
  const sql = "SELECT count(*), sum(cents) FROM iceberg";
  const folder = `${fixture.location}/orders`;
  for (const way of [{ catalog, table: "orders" }, { folder }])
    assert.deepEqual(await readers.query({ engine: "pyiceberg", ...way, sql }), [[20, 210]]);
  assert.deepEqual(await readers.query({ engine: "duckdb", folder, sql }), [[20, 210]]);
  // The column was one of whole numbers.
  await producer.send("orders", { value: '{"cents":0.5}' });
  const total = "SELECT sum(cents) FROM samsa.kafka.orders";
  assert.deepEqual(await readers.query({ engine: "duckdb", catalog, sql: total }), [[210.5]]);
  assert.deepEqual(await readers.query({ engine: "pyiceberg", catalog, table: "orders", sql }), [[21, 210.5]]);
  const [table] = JSON.parse(await fixture.tables("--json"));
  assert.deepEqual([table.name, table.rows, table.lag, table.unfitRows], ["orders", 21, 0, 0]);
});

test("a time travel query returns no record written after its snapshot, and pyiceberg lists the table's files", async () => {
  await fixture.topics("create", "history", "--table");
  const count = (at = "") =>
    readers.query({ engine: "duckdb", catalog, sql: `SELECT count(*)::INT FROM samsa.kafka.history ${at}` });
  await kafka.producer().send("history", { value: '{"n":1}' });
  assert.deepEqual(await count(), [[1]]);
  const betweenMs = Date.now();
  while (Date.now() === betweenMs) await sleep(1);
  await kafka.producer().send("history", { value: '{"n":2}' });
  assert.deepEqual(await count(), [[2]]);
  // The catalog dates the commits of the last ten seconds back.
  const earlier = () => count(`AT (TIMESTAMP => epoch_ms(${betweenMs}))`);
  for (const endMs = Date.now() + 60_000; String(await earlier()) !== "1" && Date.now() < endMs;) await sleep(500);
  assert.deepEqual(await earlier(), [[1]]);
  const sql = 'SELECT sum("data_file.record_count")::INT FROM iceberg';
  assert.deepEqual(await readers.query({ engine: "pyiceberg", catalog, table: "history", entries: true, sql }), [[2]]);
});

/** Names that need quotes, types, and what does not fit. */
const events = [
  '{"user name":"mia","a.b":1,"Ærø":true,"rate":0.5,"id":9007199254740993,"tags":["x"]}',
  '{"user name":5,"new":"field"}',
  "not json",
  null,
];

test("an Iceberg table has a typed column for each JSON field, and values of other types go to the column kafka_unfit", async () => {
  await fixture.topics("create", "web.events-1");
  const producer = kafka.producer();
  const [first, ...others] = events;
  await producer.send("web.events-1", { value: first ?? null, headers: { trace: "1" } });
  await fixture.topics("alter", "web.events-1", "--table", "--table-name", "events");
  for (const value of others) await producer.send("web.events-1", { key: "k", value });
  const sql = (table: string) =>
    `SELECT "user name", "a.b", "Ærø", rate, id::VARCHAR, tags, new, kafka_offset, kafka_key, kafka_headers, kafka_unfit FROM ${table} ORDER BY kafka_offset`;
  const expected = [
    ["mia", 1, true, 0.5, "9007199254740993", '["x"]', null, 0, null, '{"trace":"1"}', null],
    [null, null, null, null, null, null, "field", 1, "k", null, '{"user name":5}'],
    [null, null, null, null, null, null, null, 2, "k", null, '"not json"'],
    [null, null, null, null, null, null, null, 3, "k", null, null],
  ];
  const byDuckdb = await readers.query({ engine: "duckdb", catalog, sql: sql("samsa.kafka.events") });
  assert.deepEqual(byDuckdb, expected);
  const byPyiceberg = await readers.query({ engine: "pyiceberg", catalog, table: "events", sql: sql("iceberg") });
  assert.deepEqual(byPyiceberg, expected);
  assert.match(await fixture.tables("events"), /events +web\.events-1 +4 +2 /);
});

test("a topic's schema determines the Iceberg column types, also of decimals and times", async () => {
  const value = await registry.avro<object>("sales-value", {
    type: "record",
    name: "Sale",
    fields: [
      { name: "price", type: { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 } },
      { name: "sum", type: { type: "bytes", logicalType: "decimal", precision: 30, scale: 1 } },
      { name: "day", type: { type: "int", logicalType: "date" } },
      { name: "opens", type: { type: "int", logicalType: "time-millis" } },
      { name: "sold", type: { type: "long", logicalType: "timestamp-micros" } },
      { name: "raw", type: "bytes" },
    ],
  });
  await fixture.topics("create", "sales", "--table");
  const bytes = Buffer.from([0xff, 0x85]);
  const sale = { price: bytes, sum: bytes, day: 20_000, opens: 3_600_000, sold: 1_700_000_000_123_456, raw: bytes };
  await kafka.producer({ value }).send("sales", { value: sale });
  const sql = (table: string) =>
    `SELECT price::VARCHAR, sum::VARCHAR, day::VARCHAR, opens::VARCHAR, epoch_us(sold), hex(raw) FROM ${table}`;
  const expected = [["-1.23", "-12.3", "2024-10-04", "01:00:00", 1_700_000_000_123_456, "FF85"]];
  assert.deepEqual(await readers.query({ engine: "duckdb", catalog, sql: sql("samsa.kafka.sales") }), expected);
  assert.deepEqual(
    await readers.query({ engine: "pyiceberg", catalog, table: "sales", sql: sql("iceberg") }),
    expected,
  );
});

test("a table with --latest has exactly the newest row of each key, also when files are merged", async () => {
  const created = await fixture.topics("create", "customers", "--table", "--latest", "--partitions", "2");
  assert.match(created, /The table customers/);
  const producer = kafka.producer();
  const latest = new Map<string, string>();
  const columns = "kafka_key, city, visits::INT";
  const expected = () => [...latest].sort().map(([key, value]) => [key, ...Object.values(JSON.parse(value) as object)]);
  const byDuckdb = () =>
    readers.query({ engine: "duckdb", catalog, sql: `SELECT ${columns} FROM samsa.kafka.customers ORDER BY 1` });
  const byPyiceberg = () => {
    const sql = `SELECT ${columns} FROM iceberg ORDER BY 1`;
    return readers.query({ engine: "pyiceberg", catalog, table: "customers", sql });
  };
  for (let visits = 1; visits <= 40; visits++) {
    const key = `c${(visits * 7) % 9}`;
    const value = visits % 8 === 0 ? null : JSON.stringify({ city: `Oslo ${visits % 3}`, visits });
    await producer.send("customers", { key, value });
    if (value === null) latest.delete(key);
    else latest.set(key, value);
    assert.deepEqual(await byDuckdb(), expected());
    if (visits % 5 === 0) assert.deepEqual(await byPyiceberg(), expected());
  }
  const state = () => fixture.shown("customers");
  for (const endMs = Date.now() + 60_000; (await state()).files > 20 && Date.now() < endMs;) await sleep(200);
  const { files, rows, isLatest } = await state();
  assert(files <= 20);
  assert.deepEqual([rows, isLatest], [latest.size, true]);
  assert.deepEqual(await byDuckdb(), expected());
  assert.deepEqual(await byPyiceberg(), expected());
});

test("a table with a row for each record can be converted to a table of latest rows", async () => {
  await fixture.topics("create", "members", "--table");
  const producer = kafka.producer();
  for (let n = 1; n <= 6; n++) await producer.send("members", { key: `m${n % 2}`, value: JSON.stringify({ n }) });
  const query = () =>
    readers.query({ engine: "duckdb", catalog, sql: "SELECT n::INT FROM samsa.kafka.members ORDER BY 1" });
  assert.equal((await query()).length, 6);
  await fixture.topics("alter", "members", "--table", "--latest");
  assert.equal((await query()).length, 6);
  await fixture.topics("alter", "members", "--table", "--latest", "--replace-table");
  assert.deepEqual(await query(), [[5], [6]]);
});

test("rows that DuckDB deletes stay deleted when files are merged", async () => {
  await fixture.topics("create", "visits", "--table");
  const producer = kafka.producer();
  const query = (sql: string) => readers.query({ engine: "duckdb", catalog, sql });
  const all = "SELECT count(*)::INT, sum(n)::INT FROM samsa.kafka.visits";
  const files = async () => (await fixture.shown("visits")).files;
  let sum = 0;
  for (let n = 1; n <= 18; n++) {
    await producer.send("visits", { value: JSON.stringify({ n }) });
    if (n === 9) {
      await query("DELETE FROM samsa.kafka.visits WHERE n = 7");
      sum -= 7;
    }
    sum += n;
    assert.deepEqual(await query(all), [[n < 9 ? n : n - 1, sum]]);
  }
  for (const endMs = Date.now() + 60_000; (await files()) > 5 && Date.now() < endMs;) await sleep(200);
  assert((await files()) <= 5);
  assert.deepEqual(await query(all), [[17, sum]]);
  const sql = "SELECT count(*)::INT, sum(n)::INT FROM iceberg";
  assert.deepEqual(await readers.query({ engine: "pyiceberg", catalog, table: "visits", sql }), [[17, sum]]);
});
