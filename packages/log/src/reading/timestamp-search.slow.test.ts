/**
 * Searches by timestamp in large batches: the results are the same, and other work continues meanwhile.
 */
import assert from "node:assert";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { errorCode } from "@samsa/protocol";
import { type Compression, compression, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";

const config = { ...smallTestLogConfig, segmentBytes: 1 << 26, maxMessageBytes: 1 << 24 };
const codecs = Object.values(compression);
const perBatch = 40_000;

/** Records of consecutive milliseconds, at least 4 MB in total. */
function long(codec: Compression, timestamp: number): Buffer {
  const values = Array.from({ length: perBatch }, (_, index) => `${index} ${"value ".repeat(16)}`);
  return buildTestBatch({ values, timestamp, compression: codec });
}

async function found(t: TestLog, timestamp: Parameters<TestLog["offsetFor"]>[0]): Promise<number[]> {
  const { offset, timestamp: at } = await t.offsetFor(timestamp);
  return [offset, Number(at)];
}

for (const codec of codecs) {
  test(`a timestamp search finds records in large batches with codec ${codec} and releases their memory`, async () => {
    const t = await TestLog.open({ config });
    for (const timestamp of [1000, 100_000, 200_000]) await t.append(long(codec, timestamp));
    const last = 2 * perBatch;
    assert.deepStrictEqual(await found(t, 1000), [0, 1000]);
    assert.deepStrictEqual(await found(t, 100_007), [perBatch + 7, 100_007]);
    assert.deepStrictEqual(await found(t, 200_000 + perBatch - 1), [last + perBatch - 1, 200_000 + perBatch - 1]);
    assert.deepStrictEqual(await found(t, 200_000 + perBatch), [-1, -1]);
    assert.deepStrictEqual(await found(t, "maxTimestamp"), [last + perBatch - 1, 200_000 + perBatch - 1]);
    await t.restart();
    assert.deepStrictEqual(await found(t, 100_007), [perBatch + 7, 100_007]);
    await t.restart();
  });
}

test("a timestamp search continues after a large batch whose matches are below the log start offset", async () => {
  const t = await TestLog.open({ config });
  await t.append(long(compression.ZSTD, 1_000_000));
  await t.append(long(compression.ZSTD, 1000));
  await t.append(buildTestBatch({ values: ["a"], timestamp: 1_000_000 }));
  t.log.updateHighWatermark(t.log.logEndOffset);
  assert.deepStrictEqual(await found(t, 1_000_000), [0, 1_000_000]);
  await t.settle(t.log.incrementLogStartOffset(perBatch - 1));
  assert.deepStrictEqual(await found(t, 1_000_000), [perBatch - 1, 1_000_000 + perBatch - 1]);
  await t.settle(t.log.incrementLogStartOffset(perBatch));
  assert.deepStrictEqual(await found(t, 1_000_000), [2 * perBatch, 1_000_000]);
});

/** Returns how often a search yielded to a later turn or to the thread pool. */
async function pausesOfSearch(batch: Buffer): Promise<number> {
  const t = await TestLog.open({ config });
  await t.append(batch);
  await t.settle(t.log.close());
  let pauses = 0;
  const { clock, threads } = t.world;
  const countingClock = {
    nowMs: () => clock.nowMs(),
    monotonicMs: () => clock.monotonicMs(),
    setTimer: clock.setTimer.bind(clock),
    defer: (callback: () => void): void => {
      pauses++;
      clock.defer(callback);
    },
  };
  const run: typeof threads.run = (work, done) => {
    pauses++;
    threads.run(work, done);
  };
  t.world = {
    ...t.world,
    clock: countingClock,
    threads: { run, openWorkers: threads.openWorkers.bind(threads), ping() {}, shares: threads.shares },
  };
  await t.reopen();
  pauses = 0;
  await t.offsetFor("maxTimestamp");
  return pauses;
}

test("a timestamp search in a large batch yields to the event loop", async () => {
  const short = await pausesOfSearch(buildTestBatch({ values: ["a"] }));
  for (const codec of codecs) {
    const pauses = await pausesOfSearch(long(codec, 1000));
    assert(pauses > short, `codec ${codec}: ${pauses} pauses, ${short} for a short one`);
  }
  assert((await pausesOfSearch(inTwoMembers())) > short, "members of gzip, of which the last says little");
});

/** A large batch whose stream claims to contain ten bytes. */
function inTwoMembers(): Buffer {
  const one = buildTestBatch({ values: ["x".repeat(4_000_000)], timestamp: 1000 });
  const stored = [one.subarray(recordBatchHeaderBytes, -10), one.subarray(-10)].map((part) => gzipSync(part));
  const batch = Buffer.concat([one.subarray(0, recordBatchHeaderBytes), ...stored]);
  recordBatch.setSizeInBytes(batch, 0, batch.length);
  recordBatch.setAttributes(batch, 0, compression.GZIP);
  recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  return batch;
}

test("a timestamp search fails at an unreadable batch that might contain the result", async () => {
  for (const values of [["a", "b", "c"], new Array<string>(perBatch).fill("value")]) {
    const t = await TestLog.open({ config });
    const batch = buildTestBatch({ values, timestamp: 1000, compression: compression.GZIP });
    batch.fill(0xff, batch.length - 20, batch.length - 12);
    recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
    assert.strictEqual((await t.appendAtOffsets(batch)).error, 0);
    await t.append(buildTestBatch({ values: ["d"], timestamp: 1_000_000 }));
    assert.strictEqual((await t.offsetFor(1001)).error, errorCode.CORRUPT_MESSAGE);
    assert.strictEqual((await t.offsetFor(900_000)).offset, values.length);
  }
});

test("closing the log aborts a timestamp search in a large batch and releases its memory", async () => {
  for (const codec of codecs) {
    const t = await TestLog.open({ config });
    await t.append(long(codec, 1000));
    const search = t.offsetFor(1000 + perBatch - 1);
    const closed = t.settle(t.log.close());
    assert.strictEqual((await search).error, errorCode.KAFKA_STORAGE_ERROR);
    await closed;
    assert.strictEqual(t.pool.outstanding, 0);
  }
});
