/**
 * Validation in steps has the same result as validation at once; invalid sizes are rejected; memory is released.
 */

import assert from "node:assert";
import { test } from "node:test";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { createBufferPool, silentLogger, type ThreadPool } from "@samsa/env";
import { ThreadShares } from "@samsa/env/thread-shares";
import { errorCode } from "@samsa/protocol";
import { buildRecordBatch, compression, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { MemoryBudgetPause, ThreadPoolPause } from "../batches/large-batch.ts";
import { defaultLogConfig, type LogConfig } from "../log-config.ts";
import { buildTestBatch, createFrozenClock } from "../test-log.ts";
import { BatchThreads } from "../threads/batch-threads.ts";
import {
  type AppendValidationContext,
  type InvalidBatch,
  type ValidBatch,
  validateAppend,
} from "./append-validation.ts";
import { LargeBatchValidation } from "./large-batch-validation.ts";

const nowMs = 1_700_000_000_000;
const pool = createBufferPool({ bytesMax: 16 * 1024 * 1024, poison: true });

function context(config: Partial<LogConfig> = {}): AppendValidationContext {
  const whole = { ...defaultLogConfig, maxMessageBytes: 1 << 27, ...config };
  const turns = { spend: () => {} };
  return { topic: "t", partition: 0, config: whole, origin: "client", leaderEpoch: 5, baseOffset: 100, nowMs, turns };
}

interface Ran {
  readonly outcome: ValidBatch | InvalidBatch;
  readonly pauses: number;
  readonly reservedBytesMax: number;
}

/** At which pause the work is cancelled, and whether the pause was already over. */
interface End {
  readonly atPause: number;
  readonly hasCome: boolean;
}

const refused: InvalidBatch = { valid: false, error: -1, errorMessage: null, recordErrors: [] };

const threads: ThreadPool = {
  shares: new ThreadShares(4),
  ping() {},
  run(work, done) {
    try {
      done(undefined, work.now());
    } catch (error) {
      done(error as Error, undefined);
    }
  },
  openWorkers: (program) => ({
    threadsMax: 1,
    threadCount: 1,
    busyMs: 0,
    hasBacklog: false,
    shouldOffload: () => false,
    run: (inputs, request, done) => done(program.handle(Buffer.concat(inputs), request)),
    close() {},
  }),
};
const immediateThreads = {
  threads,
  batchThreads: new BatchThreads({ clock: createFrozenClock().clock, threads, logger: silentLogger }),
};

/** Runs all steps without delays. */
function runSteps(framed: Buffer, validation: AppendValidationContext, end?: End): Ran {
  let reservedBytes = 0;
  let reservedBytesMax = 0;
  const run = new LargeBatchValidation(framed, {
    takeMemory: (sizeInBytes) => pool.take(sizeInBytes),
    releaseReserved: (bytes) => (reservedBytes -= bytes),
    context: () => validation,
  }).run();
  let pauses = 0;
  let step = run.next();
  while (step.done !== true) {
    const isEnd = pauses++ === end?.atPause;
    const pause = step.value;
    if (isEnd && end?.hasCome !== true) {
      step = run.return(refused);
      break;
    }
    if (pause instanceof MemoryBudgetPause) {
      pause.isGranted = true;
      reservedBytes += pause.bytes;
      reservedBytesMax = Math.max(reservedBytesMax, reservedBytes);
    } else if (pause instanceof ThreadPoolPause) {
      pause.start(immediateThreads, (error, result) => Object.assign(pause, { error, result }));
    }
    step = isEnd ? run.return(refused) : run.next();
  }
  assert.strictEqual(pool.outstanding, 0);
  assert(step.done);
  assert.strictEqual(reservedBytes, 0);
  return { outcome: step.value, pauses, reservedBytesMax };
}

function seal(b: Buffer): Buffer {
  recordBatch.setSizeInBytes(b, 0, b.length);
  recordBatch.setCrc(b, 0, recordBatch.computeCrc(b, 0));
  return b;
}

/** Returns a batch with one record, whose compressed form is `stored`. */
function batchAround(codec: 1 | 2 | 3 | 4, stored: Buffer): Buffer {
  const empty = buildRecordBatch({ records: [{ timestamp: nowMs, key: null, value: null }], compression: codec });
  return seal(Buffer.concat([empty.subarray(0, recordBatchHeaderBytes), stored]));
}

const codecs = [compression.GZIP, compression.SNAPPY, compression.LZ4, compression.ZSTD] as const;
const types = ["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"] as const;
const anyConfig = fc.record({
  compressionType: fc.constantFrom(...types),
  cleanupCompact: fc.boolean(),
  messageTimestampType: fc.constantFrom("CreateTime" as const, "LogAppendTime" as const),
  messageTimestampAfterMaxMs: fc.constantFrom(0, 5, Number.POSITIVE_INFINITY),
});
const anyBatch = fc
  .record({
    values: fc.array(fc.string({ maxLength: 30, size: "max" }), { minLength: 1, maxLength: 60, size: "max" }),
    keyless: fc.boolean(),
    codec: fc.constantFrom(compression.NONE, ...codecs),
    timestamp: fc.integer({ min: nowMs - 100, max: nowMs + 20 }),
    appendTime: fc.boolean(),
  })
  .map(({ values, keyless, codec, timestamp, appendTime }) =>
    buildTestBatch({
      values,
      keys: values.map((_, index) => (keyless && index % 3 === 1 ? null : "k")),
      compression: codec,
      timestamp,
      timestampType: appendTime ? 1 : 0,
    }),
  );

test("incremental batch validation gives the same result as validation in one call, for valid and corrupt batches", async () => {
  const property = fc.property(
    anyBatch,
    anyConfig,
    fc.nat(3),
    fc.nat(),
    fc.nat(255),
    (batch, config, kind, at, byte) => {
      const damaged = Buffer.from(batch);
      if (kind > 1) damaged[recordBatchHeaderBytes + (at % (batch.length - recordBatchHeaderBytes))] = byte;
      seal(damaged);
      const short = validateAppend(Buffer.from(damaged), context(config));
      if (short.valid === undefined) return;
      const { outcome } = runSteps(damaged, context(config));
      assert.deepStrictEqual(outcome, short);
    },
  );
  await fc.assert(property, { numRuns: 1000 });
});

test("append validation accepts large batches of every codec, and yields to the event loop meanwhile", () => {
  const values = Array.from({ length: 30_000 }, (_, index) => `{"number":${index},"text":"${(index * 7919) % 9973}"}`);
  for (const codec of [compression.NONE, ...codecs]) {
    for (const compressionType of types) {
      const batch = buildTestBatch({ values, compression: codec, timestamp: nowMs });
      const { outcome, pauses, reservedBytesMax } = runSteps(batch, context({ compressionType }));
      assert(outcome.valid, `${codec} to ${compressionType}`);
      assert.strictEqual(outcome.lastOffset, 100 + values.length - 1);
      assert(recordBatch.isCrcValid(outcome.bytes, 0));
      assert(validateAppend(batchCopy(outcome.bytes), context()).valid !== false);
      assert(pauses >= 4, `${pauses} pauses`);
      const isIdle =
        codec === compression.NONE && (compressionType === "producer" || compressionType === "uncompressed");
      assert(isIdle ? reservedBytesMax === 0 : reservedBytesMax > 1_000_000, `reserved ${reservedBytesMax} bytes`);
    }
  }
});

/** Returns a copy of the batch as a client would send it. */
function batchCopy(b: Buffer): Buffer {
  const copy = Buffer.from(b);
  recordBatch.setBaseOffset(copy, 0, 0);
  return copy;
}

test("a batch that decompresses beyond the limit is rejected, whatever size it declares", () => {
  const zeros = Buffer.alloc(16 * 1024 * 1024);
  const five = (bytes: Buffer) => Buffer.concat(new Array<Buffer>(5).fill(bytes));
  const lz4 = buildTestBatch({
    values: ["x".repeat(65 * 1024 * 1024)],
    compression: compression.LZ4,
    timestamp: nowMs,
  });
  const bombs = [
    batchAround(compression.GZIP, five(gzipSync(zeros))),
    batchAround(compression.ZSTD, five(zstdCompressSync(zeros))),
    buildTestBatch({ values: ["x".repeat(65 * 1024 * 1024)], compression: compression.SNAPPY, timestamp: nowMs }),
    lz4,
  ];
  for (const bomb of bombs) {
    const { outcome, reservedBytesMax } = runSteps(bomb, context());
    assert(outcome.valid === false);
    assert.strictEqual(outcome.error, errorCode.INVALID_RECORD);
    assert(reservedBytesMax <= 64 * 1024 * 1024);
  }
});

test("a batch of concatenated gzip members is accepted although the last trailer declares a small size", () => {
  const values = Array.from({ length: 3000 }, (_, index) => `value ${index}`);
  const plain = buildTestBatch({ values, timestamp: nowMs });
  const records = plain.subarray(recordBatchHeaderBytes);
  const stored = Buffer.concat([gzipSync(records.subarray(0, -10)), gzipSync(records.subarray(-10))]);
  const batch = seal(Buffer.concat([plain.subarray(0, recordBatchHeaderBytes), stored]));
  recordBatch.setAttributes(batch, 0, compression.GZIP);
  const { outcome, reservedBytesMax } = runSteps(seal(batch), context());
  assert(outcome.valid);
  assert.strictEqual(reservedBytesMax, 64 * 1024 * 1024);
});

test("a large batch's validation that is aborted between any two steps releases all its memory", () => {
  const values = Array.from({ length: 20_000 }, (_, index) => `value ${index}`);
  for (const codec of codecs) {
    for (let index = 0; index < 24; index++) {
      const end = { atPause: index >> 1, hasCome: index % 2 === 1 };
      const batch = buildTestBatch({ values, compression: codec, timestamp: nowMs });
      runSteps(batch, context({ compressionType: "snappy" }), end);
    }
  }
});

test("validating a record with 100,000 headers yields to the event loop repeatedly", () => {
  const headers = Array.from({ length: 100_000 }, () => ({ key: "", value: null }));
  const records = [{ timestamp: nowMs, key: null, value: null, headers }];
  const { outcome, pauses } = runSteps(buildRecordBatch({ records, compression: compression.LZ4 }), context());
  assert(outcome.valid);
  assert(pauses > 12, `${pauses} pauses`);
});
