/** What both benchmarks of live queries measure: the memory of a subscriber, and the latency and CPU of a change. */
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { LiveQuery } from "@samsa/sql/live";
import { cpuSecondsOf } from "./cpu.ts";
import { memoryOf, print, report, timeoutMs } from "./live-pipeline.ts";
import { percentile } from "./report.ts";

export interface LiveSize {
  readonly rows: number;
  readonly subscribers: number;
  readonly changesPerSecond: number;
  readonly warmUpSeconds: number;
  readonly seconds: number;
}

/** Each change moves a row to the top of one query. */
interface Changes<Row> {
  readonly perCommit: number;
  /** Commits the changes with these numbers. */
  readonly commit: (version: number, changes: readonly number[]) => Promise<unknown>;
  /** The commit that has last changed the row. */
  readonly versionOf: (row: Row) => number;
  readonly p99MsMax: number;
}

const subscriberKbMax = 50;

export async function reportMemory<Query>(
  server: ChildProcess,
  subscribe: () => Promise<readonly Query[]>,
): Promise<readonly Query[]> {
  const bytesBefore = await memoryOf(server);
  const queries = await subscribe();
  const subscriberKb = ((await memoryOf(server)) - bytesBefore) / 1000 / queries.length;
  report("the server's memory for a subscriber", subscriberKb, subscriberKbMax, "KB");
  return queries;
}

/** The latency of a change counts from when its commit was due. */
export async function reportChanges<Row>(
  server: ChildProcess,
  queries: readonly LiveQuery<Row>[],
  size: LiveSize,
  { perCommit, commit, versionOf, p99MsMax }: Changes<Row>,
): Promise<void> {
  const commitsPerSecond = size.changesPerSecond / perCommit;
  const [warmUp, measured] = [size.warmUpSeconds * commitsPerSecond, size.seconds * commitsPerSecond];
  const latencies: number[] = [];
  for (const query of queries) {
    let seen = warmUp;
    query.subscribe((rows) => {
      const versions = rows.map(versionOf);
      for (const version of versions) if (version > seen) latencies.push(performance.now() - dueMs(version));
      seen = Math.max(seen, versions[0] ?? 0);
    });
  }
  const startMs = performance.now();
  const dueMs = (version: number): number => startMs + (1000 * version) / commitsPerSecond;
  let warmSeconds = 0;
  for (let version = 1; version <= warmUp + measured; version++) {
    if (dueMs(version) > performance.now()) await sleep(Math.max(1, dueMs(version) - performance.now()));
    await commit(
      version,
      Array.from({ length: perCommit }, (_, index) => version * perCommit + index),
    );
    if (version === warmUp) warmSeconds = cpuSecondsOf(server.pid as number);
  }
  for (; latencies.length < measured * perCommit; await sleep(100))
    assert(performance.now() < startMs + timeoutMs, `Only ${latencies.length} changes have arrived.`);
  const cpuMs = (1000 * (cpuSecondsOf(server.pid as number) - warmSeconds)) / latencies.length;
  latencies.sort((a, b) => a - b);
  const median = percentile(latencies, 0.5);
  report(`from a commit to the subscriber: median ${median} ms, p99`, percentile(latencies, 0.99), p99MsMax, "ms");
  print(`all CPU of the server for a change: ${cpuMs.toFixed(2)} ms`);
}
