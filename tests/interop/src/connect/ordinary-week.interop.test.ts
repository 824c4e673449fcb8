/**
 * An ordinary week: three databases and files go through sinks, SQL and a table, with harmless migrations, maintenance,
 * restarts, rotations and cleanups. Then real losses show that the same checks can fail. The tests build on each other.
 */
import assert from "node:assert/strict";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gzipSync } from "node:zlib";
import { run } from "../processes.ts";
import { TableFixture } from "../tables/table-fixture.ts";
import { openReaders } from "../tables/table-readers.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { BinlogServer } from "./binlog-server.ts";
import { eventually } from "./copied-database.ts";
import { MongodbServer } from "./mongodb/mongodb-server.ts";
import { PostgresServer } from "./postgres-server.ts";

const folder = fs.mkdtempSync(join(tmpdir(), "samsa-week-"));
const [connectPort, sqlPort, metricsPort] = await freePorts(3);
const [postgres, mysql, mongo] = [
  await PostgresServer.start(),
  await BinlogServer.start({}, "8.4"),
  await MongodbServer.start(),
];
const node = await TableFixture.open({
  "samsa.servers": "connect,sql,tables",
  "samsa.connect.port": String(connectPort),
  "samsa.connect.files": folder,
  "samsa.sql.port": String(sqlPort),
  "samsa.metrics.port": String(metricsPort),
});
const readers = openReaders();
after(async () => {
  for (const each of [readers, node]) await each[Symbol.asyncDispose]();
  for (const server of [postgres, mysql, mongo]) await server.close();
  fs.rmSync(folder, { recursive: true });
});

const pathOf = (name: string): string => join(folder, name);
const lines: string[] = [];
let day = 0;

async function samsa(...args: string[]): Promise<string> {
  const command = samsaCommand([...args, "--bootstrap-server", node.setup.bootstrap]);
  return String((await run(...command, { exitCodes: args.join(" ") === "health --json" ? [0, 1] : [0] })).stdout);
}

async function request(port: number | undefined, method: string, path: string, body?: object): Promise<string> {
  const headers = { "content-type": "application/json" };
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    method,
    ...(body && { headers, body: JSON.stringify(body) }),
  });
  const text = await response.text();
  assert(response.ok, text);
  return text;
}

const add = (name: string, type: string, config: object) =>
  request(connectPort, "PUT", `/connectors/${name}/config`, { "connector.class": type, ...config });

async function inPostgres(database: string, statement: string): Promise<string[]> {
  const sql = postgres.connect(database);
  return (await sql.unsafe(statement).finally(() => sql.end())).map((row) => Object.values(row).join());
}

async function inMysql(statement: string): Promise<string[]> {
  const connection = await mysql.connect();
  const [rows] = await connection.query(statement).finally(() => connection.end());
  return [rows].flat().map((row) => Object.values(row).join());
}

async function findings(): Promise<string[]> {
  const report: { findings: { code: string; cause: string }[] } = JSON.parse(await samsa("health", "--json"));
  return report.findings.filter(({ code }) => code !== "disk-low").map(({ code, cause }) => `${code} ${cause}`);
}

function writeLine(file: string): void {
  lines.push(`line ${lines.length}`);
  fs.appendFileSync(pathOf(file), `${lines.at(-1)}\n`);
}

async function work(): Promise<void> {
  day++;
  const changes = (table: string): string =>
    `INSERT INTO ${table} (id, n, s) VALUES (${day}, 1, 'new'), (${100 + day}, 2, 'new'); UPDATE ${table} SET n = n + 1; DELETE FROM ${table} WHERE id = ${99 + day};`;
  await inPostgres("shop", changes("orders") + changes("events"));
  await inMysql(changes("crm.people"));
  const carts = mongo.client.db("web").collection("carts");
  await carts.insertMany([{ day }, { day }]);
  await carts.updateMany({}, { $inc: { n: 1 } });
  await carts.deleteOne({ day: day - 1 });
  writeLine("app.log");
  for (let file = 0; file < 60; file++) writeLine(`drop-${day}x${file}.txt`);
}

