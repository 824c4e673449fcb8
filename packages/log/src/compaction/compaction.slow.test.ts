/**
 * Compaction compared with a model: whatever keyed, transactional and idempotent records were appended, and however
 * often the log was compacted, stopped or killed, reads return the latest record of each key, and all records that were
 * not compacted yet.
 */

import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { buildControlBatch, buildRecordBatch, compression, readRecords, recordBatch } from "@samsa/protocol/records";
import * as fc from "fast-check";
import type { LogConfig } from "../log-config.ts";
import { ByteRateThrottle } from "../long-work/throttle.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";

const compacted: LogConfig = {
  ...smallTestLogConfig,
  segmentBytes: 1024,
  cleanupCompact: true,
  cleanupDelete: false,
  deleteRetentionMs: 1000,
};

async function opened(
  config: Partial<LogConfig> = {},
  options: { seed?: number; isSlow?: boolean } = {},
): Promise<TestLog> {
  const t = await TestLog.open({ config: { ...compacted, ...config }, ...options });
  t.log.updateConfig({ ...compacted, ...config });
  return t;
}

async function compact(t: TestLog, { keysMax = 100_000 }: { keysMax?: number } = {}): Promise<boolean> {
  t.log.updateHighWatermark(t.log.logEndOffset);
  const range = t.log.cleanableRange(t.world.clock.nowMs());
  if (range === undefined || range.cleanableBytes === 0) return false;
  await t.flush();
  const throttle = new ByteRateThrottle(t.world.clock, { bytesPerSecond: Number.MAX_VALUE });
  // A full map contains `keysMax` keys.
  const tools = { throttle, offsetMapBytesMax: 24 * (keysMax + 1), offsetMapLoadFactor: 1 };
  return t.settle(t.log.compact(range, tools));
}

interface SeenRecord {
  readonly offset: number;
  readonly key: string;
  readonly value: string | null;
}

/** Returns all data records without aborted ones, like a read_committed consumer. */
async function committed(t: TestLog): Promise<SeenRecord[]> {
  const seen: SeenRecord[] = [];
  let lastOffset = -1;
  for (let next = t.log.logStartOffset; next < t.log.lastStableOffset;) {
    const result = await t.read({ offset: next, upTo: t.log.lastStableOffset, includeAborted: true, bytesMax: 700 });
    assert.strictEqual(result.error, 0);
    if (result.sizeInBytes === 0) break;
    const aborted = [...result.abortedTransactions].sort((left, right) => left.firstOffset - right.firstOffset);
    const abortedNow = new Set<number>();
    for (const part of result.parts) {
      for (let at = 0; at < part.length; at += recordBatch.sizeInBytes(part, at)) {
        assert(recordBatch.isCrcValid(part, at));
        const batchEnd = recordBatch.lastOffset(part, at);
        while (aborted[0] !== undefined && aborted[0].firstOffset <= batchEnd)
          abortedNow.add(aborted.shift()?.producerId ?? -1);
        const producerId = recordBatch.producerId(part, at);
        if (recordBatch.isControl(part, at)) {
          abortedNow.delete(producerId);
        } else if (!(recordBatch.isTransactional(part, at) && abortedNow.has(producerId))) {
          for (const record of readRecords(part, at, { decompressedBytesMax: 1 << 20 })) {
            if (record.offset < next) continue;
            assert(record.offset > lastOffset, "offsets rise");
            lastOffset = record.offset;
            seen.push({ offset: record.offset, key: String(record.key), value: record.value?.toString() ?? null });
          }
        }
        next = Math.max(next, batchEnd + 1);
      }
    }
    result.release();
  }
  return seen;
}

const keyed = (key: string, ...values: string[]) =>
  buildTestBatch({ values, keys: values.map(() => key), timestamp: 1_000_000 });

test("compaction keeps the latest record of each key at its offset, also across restarts", async () => {
  const t = await opened();
  for (let index = 0; index < 60; index++) await t.append(keyed(`k${index % 3}`, `v${index}`.padEnd(60, ".")));
  assert(await compact(t));
  const cleanedUpTo = t.log.cleanedUpTo ?? 0;
  assert(cleanedUpTo > 40);
  const below = (await committed(t)).filter((record) => record.offset < cleanedUpTo);
  assert.strictEqual(below.length, 3);
  assert.strictEqual(below.at(-1)?.offset, cleanedUpTo - 1);
  for (const again of [
    () => t.kill({ recoveryPoint: 0, cleanedUpTo }),
    () => t.restart({ cleanedUpTo }),
    () => t.kill({ recoveryPoint: cleanedUpTo }),
    () => t.crash({ recoveryPoint: cleanedUpTo }),
  ]) {
    await again();
    t.log.updateHighWatermark(t.log.logEndOffset);
    assert.strictEqual(t.log.logEndOffset, 60);
    assert.deepStrictEqual(
      (await committed(t)).filter((record) => record.offset < cleanedUpTo),
      below,
    );
  }
  assert((await t.files()).every((name) => !/cleaned|swap/.test(name)));
});

