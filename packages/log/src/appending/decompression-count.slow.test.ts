/** Each batch is decompressed once, whatever its codec and size. V8's coverage counts the calls of the codecs. */
import assert from "node:assert";
import { Session } from "node:inspector/promises";
import { test } from "node:test";
import { constants, zstdCompressSync } from "node:zlib";
import { errorCode } from "@samsa/protocol";
import { compression, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { tryVisitRecordsSync } from "../batches/large-batch.ts";
import type { LogConfig } from "../log-config.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";
import { validateAppend } from "./append-validation.ts";

const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true });

/** Returns the number since the last call. */
async function takeDecompressions(): Promise<number> {
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const functions = result.find(({ url }) => url.endsWith("/compression/compression.ts"))?.functions ?? [];
  return functions
    .filter(({ functionName }) => ["decompress", "createDecompressionTask"].includes(functionName))
    .reduce((sum, { ranges }) => sum + ranges[0]!.count, 0);
}

/** As from Java's producer. */
function zstdWithoutSize(values: string[]): Buffer {
  const plain = buildTestBatch({ values });
  const params = { [constants.ZSTD_c_contentSizeFlag]: 0 };
  const frame = zstdCompressSync(plain.subarray(recordBatchHeaderBytes), { params });
  const batch = Buffer.concat([plain.subarray(0, recordBatchHeaderBytes), frame]);
  recordBatch.setSizeInBytes(batch, 0, batch.length);
  recordBatch.setCompression(batch, 0, compression.ZSTD);
  recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  return batch;
}

function batchesOf(kib: number): [string, Buffer][] {
  const values = Array.from({ length: kib }, (_, index) => `line ${index}`.padEnd(1015, " of a log"));
  const named = (["GZIP", "SNAPPY", "LZ4", "ZSTD"] as const).map((name): [string, Buffer] => [
    `${kib} KiB of ${name}`,
    buildTestBatch({ values, compression: compression[name] }),
  ]);
  return [...named, [`${kib} KiB of ZSTD without a size`, zstdWithoutSize(values)]];
}

const small = [2, 63, 65, 127, 129].flatMap(batchesOf);
const all = [...small, ...[513, 2040, 2056, 4100, 14_400].flatMap(batchesOf)];

async function assertOnceEach(
  batches: readonly [string, Buffer][],
  { isBusy = false, error = 0, ...config }: Partial<LogConfig> & { isBusy?: boolean; error?: number },
): Promise<void> {
  const limits = { segmentBytes: 1 << 28, maxMessageBytes: 1 << 24 };
  const t = await TestLog.open({ config: { ...smallTestLogConfig, ...limits, ...config } });
  const { threads } = t.world;
  const openWorkers = threads.openWorkers.bind(threads);
  threads.openWorkers = (program, logger) =>
    Object.assign(openWorkers(program, logger), { shouldOffload: () => isBusy });
  await t.restart();
  const others: string[] = [];
  for (const [name, batch] of batches) {
    assert.strictEqual((await t.append(Buffer.from(batch))).error, error, name);
    const count = await takeDecompressions();
    if (count !== 1) others.push(`${name}: ${count}`);
  }
  assert.deepStrictEqual(others, []);
}

test("a quiet node decompresses an appended batch once", () => assertOnceEach(all, {}));

test("a busy node decompresses an appended batch once", () => assertOnceEach(all, { isBusy: true }));

test("a batch that gets the topic's codec is decompressed once", () =>
  assertOnceEach(small, { isBusy: true, compressionType: "uncompressed" }));

test("a batch that is larger than the topic's limit for one record is decompressed once", () =>
  assertOnceEach(small, { isBusy: true, maxDecompressedMessageBytes: 1500 }));

test("a quiet node decompresses a batch once to name its records without keys", () =>
  assertOnceEach(small, { cleanupCompact: true, error: errorCode.INVALID_RECORD }));

test("a stored batch is either visited at once, or left to other threads without an attempt", async () => {
  for (const [name, batch] of all) {
    const isVisited = tryVisitRecordsSync(batch, 0, () => {});
    assert.strictEqual(await takeDecompressions(), isVisited ? 1 : 0, name);
    if (recordBatch.recordCount(batch, 0) > 4096) assert(!isVisited, name);
  }
});

test("a small batch gets the topic's codec in one step, although its frame allows a whole block", () => {
  const { valid } = validateAppend(zstdWithoutSize(["a line".repeat(100)]), {
    topic: "logs",
    partition: 0,
    config: { ...smallTestLogConfig, compressionType: "lz4" },
    origin: "client",
    leaderEpoch: 0,
    baseOffset: 0,
    nowMs: 1000,
    turns: { spend() {} },
  });
  assert.strictEqual(valid, true);
});