function untilCopiesAreEqual(): Promise<void> {
  const all = (table: string): string => `SELECT * FROM ${table} ORDER BY id`;
  return eventually(async () => {
    assert.deepEqual(fs.readFileSync(pathOf("lines.out"), "utf8").trim().split("\n").sort(), lines.toSorted());
    for (const table of ["orders", "events"])
      assert.deepEqual(await inPostgres("copy", all(table)), await inPostgres("shop", all(table)));
    assert.deepEqual(await inPostgres("copy", all("people")), await inMysql(all("crm.people")));
    assert.deepEqual(await mongo.bytesOf("copy", "carts"), await mongo.bytesOf("web", "carts"));
    const totals = await inPostgres("shop", "SELECT s, sum(n) FROM orders GROUP BY s");
    assert.deepEqual(await inPostgres("copy", 'SELECT "S", "TOTAL" FROM totals'), totals);
    const rows = await readers.query({
      engine: "duckdb",
      catalog: node.catalog,
      sql: "SELECT id, n FROM samsa.kafka.orders ORDER BY id",
    });
    assert.deepEqual(rows.map(String), await inPostgres("shop", "SELECT id, n FROM orders ORDER BY id"));
  });
}

async function setUp(): Promise<void> {
  const columns = "id int PRIMARY KEY, n int, s varchar(20)";
  for (const name of ["shop", "copy"]) await inPostgres("postgres", `CREATE DATABASE ${name}`);
  await inPostgres(
    "shop",
    `CREATE TABLE orders (${columns}); CREATE TABLE events (${columns}) PARTITION BY RANGE (id);
    CREATE TABLE early PARTITION OF events FOR VALUES FROM (0) TO (103)`,
  );
  await inMysql(`CREATE DATABASE crm; CREATE TABLE crm.people (${columns}, e enum('a', 'b') DEFAULT 'a')`);
  await work();
  await eventually(() => request(sqlPort, "GET", "/info").then(() => request(connectPort, "GET", "/")));
  // A copy would repair the problems of the later tests.
  await add("shop", "postgresql", { url: postgres.url("shop"), profile: "default" });
  await add("crm", "mysql", { url: mysql.url("crm"), profile: "default" });
  await add("web", "mongodb", { url: mongo.url("web") });
  await add("log", "file-source", { file: "app.log", topic: "lines" });
  await add("drop", "file-source", { file: "drop-*.txt", topic: "lines" });
  await eventually(() =>
    request(sqlPort, "POST", "/ksql", { ksql: "CREATE TABLE orders WITH (KAFKA_TOPIC = 'shop.public.orders');" }),
  );
  const ksql = "CREATE TABLE totals WITH (KAFKA_TOPIC = 'totals') AS SELECT s, SUM(n) AS total FROM orders GROUP BY s;";
  await request(sqlPort, "POST", "/ksql", { ksql, streamsProperties: { "auto.offset.reset": "earliest" } });
  await node.topics("alter", "shop.public.orders", "--table", "--latest", "--table-name", "orders");
  const topics = "shop.public.orders,shop.public.events,crm.crm.people,totals";
  await add("copy", "postgresql-sink", { url: postgres.url("copy"), topics, "table.name.format": `\${table}` });
  await add("carts", "mongodb-sink", { url: mongo.url("copy"), topics: "web.web.carts" });
  await add("lines", "file-sink", { file: "lines.out", topics: "lines" });
}

async function migrate(): Promise<void> {
  await inPostgres(
    "shop",
    `ALTER TABLE orders ADD note text, ALTER s TYPE varchar(200), ALTER n SET NOT NULL; CREATE INDEX ON orders (s);
     CREATE TABLE late PARTITION OF events FOR VALUES FROM (103) TO (200)`,
  );
  for (const action of [
    "ADD note text",
    "ADD INDEX (n)",
    "CHANGE s s varchar(200)",
    "MODIFY n bigint NOT NULL",
    "MODIFY id bigint",
    "MODIFY e enum('a', 'b', 'c')",
  ])
    await inMysql(`ALTER TABLE crm.people ${action}`);
  await mongo.client.db("web").collection("carts").createIndex({ day: 1 });
}

/** Like logrotate with delaycompress, and a job that deletes finished files. */
function rotateAndCleanUp(): void {
  if (fs.existsSync(pathOf("app.log.1")))
    fs.writeFileSync(pathOf("app.log.2.gz"), gzipSync(fs.readFileSync(pathOf("app.log.1"))));
  fs.renameSync(pathOf("app.log"), pathOf("app.log.1"));
  for (const file of fs.globSync(pathOf("drop-*"))) fs.rmSync(file);
}

async function maintain(): Promise<void> {
  for (const database of ["shop", "copy"]) await inPostgres(database, "VACUUM FULL orders");
  await inMysql("OPTIMIZE TABLE crm.people; FLUSH BINARY LOGS");
  rotateAndCleanUp();
  await samsa("backup", pathOf("backup"));
}

async function restartDatabases(): Promise<void> {
  for (const server of [postgres, mysql, mongo]) await server.kill().then(() => server.start());
}