for (const codec of Object.values(compression)) {
  test(`compaction cleans large batches with codec ${codec} with the same result as small batches`, async () => {
    const t = await opened({ segmentBytes: 1_000_000, maxMessageBytes: 1_000_000 });
    const records: SeenRecord[] = [];
    const append = async (firstKey: number, keysCount: number, count: number): Promise<void> => {
      const offset = records.length;
      const rows = Array.from({ length: count }, (_, index) => {
        const key = `k${firstKey + (index % keysCount)}`;
        return { offset: offset + index, key, value: `v${offset + index}` };
      });
      records.push(...rows);
      const columns = { keys: rows.map(({ key }) => key), values: rows.map(({ value }) => value) };
      const { error } = await t.append(buildTestBatch({ ...columns, compression: codec, timestamp: 1_000_000 }));
      assert.strictEqual(error, 0);
    };
    // Half of the first batch's keys remain, and all but ten of the second's.
    await append(0, 100, 40_000);
    await append(50, 50, 40_000);
    await append(50, 10, 40_000);
    // This one is read at once, but too much of it remains to compress it at once.
    await append(1000, 5000, 6000);
    t.log.updateConfig({ ...compacted, segmentBytes: 200 });
    // The active segment is not compacted.
    for (let time = 0; time < 2; time++) await append(200, 1, 1);
    assert(await compact(t));
    const latest = new Map(records.map((record) => [record.key, record.offset]));
    const kept = records.filter(({ key, offset }) => latest.get(key) === offset || offset === records.length - 2);
    const seen = await committed(t);
    // A full comparison of this many records would take minutes to print.
    assert.strictEqual(seen.length, kept.length);
    assert.deepStrictEqual(seen, kept);
    assert.strictEqual(t.pool.outstanding, 0);
  });
}

test("a full disk during the swap of a cleaned segment fails the partition, and the next start recovers all records", async () => {
  const t = await opened();
  for (let index = 0; index < 60; index++) await t.append(keyed(`k${index % 3}`, `v${index}`.padEnd(60, ".")));
  const [, second] = (await t.files()).filter((name) => name.endsWith(".log"));
  // Several segments become one, so the second one is only marked as deleted.
  t.log.updateConfig({ ...compacted, segmentBytes: 16_384 });
  const full = t.simulation
    .files("disk")
    .fail({ operations: ["rename"], code: "ENOSPC", under: `/data/t-0/${second}`, times: 1 });
  await assert.rejects(compact(t), /ENOSPC/);
  assert.strictEqual(full.hits, 1);
  assert.notStrictEqual(t.log.failure, undefined, "another cleaning would take these files for its own");
  await t.kill({ recoveryPoint: 0 });
  t.log.updateHighWatermark(t.log.logEndOffset);
  assert.strictEqual(t.log.logEndOffset, 60);
  const seen = await committed(t);
  assert.deepStrictEqual(
    seen.slice(-3).map(({ offset, key }) => [offset, key]),
    [57, 58, 59].map((offset) => [offset, `k${offset % 3}`]),
  );
});

test("compaction removes a tombstone after its delete horizon", async () => {
  const t = await opened();
  await t.append(keyed("a", "one"));
  await t.append(buildRecordBatch({ records: [{ timestamp: 5, key: Buffer.from("a"), value: null }] }));
  const fill = async (from: number) => {
    for (let index = 0; index < 15; index++) await t.append(keyed("filler", `${from + index}`.padEnd(100, ".")));
  };
  await fill(0);
  assert(await compact(t));
  assert(
    (await committed(t)).some((record) => record.key === "a" && record.value === null),
    "it is kept at first",
  );
  await t.simulation.settle(sleep(t.world.clock, 400), { eventsMax: 1000 });
  await fill(100);
  assert(await compact(t));
  assert(
    (await committed(t)).some((record) => record.key === "a"),
    "until the horizon",
  );
  await t.simulation.settle(sleep(t.world.clock, 1000), { eventsMax: 1000 });
  await fill(200);
  assert(await compact(t));
  assert(!(await committed(t)).some((record) => record.key === "a"));
});

