/** Spark reads tables through Samsa's catalog, and changes them while their topics are written. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Registry } from "@samsa/registry";
import { freePorts } from "../targets.ts";
import { TableFixture, type TableSummary } from "./table-fixture.ts";
import { openReaders, openSpark, type TableReaders } from "./table-readers.ts";

let fixture: TableFixture;
let readers: TableReaders;
let sparkProgram: ReturnType<typeof openSpark>;
let registry: Registry;

before(async () => {
  const [registryPort = 0] = await freePorts(1);
  fixture = await TableFixture.open({ "samsa.registry.port": String(registryPort) });
  registry = new Registry({ url: `http://127.0.0.1:${registryPort}` });
  readers = openReaders();
  sparkProgram = openSpark(fixture.catalog);
});

after(async () => {
  await sparkProgram?.[Symbol.asyncDispose]();
  await readers?.[Symbol.asyncDispose]();
  await fixture?.[Symbol.asyncDispose]();
});

const spark = (sql: string) => sparkProgram.query({ sql });
const duckdb = (sql: string) => readers.query({ engine: "duckdb", catalog: fixture.catalog, sql });

async function untilShown(table: string, holds: (shown: TableSummary) => boolean): Promise<void> {
  for (const endMs = Date.now() + 60_000; !holds(await fixture.shown(table)); await sleep(200))
    assert(Date.now() < endMs, `${await fixture.tables(table)}\n${fixture.broker.daemon.output().slice(-3000)}`);
}

/** Resolves to false if Samsa has merged some of the same files first. */
async function compactWithSpark(table: string): Promise<boolean> {
  try {
    await spark(`CALL samsa.system.rewrite_data_files('kafka.${table}', options => map('rewrite-all', 'true'))`);
    return true;
  } catch (error) {
    assert.match(String(error), /ValidationException|CommitFailedException/);
    return false;
  }
}

test("Spark reads the columns of JSON records, including the record that was just acknowledged", async () => {
  await fixture.topics("create", "events", "--table");
  const producer = fixture.kafka.producer();
  const first = '{"user name":"mia","a.b":1,"Ærø":true,"rate":0.5,"id":9007199254740993,"tags":["x"]}';
  await producer.send("events", { key: "k", value: first, headers: { trace: "1" }, timestamp: 1_700_000_000_123 });
  const columns = "`user name`, `a.b`, `Ærø`, rate, string(id), tags, kafka_key, kafka_headers, kafka_unfit";
  assert.deepEqual(await spark(`SELECT ${columns}, unix_millis(kafka_timestamp) FROM samsa.kafka.events`), [
    ["mia", 1, true, 0.5, "9007199254740993", '["x"]', "k", '{"trace":"1"}', null, 1_700_000_000_123],
  ]);
  await producer.send("events", { value: '{"user name":5,"new":"field"}' });
  assert.deepEqual(await spark("SELECT new, kafka_unfit FROM samsa.kafka.events WHERE kafka_offset = 1"), [
    ["field", '{"user name":5}'],
  ]);
});

test("Spark reads an Iceberg table with the column types of the topic's schema", async () => {
  const value = await registry.avro<object>("sales-value", {
    type: "record",
    name: "Sale",
    fields: [
      { name: "price", type: { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 } },
      { name: "sum", type: { type: "bytes", logicalType: "decimal", precision: 30, scale: 1 } },
      { name: "day", type: { type: "int", logicalType: "date" } },
      { name: "sold", type: { type: "long", logicalType: "timestamp-micros" } },
      { name: "raw", type: "bytes" },
      { name: "count", type: "int" },
    ],
  });
  await fixture.topics("create", "sales", "--table");
  const bytes = Buffer.from([0xff, 0x85]);
  const sale = { price: bytes, sum: bytes, day: 20_000, sold: 1_700_000_000_123_456, raw: bytes, count: 3 };
  await fixture.kafka.producer({ value }).send("sales", { value: sale });
  assert.deepEqual(await spark("SELECT price, sum, day, unix_micros(sold), hex(raw), count FROM samsa.kafka.sales"), [
    ["-1.23", "-12.3", "2024-10-04", 1_700_000_000_123_456, "FF85", 3],
  ]);
});

