/** Nexmark's queries as views over three partitions equal DuckDB: after a backlog, and after further live events. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { json, Kafka } from "@samsa/client";
import { openSqlService } from "@samsa/sql";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import { type AuctionEvent, auctionEvents } from "./nexmark/events.ts";
import { nexmarkQueries, nexmarkSources, toDuckDb } from "./nexmark/queries.ts";

const events = [...auctionEvents(Number(process.env.SAMSA_EVENTS ?? 20_000), 5)];
const backlog = events.slice(0, events.length / 2);
const waiting = { timeoutMs: 600_000 };

const directory = mkdtempSync(join(tmpdir(), "samsa-nexmark-"));
const cluster = await RunningCluster.start({ nodes: 1 });
const kafka = new Kafka({ brokers: cluster.bootstrap });
const service = await openSqlService({ brokers: cluster.bootstrap, stateDirectory: join(directory, "state") });
const execute = (text: string) => service.execute(text, { properties: new Map(), variables: new Map() });
const producer = kafka.producer({ value: json() });
after(async () => {
  await service[Symbol.asyncDispose]();
  await kafka.close();
  await cluster.close();
  rmSync(directory, { recursive: true, force: true });
});

async function send(some: readonly AuctionEvent[]): Promise<void> {
  await Promise.all(some.map(({ source, key, row }) => producer.send(source, { key: String(key), value: row })));
}

/** DuckDB's averages are doubles. */
function comparable(rows: readonly object[]): string[] {
  const rounded = (value: unknown): unknown => (typeof value === "number" ? Number(value.toPrecision(13)) : value);
  return rows.map((row) => JSON.stringify(Object.values(row).map(rounded))).sort();
}

async function assertViewsEqualDuckDb(t: TestContext, sent: readonly AuctionEvent[]): Promise<void> {
  for (const [source, own] of Map.groupBy(sent, (event) => event.source))
    writeFileSync(join(directory, `${source}.jsonl`), own.map(({ row }) => JSON.stringify(row)).join("\n"));
  const queries = Object.entries(nexmarkQueries).map(([name, query]) => [name, toDuckDb(query)]);
  writeFileSync(join(directory, "queries.json"), JSON.stringify(Object.fromEntries(queries)));
  await run(paths.tablesPython, [fileURLToPath(new URL("../../clients/run_duckdb.py", import.meta.url)), directory]);
  const expected: Record<string, object[]> = JSON.parse(readFileSync(join(directory, "rows.json"), "utf8"));
  assert.equal(service.runningQueries.size, queries.length);
  for (const query of service.runningQueries.values())
    await t.test(query.target.topic, async () => {
      await t.waitFor(() => assert.notEqual(query.tasks.length, 0), { timeout: waiting.timeoutMs });
      await kafka.admin().groups.caughtUp(query.applicationId, waiting);
      const table = await kafka.table(query.target.topic, { value: json<object>(), allowExpiry: true });
      const rows = comparable([...table.rows.values()]);
      await table.close();
      assert.notEqual(rows.length, 0);
      assert.deepEqual(rows, comparable(expected[query.target.topic] ?? []));
      assert.equal(query.problems.summary, undefined);
    });
}

test("each view equals DuckDB after a backlog", async (t) => {
  await execute(nexmarkSources);
  await send(backlog);
  for (const [name, query] of Object.entries(nexmarkQueries))
    await execute(`CREATE MATERIALIZED VIEW ${name} AS ${query};`);
  await assertViewsEqualDuckDb(t, backlog);
});

test("each view equals DuckDB after further events that arrive while it runs", async (t) => {
  for (let at = backlog.length; at < events.length; at += 200) await send(events.slice(at, at + 200));
  await assertViewsEqualDuckDb(t, events);
});