test("a tombstone is kept past its delete horizon until all followers have replicated the tombstone", async () => {
  const t = await opened({ deleteRetentionMs: 0 });
  await t.append(keyed("a", "one"));
  await t.append(buildRecordBatch({ records: [{ timestamp: 5, key: Buffer.from("a"), value: null }] }));
  const valuesAfterCompaction = async (followerOffset: number): Promise<(string | null)[]> => {
    t.log.lowestFollowerOffset = () => followerOffset;
    for (let index = 0; index < 15; index++) await t.append(keyed("filler", "".padEnd(100, ".")));
    assert(await compact(t));
    return (await committed(t)).filter(({ key }) => key === "a").map(({ value }) => value);
  };
  assert.deepStrictEqual(await valuesAfterCompaction(1), [null]);
  assert.deepStrictEqual(await valuesAfterCompaction(1), [null]);
  assert.deepStrictEqual(await valuesAfterCompaction(2), []);
});

test("the cleanable range excludes the active segment, unstable offsets and records within the compaction lag", async () => {
  const t = await opened({ minCompactionLagMs: 10_000 });
  const nowMs = t.world.clock.nowMs();
  for (let index = 0; index < 30; index++) {
    await t.append(
      buildTestBatch({ values: ["v".repeat(100)], keys: ["k"], timestamp: nowMs - 20_000 + index * 1000 }),
    );
  }
  t.log.updateHighWatermark(t.log.logEndOffset);
  const range = t.log.cleanableRange(nowMs);
  assert(range !== undefined);
  assert(range.firstUncleanableOffset > 0 && range.firstUncleanableOffset <= 10);
  t.log.updateConfig({ ...compacted, maxCompactionLagMs: 5000 });
  assert.strictEqual(t.log.cleanableRange(nowMs)?.isOverdue, true);
  t.log.updateConfig({ ...compacted, maxCompactionLagMs: 50_000 });
  assert.strictEqual(t.log.cleanableRange(nowMs)?.isOverdue, false);
  t.log.updateConfig(smallTestLogConfig);
  assert.strictEqual(t.log.cleanableRange(nowMs), undefined);
});

test("an idempotent producer can keep appending after compaction has removed its records", async () => {
  const t = await opened();
  const send = (baseSequence: number, key: string) =>
    t.append(buildTestBatch({ values: ["x".repeat(100)], keys: [key], producerId: 9, producerEpoch: 1, baseSequence }));
  for (let sequence = 0; sequence < 5; sequence++) assert.strictEqual((await send(sequence, "p")).error, 0);
  for (let index = 0; index < 20; index++) await t.append(keyed("p", "y".repeat(100)));
  assert(await compact(t));
  await t.settle(t.log.truncateTo(t.log.logEndOffset - 1));
  assert.strictEqual((await send(5, "q")).error, 0);
  assert.strictEqual((await send(9, "q")).error, 45);
});

test("truncating or closing the log aborts a compaction in progress", async () => {
  for (const end of ["truncate", "close", "raise"] as const) {
    const t = await opened({}, { isSlow: true });
    for (let index = 0; index < 60; index++) await t.append(keyed(`k${index % 3}`, `v${index}`.padEnd(60, ".")));
    t.log.updateHighWatermark(60);
    const range = t.log.cleanableRange(0);
    assert(range !== undefined);
    await t.flush();
    const throttle = new ByteRateThrottle(t.world.clock, { bytesPerSecond: Number.MAX_VALUE });
    const cleaning = t.log.compact(range, { throttle, offsetMapBytesMax: 1 << 16, offsetMapLoadFactor: 0.9 });
    if (end === "truncate") await t.settle(t.log.truncateTo(20));
    if (end === "raise") await t.settle(t.log.incrementLogStartOffset(30));
    if (end === "close") await t.settle(t.log.close());
    const isThrough = await t.settle(cleaning);
    if (end !== "raise") assert.strictEqual(isThrough, false, end);
    if (end === "close") {
      await t.reopen();
      assert.strictEqual((await committed(t)).length, 0, "the high watermark is the store's to remember");
    }
    assert(
      (await t.files()).every((name) => !/cleaned|swap/.test(name)),
      end,
    );
    t.log.updateHighWatermark(t.log.logEndOffset);
    assert.strictEqual((await committed(t)).at(-1)?.offset, t.log.logEndOffset - 1);
    await t.restart();
  }
});

