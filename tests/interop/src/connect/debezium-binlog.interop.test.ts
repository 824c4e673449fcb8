/** Debezium beside Samsa's connector for MariaDB or MySQL, with the same configuration. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { BinlogServer, flavor } from "./binlog-server.ts";
import { eventuallyEquals, statusMatches, statusOf } from "./conditions.ts";
import { normalizeForComparison, readTopic } from "./debezium-records.ts";
import { type ConnectWorker, openConnectFixture } from "./workers.ts";

let server: BinlogServer;
before(async () => {
  server = await BinlogServer.start();
});
after(() => server?.close());

/** What a table with every type holds, and what happens to its rows. */
const tables = `
  CREATE TABLE items (id int unsigned PRIMARY KEY, name varchar(20) NOT NULL, price decimal(10,2), big bigint,
    small smallint unsigned, medium mediumint, tiny tinyint, flag tinyint(1), f float, d double, day date, t time, t3 time(3),
    at datetime, at6 datetime(6), ts timestamp NULL, ts6 timestamp(6) NULL, y year, e enum('a','b'), s set('x','y'),
    b blob, fixed binary(4), bit1 bit(1), bit9 bit(9), j json, txt text, c char(5));
  CREATE TABLE plain (a int, b text);
  CREATE TABLE pairs (a int, b varchar(5), v int, PRIMARY KEY (b, a))`;
const row = (id: number): string => `INSERT INTO items VALUES (${id}, 'lamp', 12.30, -5, 60000, -7, -1, 1, 1.5, 2.25,
  '2026-12-20', '10:11:12', '10:11:12.123', '2026-12-20 10:11:12', '2026-12-20 10:11:12.123456', '2026-12-20 10:11:12',
  '2026-12-20 10:11:12.123456', 2026, 'b', 'x,y', x'00ff', x'0100', b'1', b'100000001', '{"a": 1}', 'long', 'ab')`;
const first = [row(1), "INSERT INTO plain VALUES (1, 'one')", "INSERT INTO pairs VALUES (1, 'x', 1)"];
const later = [
  row(2),
  "INSERT INTO items (id, name) VALUES (3, '')",
  "UPDATE items SET name = 'tall lamp', price = NULL WHERE id = 2",
  "UPDATE items SET id = 4 WHERE id = 2",
  "DELETE FROM items WHERE id = 3",
  "UPDATE plain SET b = 'two'",
  "DELETE FROM plain",
  "UPDATE pairs SET v = 2",
];

const json = "org.apache.kafka.connect.json.JsonConverter";

function configOf(prefix: string, serverId: number, bootstrap: string) {
  return {
    "connector.class": `io.debezium.connector.${flavor}.${flavor === "mysql" ? "MySql" : "MariaDb"}Connector`,
    "database.hostname": "127.0.0.1",
    "database.port": String(server.port),
    "database.user": "root",
    "database.password": "",
    "database.server.id": String(serverId),
    "topic.prefix": prefix,
    "database.include.list": "shop",
    "include.schema.changes": "false",
    "schema.history.internal.kafka.bootstrap.servers": bootstrap,
    "schema.history.internal.kafka.topic": `${prefix}-history`,
    "key.converter": json,
    "value.converter": json,
  };
}

test(`the source ${flavor} writes the same records as Debezium`, { timeout: 600_000 }, async (context) => {
  const sql = await server.connect();
  context.after(() => sql.destroy());
  await sql.query(`CREATE DATABASE shop; USE shop; SET time_zone = '+00:00'; ${tables}`);
  for (const statement of first) await sql.query(statement);
  const fixture = await openConnectFixture(context);
  const [samsa, kafka] = await Promise.all([fixture.startSamsa(), fixture.startKafka("java")]);
  await samsa.call("POST", "/connectors", { name: "ours", config: configOf("ours", 7001, fixture.bootstrap) });
  await kafka.call("POST", "/connectors", { name: "theirs", config: configOf("theirs", 7002, fixture.bootstrap) });
  const client = new Kafka({ brokers: fixture.bootstrap });
  context.after(() => client.close());
  for (const prefix of ["ours", "theirs"]) await readTopic(client, `${prefix}.shop.items`, 1);
  for (const statement of later) await sql.query(statement);

  for (const [table, count] of Object.entries({ items: 9, plain: 3, pairs: 2 })) {
    const [ours, theirs] = await Promise.all(
      ["ours", "theirs"].map(async (prefix) =>
        normalizeForComparison(await readTopic(client, `${prefix}.shop.${table}`, count), prefix),
      ),
    );
    // Debezium's JSON has spaces in a snapshot of MySQL, and none in changes. Samsa's always has them.
    const spaced = JSON.parse(JSON.stringify(theirs).replaceAll(String.raw`{\"a\":1}`, String.raw`{\"a\": 1}`));
    assert.deepEqual(ours, spaced, table);
  }
});

