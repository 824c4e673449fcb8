/** Corrupt batch headers and index entries below the recovery point, where recovery truncates nothing. */
import assert from "node:assert";
import { test } from "node:test";
import { crc32, gzipSync } from "node:zlib";
import { errorCode } from "@samsa/protocol";
import { buildControlBatch } from "@samsa/protocol/records";
import { offsetFileName } from "../files/file-names.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";

const batchBytes = 970;
const values = ["v".repeat(900)];
const pathOf = (baseOffset: number, suffix: string): string => `/data/t-0/${offsetFileName(baseOffset, suffix)}`;
const hasLogged = (t: TestLog, level: string, file: string): boolean =>
  t.lines.some((line) => line.level === level && line.fields.file === file);

const producer = (producerId: number) => ({ producerId, producerEpoch: 0, isTransactional: true });

function abortMarker(producerId: number): Buffer {
  const records = [{ type: "ABORT" as const, message: { version: 0, coordinatorEpoch: 0 } }];
  return buildControlBatch({ records, timestamp: 2000, ...producer(producerId) });
}

const abort = (t: TestLog, producerId: number) => t.append(abortMarker(producerId), { origin: "coordinator" });

function overwrite(t: TestLog, path: string, at: number, value: number): void {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  t.world.files.openNow(path, "write").writeNow([bytes], at);
}

/** Each segment has four batches, of which the last three are indexed. */
async function openCorrupt(suffix: string, at: number, value: number): Promise<TestLog> {
  const t = await TestLog.open({ tailCacheBytesMax: 0 });
  for (let index = 0; index < 6; index++) await t.append(buildTestBatch({ values, timestamp: 1000 + index }));
  overwrite(t, pathOf(0, suffix), at, value);
  await t.kill({ recoveryPoint: 6 });
  return t;
}

for (const position of [-1, 7, 3 * batchBytes, 4 * batchBytes - 5, 1 << 20]) {
  test(`reads, searches and truncation find their batch if its index entry has the wrong position ${position}`, async () => {
    const t = await openCorrupt(".index", 4, position);
    assert.strictEqual((await t.values(1)).length, 5);
    assert(hasLogged(t, "warn", pathOf(0, ".index")), "the index is reported");
    assert.strictEqual((await t.offsetFor(1001)).offset, 1);
    await t.settle(t.log.truncateTo(1));
    await t.append(buildTestBatch({ values: ["new"] }));
    assert.deepStrictEqual(await t.values(), [`0:${values[0]}`, "1:new"]);
  });
}

test("a search by timestamp finds its record if the time index entry has a later offset", async () => {
  const t = await openCorrupt(".timeindex", 8, 3);
  assert.strictEqual((await t.offsetFor(1001)).offset, 1);
  assert(hasLogged(t, "warn", pathOf(0, ".timeindex")), "the index is reported");
});

test("a search by timestamp skips no segment whose last time index entry is too old", async () => {
  const t = await openCorrupt(".timeindex", 28, 0);
  assert.strictEqual((await t.offsetFor(1002)).offset, 2);
});

test("retention keeps a recent segment whose last time index entry is too old", async () => {
  const t = await openCorrupt(".timeindex", 28, 0);
  t.log.updateConfig({ ...smallTestLogConfig, retentionMs: 500 });
  t.log.updateHighWatermark(6);
  await t.settle(t.log.enforceRetention(1400));
  assert.strictEqual(t.log.logStartOffset, 0);
  await t.settle(t.log.enforceRetention(1504));
  assert.strictEqual(t.log.logStartOffset, 4);
});

test("recovery ends two transactions that have the same first offset because a batch is corrupt", async () => {
  const t = await TestLog.open();
  for (const id of [8, 9]) await t.append(buildTestBatch({ values, ...producer(id), baseSequence: 0 }));
  for (const id of [8, 9]) await abort(t, id);
  await t.append(buildTestBatch({ values: ["v".repeat(3000)] }));
  overwrite(t, pathOf(0, ".log"), 4, 1);
  await t.kill({ recoveryPoint: 4, highWatermark: 5 });
  assert.strictEqual(t.log.lastStableOffset, 5);
  assert(hasLogged(t, "error", pathOf(0, ".log")), "the segment is reported");
});