test("after a kill or power failure at any point of a compaction, the latest record of each key survives", async () => {
  for (const end of ["kill", "crash"] as const) {
    let wasThrough = false;
    const seenEndings = new Set<string>();
    for (let steps = 0; !wasThrough; steps++) {
      const t = await opened();
      // Each segment has the only record of some key, so the loss of any one shows.
      for (let index = 0; index < 40; index++)
        await t.append(keyed(index % 4 === 0 ? `once${index}` : `k${index % 3}`, `v${index}`.padEnd(60, ".")));
      t.log.updateHighWatermark(40);
      const before = latestOf(await committed(t));
      const range = t.log.cleanableRange(0);
      assert(range !== undefined);
      await t.flush();
      const { recoveryPoint } = t.log;
      const throttle = new ByteRateThrottle(t.world.clock, { bytesPerSecond: Number.MAX_VALUE });
      const tools = { throttle, offsetMapBytesMax: 1 << 16, offsetMapLoadFactor: 0.9 };
      t.log.compact(range, tools).then(
        () => {
          wasThrough = true;
        },
        () => {},
      );
      assert(steps < 1000, "the cleaning comes to an end");
      for (let step = 0; step < steps && !wasThrough; step++) {
        await t.simulation.step();
      }
      if (end === "kill") {
        t.killOnly();
        for (const name of await t.files()) seenEndings.add(name.replace(/^\d+/, ""));
        await t.reopen({ recoveryPoint });
      } else await t.crash({ recoveryPoint });
      t.log.updateHighWatermark(t.log.logEndOffset);
      assert.deepStrictEqual(latestOf(await committed(t)), before, `${end} after ${steps} steps`);
      assert((await t.files()).every((name) => !/cleaned|swap|deleted/.test(name)));
      await t.restart();
    }
    if (end === "kill")
      for (const ending of [".log.cleaned", ".log.swap", ".log.deleted"]) assert(seenEndings.has(ending), ending);
  }
});

function latestOf(records: readonly SeenRecord[]): Map<string, string> {
  return new Map(records.map(({ key, offset, value }) => [key, `${offset} ${value}`]));
}

type Step =
  | { readonly kind: "append"; readonly keys: readonly number[]; readonly producer: number; readonly codec: number }
  | { readonly kind: "end"; readonly producer: number; readonly isAbort: boolean }
  | { readonly kind: "clean"; readonly keysMax: number }
  | { readonly kind: "restart" | "kill" | "wait" };

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 10,
    arbitrary: fc.record({
      kind: fc.constant("append" as const),
      /** Negative numbers represent tombstones. */
      keys: fc.array(fc.integer({ min: -3, max: 6 }), { minLength: 1, maxLength: 6 }),
      /** 0: no producer; 1: idempotent; 2 and 3: transactional. */
      producer: fc.integer({ min: 0, max: 3 }),
      codec: fc.integer({ min: 0, max: 4 }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("end" as const),
      producer: fc.integer({ min: 2, max: 3 }),
      isAbort: fc.boolean(),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant("clean" as const), keysMax: fc.integer({ min: 2, max: 50 }) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom("restart" as const, "kill" as const, "wait" as const) }) },
);

interface ModelRecord extends SeenRecord {
  readonly producer: number;
  state: "committed" | "open" | "aborted";
}

class Model {
  readonly #t: TestLog;
  readonly #records: ModelRecord[] = [];
  readonly #sequences = new Map<number, number>();
  #made = 0;
  #cleanedUpTo = 0;

  constructor(t: TestLog) {
    this.#t = t;
  }

  async run(next: Step): Promise<void> {
    const t = this.#t;
    switch (next.kind) {
      case "append":
        return this.#append(next.keys, next.producer, next.codec);
      case "end":
        return this.#end(next.producer, next.isAbort);
      case "clean":
        await compact(t, { keysMax: next.keysMax });
        this.#cleanedUpTo = Math.max(this.#cleanedUpTo, t.log.cleanedUpTo ?? 0);
        return this.check();
      case "wait":
        await t.simulation.settle(sleep(t.world.clock, 2000), {
          eventsMax: 1000,
        });
        return;
      case "restart":
        await t.restart({ cleanedUpTo: t.log.cleanedUpTo });
        break;
      case "kill":
        // Checkpoints may be outdated; compacted records must not be mistaken for data loss.
        await t.kill({ recoveryPoint: 0, cleanedUpTo: t.log.cleanedUpTo });
    }
    t.log.updateConfig(compacted);
    t.log.updateHighWatermark(t.log.logEndOffset);
    return this.check();
  }