test(`the source ${flavor} and Debezium resume from each other's offsets`, { timeout: 900_000 }, async (context) => {
  const sql = await server.connect();
  context.after(() => sql.destroy());
  await sql.query(`DROP DATABASE IF EXISTS shop; CREATE DATABASE shop; USE shop;
    CREATE TABLE counted (id int PRIMARY KEY, v int DEFAULT 0); CREATE TABLE blocker (id int)`);
  const expected: string[] = [];
  let rows = 0;
  /** Returns the statement, whose rows are expected from now on. */
  const insertion = (): string => {
    expected.push(`${++rows} 0`, `${++rows} 0`);
    return `INSERT INTO counted (id) VALUES (${rows - 1}), (${rows});`;
  };
  const insert = () => sql.query(Array.from({ length: 5 }, insertion).join(""));
  const fixture = await openConnectFixture(context);
  const client = new Kafka({ brokers: fixture.bootstrap });
  context.after(() => client.close());
  const check = async (count = expected.length): Promise<void> => {
    const records = await readTopic(client, "moved.shop.counted", count);
    const written = records.map(({ value }) => (value as { after: { id: number; v: number } }).after);
    assert.deepEqual(
      written.map(({ id, v }) => `${id} ${v}`),
      expected.slice(0, count),
    );
  };
  const config = { ...configOf("moved", 7003, fixture.bootstrap), "value.converter.schemas.enable": "false" };
  // These settings make the first two workers end within a transaction.
  const turns = [
    [fixture.startKafka, { "skipped.operations": "u" }],
    [fixture.startSamsa, { "message.key.columns": "shop.blocker:missing" }],
    [fixture.startKafka, {}],
    [fixture.startSamsa, {}],
  ] as const;
  await insert();
  for (const [turn, [start, own]] of turns.entries()) {
    const worker = await start();
    await worker.call("PUT", "/connectors/moved/config", { ...config, ...own });
    await worker.call("PUT", "/connectors/moved/resume");
    await insert();
    await check().catch(async (error) => assert.fail(`${error}\n${await statusOf(worker, "moved")}`));
    await insert();
    await check();
    assert.equal(await statusOf(worker, "moved"), "RUNNING");
    if (turn === 0) {
      await sql.query(`BEGIN; ${insertion()} ${insertion()} UPDATE counted SET v = 1 WHERE id <= 2; COMMIT`);
      await check();
      expected.push("1 1", "2 1");
    }
    // MariaDB's offsets within a transaction are only Samsa's.
    if (turn === 1 && flavor === "mysql") {
      await sql.query(`BEGIN; ${insertion()} ${insertion()} INSERT INTO blocker VALUES (1); ${insertion()} COMMIT`);
      await statusMatches(worker, "moved", /^FAILED.*lack the key column/);
      await check(expected.length - 2);
    }
    await worker.call("PUT", "/connectors/moved/stop");
    await statusMatches(worker, "moved", /^STOPPED/);
    // Kafka's worker commits offsets from time to time, and when it ends.
    await worker.daemon.end("SIGTERM");
    await insert();
  }
});

const onMysql = { timeout: 900_000, skip: flavor !== "mysql" };
test("a MySQL handover with Debezium in a compressed transaction repeats no row", onMysql, async (context) => {
  const sql = await server.connect();
  context.after(() => sql.destroy());
  const insertion = (...ids: number[]): string =>
    `INSERT INTO t VALUES ${ids.map((id) => `(${id}, REPEAT('x', 500))`)};`;
  await sql.query(`DROP DATABASE IF EXISTS shop; CREATE DATABASE shop; USE shop; SET binlog_transaction_compression = ON;
    CREATE TABLE t (id int PRIMARY KEY, pad text); CREATE TABLE blocker (id int); ${insertion(1)}`);
  const fixture = await openConnectFixture(context);
  await using client = new Kafka({ brokers: fixture.bootstrap });
  const config = { ...configOf("packed", 7004, fixture.bootstrap), "value.converter.schemas.enable": "false" };
  const ids: number[] = [];
  const consumer = client.consumer({ topics: "packed.shop.t", from: "earliest", isolation: "read_committed" });
  context.after(() => consumer.close());
  const until = (id: number): Promise<void> => eventuallyEquals(() => ids.includes(id), true);
  const run = async (worker: ConnectWorker, own: object, work: () => Promise<void>): Promise<void> => {
    await worker.call("PUT", "/connectors/packed/config", { ...config, ...own });
    await worker.call("PUT", "/connectors/packed/resume");
    await work();
    await worker.call("PUT", "/connectors/packed/stop");
    await statusMatches(worker, "packed", /^STOPPED/);
    await worker.daemon.end("SIGTERM");
  };
  await run(await fixture.startKafka(), {}, async () => {
    await readTopic(client, "packed.shop.t", 1);
    void (async () => {
      for await (const { value } of consumer) ids.push(JSON.parse(String(value)).after.id);
    })();
    await sql.query(insertion(2, 3));
    await until(3);
  });
  const samsa = await fixture.startSamsa();
  await run(samsa, { "message.key.columns": "shop.blocker:missing" }, async () => {
    await sql.query(`BEGIN; ${insertion(4)} INSERT INTO blocker VALUES (1); ${insertion(5)} COMMIT`);
    await statusMatches(samsa, "packed", /^FAILED.*lack the key column/);
  });
  await run(await fixture.startKafka(), {}, async () => {
    await sql.query(insertion(6) + insertion(7) + insertion(8));
    await until(8);
  });
  assert.deepEqual(ids, [1, 2, 3, 4, 5, 6, 7, 8]);
});
