/** Transcripts of starts after an unclean shutdown: the changes of the files, the log lines, and the result. */
import assert from "node:assert";
import { test } from "node:test";
import { buildControlBatch, recordBatch } from "@samsa/protocol/records";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";

const directory = "/data/t-0";

/** Returns the warnings since the last call as "message: file at position lost bytes". */
function warnings(t: TestLog): string[] {
  const warnings = t.lines.splice(0).filter((line) => line.level === "warn");
  return warnings.map(({ message, fields }) => {
    const name = String(fields.file).slice(directory.length + 1);
    return `${message}: ${name}, ${fields.bytesLost ?? 0} bytes`;
  });
}

async function openWithBatches(count: number, valueBytes = 900, seed = 1): Promise<TestLog> {
  const t = await TestLog.open({ seed, config: smallTestLogConfig });
  for (let index = 0; index < count; index++) {
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: index };
    await t.append(buildTestBatch({ values: [`${index}`.padEnd(valueBytes, ".")], ...producer }), { leaderEpoch: 3 });
  }
  return t;
}

function change(
  t: TestLog,
  name: string,
  options: (size: number) => { at?: number; bytes?: Buffer; size?: number },
): void {
  const file = t.world.files.openNow(`${directory}/${name}`, "write");
  const { at, bytes, size } = options(file.sizeNow());
  if (bytes !== undefined) file.writeNow([bytes], at ?? 0);
  if (size !== undefined) file.truncateNow(size);
}

test("recovery of an intact log truncates nothing and logs nothing", async () => {
  const t = await openWithBatches(10);
  const before = await t.values();
  await t.kill();
  assert.deepStrictEqual(warnings(t), []);
  assert.deepStrictEqual(await t.values(), before);
  const repeated = await t.append(
    buildTestBatch({ values: ["x".padEnd(900, ".")], producerId: 7, producerEpoch: 0, baseSequence: 9 }),
  );
  assert.strictEqual(repeated.baseOffset, 9, "producers are known again");
});

test("recovery truncates a torn tail after the last complete batch", async () => {
  const t = await openWithBatches(10);
  const name = "00000000000000000008.log";
  change(t, name, (size) => ({ size: size - 7 }));
  await t.kill();
  assert.deepStrictEqual(warnings(t), [`segment truncated at its first invalid batch: ${name}, 963 bytes`]);
  assert.strictEqual(t.log.logEndOffset, 9);
  assert.strictEqual((await t.append(buildTestBatch({ values: ["again"] }))).baseOffset, 9);
});

test("recovery truncates at a batch with a flipped bit and deletes all later segments", async () => {
  const t = await openWithBatches(12);
  change(t, "00000000000000000004.log", () => ({ at: 1500, bytes: Buffer.from("!") }));
  await t.kill();
  assert.deepStrictEqual(warnings(t), [
    "segment truncated at its first invalid batch: 00000000000000000004.log, 2910 bytes",
    "removed a segment that follows lost batches: 00000000000000000008.log, 3880 bytes",
  ]);
  assert.strictEqual(t.log.logEndOffset, 5);
  assert.strictEqual((await t.values()).length, 5);
});

test("recovery truncates the zeros that preallocation leaves at the end of a segment", async () => {
  const t = await openWithBatches(3);
  change(t, "00000000000000000000.log", (size) => ({ at: size, bytes: Buffer.alloc(4096) }));
  change(t, "00000000000000000000.index", () => ({ size: 10_485_760 }));
  change(t, "00000000000000000000.timeindex", () => ({ size: 10_485_756 }));
  await t.kill();
  assert.deepStrictEqual(warnings(t), [
    "segment truncated at its first invalid batch: 00000000000000000000.log, 4096 bytes",
  ]);
  assert.strictEqual((await t.values()).length, 3);
  assert.strictEqual((await t.offsetFor(1000)).offset, 0);
});

test("recovery rebuilds missing and corrupt indexes and producer snapshots", async () => {
  const t = await openWithBatches(12);
  const values = await t.values();
  await t.settle(t.world.files.remove(`${directory}/00000000000000000004.index`));
  change(t, "00000000000000000000.timeindex", () => ({ at: 0, bytes: Buffer.alloc(24, 0xff) }));
  change(t, "00000000000000000008.snapshot", () => ({ at: 8, bytes: Buffer.from("???") }));
  await t.kill();
  assert.deepStrictEqual(await t.values(), values);
  assert.strictEqual((await t.offsetFor("maxTimestamp")).offset, 0);
  const repeated = await t.append(buildTestBatch({ values: ["x"], producerId: 7, producerEpoch: 0, baseSequence: 11 }));
  assert.strictEqual(repeated.baseOffset, 11);
});