test("appended markers end two transactions that have the same first offset because a batch is corrupt", async () => {
  const t = await TestLog.open();
  for (const id of [8, 9]) await t.append(buildTestBatch({ values, ...producer(id), baseSequence: 0 }));
  await t.append(buildTestBatch({ values: ["v".repeat(3000)] }));
  overwrite(t, pathOf(0, ".log"), 4, 1);
  await t.settle(t.world.files.remove(pathOf(2, ".snapshot")));
  await t.kill({ recoveryPoint: 3 });
  for (const id of [8, 9]) await abort(t, id);
  t.log.updateHighWatermark(5);
  assert.strictEqual(t.log.lastStableOffset, 5);
});

test("a read ends before a batch whose base offset is beyond 2^53, and the next read fails", async () => {
  const t = await openCorrupt(".log", batchBytes, 1 << 30);
  assert.strictEqual((await t.read({ offset: 0 })).sizeInBytes, batchBytes);
  assert.strictEqual((await t.read({ offset: 1 })).error, errorCode.CORRUPT_MESSAGE);
});

test("a missing index is rebuilt past a batch whose offset is outside the segment", async () => {
  const t = await openCorrupt(".log", batchBytes, 1);
  await t.settle(t.world.files.remove(pathOf(0, ".index")));
  await t.kill({ recoveryPoint: 6 });
  assert(hasLogged(t, "error", pathOf(0, ".log")), "the segment is reported");
  assert.strictEqual((await t.values(2)).length, 4);
});

for (const { field, at, lost, recoveryPoint } of [
  { field: "offset", at: 0, lost: [], recoveryPoint: 5 },
  { field: "size", at: 8, lost: [], recoveryPoint: 5 },
  { field: "offset", at: 0, lost: [pathOf(0, ".txnindex"), pathOf(5, ".snapshot")], recoveryPoint: 5 },
  { field: "offset", at: 0, lost: [pathOf(5, ".snapshot")], recoveryPoint: 6 },
]) {
  test(`transactions after a batch with a corrupt ${field} stay aborted (lost files: ${lost.length})`, async () => {
    const t = await TestLog.open();
    for (let index = 0; index < 2; index++) await t.append(buildTestBatch({ values }));
    for (const id of [8, 9]) await t.append(buildTestBatch({ values, ...producer(id), baseSequence: 0 }));
    await abort(t, 8);
    await t.append(buildTestBatch({ values }));
    await abort(t, 9);
    await t.flush();
    const intact = await t.settle(t.world.files.readWhole(pathOf(0, ".log")));
    overwrite(t, pathOf(0, ".log"), batchBytes + at, 1);
    for (const path of lost) await t.settle(t.world.files.remove(path));
    await t.kill({ recoveryPoint, highWatermark: 7 });
    // Without this, no read would get past the batch.
    overwrite(t, pathOf(0, ".log"), batchBytes + at, intact.readInt32BE(batchBytes + at));
    assert.deepStrictEqual((await t.read({ offset: 2, includeAborted: true })).abortedTransactions, [
      { producerId: 8, firstOffset: 2 },
      { producerId: 9, firstOffset: 3 },
    ]);
    assert(hasLogged(t, "error", pathOf(0, ".log")), "the segment is reported");
  });
}

/** Returns the files that the scrub reports. */
async function scrub(t: TestLog, wait = async (): Promise<void> => {}): Promise<string[]> {
  const files: string[] = [];
  await t.settle(t.log.scrub({ wait, isStopped: () => false, read() {}, found: ({ file }) => void files.push(file) }));
  return files;
}

for (const [offset, corrupt] of [
  [2, 0],
  [2, 99],
  [3, 0],
  [3, 4],
] as const) {
  test(`reads and the scrub report a batch once if its base offset is ${corrupt} instead of ${offset}`, async () => {
    for (const bytesMax of [1, 4096]) {
      const t = await openCorrupt(".log", offset * batchBytes + 4, corrupt);
      for (const from of [offset - 1, offset, offset]) await t.read({ offset: from, bytesMax });
      const errors = t.lines.filter(({ level }) => level === "error");
      assert.deepStrictEqual(
        errors.map(({ fields }) => fields.file),
        [pathOf(0, ".log")],
      );
      assert.deepStrictEqual(await scrub(t), [pathOf(0, ".log")]);
    }
  });
}

for (const [change, at, value] of [
  ["another producer", 6, 7],
  ["a later first offset", 14, 3],
  ["the first offset of an earlier transaction", 14, 0],
  ["another last offset", 22, 4],
  ["a later last stable offset", 30, 7],
] as const) {
  test(`the scrub reports a transaction index whose entry has ${change}`, async () => {
    const t = await TestLog.open();
    await t.append(buildTestBatch({ values, ...producer(8), baseSequence: 0 }));
    await abort(t, 8);
    await t.append(buildTestBatch({ values, ...producer(8), baseSequence: 1 }));
    for (const baseSequence of [0, 1, 2]) await t.append(buildTestBatch({ values, ...producer(9), baseSequence }));
    await abort(t, 8);
    await t.append(buildTestBatch({ values: ["v".repeat(3500)] }));
    assert.deepStrictEqual(await scrub(t), []);
    overwrite(t, pathOf(5, ".txnindex"), at, value);
    await t.kill({ recoveryPoint: 8 });
    assert.deepStrictEqual(await scrub(t), [pathOf(5, ".txnindex")]);
  });
}

