/** Corrupt batch headers and index entries below the recovery point, where recovery truncates nothing. */
import assert from "node:assert";
import { test } from "node:test";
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

async function abort(t: TestLog, producerId: number): Promise<void> {
  const records = [{ type: "ABORT" as const, message: { version: 0, coordinatorEpoch: 0 } }];
  await t.append(buildControlBatch({ records, timestamp: 2000, ...producer(producerId) }), { origin: "coordinator" });
}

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
