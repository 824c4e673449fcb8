/** What a slow disk, a sync or the embedding program does to the appends and syncs of others. */
import assert from "node:assert";
import { test } from "node:test";
import { completed, sleep } from "@samsa/env";
import { threadsNeeded } from "@samsa/env/thread-shares";
import { defaultLogConfig } from "../log-config.ts";
import { openPartitionLog } from "../open-partition-log.ts";
import type { PartitionLog } from "../partition-log.ts";
import { TestStore } from "../store/test-store.ts";
import { buildTestBatch } from "../test-log.ts";

const append = (log: PartitionLog, value = "x"): Promise<unknown> =>
  new Promise((done) =>
    log.append(
      { records: buildTestBatch({ values: [value] }), owner: undefined, leaderEpoch: 0, origin: "client" },
      done,
    ),
  );
const flush = (log: PartitionLog): Promise<void> => completed((done) => log.flush(done));

/** The logs alternate between the directories. */
async function openLogs(directories: string[], count: number, { isBorrowed = false } = {}) {
  const t = new TestStore(directories, 1);
  t.simulation.threads("disk").threadCount = threadsNeeded(directories.length);
  Object.assign(t.world.threads, { isBorrowed });
  const store = await t.open();
  const logs: PartitionLog[] = [];
  for (let partition = 0; partition < count; partition++) logs.push(await t.create("a", partition));
  for (const log of logs) log.updateConfig(defaultLogConfig);
  const msOf = async (work: Promise<unknown>): Promise<number> => {
    const startMs = t.world.clock.monotonicMs();
    await t.settle(work);
    return t.world.clock.monotonicMs() - startMs;
  };
  const [first] = store.directories;
  return { t, store, logs, msOf, disk: first!.context.disk, pool: first!.context.pool };
}

test("the appends and syncs of 100 logs on a slow disk delay neither another directory nor the metadata log", async () => {
  const { t, store, msOf, disk, pool } = await openLogs(["/slow", "/fast"], 200);
  const [slow = [], [fast] = []] = store.directories.map(({ partitions }) => [...partitions.values()]);
  const options = { directory: "/slow/metadata-0", topic: "metadata", partition: 0, config: defaultLogConfig, pool };
  const metadata = await t.settle(openPartitionLog(t.world, { ...options, disk }));
  for (const log of [...slow, metadata]) await t.settle(append(log));
  await t.settle(flush(metadata));
  t.simulation.files("disk").delay({ under: "/slow", latencyMs: 300 });
  disk.delayedFor(60_000);
  for (const log of slow) void Promise.all([append(log), flush(log)]);
  await t.settle(sleep(t.world.clock, 10));
  assert((await msOf(append(fast!).then(() => flush(fast!)))) < 10);
  assert((await msOf(append(metadata).then(() => flush(metadata)))) < 610, "one write and one sync of its own");
  assert.strictEqual(t.simulation.threads("disk").longestWaitMs, 0);
});

test("only the log that is being synced appends in the pool", async () => {
  const { t, logs, msOf } = await openLogs(["/data"], 2);
  const [synced, other] = logs as [PartitionLog, PartitionLog];
  await t.settle(append(synced, "x".repeat(600_000)));
  t.simulation.files("disk").delay({ under: "/data", latencyMs: 100 });
  void flush(synced);
  assert.strictEqual(await msOf(append(other)), 0);
  assert((await msOf(append(synced))) >= 100);
});

test("appends that wait for a thread share one write with those that arrive meanwhile", async () => {
  const { t, logs, msOf, disk } = await openLogs(["/data"], 16);
  for (const log of logs) await t.settle(append(log));
  t.simulation.files("disk").delay({ under: "/data", latencyMs: 100 });
  disk.delayedFor(60_000);
  for (const log of logs) void append(log);
  await t.settle(sleep(t.world.clock, 50));
  assert((await msOf(append(logs[15]!))) < 160);
});

test("an embedded node appends during a sync while its program occupies all threads", async () => {
  const { t, logs, msOf } = await openLogs(["/data"], 1, { isBorrowed: true });
  const [log] = logs as [PartitionLog];
  await t.settle(append(log, "x".repeat(600_000)));
  t.simulation.files("disk").delay({ under: "/program", latencyMs: 5000 });
  for (let call = 0; call < 100; call++) void t.world.files.makeDirectory("/program/output");
  void flush(log);
  for (const value of ["x", "x".repeat(900_000), "x".repeat(900_000)])
    assert.strictEqual(await msOf(append(log, value)), 0);
});
