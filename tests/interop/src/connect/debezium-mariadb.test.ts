/** Debezium beside Samsa's connector for MariaDB, with the same configuration. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { comparable, readTopic } from "./debezium-records.ts";
import { MariadbServer } from "./mariadb-server.ts";
import { openConnectFixture } from "./workers.ts";

let server: MariadbServer;
before(async () => {
  server = await MariadbServer.start();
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
    "connector.class": "io.debezium.connector.mariadb.MariaDbConnector",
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

test("Samsa's MariaDB source writes the same records as Debezium", { timeout: 600_000 }, async (context) => {
  const sql = await server.connect();
  context.after(() => sql.destroy());
  await sql.query(`CREATE DATABASE shop; USE shop; SET time_zone = '+00:00'; ${tables}`);
  for (const statement of first) await sql.query(statement);
  const place = await openConnectFixture(context);
  const [samsa, kafka] = await Promise.all([place.startSamsa(), place.startKafka("java")]);
  await samsa.ask("POST", "/connectors", { name: "ours", config: configOf("ours", 7001, place.bootstrap) });
  await kafka.ask("POST", "/connectors", { name: "theirs", config: configOf("theirs", 7002, place.bootstrap) });
  const client = new Kafka({ brokers: place.bootstrap });
  context.after(() => client.close());
  for (const prefix of ["ours", "theirs"]) await readTopic(client, `${prefix}.shop.items`, 1);
  for (const statement of later) await sql.query(statement);

  for (const [table, count] of Object.entries({ items: 9, plain: 3, pairs: 2 })) {
    const [ours, theirs] = await Promise.all(
      ["ours", "theirs"].map(async (prefix) =>
        comparable(await readTopic(client, `${prefix}.shop.${table}`, count), prefix),
      ),
    );
    assert.deepEqual(ours, theirs, table);
  }
});

test("Samsa's MariaDB source and Debezium resume from each other's offsets", { timeout: 900_000 }, async (context) => {
  const sql = await server.connect();
  context.after(() => sql.destroy());
  await sql.query("DROP DATABASE IF EXISTS shop; CREATE DATABASE shop; USE shop; CREATE TABLE counted (id serial)");
  let rows = 0;
  const insert = async () => {
    for (let count = 0; count < 5; count++) await sql.query("INSERT INTO counted VALUES (), ()");
    rows += 10;
  };
  const place = await openConnectFixture(context);
  const client = new Kafka({ brokers: place.bootstrap });
  context.after(() => client.close());
  const ids = async () =>
    (await readTopic(client, "moved.shop.counted", rows)).map(
      ({ value }) => (value as { after: { id: number } }).after.id,
    );
  const expected = () => Array.from({ length: rows }, (_, index) => index + 1);
  await insert();
  let isNew = true;
  for (const start of [place.startKafka, place.startSamsa, place.startKafka, place.startSamsa]) {
    const worker = await start();
    const config = { ...configOf("moved", 7003, place.bootstrap), "value.converter.schemas.enable": "false" };
    if (isNew) await worker.ask("POST", "/connectors", { name: "moved", config });
    isNew = false;
    await insert();
    assert.deepEqual(await ids(), expected());
    await insert();
    assert.deepEqual(await ids(), expected());
    // Kafka's worker commits offsets from time to time, and when it ends.
    await worker.daemon.end("SIGTERM");
    await insert();
  }
});
