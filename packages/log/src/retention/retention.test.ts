/**
 * Retention by size, by age and by the log start offset; changing the configuration; and the effects of stops and power
 * failures.
 */

import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import type { LogConfig } from "../log-config.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";

const value = "v".repeat(1000);

/** Segments of four batches each, with increasing timestamps; the high watermark is at the end. */
async function filled(
  batches: number,
  config: Partial<LogConfig>,
  options: { isSlow?: boolean } = {},
): Promise<TestLog> {
  const t = await TestLog.open({ config: smallTestLogConfig, ...options });
  t.log.updateConfig({ ...smallTestLogConfig, retentionMs: Number.POSITIVE_INFINITY, ...config });
  const nowMs = t.world.clock.nowMs();
  for (let index = 0; index < batches; index++) {
    await t.append(buildTestBatch({ values: [value], keys: ["k"], timestamp: nowMs - 1_000_000 + index * 1000 }));
  }
  t.log.updateHighWatermark(t.log.logEndOffset);
  return t;
}

function enforce(t: TestLog): Promise<void> {
  return t.settle(t.log.enforceRetention(t.world.clock.nowMs()));
}

async function logs(t: TestLog): Promise<string[]> {
  return (await t.files()).filter((name) => name.endsWith(".log")).map((name) => String(Number(name.slice(0, 20))));
}

test("retention deletes the oldest segments as long as the remaining segments still exceed retention.bytes", async () => {
  const t = await filled(10, { retentionBytes: 6000 });
  assert.deepStrictEqual(await logs(t), ["0", "3", "6", "9"]);
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 3);
  assert(t.log.sizeInBytes >= 6000);
  assert.deepStrictEqual(await logs(t), ["3", "6", "9"]);
  assert((await t.files()).includes("00000000000000000000.log.deleted"));
  await t.simulation.settle(sleep(t.world.clock, 1001), {
    eventsMax: 10_000,
  });
  assert(!(await t.files()).some((name) => name.endsWith(".deleted")));
  assert.strictEqual((await t.read({ offset: 2 })).error, 1);
  assert.strictEqual((await t.values()).length, 7);
});

test("when all records have expired, the active segment is rolled and offsets continue", async () => {
  const t = await filled(5, { retentionMs: 1000 });
  await enforce(t);
  assert.deepStrictEqual([t.log.logStartOffset, t.log.logEndOffset], [5, 5]);
  assert.deepStrictEqual(await logs(t), ["5"]);
  await enforce(t);
  assert.deepStrictEqual(await logs(t), ["5"]);
  await t.crash();
  assert.deepStrictEqual([t.log.logStartOffset, t.log.logEndOffset], [5, 5]);
  assert.strictEqual((await t.append(buildTestBatch({ values: ["next"] }))).baseOffset, 5);
});

test("expired records are not deleted while retention is paused after a restore", async () => {
  const t = await filled(5, { retentionMs: 1000 });
  t.log.updateConfig({ ...t.log.config, retentionResumeMs: t.world.clock.nowMs() + 1 });
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 0);
  t.log.updateConfig({ ...t.log.config, retentionResumeMs: t.world.clock.nowMs() });
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 5);
});

test("on a full disk that prevents a roll, retention deletes all but the active segment and nothing goes offline", async () => {
  const t = await filled(5, { retentionMs: 1000 });
  const before = await logs(t);
  const full = t.simulation.files("disk").fail({ operations: ["open"], code: "ENOSPC", under: "/data/t-0/" });
  await enforce(t);
  assert.deepStrictEqual(await logs(t), before.slice(-1));
  assert.strictEqual(t.log.failure, undefined);
  full.remove();
  await enforce(t);
  assert.deepStrictEqual(await logs(t), ["5"]);
});

test("a segment that cannot be deleted on a full disk stays in the log, and is deleted when there is space", async () => {
  const t = await filled(10, { retentionBytes: 1 });
  const size = t.log.sizeInBytes;
  const full = t.simulation
    .files("disk")
    .fail({ operations: ["rename"], code: "ENOSPC", under: "/data/t-0/00000000000000000003" });
  await enforce(t);
  assert.strictEqual(t.log.failure, undefined);
  assert.strictEqual(t.log.sizeInBytes, size);
  const { logStartOffset } = t.log;
  assert.strictEqual((await t.offsetFor(0)).offset, logStartOffset, "below the start nothing is found");
  full.remove();
  await enforce(t);
  assert.deepStrictEqual(await logs(t), ["9"]);
  assert.strictEqual(t.log.logStartOffset, 9);
});

test("the retention check of a partition completes synchronously if there is nothing to delete", async () => {
  const t = await filled(10, { retentionMs: 10_000_000, retentionBytes: 1_000_000 });
  assert.strictEqual(t.log.enforceRetention(t.world.clock.nowMs()), undefined);
  t.log.updateConfig({ ...smallTestLogConfig, retentionMs: 1000 });
  const removal = t.log.enforceRetention(t.world.clock.nowMs());
  assert(removal !== undefined);
  await t.settle(removal);
  assert.strictEqual(t.log.logStartOffset, 10);
});

