/** `npm run bench -- freshness`: how soon a view has a commit of PostgreSQL, and what it writes without input. */
import assert from "node:assert/strict";
import { appendFileSync, globSync, statSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { json, Kafka } from "@samsa/client";
import { install } from "@samsa/interop-tests/install";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { freePorts, removeSetup, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { percentile } from "./report.ts";
import { post, retry } from "./requests.ts";
import { writeResults } from "./results.ts";

type Sql = ReturnType<PostgresServer["connect"]>;

const commits = { warmUp: 500, measured: 1500, intervalMs: 10, p99MsMax: 250 };
const freshReads = { warmUp: 10, measured: 101, pauseMs: 30, p99MsMax: 100 };
const idleSeconds = 10;
const timeoutMs = 60_000;

const schema = `CREATE TABLE customers (id int PRIMARY KEY, name text);
  CREATE TABLE orders (id int PRIMARY KEY, customer int);
  CREATE TABLE items (id int PRIMARY KEY, order_id int, cents int);
  INSERT INTO customers SELECT id, md5(id::text) FROM generate_series(0, 999) id`;
const view = `CREATE MATERIALIZED VIEW totals AS SELECT o.id, max(c.name) AS name, sum(i.cents) AS cents
  FROM orders o JOIN customers c ON c.id = o.customer JOIN items i ON i.order_id = o.id GROUP BY 1;`;
const orderOf = (id: number): string => `INSERT INTO orders VALUES (${id}, ${id % 1000});
  INSERT INTO items VALUES (${2 * id}, ${id}, 1), (${2 * id + 1}, ${id}, 2)`;

export async function runFreshnessBench(): Promise<void> {
  install(["postgres-server"]);
  await using stack = new AsyncDisposableStack();
  const server = stack.adopt(await PostgresServer.start(), (each) => each.close());
  const shop = stack.adopt(server.connect("postgres"), (sql) => sql.end());
  await shop.unsafe(`${schema}; ${orderOf(0)}`);
  const [connectPort = 0, sqlPort = 0] = await freePorts(2);
  const setup = stack.adopt(await setUpNode(), removeSetup);
  const settings = `\nsamsa.servers=connect,sql\nsamsa.connect.port=${connectPort}\nsamsa.sql.port=${sqlPort}\n`;
  appendFileSync(setup.configFile, settings);
  stack.adopt(await startBroker("samsa", setup), async (each) => void (await each.stop()));
  const config = { "connector.class": "postgresql", url: server.url("postgres") };
  await retry(() => post(connectPort, "connectors", { name: "shop", config }));
  for (const name of ["customers", "orders", "items"])
    await retry(() =>
      post(sqlPort, "ksql", { ksql: `CREATE TABLE ${name} WITH (KAFKA_TOPIC = 'shop.public.${name}');` }),
    );
  await post(sqlPort, "ksql", { ksql: view });
  await readFresh(sqlPort, 0);

  const lines = [
    describeLatency("from a commit to the view's reader", await measureCommits(shop, setup.bootstrap), commits),
    describeLatency("a fresh read after a commit", await measureFreshReads(shop, sqlPort), freshReads),
    ...(await describeIdleBytes(setup.logDirectory)),
  ];
  const report = `- ${lines.join("\n- ")}\n\nOne run, ${cpus().length} cores (${cpus()[0]?.model}), Node ${process.version}`;
  console.log(report);
  writeResults("freshness", "Freshness of a view", report);
}

async function measureCommits(shop: Sql, brokers: string): Promise<number[]> {
  await using kafka = new Kafka({ brokers });
  const table = await kafka.table("totals", { value: json<{ id: number }>() });
  const count = commits.warmUp + commits.measured;
  const startMs = performance.now();
  const dueMs = (id: number): number => startMs + id * commits.intervalMs;
  const latencies: number[] = [];
  async function write(): Promise<void> {
    for (let id = 1; id <= count; id++) {
      if (dueMs(id) > performance.now()) await sleep(Math.max(1, dueMs(id) - performance.now()));
      await shop.unsafe(orderOf(id));
    }
  }
  async function read(): Promise<void> {
    for await (const { row } of table.changes({ signal: AbortSignal.timeout(timeoutMs) })) {
      assert(row !== undefined && Number.isInteger(row.id));
      if (latencies.push(performance.now() - dueMs(row.id)) === count) return;
    }
    assert.fail(`The view has ${latencies.length} of ${count} orders.`);
  }
  await Promise.all([read(), write()]);
  return latencies;
}

async function measureFreshReads(shop: Sql, port: number): Promise<number[]> {
  const latencies: number[] = [];
  for (let read = 1; read <= freshReads.warmUp + freshReads.measured; read++) {
    const id = commits.warmUp + commits.measured + read;
    await shop.unsafe(orderOf(id));
    const startMs = performance.now();
    await readFresh(port, id);
    latencies.push(performance.now() - startMs);
    await sleep(freshReads.pauseMs);
  }
  return latencies;
}

async function readFresh(port: number, id: number): Promise<void> {
  const query = { sql: `SELECT cents FROM totals WHERE id = ${id};`, properties: { "samsa.fresh": "on" } };
  assert.match(await post(port, "query-stream", query), /^\[3\]$/m);
}

async function describeIdleBytes(directory: string): Promise<string[]> {
  const bytesOf = (partitions: string): number =>
    globSync(join(directory, partitions, "*.log")).reduce((sum, file) => sum + statSync(file).size, 0);
  const folders = { "the view and its epochs": "{totals,_samsa-sql}-*", "all topics": "!(__cluster_metadata-0)" };
  const counted = Object.entries(folders).map(([name, partitions]) => ({
    name,
    partitions,
    before: bytesOf(partitions),
  }));
  await sleep(1000 * idleSeconds);
  return counted.map(({ name, partitions, before }) => {
    assert(before > 0, `No segments match ${partitions}.`);
    return `idle, ${name}: ${Math.ceil((bytesOf(partitions) - before) / idleSeconds)} bytes/s`;
  });
}

/** The exit code is 1 if the limit is missed. */
function describeLatency(
  name: string,
  latencies: number[],
  { warmUp, p99MsMax }: typeof commits | typeof freshReads,
): string {
  const sorted = latencies.slice(warmUp).sort((a, b) => a - b);
  const p99 = percentile(sorted, 0.99);
  if (p99 > p99MsMax) process.exitCode = 1;
  const verdict = `${p99 > p99MsMax ? "missed" : "needed"}: ${p99MsMax} ms`;
  return `${name}: median ${percentile(sorted, 0.5)} ms, p99 ${p99} ms (${verdict})`;
}
