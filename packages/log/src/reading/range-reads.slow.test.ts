/** Reads that return a range of a file, compared with reads that return buffers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedFileRange } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { buildControlBatch } from "@samsa/protocol/records";
import * as fc from "fast-check";
import type { LogConfig } from "../log-config.ts";
import { ByteRateThrottle } from "../long-work/throttle.ts";
import type { ReadResult } from "../partition-log-api.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";

function bytesOf({ range, parts }: ReadResult): Buffer {
  return range instanceof SimulatedFileRange ? range.take() : Buffer.concat(parts);
}

function contentOf(result: ReadResult) {
  const { error, sizeInBytes, cutShort, abortedTransactions } = result;
  return { error, sizeInBytes, cutShort, abortedTransactions, bytes: bytesOf(result) };
}

async function opened(config: LogConfig, options: { seed?: number; isSlow?: boolean } = {}): Promise<TestLog> {
  const t = await TestLog.open({ config, tailCacheBytesMax: 0, ...options });
  t.log.updateConfig(config);
  return t;
}

async function appendBatches(t: TestLog, sizes: readonly number[], letter = "v"): Promise<void> {
  for (const size of sizes) {
    const keys = [`${size % 7}`, `${size % 11}`];
    assert.equal((await t.append(buildTestBatch({ values: [letter.repeat(size), letter], keys }))).error, 0);
  }
  t.log.updateHighWatermark(t.log.logEndOffset);
}

async function appendAborted(t: TestLog, producerId: number): Promise<void> {
  const producer = { producerId, producerEpoch: 0 };
  await t.append(
    buildTestBatch({ values: ["aborted"], keys: ["a"], ...producer, baseSequence: 0, isTransactional: true }),
  );
  const marker = buildControlBatch({
    ...producer,
    timestamp: 1000,
    isTransactional: true,
    records: [{ type: "ABORT", message: { coordinatorEpoch: 0 } }],
  });
  assert.equal((await t.append(marker, { origin: "coordinator" })).error, 0);
  t.log.updateHighWatermark(t.log.logEndOffset);
}

async function compact(t: TestLog): Promise<void> {
  const range = t.log.cleanableRange(t.world.clock.nowMs());
  if (range === undefined || range.cleanableBytes === 0) return;
  await t.flush();
  const throttle = new ByteRateThrottle(t.world.clock, { bytesPerSecond: Number.MAX_VALUE });
  await t.settle(t.log.compact(range, { throttle, offsetMapBytesMax: 24_000, offsetMapLoadFactor: 1 }));
}

/** A fraction of the log's offsets. */
const share = fc.integer({ min: 0, max: 100 }).map((percent) => percent / 100);
const read = fc.record({
  from: share,
  upTo: fc.option(share),
  bytesMax: fc.integer({ min: 1, max: 12_000 }),
  minOneBatch: fc.boolean(),
  includeAborted: fc.boolean(),
});
const step = fc.record({
  sizes: fc.array(fc.integer({ min: 0, max: 1500 }), { minLength: 3, maxLength: 20, size: "max" }),
  reads: fc.array(read, { minLength: 3, maxLength: 8 }),
  change: fc.constantFrom("abort", "abort", "truncate", "delete", "compact"),
  at: share,
});

test("zero-copy reads keep the right bytes while segments are rolled, truncated, compacted and deleted", async () => {
  let ranges = 0;
  const setup = fc.record({ seed: fc.nat(), isSlow: fc.boolean(), interval: fc.constantFrom(0, 256, 4096, 1 << 20) });
  const property = fc.property(setup, fc.array(step, { maxLength: 6 }), async ({ interval, ...world }, steps) => {
    const config = { ...smallTestLogConfig, segmentBytes: 10_000, indexIntervalBytes: interval, cleanupCompact: true };
    const t = await opened(config, world);
    const offsetAt = (at: number) =>
      t.log.logStartOffset + Math.floor(at * (t.log.logEndOffset - t.log.logStartOffset));
    const held: [result: ReadResult, bytes: Buffer][] = [];
    for (const [index, { sizes, reads, change, at }] of steps.entries()) {
      await appendBatches(t, sizes, String(index));
      for (const { from, upTo, ...limits } of reads) {
        const request = { ...limits, offset: offsetAt(from), upTo: offsetAt(upTo ?? 1) };
        const result = await t.read({ ...request, rangeBytesMin: 200 });
        const copied = await t.read(request);
        assert.deepEqual(contentOf(result), contentOf(copied));
        copied.release();
        held.push([result, bytesOf(result)]);
        if (result.range !== undefined) ranges++;
      }
      if (change === "abort") await appendAborted(t, index + 1);
      else if (change === "truncate") await t.settle(t.log.truncateTo(offsetAt(at)));
      else if (change === "delete") await t.settle(t.log.incrementLogStartOffset(offsetAt(at)));
      else await compact(t);
    }
    for (const [result, bytes] of held) {
      assert.deepEqual(bytesOf(result), bytes);
      result.release();
    }
    const values = await t.values();
    await t.restart({ config });
    assert.deepEqual(await t.values(Number.parseInt(values[0] ?? `${t.log.logEndOffset}`, 10)), values);
  });
  await fc.assert(property, { numRuns: 80 });
  assert(ranges > 100, `only ${ranges} ranges`);
});

