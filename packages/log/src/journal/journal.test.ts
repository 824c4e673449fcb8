/** What the journal costs and keeps. `tests/crash/src/journal.slow.test.ts` has the random power failures. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { completed, sleep } from "@samsa/env";
import { defaultLogConfig, type LogConfig } from "../log-config.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { LogStoreLimits } from "../store/log-store.ts";
import { TestStore, topicId } from "../store/test-store.ts";
import { buildTestBatch } from "../test-log.ts";
import { journaledBytesMax, journalFileAgeMsMax } from "./journal.ts";

const segmentPath = "/data/t-0/00000000000000000000.log";

class JournalTest extends TestStore {
  readonly disk = this.simulation.files("disk");

  static async start(limits: Partial<LogStoreLimits> = {}): Promise<JournalTest> {
    const t = new JournalTest(["/data"]);
    await t.open({ limits });
    return t;
  }

  log(partition = 0, config: LogConfig = defaultLogConfig): Promise<PartitionLog> {
    return this.settle(this.store.create({ topic: "t", topicId, partition, config }));
  }

  /** Appends to all logs, and then syncs them in one turn, as a request does. */
  async write(logs: readonly PartitionLog[], value = "record"): Promise<void> {
    for (const log of logs) await this.append(log, value);
    await this.settle(Promise.all(logs.map((log) => completed((done) => log.sync(done)))));
  }

  async syncsOf(work: () => Promise<unknown>): Promise<number> {
    this.simulation.startCounting();
    await work();
    return this.simulation.costs().fileSyncs;
  }

  get journal(): Buffer {
    const names = this.disk.list("/data").filter((name) => name.includes("journal"));
    return Buffer.concat(names.map((name) => this.disk.content(`/data/${name}`) as Buffer));
  }

  losePower(): void {
    this.simulation.crash("disk", { unsynced: "lost" });
    this.world = this.simulation.restart("disk");
  }

  async endsAfterPowerFailure(): Promise<number[]> {
    this.losePower();
    return (await this.open()).partitions.map((log) => log.logEndOffset);
  }
}

test("one sync makes the appends of a hundred logs durable", async () => {
  const t = await JournalTest.start();
  const logs: PartitionLog[] = [];
  for (let partition = 0; partition < 100; partition++) logs.push(await t.log(partition));
  // The first round also syncs the names of the partitions and of the journal.
  assert((await t.syncsOf(() => t.write(logs))) <= 3);
  assert.equal(await t.syncsOf(() => t.write(logs)), 1);
  assert.deepEqual(await t.endsAfterPowerFailure(), Array(100).fill(2));
});

test("a sync covers the earlier appends that nobody has synced, and later ones can be lost", async () => {
  const t = await JournalTest.start();
  const log = await t.log();
  await t.append(log, "before");
  await t.write([log]);
  await t.append(log, "after");
  assert.deepEqual(await t.endsAfterPowerFailure(), [2]);
});

test("an append with flush.messages=1 uses the journal", async () => {
  const t = await JournalTest.start();
  const log = await t.log(0, { ...defaultLogConfig, flushMessages: 1 });
  await t.append(log, "each one");
  assert(t.journal.includes("each one"));
  assert.deepEqual(await t.endsAfterPowerFailure(), [1]);
});

test("a large batch syncs its segment, and is not written twice", async () => {
  const t = await JournalTest.start();
  await t.write([await t.log()], "x".repeat(journaledBytesMax));
  assert.equal(t.journal.length, 0);
  assert.deepEqual(await t.endsAfterPowerFailure(), [1]);
});

test("the journal does not grow with the records", async () => {
  const t = await JournalTest.start({ journalFileBytesMax: 100_000 });
  const log = await t.log();
  for (let count = 0; count < 200; count++) {
    await t.write([log], "x".repeat(10_000));
    assert(t.journal.length <= 2 * 128 * 1024, `${t.journal.length} bytes`);
  }
  assert.deepEqual(await t.endsAfterPowerFailure(), [200]);
});

test("the journal forgets a deleted record within three minutes, and an idle journal is not synced", async () => {
  const never = Number.POSITIVE_INFINITY;
  const t = await JournalTest.start({
    journalFileBytesMax: 1000,
    recoveryPointCheckpointIntervalMs: never,
    highWatermarkCheckpointIntervalMs: never,
    logStartOffsetCheckpointIntervalMs: never,
  });
  const log = await t.log();
  for (let count = 0; count < 30; count++) await t.write([log], "secret");
  await t.settle(t.store.delete([log], assert.fail as () => never));
  assert(t.journal.includes("secret"));
  const wait = (): Promise<void> => t.settle(sleep(t.world.clock, 3 * journalFileAgeMsMax));
  await wait();
  assert.equal(t.journal.length, 0);
  assert.equal(await t.syncsOf(wait), 0);
});

