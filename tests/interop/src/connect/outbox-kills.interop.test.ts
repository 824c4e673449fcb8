/** An application writes orders with their jobs while each process is killed, the slot is lost, and a backup is restored. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, outboxStatements } from "@samsa/client";
import { paths } from "../install.ts";
import { run, startDaemon } from "../processes.ts";
import { type NodeSetup, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";
import { eventually } from "./copied-database.ts";
import { PostgresServer } from "./postgres-server.ts";
import { readTopicRecords } from "./topic-values.ts";
import { startSamsaWorker } from "./workers.ts";

const rounds = Number(process.env.SAMSA_CONNECT_KILLS ?? 3);
const program = join(import.meta.dirname, "../../clients/tools/outbox-shop.mjs");
const fewPartitions = {
  "share.coordinator.state.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
};

test("each order has exactly one job id after kills, a lost slot and a restore", async (context) => {
  const setups: [NodeSetup, NodeSetup] = [await setUpNode(), await setUpNode()];
  let [setup] = setups;
  let [database, broker] = await Promise.all([PostgresServer.start(), startBroker("samsa", setup, fewPartitions)]);
  const [url, sql] = [database.url("postgres"), database.connect("postgres")];
  await sql.unsafe(`CREATE TABLE orders (id serial PRIMARY KEY); CREATE TABLE receipts (id int, job text);
    CREATE TABLE open AS SELECT; ${outboxStatements.join("")}`);
  const startShop = () => startDaemon(process.execPath, [program, paths.builders, url, setup.bootstrap]);
  let shop = startShop();
  let worker = await startSamsaWorker(setup);
  const killSamsa = () => Promise.all([shop.end("SIGKILL"), worker.daemon.end("SIGKILL"), broker.kill()]);
  context.after(async () => {
    await Promise.all([killSamsa(), sql.end({ timeout: 0 }), database.close()]);
    for (const each of setups) removeSetup(each);
  });
  const samsa = (...args: string[]) => run(...samsaCommand([...args, "--bootstrap-server", setup.bootstrap]));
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
  const settings = { "connector.class": "postgresql", url, "table.include.list": "public.orders" };
  await worker.call("PUT", "/connectors/shop/config", settings);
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
    await worker.daemon.end("SIGKILL");
    worker = await startSamsaWorker(setup);
    await untilFlowing();
  }

  const backup = join(setup.directory, "backup");
  await samsa("backup", backup);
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
  worker = await startSamsaWorker(setup);
  await repair();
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
  });
});
