/**
 * Decompressing in the thread pool has the same result as at once, for valid and corrupt data; and streams
 * state their size.
 */
import assert from "node:assert";
import { test } from "node:test";
import { createZstdCompress, gzipSync, zstdCompressSync } from "node:zlib";
import * as fc from "fast-check";
import { ProtocolError } from "../protocol-error.ts";
import {
  buildRecordBatch,
  compress,
  compression,
  DecompressedSizeError,
  decompress,
  IncrementalRecordValidator,
  recordBatch,
  recordBatchHeaderBytes,
  validateRecords,
} from "../records/index.ts";
import { arbitraryRecords, testCompressionCodecs } from "../records/testing.ts";
import { createCompressionTask, createDecompressionTask, declaredDecompressedBytes } from "./compression.ts";
import * as browser from "./compression-browser.ts";
import * as native from "./compression-native.ts";
import type { CompressionTask } from "./compression-task.ts";
import { zstdContentBytesMax } from "./zstd-frame.ts";

const bytesMax = 400_000;
const anyBytes = fc.oneof(
  fc.uint8Array({ maxLength: 3000, size: "max" }).map((bytes) => Buffer.from(bytes)),
  fc
    .tuple(fc.uint8Array({ minLength: 1, maxLength: 20, size: "max" }), fc.nat(300_000))
    .map(([unit, length]) => Buffer.alloc(length, unit)),
);
const anyDamage = fc.record({ at: fc.nat(), bits: fc.nat(255), cut: fc.nat(20), isDamaged: fc.boolean() });

function damaged(
  bytes: Buffer,
  { at, bits, cut, isDamaged }: { at: number; bits: number; cut: number; isDamaged: boolean },
): Buffer {
  if (!isDamaged) return bytes;
  const copy = Buffer.from(bytes.subarray(0, bytes.length - cut));
  if (copy.length > 0) copy[at % copy.length] = (copy[at % copy.length] as number) ^ bits;
  return copy;
}

function outcomeOf(call: () => Buffer): Buffer | string {
  try {
    return call();
  } catch (error) {
    assert(error instanceof ProtocolError, String(error));
    return error.message;
  }
}

function elsewhere(work: CompressionTask<Buffer>): Promise<Buffer | string> {
  return new Promise((resolve) => {
    let isNow = true;
    work.start((error, result) => {
      assert(!isNow, "never synchronously");
      assert(error === undefined || error instanceof ProtocolError);
      resolve(error?.message ?? (result as Buffer));
    });
    isNow = false;
  });
}

for (const [name, codec] of testCompressionCodecs) {
  if (codec !== compression.GZIP && codec !== compression.ZSTD) continue;
  test(`${name} decompression gives the same bytes in one call and on the thread pool`, async () => {
    const property = fc.property(anyBytes, anyDamage, async (bytes, damage) => {
      const stored = damaged(compress(codec, undefined, [bytes]), damage);
      const atOnce = outcomeOf(() => decompress(codec, stored, { bytesMax }));
      assert.deepStrictEqual(await elsewhere(createDecompressionTask(codec, stored, bytesMax)), atOnce);
      assert.deepStrictEqual(
        outcomeOf(() => createDecompressionTask(codec, stored, bytesMax).now()),
        atOnce,
      );
    });
    await fc.assert(property, { numRuns: 300 });
  });
}

for (const [name, codec] of testCompressionCodecs) {
  if (codec === compression.NONE) continue;
  test(`${name} compression gives the same result in one call, in steps and on the thread pool`, async () => {
    const property = fc.property(anyBytes, async (bytes) => {
      const work = createCompressionTask(codec, undefined, bytes);
      let compressed: Buffer | string | undefined;
      if ("start" in work) compressed = await elsewhere(work);
      else while (compressed === undefined) compressed = work.step(70_000);
      assert.deepStrictEqual(compressed, compress(codec, undefined, [bytes]));
    });
    await fc.assert(property, { numRuns: 40 });
  });
}

test("the browser codecs' thread pool tasks give the same results as their synchronous functions", async () => {
  const bytes = Buffer.alloc(1000, "abc");
  assert(bytes.equals((await elsewhere(browser.gunzipTask(native.gzip(bytes, 6), 1000))) as Buffer));
  assert.strictEqual(typeof (await elsewhere(browser.gunzipTask(native.gzip(bytes, 6), 999))), "string");
  assert(bytes.equals((await elsewhere(browser.zstdDecompressTask(browser.zstdCompress(bytes, 3), 1000))) as Buffer));
  for (const [work, now] of [
    [browser.gzipTask(bytes, 6), browser.gzip(bytes, 6)],
    [browser.zstdCompressTask(bytes, 3), browser.zstdCompress(bytes, 3)],
    [browser.lz4CompressTask(bytes), browser.lz4CompressFrame(bytes)],
  ] as const) {
    assert.deepStrictEqual(await elsewhere(work), now);
  }
});

test("releaseDecompressed frees a large buffer, and leaves a small buffer with shared memory intact", () => {
  const large = native.gunzipTask(gzipSync(Buffer.alloc(1 << 20, "x")), 1 << 20, 1 << 20).now();
  native.releaseDecompressed(large);
  assert.strictEqual(large.length, 0);
  const small = native.gunzipTask(gzipSync(Buffer.alloc(100, "x")), 100, 100).now();
  native.releaseDecompressed(small);
  assert.strictEqual(small.toString(), "x".repeat(100));
});