test("a table of latest rows stays correct when Spark compacts its files", async () => {
  await fixture.topics("create", "customers", "--table", "--latest");
  const producer = fixture.kafka.producer();
  const all = "SELECT kafka_key, n FROM samsa.kafka.customers ORDER BY n";
  for (let n = 1; n <= 30; n++) {
    await producer.send("customers", { key: `c${n % 3}`, value: JSON.stringify({ n }) });
    await fixture.commit("customers");
    if (n % 10 !== 8) continue;
    const expected = [n - 2, n - 1, n].map((each) => [`c${each % 3}`, each]);
    assert.deepEqual(await spark(all), expected);
    // Samsa merges the files of a quiet table once.
    assert((await compactWithSpark("customers")) || (await compactWithSpark("customers")));
    assert.deepEqual([await spark(all), await duckdb(all)], [expected, expected]);
    await untilShown("customers", ({ rows }) => rows === 3);
  }
});

test("table writes continue after Spark deletes rows, and renames, adds and drops columns", async () => {
  await fixture.topics("create", "visits", "--table");
  const producer = fixture.kafka.producer();
  const send = (n: number) => producer.send("visits", { value: JSON.stringify({ n, page: "home", agent: "curl" }) });
  for (let n = 1; n <= 4; n++) await send(n);
  await spark("DELETE FROM samsa.kafka.visits WHERE n = 2");
  await spark("ALTER TABLE samsa.kafka.visits RENAME COLUMN page TO first_page");
  await spark("ALTER TABLE samsa.kafka.visits DROP COLUMN agent");
  await spark("ALTER TABLE samsa.kafka.visits ADD COLUMNS (score float, labels array<string>)");
  await spark("UPDATE samsa.kafka.visits SET score = 0.5, labels = array('a', 'b') WHERE n = 1");
  for (let n = 5; n <= 24; n++) {
    await send(n);
    await fixture.commit("visits");
  }
  await untilShown("visits", ({ files, lag }) => files <= 4 && lag === 0);
  const counts = "SELECT count(*), count(first_page), count(page), count(agent), sum(score) FROM samsa.kafka.visits";
  const expected = [[23, 3, 20, 20, 0.5]];
  assert.deepEqual([await spark(counts), await duckdb(counts)], [expected, expected]);
  assert.deepEqual(await spark("SELECT labels FROM samsa.kafka.visits WHERE n = 1"), [[["a", "b"]]]);
});

test("1,440 commits are merged into a few files, while Spark compacts the same table", {
  timeout: 1_200_000,
}, async () => {
  const [commits, recordsEach] = [1440, 200];
  await fixture.topics("create", "orders", "--table", "--partitions", "3");
  const producer = fixture.kafka.producer();
  let sent = 0;
  const write = async () => {
    const values = Array.from({ length: recordsEach }, () => JSON.stringify({ id: `O-${++sent}`, cents: sent }));
    await Promise.all(values.map((value) => producer.send("orders", { value })));
    await fixture.commit("orders");
  };
  const merges = { done: 0, lost: 0 };
  const merge = async () => {
    const isDone = await compactWithSpark("orders");
    merges[isDone ? "done" : "lost"]++;
  };
  let merging: Promise<void> | undefined;
  for (let count = 1; count <= commits; count++) {
    await write();
    if (count % 100 === 0)
      merging ??= merge().finally(() => {
        merging = undefined;
      });
    // Spark gives up after five attempts, so it needs a pause between the commits.
    if (merging !== undefined) await Promise.race([merging, sleep(500)]);
  }
  await merging;
  assert(merges.done > 0, JSON.stringify(merges));
  await spark("CALL samsa.system.expire_snapshots('kafka.orders', older_than => now(), retain_last => 5)");
  await untilShown("orders", ({ files }) => files <= 6);
  console.log(`Spark's merges: ${JSON.stringify(merges)}; files: ${(await fixture.shown("orders")).files}`);
  const counts = "SELECT count(*), count(DISTINCT id), sum(cents) FROM samsa.kafka.orders";
  const expected = [[sent, sent, (sent * (sent + 1)) / 2]];
  assert.deepEqual([await spark(counts), await duckdb(counts)], [expected, expected]);
});
