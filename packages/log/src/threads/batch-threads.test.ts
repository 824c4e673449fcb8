/** Appends have the same results whether the event loop or a worker thread validates them. */
import assert from "node:assert";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { createRealWorld, silentLogger, type ThreadPool } from "@samsa/env";
import { errorCode, ProtocolError } from "@samsa/protocol";
import { compress, compression, recordBatch } from "@samsa/protocol/records";
import * as fc from "fast-check";
import type { LogConfig } from "../log-config.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";
import { BatchThreads } from "./batch-threads.ts";

const codecs = [compression.GZIP, compression.SNAPPY, compression.LZ4, compression.ZSTD] as const;
const faults = ["none", "none", "none", "crc", "data", "count", "key", "time", "size"] as const;
const hourMs = 3_600_000;

const anyBatch = fc
  .tuple(fc.constantFrom(compression.NONE, ...codecs), fc.constantFrom(...faults), fc.nat(1000))
  .map(([codec, fault, number]) => {
    const values = [`${number}`, "x".repeat(fault === "size" ? 70_000 : 50)];
    const keys = ["a", fault === "key" ? null : "b"];
    const batch = buildTestBatch({ values, keys, compression: codec, timestamp: fault === "time" ? 2 ** 50 : number });
    if (fault === "data") batch.fill(0xee, batch.length - 9);
    if (fault === "count") recordBatch.setRecordCount(batch, 0, 3);
    recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
    if (fault === "crc") recordBatch.setCrc(batch, 0, 1);
    return batch;
  });

let jobsRun = 0;

/** The simulated threads finish in any order, and some die. */
async function appendAll(batches: readonly Buffer[], config: LogConfig, seed: number, shouldOffload: () => boolean) {
  const t = await TestLog.open({ config, seed });
  const { threads } = t.world;
  const openWorkers: ThreadPool["openWorkers"] = (program, logger) => {
    const handle: typeof program.handle = (input, request) => {
      jobsRun++;
      return program.handle(input, request);
    };
    return Object.assign(threads.openWorkers({ ...program, handle }, logger), { shouldOffload });
  };
  t.world = { ...t.world, threads: { run: threads.run.bind(threads), openWorkers, ping() {}, shares: threads.shares } };
  await t.restart();
  const appends = [];
  for (const [index, batch] of batches.entries()) {
    appends.push(t.start(batch));
    // Each turn of the event loop has its own job.
    if (index % 3 === 2) await t.settle(new Promise<void>((resolve) => t.world.clock.defer(resolve)));
  }
  const results = (await t.settle(Promise.all(appends))).map(({ error, baseOffset, recordErrors }) => ({
    error,
    baseOffset,
    invalid: recordErrors.map(({ batchIndex }) => batchIndex),
  }));
  const values = await t.values();
  await t.restart();
  return { results, values };
}

test("valid and invalid batches get the same errors and offsets with worker threads as without", async () => {
  const errors = new Set<number>();
  const property = fc.property(fc.array(anyBatch, { maxLength: 15, size: "max" }), fc.nat(), async (batches, seed) => {
    const config = {
      ...smallTestLogConfig,
      segmentBytes: 1 << 22,
      cleanupCompact: seed % 2 === 0,
      maxDecompressedMessageBytes: seed % 3 === 0 ? 1000 : 1 << 20,
      messageTimestampAfterMaxMs: hourMs,
    };
    const expected = await appendAll(batches, config, seed, () => false);
    let count = 0;
    assert.deepStrictEqual(await appendAll(batches, config, seed, () => ++count % 5 !== 0), expected);
    for (const { error } of expected.results) errors.add(error);
  });
  await fc.assert(property, { numRuns: 40 });
  assert(jobsRun > 40, `${jobsRun} jobs`);
  const { NONE, CORRUPT_MESSAGE, INVALID_RECORD, INVALID_TIMESTAMP } = errorCode;
  assert.deepStrictEqual(errors, new Set([NONE, CORRUPT_MESSAGE, INVALID_RECORD, INVALID_TIMESTAMP]));
});

test("a small batch of an idle partition stays on the event loop while the threads have a backlog", async () => {
  const threads = new BatchThreads((await TestLog.open()).world);
  threads.workers.shouldOffload = () => true;
  const small = buildTestBatch({ values: ["a"], compression: compression.LZ4 });
  assert(threads.shouldValidate(small, true));
  for (let count = 0; count < 5000; count++) threads.validate(small, () => {});
  assert.deepStrictEqual([threads.shouldValidate(small, true), threads.shouldValidate(small, false)], [false, true]);
});

test("without a spare core, a batch leaves the event loop if its decompression costs more than handing it over", async () => {
  const threads = new BatchThreads((await TestLog.open()).world);
  threads.workers.shouldOffload = (_, coresMin = 2) => coresMin <= 2;
  const offloaded = (value: string) =>
    codecs.filter((codec) => threads.shouldValidate(buildTestBatch({ values: [value], compression: codec }), false));
  const { GZIP, SNAPPY, ZSTD } = compression;
  assert.deepStrictEqual(offloaded(randomBytes(1000).toString("hex")), [GZIP, ZSTD]);
  assert.deepStrictEqual(offloaded(randomBytes(3000).toString("hex")), [GZIP, SNAPPY, ZSTD]);
  assert.deepStrictEqual(offloaded(randomBytes(100_000).toString("hex")), [GZIP, SNAPPY, ZSTD]);
});

test("with one core, a batch goes to a thread only if it would leave the event loop anyway", async () => {
  const threads = new BatchThreads((await TestLog.open()).world);
  threads.workers.shouldOffload = (_, coresMin = 2) => coresMin <= 1;
  const isOffloaded = (bytes: number) =>
    threads.shouldValidate(buildTestBatch({ values: ["a".repeat(bytes)], compression: compression.GZIP }), false);
  assert.deepStrictEqual([isOffloaded(400_000), isOffloaded(600_000)], [false, true]);
});

test("a real thread confirms batches of every codec, and decompresses a large one within its limit", async (context) => {
  const threads = new BatchThreads(createRealWorld({ logger: silentLogger }));
  context.after(() => threads.workers.close());
  const batches = codecs.map((codec) => buildTestBatch({ values: ["a", "b"], compression: codec }));
  const summaries = await Promise.all(batches.map((batch) => new Promise((done) => threads.validate(batch, done))));
  const expected = { largestRecordBytes: 7, minTimestamp: 1000, maxTimestamp: 1001, hasAllKeys: false };
  assert.deepStrictEqual(summaries, [expected, expected, expected, expected]);
  assert.strictEqual(threads.validatedBatches, 4);

  const large = Buffer.alloc(3_000_000, "abc");
  const stored = compress(compression.LZ4, undefined, [large]);
  const decompress = (bytesMax: number): Promise<unknown> =>
    new Promise((done) =>
      threads.decompress(stored, { codec: compression.LZ4, bytesMax }, (error, bytes) => done(error ?? bytes)),
    );
  assert(large.equals((await decompress(large.length)) as Buffer));
  assert((await decompress(large.length - 1)) instanceof ProtocolError);
  assert.strictEqual(threads.workers.threadCount, 1);
});