test("zstd output never exceeds the bound computed from its headers, with and without a content size", async () => {
  const streamed = (bytes: Buffer): Promise<Buffer> =>
    new Promise((resolve, reject) => {
      const parts: Buffer[] = [];
      const stream = createZstdCompress();
      stream.on("data", (part: Buffer) => parts.push(part));
      stream.on("end", () => resolve(Buffer.concat(parts)));
      stream.on("error", reject);
      stream.write(bytes.subarray(0, bytes.length >> 1));
      stream.end(bytes.subarray(bytes.length >> 1));
    });
  const property = fc.property(anyBytes, async (bytes) => {
    const sized = zstdCompressSync(bytes, { pledgedSrcSize: bytes.length });
    assert.strictEqual(zstdContentBytesMax(sized), bytes.length);
    const unsized = await streamed(bytes);
    const claimed = zstdContentBytesMax(unsized) ?? -1;
    assert(claimed >= bytes.length && claimed <= bytes.length + 2 * 128 * 1024, `${claimed} for ${bytes.length}`);
    assert.strictEqual(zstdContentBytesMax(Buffer.concat([sized, unsized])), bytes.length + claimed);
    assert.strictEqual(zstdContentBytesMax(sized.subarray(0, -1)), undefined);
  });
  await fc.assert(property, { numRuns: 60 });
  const skippable = Buffer.from("502a4d1803000000aabbcc", "hex");
  assert.strictEqual(zstdContentBytesMax(Buffer.concat([skippable, zstdCompressSync(Buffer.alloc(0))])), 0);
});

test("the size estimate for zstd data gives up and returns Infinity at 100,000 blocks or frames", () => {
  const header = Buffer.from("28b52ffd0000", "hex");
  const lastBlock = Buffer.from("010000", "hex");
  const blocks = (count: number): Buffer => Buffer.concat([header, Buffer.alloc(3 * count), lastBlock]);
  assert.strictEqual(zstdContentBytesMax(blocks(1000)), 0);
  assert.strictEqual(zstdContentBytesMax(blocks(100_000)), Number.POSITIVE_INFINITY);
  const frames = (frame: Buffer, count: number): Buffer => Buffer.concat(new Array<Buffer>(count).fill(frame));
  const skippable = Buffer.from("502a4d1800000000", "hex");
  for (const frame of [skippable, Buffer.concat([header, lastBlock])]) {
    assert.strictEqual(zstdContentBytesMax(frames(frame, 1000)), 0);
    assert.strictEqual(zstdContentBytesMax(frames(frame, 100_000)), Number.POSITIVE_INFINITY);
  }
});

test("an impossibly large decompressed size in a gzip trailer is ignored", () => {
  const stored = gzipSync(Buffer.alloc(5000));
  assert.strictEqual(declaredDecompressedBytes(compression.GZIP, stored), 5000);
  stored.writeUInt32LE(0xffffffff, stored.length - 4);
  assert.strictEqual(declaredDecompressedBytes(compression.GZIP, stored), undefined);
  assert.strictEqual(declaredDecompressedBytes(compression.GZIP, Buffer.alloc(10)), undefined);
});

test("every compression codec distinguishes output over the size limit from malformed data", async () => {
  const bytes = Buffer.alloc(100_000, "abc");
  for (const [name, codec] of testCompressionCodecs) {
    if (codec === compression.NONE) continue;
    const stored = compress(codec, undefined, [bytes]);
    assert.throws(() => decompress(codec, stored, { bytesMax: 99_999 }), DecompressedSizeError, name);
    if (codec === compression.LZ4 || codec === compression.SNAPPY) continue;
    const error = await new Promise((resolve) =>
      createDecompressionTask(codec as 1 | 4, stored, 99_999).start(resolve),
    );
    assert(error instanceof DecompressedSizeError, name);
  }
});

test("validating records in steps gives the same result as in one call", async () => {
  const property = fc.property(
    arbitraryRecords,
    anyDamage,
    fc.integer({ min: 1, max: 5 }),
    fc.boolean(),
    (records, damage, recordsMax, requireKeys) => {
      const whole = buildRecordBatch({ records });
      const body = damaged(whole.subarray(recordBatchHeaderBytes), damage);
      const b = Buffer.concat([whole.subarray(0, recordBatchHeaderBytes), body]);
      recordBatch.setSizeInBytes(b, 0, b.length);
      const atOnce = { ...validateRecords(b, 0, { decompressedBytesMax: bytesMax, requireKeys }) };
      const walker = new IncrementalRecordValidator();
      walker.begin(b, 0, b, recordBatchHeaderBytes, b.length, requireKeys);
      let steps = 1;
      while (!walker.step(recordsMax)) steps++;
      if (atOnce.ok) {
        assert.deepStrictEqual({ ...walker.result }, atOnce);
        assert(steps >= Math.floor(records.length / recordsMax));
      } else {
        const { error, message, firstBadIndex } = walker.result;
        assert.deepStrictEqual([error, message, firstBadIndex], [atOnce.error, atOnce.message, atOnce.firstBadIndex]);
      }
    },
  );
  await fc.assert(property, { numRuns: 1000 });
});

test("the declared size of lz4 is an upper limit, and that of snappy is exact", async () => {
  const property = fc.property(anyBytes, (bytes) => {
    const declared = (codec: 2 | 3) => declaredDecompressedBytes(codec, compress(codec, undefined, [bytes]));
    assert(declared(compression.LZ4)! >= bytes.length);
    assert.strictEqual(declared(compression.SNAPPY), bytes.length);
    assert.strictEqual(declaredDecompressedBytes(compression.SNAPPY, native.snappyCompressBlock(bytes)), bytes.length);
  });
  await fc.assert(property, { numRuns: 200 });
});