  async #append(keys: readonly number[], producer: number, codec: number): Promise<void> {
    const records = keys.map((key) => {
      const value = key < 0 ? null : `${this.#made++}`.padEnd(40, ".");
      return {
        timestamp: 1_000_000 + this.#made,
        key: Buffer.from(`k${Math.abs(key)}`),
        value: value === null ? null : Buffer.from(value),
      };
    });
    const baseSequence = this.#sequences.get(producer) ?? 0;
    const compression = ([0, 1, 2, 3, 4] as const)[codec] ?? 0;
    const batch = buildRecordBatch({
      records,
      compression,
      ...(producer > 0 && { producerId: producer, producerEpoch: 0, baseSequence, isTransactional: producer > 1 }),
    });
    this.#sequences.set(producer, baseSequence + keys.length);
    const { error, baseOffset } = await this.#t.append(batch);
    assert.strictEqual(error, 0);
    for (const [index, record] of records.entries()) {
      this.#records.push({
        offset: baseOffset + index,
        key: record.key.toString(),
        value: record.value?.toString() ?? null,
        producer,
        state: producer > 1 ? "open" : "committed",
      });
    }
  }

  async #end(producer: number, isAbort: boolean): Promise<void> {
    const marker = {
      type: isAbort ? ("ABORT" as const) : ("COMMIT" as const),
      message: { version: 0, coordinatorEpoch: 0 },
    };
    const batch = buildControlBatch({
      records: [marker],
      timestamp: 1_000_000,
      producerId: producer,
      producerEpoch: 0,
      isTransactional: true,
    });
    assert.strictEqual((await this.#t.append(batch, { origin: "coordinator" })).error, 0);
    for (const record of this.#records) {
      if (record.producer === producer && record.state === "open") record.state = isAbort ? "aborted" : "committed";
    }
  }

  async check(): Promise<void> {
    this.#t.log.updateHighWatermark(this.#t.log.logEndOffset);
    const upTo = this.#t.log.lastStableOffset;
    const visible = this.#records.filter((record) => record.state === "committed" && record.offset < upTo);
    const latest = new Map<string, number>();
    for (const record of visible) if (record.offset < this.#cleanedUpTo) latest.set(record.key, record.offset);
    const isNeeded = (record: ModelRecord) =>
      record.offset >= this.#cleanedUpTo || latest.get(record.key) === record.offset;
    const expected = visible.filter(isNeeded);
    const seen = await committed(this.#t);
    const plain = ({ offset, key, value }: SeenRecord) => `${offset} ${key} ${value}`;
    // A compacted tombstone may be missing, but if it was returned, it must have been appended.
    const isSure = ({ offset, value }: SeenRecord) => value !== null || offset >= this.#cleanedUpTo;
    assert.deepStrictEqual(seen.filter(isSure).map(plain), expected.filter(isSure).map(plain));
    const possible = new Set(expected.map(plain));
    for (const record of seen) assert(possible.has(plain(record)), `${plain(record)} is not to be seen`);
  }
}

for (const isSlow of [false, true]) {
  test(`log reads match a reference model after random appends and compactions${isSlow ? ", on a slow disk" : ""}`, async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 2 ** 31 }),
        fc.array(step, { minLength: 10, maxLength: 60, size: "max" }),
        async (seed, steps) => {
          const t = await opened({}, { seed, isSlow });
          const model = new Model(t);
          for (const next of steps) await model.run(next);
          await model.check();
          await t.restart();
        },
      ),
      { numRuns: isSlow ? 100 : 300 },
    );
  });
}

for (const [name, config, timestampAgeMs] of [
  ["by default, counted from the last write", { quietCompactionMs: 60_000 }, 1_000_000],
  ["with max.compaction.lag.ms", { maxCompactionLagMs: 60_000 }, 0],
] as const)
  test(`a quiet log is rolled and overdue for compaction ${name}`, async () => {
    const t = await opened(config);
    const nowMs = t.world.clock.nowMs();
    for (const value of ["secret", "gone"])
      await t.append(buildTestBatch({ keys: ["k"], values: [value], timestamp: nowMs - timestampAgeMs }));
    t.log.updateHighWatermark(2);
    assert.strictEqual(t.log.enforceRetention(nowMs + 59_000), undefined);
    await t.settle(t.log.enforceRetention(nowMs + 61_000));
    const range = t.log.cleanableRange(nowMs + 61_000);
    assert.deepStrictEqual([range?.firstUncleanableOffset, range?.isOverdue], [2, true]);
    assert(await compact(t));
    assert.strictEqual(t.log.sizeInBytes, (range?.cleanableBytes ?? 0) / 2 - 1);
    assert.strictEqual(t.log.enforceRetention(nowMs + 200_000), undefined);
    assert.strictEqual(t.log.cleanableRange(nowMs + 200_000)?.isOverdue, false);
  });