test("a log read does not use sendfile if it is small or ends above the high watermark", async () => {
  const t = await opened(smallTestLogConfig);
  await appendBatches(t, [500, 500, 500, 500]);
  await t.append(buildTestBatch({ values: ["not replicated"] }));
  const isRange = async (request: { upTo?: number; bytesMax?: number }) =>
    (await t.read({ offset: 0, rangeBytesMin: 1000, ...request })).range !== undefined;
  assert.equal(await isRange({ upTo: 8 }), true);
  assert.equal(await isRange({ upTo: 2 }), false);
  assert.equal(await isRange({ upTo: 8, bytesMax: 900 }), false);
  assert.equal(await isRange({ upTo: 9 }), false);
});

test("a power failure while a segment sent with sendfile is truncated loses no batch below the truncation point", async () => {
  for (let seed = 0; seed < 60; seed++) {
    const t = await opened(smallTestLogConfig, { seed });
    await appendBatches(t, [500, 500, 500, 500]);
    await t.flush();
    const before = await t.values();
    assert.notEqual((await t.read({ offset: 0, rangeBytesMin: 1 })).range, undefined);
    void t.log.truncateTo(4);
    for (let event = 0; event < seed / 2; event++) await t.simulation.step();
    await t.crash();
    assert.deepEqual(await t.values(), t.log.logEndOffset === 4 ? before.slice(0, 4) : before);
    assert(!(await t.files()).some((name) => name.endsWith(".cleaned")));
  }
});

test("a log truncation that fails on a full disk leaves no temporary segment copy, and succeeds after a restart", async () => {
  const t = await opened(smallTestLogConfig);
  await appendBatches(t, Array(12).fill(1000));
  const before = await t.values();
  assert.notEqual((await t.read({ offset: 0, rangeBytesMin: 1 })).range, undefined);
  const full = t.simulation.files("disk").fail({ operations: ["write"], code: "ENOSPC" });
  await assert.rejects(t.settle(t.log.truncateTo(2)), { code: "ENOSPC" });
  assert(!(await t.files()).some((name) => name.endsWith(".cleaned")));
  full.remove();
  await t.kill();
  await t.settle(t.log.truncateTo(2));
  assert.deepEqual([await t.values(), t.log.logEndOffset], [before.slice(0, 2), 2]);
});

const firstSegment = "/data/t-0/00000000000000000000.log";

/** Each removes all batches but the first. `damage` inverts a byte of the second batch. */
const truncations: Record<string, (t: TestLog, damage: () => void) => Promise<void>> = {
  async "a truncation"(t) {
    await t.reopen();
    await t.settle(t.log.truncateTo(2));
  },
  async "the recovery of a damaged batch"(t, damage) {
    damage();
    await t.reopen();
  },
};

for (const [name, truncate] of Object.entries(truncations)) {
  test(`batches that were sent with sendfile before a restart are not overwritten after ${name}`, async () => {
    const t = await opened(smallTestLogConfig);
    await appendBatches(t, [500, 500, 500, 500]);
    const sent = bytesOf(await t.read({ offset: 0, rangeBytesMin: 1 }));
    t.killOnly();
    const pagesInSocket = t.world.files.openNow(firstSegment, "write");
    await truncate(t, () => {
      const position = sent.length / 4 + 100;
      sent.writeUInt8(sent.readUInt8(position) ^ 0xff, position);
      pagesInSocket.writeNow([sent], 0);
    });
    assert.equal(t.log.logEndOffset, 2);
    await appendBatches(t, [500, 500, 500], "w");
    const unread = Buffer.alloc(sent.length);
    pagesInSocket.readNow(unread, 0);
    assert.deepEqual(unread, sent);
    assert.equal((await t.values()).length, 8);
  });
}