test("a segment expires by its newest record, and a config change applies at the next retention check", async () => {
  const t = await filled(10, { retentionMs: 10_000_000 });
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 0);
  t.log.updateConfig({ ...smallTestLogConfig, retentionMs: 995_500 });
  await enforce(t);
  // The segment with 3, 4 and 5 contains a record that is not older than 995.5 s.
  assert.strictEqual(t.log.logStartOffset, 3);
});

test("retention deletes nothing at or above the high watermark", async () => {
  const t = await filled(10, { retentionMs: 1000 });
  t.log.updateHighWatermark(4);
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 3);
});

test("without cleanup.policy=delete, retention deletes only segments below the log start offset", async () => {
  const t = await filled(10, { retentionMs: 1000, retentionBytes: 1, cleanupDelete: false, cleanupCompact: true });
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 0);
  await t.settle(t.log.incrementLogStartOffset(7));
  assert.deepStrictEqual(await logs(t), ["6", "9"]);
});

test("retention deletes nothing before the topic's config is known", async () => {
  const t = await filled(5, {});
  await t.restart({ config: { ...smallTestLogConfig, retentionMs: 1 } });
  t.log.updateHighWatermark(5);
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 0);
});

test("appends in progress go to the new segment when retention rolls the log", async () => {
  const t = await filled(3, { retentionMs: 1000 }, { isSlow: true });
  const appends = Array.from({ length: 3 }, (_, index) => t.start(buildTestBatch({ values: [`during ${index}`] })));
  await enforce(t);
  for (const append of appends) assert.strictEqual((await t.settle(append)).error, 0);
  t.log.updateHighWatermark(t.log.logEndOffset);
  assert.deepStrictEqual((await t.values()).slice(-3), ["3:during 0", "4:during 1", "5:during 2"]);
  await t.restart();
});

test("records without timestamps expire by the time of their write, also after a slow write", async () => {
  const config = { ...smallTestLogConfig, retentionMs: 1000 };
  const t = await TestLog.open({ config, isSlow: true });
  t.log.updateConfig(config);
  const { conditions } = t.simulation.files("disk");
  // After some slow writes, the others use the thread pool.
  for (let index = 0; index < 8; index++) await t.append(buildTestBatch({ values: ["v"], timestamp: -1 }));
  conditions.slowProbability = 1;
  conditions.slowMs = { min: 5000, max: 5000 };
  await t.append(buildTestBatch({ values: ["v"], timestamp: -1 }));
  conditions.slowProbability = 0;
  t.log.updateHighWatermark(t.log.logEndOffset);
  await t.settle(t.log.enforceRetention(t.world.clock.nowMs()));
  assert.strictEqual(t.log.logStartOffset, 0);
});

test("the retention check deletes the active segment when all its records are deleted, and offsets continue", async () => {
  const t = await filled(5, {});
  await t.settle(t.log.incrementLogStartOffset(4));
  await enforce(t);
  assert.deepStrictEqual(await logs(t), ["3"]);
  await t.settle(t.log.incrementLogStartOffset(5));
  assert.deepStrictEqual(await logs(t), ["3"]);
  await enforce(t);
  assert.deepStrictEqual([await logs(t), t.log.sizeInBytes], [["5"], 0]);
  assert.strictEqual(t.log.enforceRetention(t.world.clock.nowMs()), undefined);
  await t.append(buildTestBatch({ values: ["next"] }));
  assert.deepStrictEqual([t.log.logStartOffset, t.log.logEndOffset], [5, 6]);
});

test("a large active segment is deleted with its last record, before the retention check", async () => {
  const t = await filled(0, { segmentBytes: 2 ** 30, maxMessageBytes: 2 ** 21 });
  const batch = () => buildTestBatch({ values: ["v".repeat(2 ** 20)] });
  for (let index = 0; index < 16; index++) await t.append(batch());
  t.log.updateHighWatermark(16);
  await t.settle(t.log.incrementLogStartOffset(16));
  await t.settle(sleep(t.world.clock, 500));
  assert.deepStrictEqual(await logs(t), ["16"]);
});

test("the default retention also counts from the arrival of old records, and after a restart too", async () => {
  const config = { retentionMs: 60_000, agesFromArrival: true } as const;
  const t = await filled(10, config);
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 0);
  await t.reopen();
  t.log.updateConfig({ ...smallTestLogConfig, ...config });
  t.log.updateHighWatermark(10);
  await enforce(t);
  assert.strictEqual(t.log.logStartOffset, 0);
  await t.settle(t.log.enforceRetention(t.world.clock.nowMs() + 61_000));
  assert.strictEqual(t.log.logStartOffset, 10);
});
