/** Copies follow the definitions of their tables, fail one table at a time, and resume snapshots. The tests build on each other. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { openReaders } from "../tables/table-readers.ts";
import { BinlogServer } from "./binlog-server.ts";
import { eventually } from "./copied-database.ts";
import { request, startCopyingNode } from "./migrations/copying-node.ts";
import { MongodbServer } from "./mongodb/mongodb-server.ts";
import { PostgresServer } from "./postgres-server.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";

const [postgres, mysql, mongo, sinks] = await Promise.all([
  PostgresServer.start(),
  BinlogServer.start(),
  MongodbServer.start(),
  RedisAndSearchSinks.start(),
]);
const { node, samsa, copy, connector, untilStatus, untilHealthy, inPostgres, untilCopyHas, untilCopied } =
  await startCopyingNode(postgres);
const readers = openReaders();
after(async () => {
  for (const each of [readers, node]) await each[Symbol.asyncDispose]();
  for (const server of [postgres, mysql, mongo, sinks]) await server.close();
});

async function inMysql(statement: string): Promise<void> {
  const connection = await mysql.connect();
  await connection.query(statement).finally(() => connection.end());
}

const untilTableHas = (table: string, columns: string, rows: string[]) =>
  eventually(async () => {
    const sql = `SELECT ${columns} FROM samsa.kafka."${table}" ORDER BY 1`;
    assert.deepEqual((await readers.query({ engine: "duckdb", catalog: node.catalog, sql })).map(String), rows);
  });

async function countRecords(topic: string): Promise<number> {
  let count = 0;
  await using consumer = node.kafka.consumer({
    partitions: [{ topic, partition: 0 }],
    from: "earliest",
    until: "end",
    isolation: "read_committed",
  });
  for await (const batch of consumer.batches()) count += batch.length;
  return count;
}

const typeChanges = [
  ["boolean", "true", "text", "'active'"],
  ["uuid", "gen_random_uuid()", "text", "$"],
  ["text", `'{"a": 1}'`, "jsonb", "$::jsonb"],
  ["text", "'yes!'", "boolean", "$ = 'yes!'"],
  ["int", "86400", "timestamptz", "to_timestamp($)"],
  ["timestamp", "'2026-01-02 03:04'", "date", "$"],
  ["numeric(5,2)", "1.25", "int", "$ * 100"],
  ["int", "7", "int[]", "ARRAY[$]"],
  ["cidr", "'10.0.0.0/8'", "inet", "$"],
] as const;

test("empty tables and new columns reach the targets without a record, and Redis names a table without a key", async () => {
  for (const name of ["shop", "copy", "late", "large"]) await inPostgres("postgres", `CREATE DATABASE ${name}`);
  await inPostgres(
    "shop",
    `CREATE TABLE refunds (id int PRIMARY KEY); CREATE TABLE orders (id int PRIMARY KEY, s varchar(2));
     CREATE TABLE log (n int, b bool); ALTER TABLE log REPLICA IDENTITY FULL; INSERT INTO log VALUES (1, true), (1, true);
     CREATE TABLE users (id int PRIMARY KEY, ${typeChanges.map(([type, value], at) => `c${at} ${type} DEFAULT ${value}`)});
     INSERT INTO users VALUES (1), (2), (3); INSERT INTO orders VALUES (1, 'a')`,
  );
  await inMysql(
    "CREATE DATABASE crm; CREATE TABLE crm.people (id int PRIMARY KEY, a varchar(9), j json, t datetime(3), e enum('x'), y blob, f bit(3), u bigint unsigned)",
  );
  await eventually(() => samsa("connect"));
  await copy("shop", postgres.url("shop"), [
    postgres.url("copy"),
    sinks.redisUrl,
    sinks.searchUrl,
    mongo.url("copy"),
    "tables",
  ]);
  await copy("crm", mysql.url("crm"), [postgres.url("copy"), "tables"], "--compression", "zstd");
  await inPostgres("shop", "ALTER TABLE refunds ADD day date");
  await inMysql("ALTER TABLE crm.people ADD day date");
  await untilCopied("refunds");
  await untilCopyHas("SELECT count(day) FROM crm.people", ["0"]);
  for (const topic of ["shop.public.refunds", "crm.crm.people"]) {
    await untilTableHas(topic, "count(day)", ["0"]);
    assert.equal(await countRecords(topic), 0);
  }
  await eventually(async () =>
    assert.match(await request("GET", `${sinks.searchUrl}/refunds/_mapping`), /"day":\{"type":"date"/),
  );
  await eventually(() => mongo.client.db("copy").collection("refunds").indexes());
  await untilStatus("shop-redis", /public.log is left out/);
  await eventually(async () => assert.equal((await sinks.keysInRedis("orders")).length, 1));
});

test("a wider type needs no snapshot", async () => {
  await inPostgres("shop", "ALTER TABLE orders ALTER s TYPE text; INSERT INTO orders VALUES (2, 'longer')");
  await untilCopied("orders");
  await inMysql("INSERT INTO crm.people (id, a) VALUES (1, '12'), (2, '13')");
  await untilCopyHas("SELECT count(*) FROM crm.people", ["2"]);
  assert.deepEqual([await countRecords("shop.public.orders"), await countRecords("crm.crm.people")], [2, 2]);
});

test("targets get new types and values, and keep what their user has made", async () => {
  await untilCopied("users");
  await untilTableHas("shop.public.users", "count(c0)", ["3"]);
  await inPostgres(
    "copy",
    "ALTER TABLE users ADD mine int; UPDATE users SET mine = id; CREATE INDEX own ON users (c0)",
  );
  const actions = typeChanges.map(
    ([, , type, using], at) =>
      `ALTER c${at} DROP DEFAULT, ALTER c${at} TYPE ${type} USING ${using.replace("$", `c${at}`)}`,
  );
  await inPostgres(
    "shop",
    `DELETE FROM users WHERE id = 3; UPDATE users SET c7 = 8; ALTER TABLE users ${actions}; ALTER TABLE log ALTER b TYPE int USING 5`,
  );
  await inMysql(
    "ALTER TABLE crm.people MODIFY a int; CREATE TABLE crm.quick (id int PRIMARY KEY, n int); INSERT INTO crm.quick VALUES (1, 2); ALTER TABLE crm.quick MODIFY n text",
  );
  for (const table of ["users", "log"]) await untilCopied(table);
  await untilCopyHas("SELECT sum(mine), 'own'::regclass FROM users", ["3,own"]);
  await untilCopyHas("SELECT sum(a), (SELECT upper(n) FROM crm.quick) FROM crm.people", ["25,2"]);
  await untilTableHas(
    "shop.public.users",
    "DISTINCT c0, typeof(c1), c3, epoch(c4)::int, c5::text, c6, c7[1], kafka_unfit IS NULL",
    ["active,VARCHAR,true,86400,2026-01-02,125,8,true"],
  );
  await untilTableHas("shop.public.log", "b", ["5", "5"]);
  await untilTableHas("crm.crm.people", "a + 1", ["13", "14"]);
  await eventually(async () =>
    assert.match(await request("GET", `${sinks.searchUrl}/users/_count?q=c0:active AND c2.a:1`), /"count":2/),
  );
  for (const name of ["shop", "crm", "shop-postgresql", "shop-opensearch", "crm-postgresql"]) await untilHealthy(name);
});

test("targets follow a new key, and a later sink skips the former types", async () => {
  await inPostgres(
    "shop",
    "ALTER TABLE users ALTER id TYPE uuid USING md5(id::text)::uuid; ALTER TABLE log ADD id serial PRIMARY KEY",
  );
  await inMysql("ALTER TABLE crm.quick CHANGE id code varchar(9)");
  await copy("shop", postgres.url("shop"), [`late=${postgres.url("late")}`]);
  for (const database of ["copy", "late"]) for (const table of ["users", "log"]) await untilCopied(table, database);
  await untilCopyHas("SELECT code, n FROM crm.quick", ["1,2"]);
  await untilTableHas("crm.crm.quick", "code", ["1"]);
  await untilTableHas("shop.public.users", "typeof(id), length(id::text)", ["UUID,36", "UUID,36"]);
  await untilTableHas("shop.public.log", "id", ["1", "2"]);
  for (const table of ["users", "log"])
    await eventually(async () => {
      const copies = [
        await sinks.documentsInRedis<{ id: unknown }>(table),
        await sinks.documentsInSearch<{ id: unknown }>(table, "_doc"),
        await mongo.client.db("copy").collection(table).find().toArray(),
      ];
      const ids = await inPostgres("shop", `SELECT id FROM ${table} ORDER BY 1`);
      for (const documents of copies) assert.deepEqual(documents.map(({ id }) => String(id)).sort(), ids);
    });
});

test("a table that its target refuses waits alone, also through a kill, and then catches up", async () => {
  await inPostgres(
    "copy",
    "ALTER TABLE refunds ADD CONSTRAINT own CHECK (id <> 50); CREATE VIEW report AS SELECT c6 FROM users",
  );
  await inPostgres("shop", "INSERT INTO refunds SELECT generate_series(1, 99); ALTER TABLE users ALTER c6 TYPE text");
  await inMysql("INSERT INTO crm.quick VALUES ('php', 'a\\0b')");
  await untilStatus("shop-postgresql", /(?=.*public.refunds waits).*view report/);
  await untilStatus("crm-postgresql", /crm.quick waits.*null.character.replacement/);
  // A kill between the deletion and the creation of an index is reported as a lost target.
  await eventually(async () => assert.match(await request("GET", `${sinks.searchUrl}/users/_mapping`), /"c6 text"/));
  await node.broker.kill();
  await node.startBroker();
  await inPostgres("shop", "DELETE FROM refunds WHERE id = 7; INSERT INTO orders VALUES (3)");
  await untilCopied("orders");
  await inPostgres("copy", "ALTER TABLE refunds DROP CONSTRAINT own; DROP VIEW report");
  await connector("PATCH", "crm-postgresql/config", { "null.character.replacement": "?" });
  for (const table of ["refunds", "users"]) await untilCopied(table);
  await untilCopyHas("SELECT n FROM crm.quick WHERE code = 'php'", ["a?b"]);
  await untilHealthy("shop-postgresql");
});

test("a row that its topic refuses stops no table, and arrives when the limit is raised", async () => {
  const limit = (bytes: number) =>
    node.kafka
      .admin()
      .configs.alter([{ type: "topic", name: "shop.public.orders", set: { "max.message.bytes": String(bytes) } }]);
  await limit(10_000);
  await inPostgres("shop", "INSERT INTO orders VALUES (4, repeat('x ', 9000)); INSERT INTO refunds VALUES (100)");
  await untilCopied("refunds");
  await untilStatus("shop", /Copies lack changes of public.orders/);
  await limit(100_000);
  await untilCopied("orders");
  await untilHealthy("shop");
});

test("an index with a field of its user's waits alone for another type, and gets all rows when it is deleted", async () => {
  const index = `${sinks.searchUrl}/posts`;
  await request("PUT", index, { mappings: { properties: { s: { type: "text", analyzer: "whitespace" } } } });
  await inPostgres("shop", "CREATE TABLE posts (id int PRIMARY KEY, s text); INSERT INTO posts VALUES (1, '7')");
  await eventually(() => request("GET", `${index}/_doc/1`));
  await inPostgres("shop", "ALTER TABLE posts ALTER s TYPE int USING s::int");
  await untilStatus("shop-opensearch", /public.posts waits/);
  assert.match(await request("GET", `${index}/_mapping`), /whitespace/);
  await request("DELETE", index);
  await eventually(async () => assert.match(await request("GET", `${index}/_doc/1`), /"s":7/));
  await untilHealthy("shop-opensearch");
});

test("a row of 16 MB is inserted and updated", async () => {
  await inPostgres(
    "large",
    "CREATE TABLE files (id int PRIMARY KEY, n int, body bytea); ALTER TABLE files REPLICA IDENTITY FULL",
  );
  await copy("files", postgres.url("large"), [postgres.url("copy"), "tables"], "table.include.list=public.files");
  await inPostgres("large", "INSERT INTO files VALUES (1, 1, repeat('x', 16777216)::bytea); UPDATE files SET n = 2");
  await untilCopyHas("SELECT n, length(body) FROM files", ["2,16777216"]);
  await untilTableHas("files.public.files", "n, octet_length(body)", ["2,16777216"]);
});

test("a worker that may only read, write and create topics gives an Iceberg table new columns and types", async () => {
  await samsa(
    "acls",
    "add",
    "--allow-principal",
    "User:*",
    "--topic",
    "locked.public.notes",
    ...["read", "write", "create"].flatMap((each) => ["--operation", each]),
  );
  await inPostgres("large", "CREATE TABLE notes (id int PRIMARY KEY, b bool); INSERT INTO notes VALUES (1, true)");
  await copy("locked", postgres.url("large"), ["tables"], "table.include.list=public.notes");
  await inPostgres("large", "ALTER TABLE notes ADD day date");
  await untilTableHas("locked.public.notes", "count(day)", ["0"]);
  await untilStatus("locked", /ALTER_CONFIGS/);
  await inPostgres("large", "ALTER TABLE notes ALTER b TYPE text USING 'new'");
  await untilTableHas("locked.public.notes", "b", ["new"]);
});

const rows = 60_000;
const interrupted = [
  {
    topic: "postgresql.public.items",
    url: postgres.url("large"),
    records: rows,
    fill: () =>
      inPostgres(
        "large",
        `DROP TABLE IF EXISTS files; CREATE TABLE items (n int, s text, PRIMARY KEY (s, n)); INSERT INTO items SELECT n, '''\\' || n % 7 FROM generate_series(1, ${rows}) n`,
      ),
  },
  {
    topic: "binlog.large.items",
    url: mysql.url("large"),
    records: rows,
    fill: () =>
      inMysql(`CREATE DATABASE large; CREATE TABLE large.items (n bigint, s varchar(9) CHARSET latin1, d date, b binary(2), PRIMARY KEY (s, d, b, n));
      INSERT INTO large.items VALUES ${Array.from({ length: rows }, (_, n) => `(${2n ** 60n + BigInt(n)}, '${"üaB"[n % 3]}', '2026-01-0${1 + (n % 2)}', X'f${n % 5}')`)}`),
  },
  {
    topic: "mongodb.large.items",
    url: mongo.url("large"),
    records: rows + 1,
    fill: () =>
      mongo.client
        .db("large")
        .collection<{ _id: number | string }>("items")
        .insertMany(Array.from({ length: rows }, (_, n) => ({ _id: n % 9 ? n : String(n) }))),
  },
];

async function interruptSnapshot(name: string, topic: string, records: number): Promise<void> {
  await eventually(async () => assert.match(await connector("GET", `${name}/offsets`), /samsa_last_key/));
  await connector("PUT", `${name}/stop`);
  await untilStatus(name, /STOPPED/);
  assert((await countRecords(topic)) < records - 1);
  await connector("PUT", `${name}/resume`);
  await eventually(async () => assert.doesNotMatch(await connector("GET", `${name}/offsets`), /samsa_last_key/));
  await eventually(async () => assert.equal(await countRecords(topic), records));
}

for (const { topic, url, records, fill } of interrupted)
  test(`an interrupted snapshot of ${topic} continues after its last key`, async () => {
    const [name = "", ...table] = topic.split(".");
    await fill();
    await copy(name, url, [], "--no-wait");
    await interruptSnapshot(name, topic, records);
    if (name === "mongodb") return;
    await connector("POST", `${name}/snapshots`, { table: table.join("."), truncate: true });
    await interruptSnapshot(name, topic, 2 * records);
  });
