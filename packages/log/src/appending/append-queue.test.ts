/**
 * Appends that are refused temporarily, leftovers of failed writes, and exceptions in a caller's callback.
 */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { defaultLogConfig } from "../log-config.ts";
import type { AppendResult } from "../partition-log-api.ts";
import { buildTestBatch, smallTestLogConfig, type TestBatchOptions, TestLog } from "../test-log.ts";

const logPath = "/data/t-0/00000000000000000000.log";

function fromProducer(baseSequence: number, rest: Partial<TestBatchOptions> = {}): Buffer {
  return buildTestBatch({ values: ["v", "w"], producerId: 7, producerEpoch: 0, baseSequence, ...rest });
}

function fillDisk(t: TestLog) {
  return t.simulation.files("disk").fail({ operations: ["write"], code: "ENOSPC", under: logPath });
}

for (const isSlow of [false, true]) {
  test(`a new producer's later batches are rejected until its first batch, which failed on a full disk, is retried${isSlow ? " (slow disk)" : ""}`, async () => {
    const t = await TestLog.open({ isSlow });
    const full = fillDisk(t);
    const refused = await t.settle(Promise.all([t.start(fromProducer(4)), t.start(fromProducer(6))]));
    const passing = errorCode.KAFKA_STORAGE_ERROR;
    assert.deepStrictEqual([refused[0].error, refused[1].error], [passing, passing]);
    full.remove();
    assert.strictEqual((await t.append(fromProducer(6))).error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert.strictEqual((await t.append(fromProducer(8))).error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert.strictEqual((await t.append(fromProducer(9, { producerId: 8 }))).error, 0, "another producer");
    assert.strictEqual((await t.append(fromProducer(4))).error, 0);
    assert.strictEqual((await t.append(fromProducer(6))).error, 0);
    assert.strictEqual(t.log.failure, undefined);
  });
}

test("a transaction with a new producer epoch must start at sequence 0, whichever batch arrives first", async () => {
  const t = await TestLog.open();
  const send = async (producerId: number, baseSequence: number, transactionVersion: number) => {
    const records = fromProducer(baseSequence, { producerId, isTransactional: true });
    return (await t.append(records, { transactionVersion })).error;
  };
  const outOfOrder = errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
  assert.deepStrictEqual([await send(1, 2, 2), await send(1, 0, 2), await send(1, 2, 2)], [outOfOrder, 0, 0]);
  assert.strictEqual(await send(2, 2, 1), 0, "older clients number their batches across transactions");
});

test("after a producer's first batch failed, a later sequence is rejected, but sequence 0 of a new epoch is accepted", async () => {
  const t = await TestLog.open();
  const full = fillDisk(t);
  await t.append(fromProducer(0));
  full.remove();
  assert.strictEqual((await t.append(fromProducer(2))).error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  assert.strictEqual((await t.append(fromProducer(0, { producerEpoch: 1 }))).error, 0);
});

test("a new producer's later batches are rejected after a full queue rejected its first batch, also when sequences wrap", async () => {
  const t = await TestLog.open({ config: { ...smallTestLogConfig, segmentBytes: 1 << 27 } });
  const big = buildTestBatch({ values: ["x".repeat(1_000_000)] });
  const append = (records: Buffer): Promise<AppendResult> =>
    new Promise((resolve) => t.log.append({ records, owner: undefined, leaderEpoch: 0, origin: "client" }, resolve));
  const appends: Promise<AppendResult>[] = [];
  // The first batch is written at once, and the others wait for the disk.
  t.simulation.files("disk").delay({ under: logPath, latencyMs: 1000 });
  for (let index = 0; index < 69; index++) appends.push(append(Buffer.from(big)));
  appends.push(append(fromProducer(2 ** 31 - 2)), append(Buffer.alloc(3)));
  const results = await t.settle(Promise.all(appends));
  const timedOut = errorCode.REQUEST_TIMED_OUT;
  assert.deepStrictEqual([results[0]?.error, results.at(-2)?.error, results.at(-1)?.error], [0, timedOut, timedOut]);
  assert.strictEqual((await t.append(fromProducer(0))).error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  assert.strictEqual((await t.append(fromProducer(2 ** 31 - 2))).error, 0);
  assert.strictEqual((await t.append(fromProducer(0))).error, 0);
});

test("a failed index write fails the partition, and the pipelined batches of a producer still get their results", async () => {
  const t = await TestLog.open({ config: { ...defaultLogConfig, indexIntervalBytes: 0 } });
  await t.append(fromProducer(0));
  t.simulation.files("disk").fail({ under: logPath.replace(".log", ".index"), code: "EIO", times: 1 });
  for (let sequence = 2; t.log.failure === undefined && sequence < 10_000; sequence += 10)
    await t.settle(Promise.all([0, 2, 4, 6, 8].map((more) => t.start(fromProducer(sequence + more)))));
  assert.strictEqual(t.log.failure?.code, "EIO");
});

test("a producer id above 2^53 is rejected, and the log stays usable", async () => {
  const t = await TestLog.open();
  const batch = fromProducer(0);
  batch.writeBigInt64BE(2n ** 60n, 43);
  recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  assert.strictEqual((await t.append(Buffer.from(batch))).error, errorCode.INVALID_RECORD);
  assert.strictEqual((await t.append(batch, { origin: "coordinator" })).error, errorCode.INVALID_RECORD);
  assert.strictEqual((await t.append(fromProducer(0))).error, 0);
});

test("a clean shutdown truncates the bytes that a failed write left after the log end", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values: ["kept"] }));
  const sizeInBytes = t.log.sizeInBytes;
  const full = fillDisk(t);
  assert.notStrictEqual((await t.append(buildTestBatch({ values: ["lost".repeat(300)] }))).error, 0);
  full.remove();
  const file = t.world.files.openNow(logPath, "write");
  if (file.sizeNow() === sizeInBytes) file.writeNow([Buffer.from("left over")], sizeInBytes);
  await t.settle(file.close());
  await t.settle(t.log.close());
  assert.strictEqual((await t.settle(t.world.files.status(logPath)))?.size, sizeInBytes);
});

