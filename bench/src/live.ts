/** `npm run bench -- live [--short]`: many live queries on a large view, under writes and through a restart. */
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { on, once } from "node:events";
import { appendFileSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { install } from "@samsa/interop-tests/install";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { connectSql, type LiveQuery, type SqlClient } from "@samsa/sql/live";
import { percentile } from "./report.ts";
import { post, retry } from "./requests.ts";

type Postgres = ReturnType<PostgresServer["connect"]>;
type Size = typeof sizes.full;
/** `version` is the number of the commit that has last changed it. */
type Order = { readonly version: number };

const sizes = {
  full: { rows: 1_000_000, subscribers: 5000, changesPerSecond: 1000, warmUpSeconds: 10, seconds: 30 },
  short: { rows: 12_500, subscribers: 500, changesPerSecond: 100, warmUpSeconds: 2, seconds: 3 },
};
const needed = { p99Ms: 500, subscriberKb: 50 };
const [ordersPerCustomer, changesPerCommit] = [25, 10];
const timeoutMs = 900_000;
const lines: string[] = [];

/** It runs in the SQL server, and reports the memory that survives a collection. */
const memoryProbe = `process.on("message", () => {
  gc(); gc();
  process.send({ bytes: process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers });
}).channel?.unref();`;

export async function runLiveBench(isShort: boolean): Promise<void> {
  const size = isShort ? sizes.short : sizes.full;
  install(["postgres-server"]);
  await using stack = new AsyncDisposableStack();
  const { shop, sqlPort, startSqlServer } = await startPipeline(stack, size);
  const server = startSqlServer();
  await createView(sqlPort);
  const db = stack.adopt(connectSql({ url: `http://127.0.0.1:${sqlPort}` }), (client) => client.close());
  const queries = Array.from(
    { length: size.subscribers },
    (_, customer) => db.live<Order>`SELECT * FROM recent WHERE customer = ${customer} ORDER BY version DESC LIMIT 20`,
  );
  for (const query of queries.slice(0, 100)) await query.read();

  const bytesBefore = await memoryOf(server);
  for (const query of queries) query.subscribe(() => {});
  await reportLoading("the first rows", queries, db);
  report(
    "the server's memory for a subscriber",
    ((await memoryOf(server)) - bytesBefore) / 1000 / queries.length,
    needed.subscriberKb,
    "KB",
  );

  const latencies = await measureChanges(shop, queries, size);
  report(
    `from a commit to the subscriber: median ${percentile(latencies, 0.5)} ms, p99`,
    percentile(latencies, 0.99),
    needed.p99Ms,
    "ms",
  );

  await stop(server);
  await shop.unsafe(`DELETE FROM orders WHERE customer < ${size.subscribers} AND id % ${ordersPerCustomer} = 0`);
  const restartMs = performance.now();
  startSqlServer();
  await retry(async () => String(await lookUp(db, 0)));
  print(`from the restart to the first lookup: ${Math.round(performance.now() - restartMs)} ms`);
  await reportLoading("reconnecting after that", queries, db);
  print(`${JSON.stringify(size)}, ${cpus()[0]?.model}, Node ${process.version}`);
  const page = ["# Live queries", "", "One run of `npm run bench -- live`.", "", ...lines, ""].join("\n");
  if (!isShort) writeFileSync(join(import.meta.dirname, "../results/live.md"), page);
}

async function startPipeline(stack: AsyncDisposableStack, { rows }: Size) {
  const postgres = stack.adopt(await PostgresServer.start(), (each) => each.close());
  const shop = stack.adopt(postgres.connect("postgres"), (sql) => sql.end());
  await shop.unsafe(`CREATE TABLE orders (id int PRIMARY KEY, customer int, version int, cents int, note text);
    INSERT INTO orders SELECT id, id / ${ordersPerCustomer}, -id, id % 9999, md5(id::text) FROM generate_series(0, ${rows - 1}) id`);
  const [connectPort = 0, sqlPort = 0] = await freePorts(2);
  const setup = stack.adopt(await setUpNode(), removeSetup);
  appendFileSync(setup.configFile, `\nsamsa.servers=connect\nsamsa.connect.port=${connectPort}\n`);
  stack.adopt(await startBroker("samsa", setup), async (each) => void (await each.stop()));
  const config = { "connector.class": "postgresql", url: postgres.url("postgres") };
  await retry(() => post(connectPort, "connectors", { name: "shop", config }));
  const { path } = stack.use(mkdtempDisposableSync(join(tmpdir(), "samsa-live-")));
  const [node, args] = samsaCommand([
    "sql",
    "server",
    "--bootstrap-server",
    setup.bootstrap,
    "--port",
    `${sqlPort}`,
    "--state-directory",
    path,
  ]);
  const probe = ["--expose-gc", "--import", `data:text/javascript,${encodeURIComponent(memoryProbe)}`];
  const startSqlServer = (): ChildProcess =>
    stack.adopt(spawn(node, [...probe, ...args], { stdio: ["ignore", "ignore", "inherit", "ipc"] }), stop);
  return { shop, sqlPort, startSqlServer };
}

async function createView(port: number): Promise<void> {
  const run = (ksql: string) => post(port, "ksql", { ksql, properties: { "samsa.sql.dialect": "postgresql" } });
  await retry(() => run("CREATE TABLE orders WITH (KAFKA_TOPIC = 'shop.public.orders');"));
  await run(`CREATE MATERIALIZED VIEW recent AS SELECT * FROM orders;
    CREATE INDEX recent_by_customer ON recent (customer, version DESC);`);
  await post(port, "samsa/wait", { name: "recent", timeoutMs });
}

async function stop(server: ChildProcess): Promise<void> {
  if (server.kill()) await once(server, "exit");
}

async function memoryOf(server: ChildProcess): Promise<number> {
  server.send({});
  // The server also reports that it is ready.
  for await (const [{ bytes }] of on(server, "message", { close: ["exit"] })) if (bytes !== undefined) return bytes;
  assert.fail("The SQL server has ended.");
}

async function lookUp(db: SqlClient, customer: number): Promise<number> {
  const startMs = performance.now();
  assert.deepEqual(await db.one`SELECT customer FROM recent WHERE id = ${customer * ordersPerCustomer + 1}`, {
    customer,
  });
  return performance.now() - startMs;
}

async function reportLoading(name: string, queries: readonly LiveQuery<Order>[], db: SqlClient): Promise<void> {
  const startMs = performance.now();
  const lookups: number[] = [];
  do {
    assert(performance.now() < startMs + timeoutMs, "Some queries are not loaded.");
    lookups.push(await lookUp(db, lookups.length % queries.length));
    await sleep(20);
  } while (queries.some(({ getSnapshot }) => getSnapshot().status !== "live"));
  assert(queries.every(({ getSnapshot }) => getSnapshot().rows.length === 20));
  lookups.sort((a, b) => a - b);
  const beside = `${lookups.length} lookups meanwhile: median ${percentile(lookups, 0.5)} ms, p99 ${percentile(lookups, 0.99)} ms`;
  print(`${name}: ${Math.round(performance.now() - startMs)} ms; ${beside}`);
}

/** Each change moves a row to the top of one subscriber. Its latency counts from when its commit was due. */
async function measureChanges(shop: Postgres, queries: readonly LiveQuery<Order>[], size: Size): Promise<number[]> {
  const commitsPerSecond = size.changesPerSecond / changesPerCommit;
  const [warmUp, measured] = [size.warmUpSeconds * commitsPerSecond, size.seconds * commitsPerSecond];
  const latencies: number[] = [];
  for (const query of queries) {
    let seen = warmUp;
    query.subscribe((rows) => {
      for (const { version } of rows) if (version > seen) latencies.push(performance.now() - dueMs(version));
      seen = Math.max(seen, rows[0]?.version ?? 0);
    });
  }
  const startMs = performance.now();
  const dueMs = (version: number): number => startMs + (1000 * version) / commitsPerSecond;
  // The prime spreads the changes of a commit over the customers.
  const idOf = (change: number): number =>
    ((change * 7919) % queries.length) * ordersPerCustomer + Math.floor(change / queries.length);
  for (let version = 1; version <= warmUp + measured; version++) {
    if (dueMs(version) > performance.now()) await sleep(Math.max(1, dueMs(version) - performance.now()));
    const ids = Array.from({ length: changesPerCommit }, (_, index) => idOf(version * changesPerCommit + index));
    await shop.unsafe(`UPDATE orders SET version = ${version} WHERE id IN (${ids})`);
  }
  for (; latencies.length < measured * changesPerCommit; await sleep(100))
    assert(performance.now() < startMs + timeoutMs, `Only ${latencies.length} changes have arrived.`);
  return latencies.sort((a, b) => a - b);
}

function report(name: string, value: number, max: number, unit: string): void {
  if (value > max) process.exitCode = 1;
  print(`${name} ${Math.round(value)} ${unit} (${value > max ? "missed" : "needed"}: ${max} ${unit})`);
}

function print(line: string): void {
  console.log(line);
  lines.push(`- ${line}`);
}
