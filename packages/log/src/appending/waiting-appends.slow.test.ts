/** Batches with a large decompressed size are validated in several turns, in order, and delay no others. */
import assert from "node:assert";
import { test } from "node:test";
import { createBufferPool } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { compression, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { MemoryBudget } from "../long-work/memory-budget.ts";
import { TurnBudget } from "../long-work/turn-budget.ts";
import { buildTestBatch, createCollectingLogger, createFrozenClock, smallTestLogConfig, TestLog } from "../test-log.ts";
import { BatchThreads } from "../threads/batch-threads.ts";
import { singleAppend } from "./append.ts";
import { LargeBatchValidation } from "./large-batch-validation.ts";
import { DeferredAppendQueue } from "./waiting-appends.ts";

const config = { ...smallTestLogConfig, segmentBytes: 1 << 26, maxMessageBytes: 1 << 23 };

const codecs = [compression.GZIP, compression.SNAPPY, compression.LZ4, compression.ZSTD] as const;

const text = Array.from({ length: 440_000 }, (_, index) => `record ${Math.imul(index, 0x9e3779b1) >>> 20} `)
  .join("")
  .slice(0, 5_000_000);

/** Returns a batch that decompresses to 5 MB. */
function bomb(name: string, codec: (typeof codecs)[number] = compression.LZ4): Buffer {
  return buildTestBatch({ values: [name + text], compression: codec });
}

/** Like `bomb`, but small enough to be written in the same turn in which it is validated. */
function smallBomb(name: string): Buffer {
  return buildTestBatch({ values: [name + "x".repeat(5_000_000)], compression: compression.SNAPPY });
}

test("appends keep their order when large appends take several event loop iterations", async () => {
  const t = await TestLog.open({ config });
  const results: string[] = [];
  const appends = ["a", "b", "c", "d", "e"].flatMap((name) => [
    t.start(smallBomb(name)).then((result) => results.push(`${result.error} ${name} ${result.baseOffset}`)),
    t
      .start(buildTestBatch({ values: ["small"] }))
      .then(({ baseOffset }) => results.push(`small ${baseOffset} in ${t.world.clock.monotonicMs()}`)),
  ]);
  await t.settle(Promise.all(appends));
  assert.deepStrictEqual(
    results.filter((result) => !result.startsWith("small")),
    ["0 a 0", "0 b 2", "0 c 4", "0 d 6", "0 e 8"],
  );
  const small = results.filter((result) => result.startsWith("small"));
  const timesMs = small.map((result) => Number(result.split(" ").at(-1)));
  assert.deepStrictEqual(
    small.map((result) => result.split(" ")[1]),
    ["1", "3", "5", "7", "9"],
  );
  assert((timesMs[0] ?? 0) < (timesMs[4] ?? 0), `at ${timesMs}`);
  assert.strictEqual(t.log.logEndOffset, 10);
});

for (const end of ["close", "abandon"] as const) {
  test(`appends that are waiting or being decompressed fail on the log's ${end}(), and release their memory`, async () => {
    for (const codec of codecs) {
      const t = await TestLog.open({ config });
      const appends = ["a", "b", "c", "d", "e"].map((name) => t.start(bomb(name, codec)));
      const ended = t.log[end]();
      const errors = (await t.settle(Promise.all(appends))).map((result) => result.error);
      await t.settle(ended);
      assert.deepStrictEqual(errors, [56, 56, 56, 56, 56]);
      assert.strictEqual(errorCode.KAFKA_STORAGE_ERROR, 56);
      assert.strictEqual(t.pool.outstanding, 0);
    }
  });
}

test("appends beyond the wait queue's limit are rejected in order, and a new producer cannot skip a rejected batch", async () => {
  const t = await TestLog.open({ config: { ...config, segmentBytes: 1 << 28 } });
  // It waits like any other batch, but is never written.
  const oversized = buildTestBatch({ values: ["x".repeat(config.maxMessageBytes)] });
  const order: number[] = [];
  const append = (records: Buffer, name: number): Promise<number> =>
    new Promise((resolve) =>
      t.log.append({ records, owner: undefined, leaderEpoch: 0, origin: "client" }, (result) => {
        order.push(name);
        resolve(result.error);
      }),
    );
  const producer = (baseSequence: number) =>
    buildTestBatch({ values: ["p"], producerId: 7, producerEpoch: 0, baseSequence });
  const appends = [append(bomb("a"), 0), append(bomb("b"), 1), append(bomb("c"), 2)];
  for (let index = 3; index < 72; index++) appends.push(append(oversized, index));
  appends.push(append(producer(4), 72));
  const errors = await t.settle(Promise.all(appends));
  assert.strictEqual(errors.at(-1), errorCode.KAFKA_STORAGE_ERROR);
  assert.deepStrictEqual(errors.slice(0, 60), [0, 0, 0, ...new Array(57).fill(errorCode.MESSAGE_TOO_LARGE)]);
  assert.deepStrictEqual(
    order,
    [...order].sort((left, right) => left - right),
  );
  assert.strictEqual((await t.append(producer(5))).error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  assert.strictEqual((await t.append(producer(4))).error, 0);
});

test("partitions share the time for decompression fairly", async () => {
  const { clock, runTurns } = createFrozenClock();
  const turns = new TurnBudget(clock);
  const seen: string[] = [];
  const left = { a: 3, b: 3 };
  const resume = (name: "a" | "b") => (): void => {
    seen.push(name);
    turns.spend(8 * 1024 * 1024, 0);
    if (--left[name] > 0) turns.wait(resume(name));
  };
  turns.wait(resume("a"));
  turns.wait(resume("b"));
  await runTurns();
  assert.deepStrictEqual(seen, ["a", "b", "a", "b", "a", "b"]);
});

test("appends of all sizes and codecs complete in order under any delays", async () => {
  const anyAppend = fc.record({
    codec: fc.constantFrom(compression.NONE, ...codecs),
    sizeInBytes: fc.constantFrom(1, 1000, 60_000, 70_000, 500_000, 3_000_000),
    isDamaged: fc.boolean(),
  });
  const property = fc.property(fc.array(anyAppend, { maxLength: 12, size: "max" }), fc.nat(), async (appends, seed) => {
    const t = await TestLog.open({ config, seed });
    const results: [number, number, number][] = [];
    const started = appends.map(async ({ codec, sizeInBytes, isDamaged }, index) => {
      const batch = buildTestBatch({ values: [`${index} `.padEnd(sizeInBytes, "x")], compression: codec });
      if (isDamaged) batch.fill(0xee, recordBatchHeaderBytes, recordBatchHeaderBytes + 9);
      recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
      const { error, baseOffset } = await t.start(batch);
      results.push([index, error, baseOffset]);
    });
    await t.settle(Promise.all(started));
    let offset = 0;
    const expected = appends.map(({ isDamaged }, index) => [
      index,
      isDamaged ? errorCode.INVALID_RECORD : 0,
      isDamaged ? -1 : offset++,
    ]);
    assert.deepStrictEqual(results, expected);
    assert.strictEqual(t.log.logEndOffset, offset);
    await t.settle(t.log.close());
    assert.strictEqual(t.pool.outstanding, 0);
  });
  await fc.assert(property, { numRuns: 60 });
});

/** Five batches of one producer. The first, third and fifth take several turns or the thread pool. */
function pipelined(codec: (typeof codecs)[number], damaged = -1): Buffer[] {
  return [0, 1, 2, 3, 4].map((sequence) => {
    const values = [`${sequence} `.padEnd(sequence % 2 === 0 ? 4_400_000 : 10, "x")];
    const batch = buildTestBatch({
      values,
      compression: codec,
      producerId: 7,
      producerEpoch: 0,
      baseSequence: sequence,
    });
    if (sequence === damaged) batch.fill(0xee, batch.length - 30);
    recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
    return batch;
  });
}

test("a producer's pipelined small and large batches keep their sequence, and retries are detected as duplicates", async () => {
  for (const codec of codecs) {
    const t = await TestLog.open({ config });
    const all = [...pipelined(codec), ...pipelined(codec)].map((batch) => t.start(batch));
    const results = await t.settle(Promise.all(all));
    assert.deepStrictEqual(
      results.map(({ error, baseOffset }) => [error, baseOffset]),
      [0, 1, 2, 3, 4, 0, 1, 2, 3, 4].map((offset) => [0, offset]),
    );
    assert.strictEqual(t.log.logEndOffset, 5);
  }
});

test("after a batch fails to decompress, the producer's later batches are rejected as out of sequence", async () => {
  for (const codec of codecs) {
    const t = await TestLog.open({ config });
    const results = await t.settle(Promise.all(pipelined(codec, 2).map((batch) => t.start(batch))));
    assert.deepStrictEqual(
      results.map(({ error }) => error),
      [0, 0, errorCode.INVALID_RECORD, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER],
    );
  }
});

test("a truncation fails the appends that are being decompressed, and later appends succeed", async () => {
  for (const codec of codecs) {
    const t = await TestLog.open({ config });
    await t.append(buildTestBatch({ values: ["a"] }));
    await t.append(buildTestBatch({ values: ["b"] }));
    const appends = [t.start(bomb("c", codec)), t.start(buildTestBatch({ values: ["d"] }))];
    const cut = t.log.truncateTo(1);
    const refused = (await t.settle(Promise.all(appends))).map(({ error }) => error);
    await t.settle(cut);
    assert.deepStrictEqual(refused, [errorCode.KAFKA_STORAGE_ERROR, errorCode.KAFKA_STORAGE_ERROR]);
    assert.strictEqual((await t.append(bomb("e", codec))).baseOffset, 1);
    assert.strictEqual((await t.append(buildTestBatch({ values: ["f"] }))).baseOffset, 2);
    await t.settle(t.log.close());
    assert.strictEqual(t.pool.outstanding, 0);
  }
});

test("batches that are recompressed with the topic's codec keep their order", async () => {
  const t = await TestLog.open({ config: { ...config, compressionType: "gzip" } });
  const appends = [...codecs, compression.NONE].flatMap((codec) =>
    [300_000, 10].map((length) => t.start(buildTestBatch({ values: ["x".repeat(length)], compression: codec }))),
  );
  const results = await t.settle(Promise.all(appends));
  assert.deepStrictEqual(
    results.map(({ baseOffset }) => baseOffset),
    [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
  );
  const values = await t.values();
  assert.deepStrictEqual(
    values.map((value) => value.length),
    [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map((index) => 2 + (index % 2 === 0 ? 300_000 : 10)),
  );
});

test("a power failure during decompression loses only unacknowledged batches", async () => {
  for (const codec of codecs) {
    const t = await TestLog.open({ config });
    assert.strictEqual((await t.append(bomb("a", codec))).error, 0);
    await t.flush();
    let results = 0;
    void t.start(bomb("b", codec)).then(() => results++);
    await t.kill();
    assert.deepStrictEqual([results, t.log.logEndOffset], [0, 1]);
    assert.strictEqual((await t.append(bomb("c", codec))).baseOffset, 1);
  }
});

test("MemoryBudget grants requests in order, and grants an oversized request when no memory is in use", () => {
  const memory = new MemoryBudget(100);
  const granted: string[] = [];
  memory.take(250, () => granted.push("a"));
  memory.take(60, () => granted.push("b"));
  memory.take(50, () => granted.push("c"));
  memory.take(1, () => granted.push("d"));
  assert.deepStrictEqual(granted, ["a"]);
  memory.release(250);
  assert.deepStrictEqual(granted, ["a", "b"]);
  memory.release(60);
  assert.deepStrictEqual(granted, ["a", "b", "c", "d"]);
  memory.release(51);
  assert.strictEqual(memory.takenBytes, 0);
});

for (const isGranted of [false, true]) {
  test(`an append that fails ${isGranted ? "after memory was granted" : "while waiting for memory"} leaks no decompression memory`, async () => {
    const { clock, runTurns } = createFrozenClock();
    const turns = new TurnBudget(clock);
    const { memory } = turns;
    const pool = createBufferPool({ bytesMax: 1 << 24 });
    const results: number[] = [];
    const context = {
      topic: "t",
      partition: 0,
      config,
      origin: "client",
      leaderEpoch: 0,
      baseOffset: 0,
      nowMs: 0,
      turns,
    } as const;
    const world = createSimulation({ seed: 1 }).world("node");
    const waiting = new DeferredAppendQueue(
      {
        clock,
        threads: world.threads,
        batchThreads: new BatchThreads(world),
        turns,
        logger: createCollectingLogger([]),
      },
      {
        validate: ({ records }) => {
          const validation = new LargeBatchValidation(records, {
            takeMemory: (sizeInBytes) => pool.take(sizeInBytes),
            releaseReserved: (bytes) => memory.release(bytes),
            context: () => context,
          });
          return { work: validation.run(), finish: () => results.push(0) };
        },
        noteRefused: () => {},
        queueRefused: ({ error }) => results.push(error),
      },
    );
    const before = 60 << 20;
    memory.take(before, () => {});
    waiting.take(singleAppend({ records: bomb("a"), owner: undefined, leaderEpoch: 0, origin: "client" }, () => {}));
    await runTurns();
    assert.strictEqual(memory.takenBytes, before);
    if (isGranted) memory.release(before);
    waiting.refuseAll();
    if (!isGranted) memory.release(before);
    assert(memory.takenBytes > 0, "it was given memory");
    await runTurns();
    await waiting.settled();
    assert.deepStrictEqual(results, [errorCode.KAFKA_STORAGE_ERROR]);
    assert.strictEqual(memory.takenBytes, 0);
    assert.strictEqual(pool.outstanding, 0);
  });
}

test("a new producer's later batches are rejected after a truncation has failed its first batch", async () => {
  const t = await TestLog.open({ config });
  await t.append(buildTestBatch({ values: ["a"] }));
  await t.append(buildTestBatch({ values: ["b"] }));
  const batches = pipelined(compression.GZIP);
  const ahead = new Array<Buffer>(20).fill(bomb("c"));
  const appends = [...ahead, ...batches.slice(0, 2)].map((batch) => t.start(batch));
  const cut = t.log.truncateTo(1);
  const refused = (await t.settle(Promise.all(appends))).map(({ error }) => error);
  await t.settle(cut);
  assert.deepStrictEqual(new Set(refused), new Set([errorCode.KAFKA_STORAGE_ERROR]));
  const later = await t.append(batches[1] as Buffer);
  assert.strictEqual(later.error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  for (const batch of batches) assert.strictEqual((await t.append(batch)).error, 0);
});

for (const isStillLeader of [true, false]) {
  test(`appends of an ended leader epoch are rejected ${isStillLeader ? "on the same leader" : "after a leader change"}`, async () => {
    for (const codec of codecs) {
      const t = await TestLog.open({ config });
      t.log.assignEpoch(4, 0);
      const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
      const long = buildTestBatch({ values: [text], compression: codec, ...producer });
      const batches = [long, ...pipelined(codec).slice(1)];
      const appends = batches.slice(0, 3).map((batch) => t.start(batch, { leaderEpoch: 4 }));
      if (isStillLeader) t.log.assignEpoch(5, 0);
      else t.log.refuseWaiting();
      const refused = (await t.settle(Promise.all(appends))).map(({ error }) => error);
      assert.deepStrictEqual(refused, new Array(3).fill(errorCode.NOT_LEADER_OR_FOLLOWER));
      assert.strictEqual(t.log.logEndOffset, 0);
      t.log.assignEpoch(6, 0);
      const later = await t.append(batches[1] as Buffer, { leaderEpoch: 6 });
      assert.strictEqual(later.error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
      for (const batch of batches) assert.strictEqual((await t.append(batch, { leaderEpoch: 6 })).error, 0);
      assert.deepStrictEqual(t.log.leaderEpochs, [{ epoch: 6, startOffset: 0 }]);
      await t.settle(t.log.close());
      assert.strictEqual(t.pool.outstanding, 0);
    }
  });
}