test("recovery neither validates nor truncates below the recovery point", async () => {
  const t = await openWithBatches(12);
  change(t, "00000000000000000000.log", () => ({ at: 1500, bytes: Buffer.from("!") }));
  await t.kill({ recoveryPoint: 8 });
  assert.deepStrictEqual(warnings(t), []);
  assert.strictEqual(t.log.logEndOffset, 12);
});

test("recovery rebuilds leader epochs that are missing in the checkpoint file from the log's batches", async () => {
  const t = await openWithBatches(2);
  await t.append(buildTestBatch({ values: ["n"] }), { leaderEpoch: 5 });
  await t.flush();
  await t.settle(t.world.files.remove(`${directory}/leader-epoch-checkpoint`));
  await t.kill();
  assert.deepStrictEqual(t.log.endOffsetForEpoch(3), { epoch: 3, endOffset: 2 });
  assert.strictEqual(t.log.latestEpoch, 5);
});

test("a flush writes a leader epoch to the checkpoint only if the epoch has a batch", async () => {
  const t = await openWithBatches(2);
  const stored = async (): Promise<string> => {
    const names = await t.settle(t.world.files.list(directory));
    if (!names.includes("leader-epoch-checkpoint")) return "";
    return (await t.settle(t.world.files.readWhole(`${directory}/leader-epoch-checkpoint`))).toString();
  };
  await t.flush();
  const before = await stored();
  t.log.assignEpoch(8, t.log.logEndOffset);
  await t.flush();
  assert.strictEqual(await stored(), before);
  await t.append(buildTestBatch({ values: ["n"] }), { leaderEpoch: 8 });
  await t.flush();
  assert.match(await stored(), /^8 \d+$/m);
  assert.strictEqual((await stored()).split("\n").length, before.split("\n").length + 1);
  await t.crash({ recoveryPoint: t.log.recoveryPoint });
  assert.strictEqual(t.log.latestEpoch, 8);
});

test("after a power failure all flushed records are present and the log is valid", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const t = await TestLog.open({ seed });
    for (let index = 0; index < 15; index++) {
      await t.append(buildTestBatch({ values: [`${index}`.padEnd(700, ".")] }));
      if (index === 9) await t.flush();
    }
    await t.crash();
    const values = await t.values();
    assert(values.length >= 10, `seed ${seed}: ${values.length} of 10 flushed records are there`);
    for (const [index, value] of values.entries()) assert(value.startsWith(`${index}:${index}.`), `seed ${seed}`);
    assert.strictEqual((await t.append(buildTestBatch({ values: ["next"] }))).baseOffset, values.length);
  }
});

test("truncated segments do not reappear after a power failure next to the records that replaced them", async () => {
  for (let seed = 1; seed <= 40; seed++) {
    const t = await openWithBatches(12, 900, seed);
    await t.flush();
    await t.settle(t.log.truncateTo(2));
    for (const value of ["new", "newer"]) await t.append(buildTestBatch({ values: [value, value, value] }));
    const values = await t.values();
    assert.strictEqual(values.length, 8);
    await t.crash();
    const left = await t.values();
    assert(left.length >= 2, `seed ${seed}: what was flushed and not cut is there`);
    assert.deepStrictEqual(left, values.slice(0, left.length), `seed ${seed}`);
    assert.strictEqual(t.log.logEndOffset, left.length, `seed ${seed}`);
  }
});

test("recovery ends the metadata log at a gap between segments, but keeps a compacted log's segments after a gap", async () => {
  for (const cleanupCompact of [false, true]) {
    const t = await openWithBatches(12);
    const values = await t.values();
    await t.settle(t.world.files.remove(`${directory}/00000000000000000004.log`));
    await t.kill({ config: { ...smallTestLogConfig, cleanupCompact } });
    assert.deepStrictEqual(
      await t.values(),
      cleanupCompact ? [...values.slice(0, 4), ...values.slice(8)] : values.slice(0, 4),
    );
  }
});

test("recovery drops a segment that overlaps the previous segment", async () => {
  const t = await openWithBatches(3);
  const values = await t.values();
  const stale = buildTestBatch({ values: ["stale"] });
  recordBatch.setBaseOffset(stale, 0, 1);
  const name = "00000000000000000001.log";
  t.world.files.openNow(`${directory}/${name}`, "create").writeNow([stale], 0);
  await t.kill();
  assert.deepStrictEqual(warnings(t), [
    `removed a segment that overlaps the previous segment: ${name}, ${stale.length} bytes`,
  ]);
  assert.deepStrictEqual(await t.values(), values);
  assert.strictEqual((await t.append(buildTestBatch({ values: ["next"] }))).baseOffset, 3);
});