test("a failed write rejects all of its coalesced appends without a stack overflow, however many they are", async () => {
  const t = await TestLog.open({
    config: { ...smallTestLogConfig, segmentBytes: 1 << 30, segmentIndexBytes: 1 << 26 },
  });
  const one = buildTestBatch({ values: ["x"] });
  await t.append(Buffer.from(one));
  const full = fillDisk(t);
  const count = 150_000;
  const records = Buffer.alloc(one.length * count, one);
  let refused = 0;
  const all = new Promise<void>((resolve) => {
    for (let at = 0; at < records.length; at += one.length) {
      const request = { records: records.subarray(at, at + one.length), owner: undefined, leaderEpoch: 0 };
      t.log.append({ ...request, origin: "client" }, (result) => {
        assert.strictEqual(result.error, errorCode.KAFKA_STORAGE_ERROR);
        if (++refused === count) resolve();
      });
    }
  });
  await t.settle(all);
  full.remove();
  assert.strictEqual((await t.append(one)).baseOffset, 1);
});

test("a batch is indexed with the log config that applied when the batch was queued", async () => {
  const config = { ...smallTestLogConfig, segmentBytes: 1 << 20, segmentIndexBytes: 48, indexIntervalBytes: 4096 };
  const t = await TestLog.open({ config, isSlow: true });
  const batches = Array.from({ length: 20 }, (_, index) => buildTestBatch({ values: ["v"], timestamp: 1000 + index }));
  // After some slow writes, the others use the thread pool.
  for (let index = 0; index < 8; index++) await t.append(buildTestBatch({ values: ["first"] }));
  const appends = Promise.all(batches.map((batch) => t.start(batch)));
  // Waits for the turn in which their write starts.
  await t.settle(new Promise<void>((resolve) => t.world.clock.defer(resolve)));
  t.log.updateConfig({ ...config, indexIntervalBytes: 0 });
  assert.deepStrictEqual(new Set((await t.settle(appends)).map(({ error }) => error)), new Set([0]));
  await t.settle(t.log.close());
  assert.strictEqual(t.world.files.readWholeNow("/data/t-0/00000000000000000000.index").length, 0);
});