test("a clean stop leaves no journal, because the segments have everything", async () => {
  const t = await JournalTest.start();
  await t.write([await t.log()]);
  await t.settle(t.store.close());
  assert(!t.disk.list("/data").some((name) => name.includes("journal")));
  assert.deepEqual(await t.endsAfterPowerFailure(), [1]);
});

test("logs are synced and deleted on a disk that has no room for the journal", async () => {
  const t = await JournalTest.start();
  const [kept, deleted] = [await t.log(0), await t.log(1)];
  await t.write([kept, deleted]);
  t.disk.fail({ operations: ["write"], code: "ENOSPC", under: "/data/.samsa_journal" });
  await t.settle(t.store.delete([deleted], assert.fail as () => never));
  await t.write([kept]);
  assert.deepEqual(t.failed, []);
  assert.deepEqual(await t.endsAfterPowerFailure(), [2]);
});

test("a failed sync of the journal acknowledges nothing, and the next start replays the earlier rounds", async () => {
  const t = await JournalTest.start();
  const log = await t.log();
  await t.write([log], "acknowledged");
  t.disk.failNext("sync", { under: "/data/.samsa_journal" });
  await assert.rejects(t.write([log]), { code: "EIO" });
  assert.deepEqual(t.failed, ["/data: EIO"]);
  await t.settle(t.store.close());
  await t.endsAfterPowerFailure();
  assert(t.disk.content(segmentPath)?.includes("acknowledged"));
});

for (const isClean of [true, false]) {
  test(`the journal does not overwrite what another broker wrote before its ${isClean ? "stop" : "crash"}`, async () => {
    const t = await JournalTest.start();
    await t.write([await t.log()], "lost by the other broker");
    t.losePower();
    const batch = buildTestBatch({ values: ["of the other broker"] });
    const leaderEpochAt = 12;
    batch.writeInt32BE(isClean ? 0 : 1, leaderEpochAt);
    await t.settle(t.world.files.replace(segmentPath, batch));
    if (isClean) await t.settle(t.world.files.replace("/data/.kafka_cleanshutdown", ""));
    await t.open();
    assert.deepEqual(t.disk.content(segmentPath), batch);
    assert(t.lines.some(({ level, message }) => level === "warn" && message.startsWith("journal ignored")));
  });
}

test("the journal does not write into a segment that another broker has compacted", async () => {
  const t = await JournalTest.start();
  const log = await t.log();
  for (const value of ["replaced", "latest"]) await t.write([log], value);
  const compacted = t.disk.content(segmentPath)?.subarray(buildTestBatch({ values: ["replaced"] }).length) as Buffer;
  t.losePower();
  await t.settle(t.world.files.replace(segmentPath, compacted));
  await t.settle(t.world.files.replace("/data/t-0/00000000000000000002.log", ""));
  await t.settle(t.world.files.replace("/data/cleaner-offset-checkpoint", "0\n1\nt 0 2\n"));
  await t.open();
  assert.deepEqual(t.disk.content(segmentPath), compacted);
});

test("a topic that is created again does not inherit the start offset of the deleted one", async () => {
  const t = await JournalTest.start();
  const old = await t.log();
  for (let count = 0; count < 5; count++) await t.write([old]);
  old.updateHighWatermark(5);
  await t.settle(old.incrementLogStartOffset(4));
  await t.settle(t.store.directories[0]?.checkpointAll() as Promise<void>);
  // The checkpoints after the deletion are not written.
  const full = t.disk.fail({ operations: ["write"], code: "ENOSPC", under: "/data/log-start" });
  await t.settle(t.store.delete([old], assert.fail as () => never));
  full.remove();
  await t.write([await t.log()], "new");
  await t.endsAfterPowerFailure();
  assert.deepEqual([t.store.get("t", 0)?.logStartOffset, t.store.get("t", 0)?.logEndOffset], [0, 1]);
});

test("a store starts after a kill on a disk that has no room to write equal bytes again", async () => {
  const t = await JournalTest.start();
  await t.write([await t.log()]);
  t.simulation.kill("disk");
  t.world = t.simulation.restart("disk");
  t.disk.fail({ operations: ["write"], code: "ENOSPC", under: segmentPath });
  await t.open();
  assert.deepEqual([t.failed, t.store.get("t", 0)?.logEndOffset], [[], 1]);
});