test("segment files that are marked for deletion are deleted at the next start", async () => {
  const t = await openWithBatches(12);
  t.log.updateHighWatermark(12);
  await t.settle(t.log.incrementLogStartOffset(8));
  assert((await t.files()).some((name) => name.endsWith(".deleted")));
  await t.kill();
  assert.strictEqual(
    (await t.files()).some((name) => name.endsWith(".deleted")),
    false,
  );
  assert.strictEqual(t.log.logStartOffset, 8);
});

test("a segment with an empty index is read by scanning its batches", async () => {
  const t = await openWithBatches(4, 10);
  for (let index = 4; index < 40; index++) await t.append(buildTestBatch({ values: ["v"] }));
  const values = await t.values();
  await t.restart({ recoveryPoint: Number.MAX_SAFE_INTEGER, tailCacheBytesMax: 0 });
  for (const name of await t.files()) if (name.endsWith(".index")) change(t, name, () => ({ size: 0 }));
  assert.deepStrictEqual(await t.values(30), values.slice(30));
});

test("recovery rebuilds the indexes of a segment that was fully flushed but not yet closed", async () => {
  const t = await openWithBatches(4);
  await t.flush();
  await t.append(buildTestBatch({ values: ["v".repeat(900)], timestamp: 2000 }));
  assert.strictEqual(t.log.recoveryPoint, 4);
  change(t, "00000000000000000000.timeindex", () => ({ size: 0 }));
  change(t, "00000000000000000000.index", () => ({ size: 3 }));
  await t.kill({ recoveryPoint: 4 });
  assert.strictEqual((await t.offsetFor(1000)).offset, 0);
});

const transactional = { producerId: 9, producerEpoch: 0, isTransactional: true };

for (const damage of ["lost", "torn"] as const) {
  test(`recovery finds the aborted transactions of a fully flushed segment that was not yet closed (index ${damage})`, async () => {
    const t = await openWithBatches(3, 20);
    // The transaction starts in the segment before the one with its marker.
    await t.append(buildTestBatch({ values: ["a".repeat(3000)], ...transactional, baseSequence: 0 }));
    await t.append(buildTestBatch({ values: ["b".repeat(900)], ...transactional, baseSequence: 1 }));
    const marker = { type: "ABORT" as const, message: { version: 0, coordinatorEpoch: 0 } };
    await t.append(buildControlBatch({ records: [marker], timestamp: 2000, ...transactional }), {
      origin: "coordinator",
    });
    await t.flush();
    await t.append(buildTestBatch({ values: ["v".repeat(3300)], ...transactional, baseSequence: 2 }));
    assert.strictEqual(t.log.recoveryPoint, 6);
    const names = (await t.files()).filter((name) => name.endsWith(".log"));
    assert.deepStrictEqual(
      names,
      ["0", "4", "6"].map((base) => `${base.padStart(20, "0")}.log`),
    );
    const index = `${"4".padStart(20, "0")}.txnindex`;
    if (damage === "lost") await t.settle(t.world.files.remove(`${directory}/${index}`));
    else change(t, index, () => ({ size: 20 }));
    await t.kill({ recoveryPoint: 6 });
    t.log.updateHighWatermark(7);
    assert.strictEqual(t.log.lastStableOffset, 6, "the open transaction is known as well");
    for (let round = 0; round < 2; round++) {
      const read = await t.read({ offset: 3, includeAborted: true });
      assert.deepStrictEqual(read.abortedTransactions, [{ producerId: 9, firstOffset: 3 }]);
      read.release();
      await t.kill({ recoveryPoint: 6 });
      t.log.updateHighWatermark(7);
    }
  });
}

test("after recovery, completed transactions do not hold back the last stable offset", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values: ["a"], ...transactional, baseSequence: 0 }));
  const marker = { type: "COMMIT" as const, message: { version: 0, coordinatorEpoch: 0 } };
  await t.append(buildControlBatch({ records: [marker], timestamp: 2000, ...transactional }), {
    origin: "coordinator",
  });
  await t.kill({ highWatermark: 2 });
  // Nothing is written after the start, so the high watermark does not move.
  assert.strictEqual(t.log.lastStableOffset, 2);
});
