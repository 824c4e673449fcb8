/**
 * A deployed application writes orders with their jobs, and shows them on a screen. Meanwhile each process is killed, a
 * migration is shipped, the slot is lost, and a backup from before the migration is restored.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, outboxStatements } from "@samsa/client";
import { connectSql } from "@samsa/sql/live";
import { follow } from "../dev/dev-project.ts";
import { paths } from "../install.ts";
import { run, startDaemon } from "../processes.ts";
import { freePorts, type NodeSetup, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";
import { eventually } from "./copied-database.ts";
import { PostgresServer } from "./postgres-server.ts";
import { readTopicRecords } from "./topic-values.ts";
import { startWorkerAt } from "./workers.ts";

const rounds = Number(process.env.SAMSA_CONNECT_KILLS ?? 3);
const program = join(import.meta.dirname, "../../clients/tools/outbox-shop.mjs");
const fewPartitions = {
  "share.coordinator.state.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
};
const description = `
  CREATE SOURCE CONNECTOR shop WITH (
    "connector.class" = 'postgresql', url = '\${env:SAMSA_DATABASE_URL}', "table.include.list" = 'public.orders');
  IMPORT FOREIGN SCHEMA ALL FROM SERVER shop OPTIONS (keep_schemas 'true');`;

test("each order has exactly one job id after kills, a migration, a lost slot and a restore", async (context) => {
  const setups: [NodeSetup, NodeSetup] = [await setUpNode(), await setUpNode({ clusterId: "q1Sh-9_ISia_zwGINzRvyQ" })];
  let [setup] = setups;
  let [database, broker] = await Promise.all([PostgresServer.start(), startBroker("samsa", setup, fewPartitions)]);
  const [url, sql] = [database.url("postgres"), database.connect("postgres")];
  await sql.unsafe(`CREATE TABLE orders (id serial PRIMARY KEY, total int DEFAULT 5); CREATE TABLE receipts (id int, job text);
    CREATE TABLE open AS SELECT; ${outboxStatements.join("")}`);
  const startShop = () => startDaemon(process.execPath, [program, paths.builders, url, setup.bootstrap]);
  let shop = startShop();
  const [workerPort = 0, sqlPort = 0] = await freePorts(2);
  const sqlUrl = `http://127.0.0.1:${sqlPort}`;
  const commandOf = (...args: string[]) => samsaCommand([...args, "--bootstrap-server", setup.bootstrap]);
  const startWorker = () => startWorkerAt(workerPort, commandOf("connect", "worker", "--port", String(workerPort)));
  let worker = await startWorker();
  function startSqlServer() {
    const options = ["--port", String(sqlPort), "--state-directory", join(setup.directory, "sql")];
    return startDaemon(...commandOf("sql", "server", "--connect", worker.url, ...options));
  }
  let sqlServer = startSqlServer();
  const killSamsa = () =>
    Promise.all([broker.kill(), ...[shop, worker.daemon, sqlServer].map((each) => each.end("SIGKILL"))]);
  context.after(async () => {
    await Promise.all([killSamsa(), sql.end({ timeout: 0 }), database.close()]);
    for (const each of setups) removeSetup(each);
  });
  const samsa = (...args: string[]) => run(...commandOf(...args));
  async function deploy(): Promise<void> {
    await sqlServer.printed(/SQL server is ready/, 120_000);
    const cwd = setup.directory;
    writeFileSync(join(cwd, "samsa.sql"), description);
    const env = { SAMSA_DATABASE_URL: url, INIT_CWD: cwd };
    await run(...commandOf("deploy", "--url", sqlUrl), { cwd, env, timeoutMs: 180_000 });
  }
  const repair = () => run(...samsaCommand(["connect", "repair", "shop", "--url", worker.url]));
  const count = async (query: string): Promise<number> => Number((await sql.unsafe(query))[0]?.count);
  /** Waits for the job of an order that does not exist yet. */
  async function untilFlowing(): Promise<void> {
    let last = 0;
    await eventually(async () => {
      last = await count("SELECT coalesce(max(id), 0) AS count FROM orders");
    });
    await eventually(async () =>
      assert(await count(`SELECT count(*) FROM receipts WHERE id > ${last + 10}`), shop.output()),
    );
  }
  await deploy();
  const copy = connectSql({ url: sqlUrl });
  context.after(() => copy.close());
  using screen = follow(copy.live`SELECT id FROM orders ORDER BY id`);
  await untilFlowing();

  for (let round = 0; round < rounds; round++) {
    await shop.end("SIGKILL");
    shop = startShop();
    await broker.kill();
    broker = await startBroker("samsa", setup, fewPartitions);
    await untilFlowing();
    await database.kill();
    await database.start();
    await untilFlowing();
    await Promise.all([worker.daemon.end("SIGKILL"), sqlServer.end("SIGKILL")]);
    worker = await startWorker();
    sqlServer = startSqlServer();
    await untilFlowing();
  }

  const backup = join(setup.directory, "backup");
  await samsa("backup", backup);
  await sql.unsafe("ALTER TABLE orders RENAME total TO amount");
  await deploy();
  await worker.call("PUT", "/connectors/shop/stop");
  await eventually(() => sql.unsafe("SELECT pg_drop_replication_slot('samsa_shop')"));
  // The copy takes a snapshot by itself.
  await worker.call("PUT", "/connectors/shop/resume");
  await untilFlowing();

  await killSamsa();
  [, setup] = setups;
  broker = await startBroker("samsa", setup, fewPartitions);
  await samsa("restore", backup);
  shop = startShop();
  worker = await startWorker();
  sqlServer = startSqlServer();
  await repair();
  await deploy();
  await untilFlowing();

  await sql.unsafe("DROP TABLE open; CREATE TABLE open ()");
  const expected = Array.from(await sql.unsafe("SELECT id FROM orders ORDER BY id"), ({ id }) => id);
  await using kafka = new Kafka({ brokers: setup.bootstrap });
  await eventually(async () => {
    const jobs = await readTopicRecords(kafka, "shop.mails");
    // A retry is a copy of its job.
    const added = jobs.filter(({ headers }) => headers["samsa.job.attempt"] === undefined);
    assert.deepEqual(
      added.map(({ value }) => Number(String(value))).sort((a, b) => a - b),
      expected,
    );
    const receipts = await sql.unsafe("SELECT DISTINCT id, job FROM receipts ORDER BY id");
    assert.deepEqual(
      Array.from(receipts, ({ id }) => id),
      expected,
    );
    assert.deepEqual(
      screen.state(),
      expected.map((id) => ({ id })),
    );
  });
  assert.deepEqual(await copy.all`SELECT id, amount FROM orders ORDER BY id`, [
    ...(await sql.unsafe("SELECT id, amount FROM orders ORDER BY id")),
  ]);
});
