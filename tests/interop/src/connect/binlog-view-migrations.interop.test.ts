/** Views through the snapshot after a migration of MariaDB or MySQL. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import type { RowDataPacket } from "mysql2";
import { TableFixture } from "../tables/table-fixture.ts";
import { freePorts } from "../targets.ts";
import { BinlogServer, flavor } from "./binlog-server.ts";
import { eventually } from "./copied-database.ts";
import { request } from "./migrations/copying-node.ts";

const accounts = 5000;
/** A few rows in each interval. */
const trickle = { bytes: 100, intervalMs: 100 };

/** A proxy that can slow down the rows of `accounts`, and run statements just before a snapshot begins. */
async function startProxy(port: number, serverPort: number) {
  const control = { isSlow: false, beforeSnapshot: async (): Promise<unknown> => undefined };
  const server = createServer((client) => {
    const database = connect(serverPort, "127.0.0.1");
    let held: Buffer | undefined;
    const timer = setInterval(() => {
      const part = held?.subarray(0, control.isSlow ? trickle.bytes : undefined);
      if (part !== undefined) client.write(part);
      held = control.isSlow ? held?.subarray(trickle.bytes) : undefined;
    }, trickle.intervalMs);
    client.on("data", async (data: Buffer) => {
      if (data.includes("WITH CONSISTENT SNAPSHOT")) await control.beforeSnapshot();
      if (control.isSlow && data.includes("ORDER BY `shop`.`accounts`")) held = Buffer.alloc(0);
      database.write(data);
    });
    database.on("data", (data: Buffer) => {
      if (held === undefined) client.write(data);
      else held = Buffer.concat([held, data]);
    });
    for (const socket of [client, database])
      socket
        .on("error", () => {})
        .on("close", () => {
          clearInterval(timer);
          client.destroy();
          database.destroy();
        });
  });
  await once(server.listen(port, "127.0.0.1").unref(), "listening");
  return control;
}

