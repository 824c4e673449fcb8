/**
 * `npm run bench -- copy [ROWS]`: the snapshot of a PostgreSQL table, its copy into a second database, and `verify`, one
 * after the other, and again for ten times the rows. CPU time and peak memory are those of the Connect worker,
 * which is a new process for each step.
 */
import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { install } from "@samsa/interop-tests/install";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { run } from "@samsa/interop-tests/processes";
import { freePorts, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { bundleSamsa } from "./beside-kafka.ts";
import { Broker } from "./brokers.ts";
import { cpuSecondsOf, memoryMbOf } from "./cpu.ts";

const needed = { rowsPerSecond: 50_000, memoryMb: 400 };
const pollMs = 100;

export async function runCopyBench(rows = 100_000): Promise<void> {
  install(["postgres-server"]);
  bundleSamsa();
  const server = await PostgresServer.start();
  try {
    for (const count of [rows, 10 * rows]) await measure(server, count);
  } finally {
    await server.close();
  }
  console.log(
    `Snapshot and verify need ${needed.rowsPerSecond} rows/s within ${needed.memoryMb} MB. ${cpus()[0]?.model}, Node ${process.version}`,
  );
}

async function until(isReached: () => Promise<unknown>): Promise<void> {
  while (!(await isReached())) await sleep(pollMs);
}

async function measure(server: PostgresServer, rows: number): Promise<void> {
  const [name, copy] = [`shop${rows}`, `copy${rows}`];
  const execute = (database: string, statement: string): Promise<unknown> => {
    const sql = server.connect(database);
    return sql.unsafe(statement).finally(() => sql.end());
  };
  for (const each of [name, copy]) await execute("postgres", `CREATE DATABASE ${each}`);
  await execute(
    name,
    `CREATE TABLE orders AS SELECT id, 'customer ' || id AS customer, (id * 1.25)::numeric(12,2) AS total,
       now() + id * interval '1 s' AS at, id % 2 = 0 AS paid FROM generate_series(1, ${rows}) id;
     ALTER TABLE orders ADD PRIMARY KEY (id)`,
  );
  const [port] = await freePorts(1);
  using stack = new DisposableStack();
  const setup = stack.adopt(await setUpNode(), removeSetup);
  appendFileSync(setup.configFile, `\nsamsa.servers=connect\nsamsa.connect.port=${port}\n`);
  const call = async (method: string, path: string, body?: object) => {
    const content = body && { headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
    const response = await fetch(`http://127.0.0.1:${port}/connectors${path}`, { method, ...content });
    const text = await response.text();
    assert(response.ok && !text.includes('"FAILED"'), text);
    return JSON.parse(text);
  };
  const step = async (title: string, work: () => Promise<void>): Promise<void> => {
    await using running = new AsyncDisposableStack();
    const node = running.adopt(new Broker("samsa", setup), async (node) => void (await node.stop()));
    await until(() =>
      call("GET", "?expand=status").then(
        (all) => !JSON.stringify(all).includes("UNASSIGNED"),
        () => node.assertRuns(),
      ),
    );
    const pid = Number((await run("pgrep", ["-P", String(node.pid), "-f", "^samsa connect"])).stdout);
    const [startMs, startCpu] = [performance.now(), cpuSecondsOf(pid)];
    await work();
    const [rate, memoryMb] = [(rows * 1000) / (performance.now() - startMs), memoryMbOf(pid, "VmHWM")];
    const cpuUs = ((cpuSecondsOf(pid) - startCpu) * 1e6) / rows;
    const isMissed = title !== "sink" && (rate < needed.rowsPerSecond || memoryMb > needed.memoryMb);
    if (isMissed) process.exitCode = 1;
    console.log(
      `${rows} rows, ${title}: ${rate.toFixed(0)} rows/s, ${cpuUs.toFixed(1)} CPU-µs a row, ${memoryMb.toFixed(0)} MB${isMissed ? " (missed)" : ""}`,
    );
  };
  const transfer = async (connector: string, config: object): Promise<void> => {
    await call("PUT", `/${connector}/config`, config);
    await until(async () => (await call("GET", "?expand=status&expand=progress"))[connector].progress?.records >= rows);
  };
  await step("snapshot", async () => {
    await transfer(name, { "connector.class": "postgresql", url: server.url(name), profile: "copy" });
    await until(async () => (await call("GET", `/${name}/snapshots`)).unfinished.length === 0);
  });
  await step("sink", async () => {
    const topic = `${name}.public.orders`;
    await transfer(copy, { "connector.class": "postgresql-sink", url: server.url(copy), topics: topic });
    await using kafka = new Kafka({ brokers: setup.bootstrap });
    const { groups, records } = kafka.admin();
    const [end] = await records.offsets([{ topic, partition: 0 }], "latest");
    await until(async () => ((await groups.offsets(`connect-${copy}`))[0]?.offset ?? 0) >= (end?.offset ?? 0));
  });
  await step("verify", async () => {
    const path = `/${name}/verifications/${(await call("POST", `/${name}/verifications`, {})).id}`;
    await until(async () => (await call("GET", path)).is_done);
    assert.partialDeepStrictEqual((await call("GET", path)).results, [{ state: "equal", rows }]);
  });
}