test("an ordinary week ends with equal copies, no problem and no error in the log", async () => {
  const first = node.broker;
  const restartNode = () =>
    first
      .stop()
      .then(rotateAndCleanUp)
      .then(() => node.startBroker());
  await setUp();
  for (const event of [migrate, maintain, restartDatabases, restartNode]) {
    await untilCopiesAreEqual();
    await event();
    await work();
  }
  await untilCopiesAreEqual();
  assert.deepEqual(await findings(), []);
  assert.deepEqual(
    (first.daemon.output() + node.broker.daemon.output()).match(/^.*(?:\bERROR\b|"level":"error").*/gm),
    null,
  );
});

test("a rewrite of a partitioned table that may hide a TRUNCATE is a notice until it is acknowledged", async () => {
  // Like pg_repack, it leaves no old row that would rule out a TRUNCATE.
  await inPostgres(
    "shop",
    "CREATE TEMP TABLE kept AS TABLE early; TRUNCATE early; INSERT INTO early TABLE kept; ANALYZE early",
  );
  await eventually(async () => assert.match(await request(connectPort, "GET", "/samsa/problems"), /public.events/));
  assert.match(await samsa("health", "--ignore", "disk-low"), /^NOTICE partition-rewritten.*The cluster is healthy/s);
  assert.equal(
    await samsa("health", "acknowledge", "connector", "shop"),
    "Acknowledged: partition-rewritten public.events\n",
  );
});

