/** Copies behind proxies and poolers, with locks, timeouts and lost positions, and what they cost. The tests build on each other. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import {
  parsePostgresUrl,
  withCertificates,
} from "../../../../../packages/connect/src/connectors/postgresql/connections/address.ts";
import { PostgresSession } from "../../../../../packages/connect/src/connectors/postgresql/connections/session.ts";
import { makeCertificate } from "../../../../../packages/samsa/src/security/make-certificate.ts";
import { BinlogServer } from "../binlog-server.ts";
import { eventually } from "../copied-database.ts";
import { startCopyingNode } from "../migrations/copying-node.ts";
import { PostgresServer } from "../postgres-server.ts";
import { startPgBouncer } from "./pgbouncer.ts";
import { PostgresProxy } from "./postgres-proxy.ts";

const roundTripMs = 5;
const postgres = await PostgresServer.start();
const pooler = await startPgBouncer(postgres.port);
const source = await PostgresProxy.listen(postgres.port, roundTripMs);
const target = await PostgresProxy.listen(pooler.port, roundTripMs);
const { node, samsa, copy, connector, untilStatus, untilHealthy, inPostgres, untilCopyHas, untilCopied } =
  await startCopyingNode(postgres);
after(async () => {
  await node[Symbol.asyncDispose]();
  for (const proxy of [source, target]) proxy[Symbol.dispose]();
  await pooler[Symbol.asyncDispose]();
  await postgres.close();
});

const inShop = (statement: string) => inPostgres("shop", statement);
const tables = Array.from({ length: 10 }, (_, at) => `t${at}`);
const forTables = (statement: string): string => tables.map((table) => statement.replaceAll("#", table)).join(";");

async function countRoundTrips(proxy: PostgresProxy, work: () => Promise<unknown>): Promise<number> {
  const before = proxy.roundTrips;
  await work();
  return proxy.roundTrips - before;
}

async function change(statement: string, ...changed: string[]): Promise<void> {
  await inShop(statement);
  for (const table of changed) await untilCopied(table);
}

async function countRecords(table: string): Promise<number> {
  await using consumer = node.kafka.consumer({
    partitions: [{ topic: `shop.public.${table}`, partition: 0 }],
    from: "earliest",
    until: "end",
    isolation: "read_committed",
  });
  let records = 0;
  for await (const batch of consumer.batches()) records += batch.length;
  return records;
}

async function stop(name: string): Promise<void> {
  await connector("PUT", `${name}/stop`);
  await untilStatus(name, /STOPPED.*"tasks":\[\]/);
}

test("a source behind a pooler is refused, with the advice to connect directly", async () => {
  for (const name of ["shop", "copy"]) await inPostgres("postgres", `CREATE DATABASE ${name}`);
  await eventually(() => samsa("connect"));
  await assert.rejects(copy("pooled", target.url("shop"), []), /needs a direct connection/);
});

test("each query and transaction behind a pooler has our formats, whatever the database has by default", async () => {
  const defaults = ["timezone = 'Europe/Oslo'", "datestyle = German", "intervalstyle = sql_standard"];
  for (const name of ["shop", "copy"])
    for (const each of [...defaults, "bytea_output = escape", "extra_float_digits = -3"])
      await inPostgres("postgres", `ALTER DATABASE ${name} SET ${each}`);
  const address = parsePostgresUrl(target.url("copy"), { sslMode: "disable", certificates: {} });
  await using session = await PostgresSession.open(address, "formats", {});
  const query = "SELECT concat_ws(' ', timestamptz '2026-07-01 12:00Z', interval '1 day', bytea 'a') AS text";
  const expected = [{ text: String.raw`2026-07-01 12:00:00+00 P1D \x61` }];
  assert.deepEqual(await session.query(query), expected);
  assert.deepEqual(await session.onOneConnection((queriesWith) => queriesWith().query(query)), expected);
  assert.deepEqual(await session.transaction({}, (transaction) => transaction.query(query)), expected);
});

test("a copy through proxies and a pooler is equal, whatever formats the databases have by default", async () => {
  const values = `'2026-07-01 12:00Z', '1 mon -2 days 3 s', '2026-02-01', '\\x005c', 0.1::float8 + 0.2, '[2026-07-01 12:00Z,)'`;
  await inShop(
    `CREATE TABLE kinds (id int PRIMARY KEY, t timestamptz, i interval, d date, b bytea, f float8, r tstzrange);
     INSERT INTO kinds VALUES (1, ${values}); ${forTables("CREATE TABLE # (id int PRIMARY KEY, n int)")};
     CREATE TABLE log (n int, amount numeric); ALTER TABLE log REPLICA IDENTITY FULL;
     CREATE TABLE posts (id int PRIMARY KEY, views int, body text); ALTER TABLE posts ALTER body SET STORAGE EXTERNAL`,
  );
  await copy("shop", source.url("shop"), [target.url("copy")], "--no-wait");
  await untilCopied("kinds");
  await change(`INSERT INTO kinds VALUES (2, ${values})`, "kinds");
  await untilCopyHas("SELECT count(*) FROM kinds WHERE f > 0.3 AND t = '2026-07-01 12:00Z'", ["2"]);
  await samsa("connect", "verify", "shop", "public.kinds", "--strict");
  await inPostgres("copy", "UPDATE kinds SET t = t + '2 hours' WHERE id = 1");
  await assert.rejects(samsa("connect", "verify", "shop", "public.kinds"), /Values differ in: t/);
});

test("the sink takes one round trip for a batch, and notices a column that a user has dropped", async (t) => {
  const write = (id: number) =>
    change(
      forTables(
        `INSERT INTO # VALUES (${id}, 0), (-${id}, 0); UPDATE # SET n = n + 1; DELETE FROM # WHERE id = -${id}`,
      ),
      ...tables,
    );
  await write(1);
  const count = await countRoundTrips(target, () => write(2));
  t.diagnostic(`${count} round trips for ${tables.length} tables`);
  // The source can split its transaction into several batches.
  assert(count < 1.5 * tables.length, `${count} round trips`);
  await inPostgres("copy", "ALTER TABLE t0 DROP n");
  await write(3);
  await untilHealthy("shop-postgresql");
});

test("updates of a table without a key take no round trip for each row", async (t) => {
  await change("INSERT INTO log SELECT n % 250, 1.5 FROM generate_series(1, 500) n", "log");
  const count = await countRoundTrips(target, () => change("UPDATE log SET amount = 2", "log"));
  t.diagnostic(`${count} round trips for 500 updates`);
  assert(count <= 50, `${count} round trips`);
});

test("the source queries unchanged large values by their size, and writes each change once", async (t) => {
  await change("INSERT INTO posts SELECT id, 0, repeat(md5(id::text), 400) FROM generate_series(1, 2000) id", "posts");
  const count = await countRoundTrips(source, () => change("UPDATE posts SET views = 1", "posts"));
  t.diagnostic(`${count} round trips for 25 MB`);
  assert(count <= 100, `${count} round trips`);
  assert.equal(await countRecords("posts"), 4000);
});

test("verify reads ten times the rows of a copy with the same round trips", async () => {
  const verify = async (rows: number): Promise<number> => {
    await change(`INSERT INTO t9 SELECT generate_series(1, ${rows}) ON CONFLICT DO NOTHING`, "t9");
    return countRoundTrips(target, () => samsa("connect", "verify", "shop", "public.t9"));
  };
  assert.equal(await verify(1000), await verify(10_000));
});

test("an idle source downloads no definitions, and still finds a new table", async (t) => {
  const surveys = "SELECT FROM pg_stat_activity WHERE query ^@ 'SELECT WHERE encode' AND query_start > $1";
  const sql = postgres.connect("postgres");
  t.after(() => sql.end());
  const untilSurveyed = async (): Promise<void> => {
    // Each message of an extended query sets `query_start`, so a survey that has just begun would count again.
    const start = new Date(Date.now() + 1000);
    await eventually(async () => assert((await sql.unsafe(surveys, [start])).length > 0));
  };
  await inShop("ANALYZE");
  for (let count = 0; count < 2; count++) await untilSurveyed();
  const before = source.bytesFromServer;
  await untilSurveyed();
  assert(source.bytesFromServer - before < 1500, `${source.bytesFromServer - before} bytes`);
  await change("CREATE TABLE later (id int PRIMARY KEY)", "later");
});

test("a locked table of the target waits alone, and catches up", async (t) => {
  const sql = postgres.connect("copy");
  t.after(() => sql.end());
  await sql.begin(async (transaction) => {
    await transaction.unsafe("LOCK t1 IN SHARE MODE");
    const startMs = performance.now();
    await inShop("INSERT INTO t1 VALUES (50)");
    await untilStatus("shop-postgresql", /public.t1 waits.*holds a lock/);
    await change("INSERT INTO t2 VALUES (50)", "t2");
    assert(performance.now() - startMs < 30_000);
  });
  await untilCopied("t1");
  await untilHealthy("shop-postgresql");
});

test("a locked source table with large values waits alone, and each change is written once after a restart", async (t) => {
  const sql = postgres.connect("shop");
  t.after(() => sql.end());
  const before = { posts: await countRecords("posts"), t5: await countRecords("t5") };
  await stop("shop");
  await inShop(
    `INSERT INTO t5 VALUES (70); UPDATE posts SET views = 2 WHERE id < 4; INSERT INTO t5 VALUES (71);
     DELETE FROM posts WHERE id = 2; TRUNCATE t6; INSERT INTO t6 VALUES (70)`,
  );
  await sql.begin(async (transaction) => {
    await transaction.unsafe("LOCK posts");
    for (const id of [72, 73]) {
      await connector("PUT", "shop/resume");
      await change(`INSERT INTO t5 VALUES (${id})`, "t5", "t6");
      await untilStatus("shop", /changes of public.posts wait/);
      if (id === 72) await stop("shop");
    }
  });
  for (const table of ["posts", "t5", "t6"]) await untilCopied(table);
  await untilHealthy("shop");
  assert.equal(await countRecords("t5"), before.t5 + 4);
  assert.equal(await countRecords("posts"), before.posts + 5);
});

test("a table whose statements time out waits alone, and catches up", async () => {
  await inPostgres(
    "copy",
    `CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(60); RETURN NEW; END';
     CREATE TRIGGER slow BEFORE INSERT ON t1 FOR EACH ROW EXECUTE FUNCTION slow();
     ALTER DATABASE copy SET statement_timeout = '2s'`,
  );
  await inShop("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'copy'");
  await inShop("INSERT INTO t1 VALUES (51)");
  await untilStatus("shop-postgresql", /public.t1 waits.*statement timeout/);
  await change("INSERT INTO t2 VALUES (51)", "t2");
  await inPostgres("postgres", "ALTER DATABASE copy RESET statement_timeout");
  await inPostgres("copy", "DROP TRIGGER slow ON t1");
  await untilCopied("t1");
});

test("a new slot has failover, unless slot.failover is false", async () => {
  await copy("plain", postgres.url("shop"), [], "table.include.list=public.later", "slot.failover=false");
  const slots = await inShop("SELECT slot_name, failover FROM pg_replication_slots ORDER BY 1");
  assert.deepEqual(slots, ["samsa_plain,false", "samsa_shop,true"]);
});

test("after a lost slot, the copy loses the rows that were deleted meanwhile", async () => {
  await stop("shop");
  await eventually(() => inShop("SELECT pg_drop_replication_slot('samsa_shop')"));
  await inShop("DELETE FROM t3 WHERE id = 1; DELETE FROM t4; DELETE FROM log WHERE n > 5; INSERT INTO t3 VALUES (60)");
  await connector("PUT", "shop/resume");
  for (const table of ["t3", "t4", "log", "kinds"]) await untilCopied(table);
  await untilHealthy("shop");
});

test("a new connector keeps the rows that a deleted one has written to its topic, and a lost position removes them", async () => {
  const settings = { "connector.class": "postgresql", profile: "copy", "topic.prefix": "shop" };
  const ids = "SELECT id FROM regions ORDER BY 1";
  for (const [at, name] of ["east", "west"].entries()) {
    await inPostgres("postgres", `CREATE DATABASE ${name}`);
    await inPostgres(name, `CREATE TABLE regions (id int PRIMARY KEY); INSERT INTO regions VALUES (${at})`);
    await connector("PUT", `${name}/config`, {
      ...settings,
      url: postgres.url(name),
      "snapshot.on.lost.position": "true",
    });
    await untilCopyHas(ids, ["0", "1"].slice(0, at + 1));
    if (name === "east") await connector("DELETE", name);
  }
  await untilStatus("west", /topic of public.regions has earlier records/);
  await stop("west");
  await eventually(() => inPostgres("west", "SELECT pg_drop_replication_slot('samsa_west')"));
  await inPostgres("west", "UPDATE regions SET id = 2");
  await connector("PUT", "west/resume");
  await untilCopyHas(ids, ["2"]);
});

test("a binlog source keeps its texts and times on a server with other defaults, and a reset removes deleted rows", async (t) => {
  const mysql = await BinlogServer.start({ "default-time-zone": "+02:00" });
  const connection = await mysql.connect();
  t.after(() => connection.end().finally(() => mysql.close()));
  await connection.query(
    `CREATE DATABASE crm CHARACTER SET utf8mb4; CREATE TABLE crm.notes (id int PRIMARY KEY);
     CREATE TABLE crm.people (id int PRIMARY KEY, name text, seen timestamp);
     INSERT INTO crm.people VALUES (1, 'a', '2026-07-01 14:00'), (2, 'Zoë 😀', '2026-07-01 14:00');
     CREATE USER app; GRANT SELECT, RELOAD, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO app;
     SET GLOBAL init_connect = 'SET NAMES latin1'`,
  );
  await copy("crm", mysql.url("crm").replace("root", "app"), [target.url("copy")]);
  const people = "SELECT name FROM crm.people WHERE seen = '2026-07-01 12:00Z' ORDER BY id";
  await untilCopyHas(people, ["a", "Zoë 😀"]);
  await stop("crm");
  await connection.query("DELETE FROM crm.people WHERE id = 1");
  await connector("DELETE", "crm/offsets");
  await connector("PUT", "crm/resume");
  await untilCopyHas(people, ["Zoë 😀"]);
  await untilHealthy("crm");
});

test("a session that reconnects trusts the CA that its file has now", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-ca-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const ca = join(directory, "ca.pem");
  const { files } = createRealWorld({ logger: silentLogger });
  const given = parsePostgresUrl(postgres.url("postgres"), { sslMode: "verify-full", certificates: { ca } });
  const open = async () =>
    PostgresSession.open(await withCertificates(given, { files, allowedPath: async (path) => path }), "renewed", {});
  const renew = async (name: string): Promise<void> => {
    const issuer = await makeCertificate({ name, days: 2, isAuthority: true });
    await postgres.enableTls(await makeCertificate({ name: "server", days: 2, hosts: ["127.0.0.1"], issuer }));
    writeFileSync(ca, issuer.cert);
    await eventually(async () => (await open())[Symbol.asyncDispose]());
  };
  await renew("first");
  await using session = await open();
  await renew("second");
  await inShop("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE application_name = 'renewed'");
  await eventually(() => session.query("SELECT 1"));
});