test("the scrub reports nothing if a transaction ends in the segment that it is reading", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values, ...producer(8), baseSequence: 0 }));
  const wait = async (): Promise<void> => {
    if (t.log.logEndOffset > 1) return;
    await t.start(abortMarker(8), { origin: "coordinator" });
    await t.start(buildTestBatch({ values: ["v".repeat(3500)], ...producer(8), baseSequence: 1 }));
    await t.start(abortMarker(8), { origin: "coordinator" });
  };
  assert.deepStrictEqual(await scrub(t, wait), []);
});

test("the scrub reports nothing if the log start offset passes a marker that it has yet to read", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values, ...producer(8), baseSequence: 0 }));
  await t.append(buildTestBatch({ values: ["v".repeat(3500)] }));
  await abort(t, 8);
  await t.append(buildTestBatch({ values: ["v"], ...producer(9), baseSequence: 0 }));
  await abort(t, 9);
  t.log.updateHighWatermark(5);
  let pieces = 0;
  const wait = async (): Promise<void> => {
    if (++pieces === 2) await t.log.incrementLogStartOffset(3);
  };
  assert.deepStrictEqual(await scrub(t, wait), []);
});

test("the scrub and a search by timestamp find nothing while a full truncation has removed all segments", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values }));
  const truncated = t.log.truncateFullyAndStartAt(5);
  for (let turn = 0; turn < 100 && t.log.segmentCount > 0; turn++) await Promise.resolve();
  assert.strictEqual(t.log.segmentCount, 0);
  const searched = new Promise((resolve) => t.log.offsetForTimestamp("maxTimestamp", resolve));
  assert.deepStrictEqual(await scrub(t), []);
  assert.deepStrictEqual(await t.settle(searched), { error: 0, offset: -1, timestamp: -1, leaderEpoch: -1 });
  await t.settle(truncated);
});

test("searches by timestamp during a truncation report no index", async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const t = await TestLog.open({ seed, isSlow: true });
    for (let index = 0; index < 10; index++) await t.append(buildTestBatch({ values, timestamp: 1000 + index }));
    await t.kill({ recoveryPoint: 10 });
    const search = async (timestamp: number | "maxTimestamp"): Promise<void> => {
      for (let count = 0; count < 50; count++)
        await new Promise((resolve) => t.log.offsetForTimestamp(timestamp, resolve));
    };
    await t.settle(Promise.all([t.log.truncateTo(5), search(1007), search("maxTimestamp")]));
    assert.deepStrictEqual(
      t.lines.filter(({ level }) => level === "warn"),
      [],
    );
  }
});

function messageV0(offset: number, value = Buffer.from("v"), attributes = 0): Buffer {
  const message = Buffer.concat([Buffer.alloc(26), value]);
  message.writeInt32BE(offset, 4);
  message.writeInt32BE(message.length - 12, 8);
  message.writeInt8(attributes, 17);
  message.writeInt32BE(value.length, 22);
  message.writeUInt32BE(crc32(message.subarray(16)), 12);
  return message;
}

test("reads and truncation accept an index entry with the first offset of a compressed message set", async () => {
  const t = await TestLog.open();
  for (let index = 0; index < 6; index++) await t.append(buildTestBatch({ values }));
  const first = messageV0(0);
  const wrapper = messageV0(3, gzipSync(Buffer.concat([1, 2, 3].map((offset) => messageV0(offset)))), 1);
  const files = { ".log": [first, wrapper], ".index": [Buffer.from([0, 0, 0, 1, 0, 0, 0, first.length])] };
  for (const [suffix, parts] of Object.entries(files)) {
    const file = t.world.files.openNow(pathOf(0, suffix), "write");
    file.truncateNow(0);
    file.writeNow(parts, 0);
  }
  await t.kill({ recoveryPoint: 6 });
  assert.deepStrictEqual((await t.read({ offset: 1 })).parts, [wrapper]);
  await t.settle(t.log.truncateTo(1));
  assert(!hasLogged(t, "warn", pathOf(0, ".index")), "the index is not reported");
});