test("during the snapshot of a new column, only the views that read it wait, and another key stops them", async () => {
  await using stack = new AsyncDisposableStack();
  const gtids = flavor === "mysql" ? { "gtid-mode": "ON", "enforce-gtid-consistency": "ON" } : {};
  const server = stack.adopt(await BinlogServer.start(gtids), (each) => each.close());
  const sql = stack.adopt(await server.connect(), (each) => each.destroy());
  const [connectPort, sqlPort, proxyPort = 0] = await freePorts(3);
  const proxy = await startProxy(proxyPort, server.port);
  const node = stack.use(
    await TableFixture.open({
      "samsa.servers": "connect,sql",
      "samsa.connect.port": String(connectPort),
      "samsa.sql.port": String(sqlPort),
      "samsa.sql.dialect": "postgresql",
    }),
  );
  const connector = (method: string, path: string, body?: object) =>
    request(method, `http://127.0.0.1:${connectPort}/connectors/shop/${path}`, body);
  const post = (path: string, body: object) => request("POST", `http://127.0.0.1:${sqlPort}/${path}`, body);
  const deploy = (view = "") =>
    post("ksql", { ksql: `IMPORT FOREIGN SCHEMA shop FROM SERVER shop INTO public; ${view}` });
  const unfinished = async (): Promise<string> => JSON.parse(await connector("GET", "snapshots")).unfinished.join();
  async function select(query: string, properties: object = { "samsa.fresh": "true" }): Promise<string> {
    const response = await post("query-stream", { sql: query, properties });
    return response.match(/^\["(.*)"\]/m)?.[1] ?? assert.fail(response);
  }
  let moved = 0;
  /** It changes a row that the snapshot has read and one that it has not, and deletes another one. */
  async function transferAndRead(): Promise<void> {
    moved += 2;
    await sql.query(`BEGIN; UPDATE accounts SET cents = cents + 1 WHERE id IN (${moved}, ${accounts - moved});
      DELETE FROM accounts WHERE id = ${accounts - moved + 1}; INSERT INTO transfers (cents) VALUES (2); COMMIT`);
    assert.equal(await select("SELECT (held - moved)::text FROM audit;", {}), "0");
    assert.equal(await select("SELECT held || ' ' || moved FROM audit;"), `${moved} ${moved}`);
  }

  await sql.query(`CREATE DATABASE shop; USE shop;
    CREATE TABLE accounts (id int PRIMARY KEY, cents int DEFAULT 0, version int DEFAULT 0);
    CREATE TABLE transfers (id int AUTO_INCREMENT PRIMARY KEY, cents int);
    CREATE TABLE notes (note int); INSERT INTO notes VALUES (1);
    INSERT INTO accounts (id) VALUES ${Array.from({ length: accounts }, (_, index) => `(${index + 1})`)};
    CREATE USER reader@'127.0.0.1'; GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO reader@'127.0.0.1'`);
  await connector("PUT", "config", {
    "connector.class": flavor,
    url: `${flavor}://reader@127.0.0.1:${proxyPort}/shop`,
    profile: "copy",
    "database.ssl.mode": "disabled",
    "snapshot.locking.mode": "none",
    "max.batch.size": "10",
  });
  await eventually(() => deploy());
  await deploy(`CREATE MATERIALIZED VIEW audit AS
    SELECT (SELECT sum(cents) FROM accounts) AS held, (SELECT coalesce(sum(cents), 0) FROM transfers) AS moved;`);
  await transferAndRead();

  proxy.isSlow = true;
  // Without a lock, MySQL's snapshot has these changes although they follow its position.
  const other = stack.adopt(await server.connect("shop"), (each) => each.destroy());
  proxy.beforeSnapshot = () => other.query("UPDATE accounts SET version = version + 1 WHERE id = 1;".repeat(2));
  await sql.query("ALTER TABLE accounts ADD fee int NOT NULL DEFAULT 1");
  await eventually(async () => assert.match(await connector("GET", "offsets"), /samsa_last_key/));
  await transferAndRead();
  await connector("POST", "restart?includeTasks=true");
  await transferAndRead();
  await sql.query("ALTER TABLE transfers ADD fee int DEFAULT 2; ALTER TABLE notes ADD fee int DEFAULT 3");
  await transferAndRead();
  await deploy("CREATE MATERIALIZED VIEW fees AS SELECT sum(fee) AS fees FROM accounts;");
  const impatient = { "samsa.wait.timeout.ms": "1500" };
  await assert.rejects(select("SELECT fees::text FROM fees;", impatient), /waits for the snapshot/);
  await transferAndRead();
  assert.match(await unfinished(), /shop.accounts/);

  proxy.isSlow = false;
  while ((await unfinished()) !== "") await transferAndRead();
  await transferAndRead();
  assert.equal(await select("SELECT fees::text FROM fees;"), String(accounts - moved / 2));
  for (const table of ["accounts", "transfers"]) {
    const query = `SELECT concat(count(*), ' ', sum(fee)) AS totals FROM ${table};`;
    const [[expected]] = await sql.query<RowDataPacket[]>(query);
    assert.equal(await select(query), expected?.totals);
  }
  await using kafka = new Kafka({ brokers: node.setup.bootstrap, logger: silentLogger });
  const topics = ["shop.shop.accounts", "shop.shop.notes"];
  await using consumer = kafka.consumer({ topics, from: "earliest", until: "end" });
  const newest = new Map<number, number>();
  const notes: unknown[] = [];
  for await (const { topic, value } of consumer) {
    const { op, after } = JSON.parse(String(value)) ?? {};
    if (topic.endsWith("notes")) notes.push(after ?? op);
    if (after?.id === undefined) continue;
    assert.ok(after.cents + after.version >= (newest.get(after.id) ?? 0), `row ${after.id} has an older value again`);
    newest.set(after.id, after.cents + after.version);
  }
  assert.equal(newest.size, accounts);
  assert.deepEqual(notes, [{ note: 1 }, "t", { note: 1, fee: 3 }]);

  await sql.query("ALTER TABLE accounts DROP PRIMARY KEY, ADD PRIMARY KEY (id, fee)");
  await sql.query("INSERT INTO accounts (id, fee) VALUES (1, 100)");
  await assert.rejects(select("SELECT fees::text FROM fees;"), /key of accounts has changed/);
  await deploy();
  assert.equal(await select("SELECT fees::text FROM fees;"), String(accounts - moved / 2 + 100));
});