test("recovering a torn batch after batches that were sent zero-copy does not copy the segment", async () => {
  const t = await opened(smallTestLogConfig);
  await appendBatches(t, [500, 500]);
  const { sizeInBytes } = await t.read({ offset: 0, rangeBytesMin: 1 });
  t.killOnly();
  const file = t.world.files.openNow(firstSegment, "write");
  file.writeNow([buildTestBatch({ values: ["torn"] }).subarray(0, 65)], sizeInBytes);
  await t.reopen();
  assert.equal(file.sizeNow(), sizeInBytes);
});

test("a read_uncommitted read that outlasts a truncation returns nothing above the new high watermark", async (context) => {
  const t = await opened(smallTestLogConfig, { isSlow: true });
  await appendBatches(t, [10, 10, 10, 10]);
  const file = t.world.files.openNow(firstSegment, "read");
  const delayed = context.mock.method(Object.getPrototypeOf(file) as typeof file, "read", () => {}, { times: 1 });
  const request = { offset: 0, upTo: t.log.highWatermark, bytesMax: 10_000, minOneBatch: true };
  const reading = new Promise<ReadResult>((resolve) => t.log.read(request, resolve));
  while (delayed.mock.callCount() === 0) await t.simulation.step();
  await t.settle(t.log.truncateTo(2));
  await t.append(buildTestBatch({ values: ["not replicated"] }));
  const [call] = delayed.mock.calls;
  Reflect.apply(file.read, call?.this, call?.arguments ?? []);
  assert.deepEqual(bytesOf(await t.settle(reading)), bytesOf(await t.read({ offset: 0, upTo: 2 })));
});

for (const isAborted of [false, true]) {
  test(`read_committed reads during a truncation never treat an ${isAborted ? "aborted" : "open"} transaction as committed`, async () => {
    const t = await opened(smallTestLogConfig, { isSlow: true });
    await appendBatches(t, [10]);
    const producer = { producerId: 1, producerEpoch: 0, isTransactional: true };
    await t.append(buildTestBatch({ values: ["uncommitted"], ...producer, baseSequence: 0 }));
    await appendBatches(t, Array(8).fill(1000));
    const records = [{ type: "ABORT", message: { coordinatorEpoch: 0 } } as const];
    if (isAborted)
      await t.append(buildControlBatch({ ...producer, timestamp: 1000, records }), { origin: "coordinator" });
    t.log.updateHighWatermark(t.log.logEndOffset);
    const reads: Promise<ReadResult>[] = [];
    let isDone = false;
    void t.log.truncateTo(5).then(() => {
      isDone = true;
    });
    while (!isDone) {
      const upTo = t.log.lastStableOffset;
      const request = { offset: 2, upTo, bytesMax: 10_000, minOneBatch: true, includeAborted: true };
      reads.push(new Promise((resolve) => t.log.read(request, resolve)));
      assert(isAborted || upTo <= 2, "the open transaction limits the last stable offset");
      await t.simulation.step();
    }
    for (const { sizeInBytes, abortedTransactions } of await t.settle(Promise.all(reads)))
      assert(sizeInBytes === 0 || abortedTransactions.length === 1);
    assert.equal(t.log.lastStableOffset, 2);
  });
}

for (const rangeBytesMin of [undefined, 1]) {
  const path = rangeBytesMin === undefined ? "into buffers" : "with sendfile";
  test(`a read_committed read ${path} lists aborted transactions or fails while its segment is deleted`, async () => {
    const errors = new Set<number>();
    for (let events = 0; events < 12; events++) {
      const t = await opened(smallTestLogConfig, { isSlow: true });
      await appendAborted(t, 1);
      await appendBatches(t, Array(8).fill(1000));
      const request = { offset: 0, upTo: 10, bytesMax: 10_000, minOneBatch: true, includeAborted: true, rangeBytesMin };
      const reading = new Promise<ReadResult>((resolve) => t.log.read(request, resolve));
      for (let event = 0; event < events; event++) await t.simulation.step();
      await t.settle(t.log.incrementLogStartOffset(t.log.logEndOffset));
      const { error, abortedTransactions } = await t.settle(reading);
      if (error === errorCode.NONE) assert.deepEqual(abortedTransactions, [{ producerId: 1, firstOffset: 0 }]);
      errors.add(error);
    }
    assert.deepEqual(errors, new Set([errorCode.NONE, errorCode.OFFSET_OUT_OF_RANGE]));
  });
}