test("an append made inside an append callback completes after earlier appends that have failed", async () => {
  const t = await TestLog.open();
  const request = { owner: undefined, leaderEpoch: 0, origin: "client" } as const;
  const reported: string[] = [];
  const append = (value: string, then: () => void = () => {}): Promise<void> =>
    new Promise((resolve) => {
      t.log.append({ ...request, records: buildTestBatch({ values: [value] }) }, ({ error, baseOffset }) => {
        reported.push(`${value[0]} ${error} ${baseOffset}`);
        then();
        resolve();
      });
    });
  // The first batch of a segment is written separately.
  let full: ReturnType<typeof fillDisk> | undefined;
  let later: Promise<void> | undefined;
  const first = append("a".repeat(100), () => {
    full = fillDisk(t);
    later = append("d", () => full?.remove());
  });
  await t.settle(Promise.all([first, append("b"), append("c")]));
  await t.settle(later ?? Promise.reject());
  await t.settle(append("e"));
  const passing = errorCode.KAFKA_STORAGE_ERROR;
  assert.deepStrictEqual(reported, ["a 0 0", `b ${passing} -1`, `c ${passing} -1`, `d ${passing} -1`, "e 0 1"]);
  assert.deepStrictEqual(await t.values(), [`0:${"a".repeat(100)}`, "1:e"]);
});

test("an append callback that throws does not block the callbacks of other appends", async () => {
  const t = await TestLog.open();
  const request = { owner: undefined, leaderEpoch: 0, origin: "client" } as const;
  const others = [0, 1].map((index) => {
    t.log.append({ ...request, records: buildTestBatch({ values: [`bad ${index}`] }) }, () => {
      throw new Error("callback failed");
    });
    t.log.flush(() => {
      throw new Error("callback failed");
    });
    return t.start(buildTestBatch({ values: [`good ${index}`] }));
  });
  assert.deepStrictEqual(
    (await t.settle(Promise.all(others))).map((result) => result.baseOffset),
    [1, 3],
  );
  assert.strictEqual(await t.flush(), undefined);
  const reported = t.lines.filter(
    ({ level, fields: { problem } }) => level === "error" && String(problem).includes("callback failed"),
  );
  assert.strictEqual(reported.length, 4);
});

for (const isSlow of [false, true]) {
  test(`a new leader epoch starts after the batches that are still being written${isSlow ? " (slow disk)" : ""}`, async () => {
    const t = await TestLog.open({ isSlow });
    t.log.assignEpoch(2, 0);
    await t.append(buildTestBatch({ values: ["a"] }), { leaderEpoch: 2 });
    t.log.assignEpoch(3, 1);
    const inProgress = [0, 1, 2].map((index) =>
      t.start(buildTestBatch({ values: [`b ${index}`] }), { leaderEpoch: 3 }),
    );
    t.log.assignEpoch(5, t.log.logEndOffset);
    const late = t.start(buildTestBatch({ values: ["c"] }), { leaderEpoch: 3 });
    const next = t.start(buildTestBatch({ values: ["d"] }), { leaderEpoch: 5 });
    assert.deepStrictEqual(
      (await t.settle(Promise.all([...inProgress, late, next]))).map(({ error, baseOffset }) => [error, baseOffset]),
      [
        [0, 1],
        [0, 2],
        [0, 3],
        [errorCode.NOT_LEADER_OR_FOLLOWER, -1],
        [0, 4],
      ],
    );
    const epochs = [
      { epoch: 2, startOffset: 0 },
      { epoch: 3, startOffset: 1 },
      { epoch: 5, startOffset: 4 },
    ];
    assert.deepStrictEqual(t.log.leaderEpochs, epochs);
    assert.strictEqual(await t.flush(), undefined);
    await t.crash();
    assert.deepStrictEqual(t.log.leaderEpochs, epochs);
  });
}