test("a lossy migration, a truncated partition and an unreadable record are problems in health and the metrics", async () => {
  await inMysql("ALTER TABLE crm.people MODIFY s char(10)");
  await inPostgres("shop", "TRUNCATE early");
  await request(sqlPort, "POST", "/ksql", {
    ksql: "CREATE STREAM bad (n INT) WITH (KAFKA_TOPIC = 'lines', VALUE_FORMAT = 'JSON'); CREATE STREAM parsed AS SELECT * FROM bad;",
    streamsProperties: { "auto.offset.reset": "earliest" },
  });
  await node.kafka
    .admin()
    .configs.alter([{ type: "topic", name: "shop.public.orders", set: { "samsa.table.columns": "s boolean" } }]);
  const expected = ["records-skipped", "rows-not-deleted", "rows-outdated", "types-differ"];
  const dashboard = fs.readFileSync(join(import.meta.dirname, "../../../../deploy/dashboard.json"), "utf8");
  await eventually(async () => {
    const metrics = await request(metricsPort, "GET", "/metrics");
    assert.deepEqual(metrics.match(/(?<=^samsa_problems.*code=")[\w-]+/gm)?.sort(), expected);
    for (const [name] of dashboard.matchAll(/\w+_(?:connect|query|table|backup)_\w+/g))
      assert(metrics.includes(`\n${name}`), name);
  });
  assert.deepEqual((await findings()).map((each) => each.split(" ")[0]).sort(), expected);
});

test("snapshots end the problems of their tables, and samsa health acknowledge ends the others", async () => {
  await request(connectPort, "POST", "/connectors/shop/snapshots", { table: "public.events" });
  await request(connectPort, "POST", "/connectors/crm/snapshots", { table: "crm.people" });
  const [{ owner }] = JSON.parse(await request(sqlPort, "GET", "/samsa/problems"));
  assert.match(await samsa("health", "acknowledge", "query", owner.name), /records-skipped/);
  assert.match(await samsa("health", "acknowledge", "table", "orders", "--code", "types-differ"), /types-differ/);
  await untilCopiesAreEqual();
  await eventually(async () => assert.deepEqual(await findings(), []));
});

test("incidents in MySQL raise their problems, which end with their remedies", async () => {
  const until = (code: string, isRaised: boolean) =>
    eventually(async () => {
      const all = await request(connectPort, "GET", "/samsa/problems");
      assert.equal(all.includes(`"${code}"`), isRaised, all);
    });
  const snapshot = () => request(connectPort, "POST", "/connectors/crm/snapshots", { table: "crm.notes" });
  await inMysql("CREATE TABLE crm.notes (id int PRIMARY KEY, s text) ENGINE=MyISAM");
  await until("changes-not-logged", true);
  await inMysql(
    "ALTER TABLE crm.notes ENGINE=InnoDB; INSERT INTO crm.notes VALUES (1, '__debezium_unavailable_value')",
  );
  await until("changes-not-logged", false);
  await until("values-changed", true);
  await inMysql("UPDATE crm.notes SET s = 'text'").then(snapshot);
  await until("values-changed", false);

  await request(connectPort, "PUT", "/connectors/crm/stop");
  await eventually(async () => assert.match(await request(connectPort, "GET", "/connectors/crm/status"), /STOPPED/));
  await snapshot();
  await inMysql("DROP TABLE crm.notes");
  await request(connectPort, "PUT", "/connectors/crm/resume");
  await until("snapshot-cancelled", true);
  await request(connectPort, "DELETE", "/samsa/problems/crm?code=snapshot-cancelled");
  await until("snapshot-cancelled", false);
});

interface Incident {
  readonly name: string;
  /** Runs in a new database with the tables `a` and `b`, before its connector exists. */
  readonly before?: string;
  readonly config?: object;
  readonly cause?: string;
  readonly code: string;
  /** A statement, and then the tables that get a snapshot. Without it, the problem is acknowledged. */
  readonly remedy?: readonly [statement: string, ...tables: string[]];
}

const incidents: readonly Incident[] = [
  {
    name: "a slot that is older than its publication",
    before: "SELECT pg_create_logical_replication_slot('older', 'pgoutput')::text",
    config: { "slot.name": "older", "snapshot.mode": "no_data" },
    code: "changes-missing",
    remedy: ["SELECT 1", "a", "b"],
  },
  {
    name: "two tables with the same topic",
    before: 'CREATE TABLE "ä" (id int PRIMARY KEY); CREATE TABLE "ö" (id int PRIMARY KEY)',
    code: "keys-collide",
    remedy: ['ALTER TABLE "ö" RENAME TO o', "a", "b", "ä", "o"],
  },
  { name: "a dropped table", cause: "DROP TABLE b", code: "table-dropped" },
  { name: "a dropped key", cause: "ALTER TABLE b REPLICA IDENTITY FULL, DROP CONSTRAINT b_pkey", code: "keys-changed" },
  {
    name: "a table without a replica identity",
    cause: "CREATE TABLE c (id int)",
    code: "source-not-read",
    remedy: ["ALTER TABLE c REPLICA IDENTITY FULL"],
  },
  {
    name: "a generated column that is not reselected",
    before: "ALTER TABLE b ADD twice int GENERATED ALWAYS AS (id * 2) STORED",
    config: { "reselect.generated.columns": "false" },
    cause: "INSERT INTO b VALUES (2)",
    code: "column-omitted",
  },
  {
    name: "a key column that does not exist",
    config: { "message.key.columns": "public.b:id,region" },
    code: "key-incomplete",
    remedy: ["ALTER TABLE b ADD region text, REPLICA IDENTITY FULL"],
  },
  {
    name: "a generated key column",
    before:
      "CREATE TABLE c (id int NOT NULL, twice int GENERATED ALWAYS AS (id * 2) STORED PRIMARY KEY); CREATE PUBLICATION own",
    config: { "publication.name": "own" },
    cause: "INSERT INTO c VALUES (1)",
    code: "keys-collide",
    remedy: ["ALTER TABLE c DROP twice, ADD PRIMARY KEY (id)", "c"],
  },
];

test("incidents in PostgreSQL raise their problems, which end with their remedies", {
  concurrency: true,
}, async (t) => {
  const check = async ({ before, config, cause, code, remedy }: Incident, name: string): Promise<void> => {
    const until = (isRaised: boolean) =>
      eventually(async () => {
        const all: { owner: { name: string }; code: string }[] = JSON.parse(
          await request(connectPort, "GET", "/samsa/problems"),
        );
        const own = all.filter(({ owner }) => owner.name === name);
        assert.equal(
          own.some((each) => each.code === code),
          isRaised,
          JSON.stringify(own),
        );
      });
    await inPostgres("postgres", `CREATE DATABASE ${name}`);
    for (const table of ["a", "b"])
      await inPostgres(name, `CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (1)`);
    if (before) await inPostgres(name, before);
    await add(name, "postgresql", { url: postgres.url(name), profile: "default", ...config });
    if (cause) {
      await eventually(async () =>
        assert.match(await request(connectPort, "GET", `/connectors/${name}/topics`), /public.b/),
      );
      await inPostgres(name, cause);
    }
    await until(true);
    const [statement, ...tables] = remedy ?? [];
    if (statement) await inPostgres(name, statement);
    else await request(connectPort, "DELETE", `/samsa/problems/${name}?code=${code}`);
    for (const table of tables)
      await request(connectPort, "POST", `/connectors/${name}/snapshots`, { table: `public.${table}` });
    await until(false);
    await request(connectPort, "DELETE", `/connectors/${name}`);
  };
  await Promise.all(
    incidents.map((each, index) => t.test(`${each.name} is ${each.code}`, () => check(each, `incident${index}`))),
  );
});
