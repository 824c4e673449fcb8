/**
 * Each codec: compression and decompression, invalid data, everything that Kafka's readers accept, decompression bombs,
 * and the compatibility of the native and the browser implementation.
 */
import assert from "node:assert";
import { test } from "node:test";
import { constants, gzipSync, zstdCompressSync } from "node:zlib";
import * as fc from "fast-check";
import lz4 from "lz4-napi";
import snappy from "snappy";
import { ProtocolError } from "../protocol-error.ts";
import { compression } from "../records/record-batch.ts";
import { testCompressionCodecs } from "../records/testing.ts";
import { compress, decompress } from "./compression.ts";
import * as browser from "./compression-browser.ts";
import * as native from "./compression-native.ts";
import { compressFramedSnappy } from "./snappy-framing.ts";
import { loadWorkspace } from "./workspace.ts";

const mebibyte = 1024 * 1024;
const text = Buffer.from(Array.from({ length: 30_000 }, (_, index) => `record ${index % 777} `).join(""));
const bytesMax = text.length;
/** Random and repetitive data, large enough for several blocks. */
const anyBytes = fc.oneof(
  fc.uint8Array({ maxLength: 2000, size: "max" }).map((bytes) => Buffer.from(bytes)),
  fc
    .tuple(fc.uint8Array({ minLength: 1, maxLength: 20, size: "max" }), fc.nat(200_000))
    .map(([unit, length]) => Buffer.alloc(length, unit)),
);

function xxHash32(bytes: Buffer, start: number, end: number): number {
  return loadWorkspace(bytes, 0).kernels.xxHash32(start, end) >>> 0;
}

function refused(call: () => unknown): void {
  assert.throws(call, ProtocolError);
}

for (const [name, codec] of testCompressionCodecs) {
  test(`the ${name} codec round-trips any bytes, up to exactly the size limit`, async () => {
    const property = fc.property(anyBytes, (bytes) => {
      const compressed = compress(codec, undefined, [bytes.subarray(0, 10), bytes.subarray(10)]);
      assert(decompress(codec, compressed, { bytesMax: bytes.length }).equals(bytes));
      if (bytes.length > 0) refused(() => decompress(codec, compressed, { bytesMax: bytes.length - 1 }));
    });
    await fc.assert(property, { numRuns: 60 });
  });

  test(`truncated ${name} data is rejected`, () => {
    if (codec === compression.NONE) return;
    const compressed = compress(codec, undefined, [text]);
    for (const length of [0, 1, 5, 20, compressed.length >> 1, compressed.length - 1]) {
      refused(() => decompress(codec, compressed.subarray(0, length), { bytesMax }));
    }
  });
}

test("compression levels are passed to gzip and zstd", () => {
  const sizeAt = (codec: 1 | 4, level: number) => {
    const compressed = compress(codec, level, [text]);
    assert(decompress(codec, compressed, { bytesMax }).equals(text));
    return compressed.length;
  };
  assert(sizeAt(compression.GZIP, 9) < sizeAt(compression.GZIP, 1));
  assert.strictEqual(sizeAt(compression.GZIP, -1), sizeAt(compression.GZIP, 6));
  assert(sizeAt(compression.ZSTD, 22) < sizeAt(compression.ZSTD, 1));
  assert(sizeAt(compression.ZSTD, 1) < sizeAt(compression.ZSTD, -131072));
});

/** Streams that decompress to 1 GiB, or claim to. */
function bombs(): [string, 1 | 2 | 3 | 4, Buffer][] {
  const zeros = Buffer.alloc(16 * mebibyte);
  const times64 = (bytes: Buffer) => Buffer.concat(new Array<Buffer>(64).fill(bytes));
  const lz4Block = lz4.compressFrameSync(zeros);
  const snappyBlock = snappy.compressSync(zeros);
  const claim = Buffer.from(snappyBlock.subarray(0, 100));
  claim.set([0xff, 0xff, 0xff, 0xff, 0x0f]);
  return [
    ["gzip members", compression.GZIP, times64(gzipSync(zeros))],
    ["zstd frames", compression.ZSTD, times64(zstdCompressSync(zeros))],
    ["one zstd frame", compression.ZSTD, zstdCompressSync(zeros)],
    ["snappy blocks", compression.SNAPPY, compressFramedSnappy(zeros, native.snappyCompressBlock)],
    ["one snappy block", compression.SNAPPY, snappyBlock],
    ["a snappy block that lies", compression.SNAPPY, claim],
    // Repeats the frame's blocks 64 times between its header and its end mark.
    [
      "lz4 blocks",
      compression.LZ4,
      Buffer.concat([lz4Block.subarray(0, 7), times64(lz4Block.subarray(7, -4)), Buffer.alloc(4)]),
    ],
  ];
}

test("decompression bombs are rejected before memory is allocated for them", () => {
  for (const [name, codec, bomb] of bombs()) {
    const peakKiB = process.resourceUsage().maxRSS;
    refused(() => decompress(codec, bomb, { bytesMax: mebibyte }));
    const grownKiB = process.resourceUsage().maxRSS - peakKiB;
    assert(grownKiB < 32 * 1024, `${name}: ${grownKiB} KiB`);
  }
});

test("concatenated compressed streams are read as one, as in Java", () => {
  const [a, b] = [text.subarray(0, 100_000), text.subarray(100_000)];
  const joined = (...parts: Buffer[]) => Buffer.concat(parts);
  const skippable = Buffer.from("502a4d1804000000aabbccdd", "hex");
  const frame = (bytes: Buffer) => compressFramedSnappy(bytes, native.snappyCompressBlock);
  assert(decompress(compression.GZIP, joined(gzipSync(a), gzipSync(b)), { bytesMax }).equals(text));
  const frames = joined(skippable, zstdCompressSync(a), skippable, zstdCompressSync(b));
  assert(decompress(compression.ZSTD, frames, { bytesMax }).equals(text));
  assert(decompress(compression.SNAPPY, joined(frame(a), frame(b)), { bytesMax }).equals(text));
});

test("trailing garbage after the last zstd frame is rejected", () => {
  refused(() =>
    decompress(compression.ZSTD, Buffer.concat([zstdCompressSync(text), Buffer.from("more")]), { bytesMax }),
  );
});

test("unframed snappy, as librdkafka writes it, is decompressed", () => {
  assert(decompress(compression.SNAPPY, snappy.compressSync(text), { bytesMax }).equals(text));
});

test("snappy blocks with invalid lengths are rejected", () => {
  const framed = compress(compression.SNAPPY, undefined, [text]);
  for (const size of [-1, 2 ** 31 - 1, 0]) {
    const broken = Buffer.from(framed);
    broken.writeInt32BE(size, 16);
    refused(() => decompress(compression.SNAPPY, broken, { bytesMax }));
  }
  const cutHeader = Buffer.concat([framed, framed.subarray(0, 12)]);
  refused(() => decompress(compression.SNAPPY, cutHeader, { bytesMax }));
});

test("lz4 frames with any valid flags are read, and linked blocks are rejected as in Kafka", () => {
  for (const options of [
    { blockChecksums: true },
    { contentChecksum: true },
    { blockChecksums: true, contentChecksum: true },
  ]) {
    const frame = lz4.compressFrameSync(text, options);
    assert(decompress(compression.LZ4, frame, { bytesMax }).equals(text));
  }
  const frame = lz4.compressFrameSync(text);
  const withSize = withFlags(frame, 0x68, Buffer.from(BigUint64Array.of(BigInt(text.length)).buffer));
  assert(decompress(compression.LZ4, withSize, { bytesMax }).equals(text));
  for (const flags of [0x40, 0x61, 0x62, 0xa0, 0x20]) {
    refused(() => decompress(compression.LZ4, withFlags(frame, flags), { bytesMax }));
  }
});

/** Returns the frame with other flags and fields in its header, and a correct checksum. */
function withFlags(frame: Buffer, flags: number, fields = Buffer.alloc(0)): Buffer {
  const header = Buffer.concat([frame.subarray(0, 6), fields, Buffer.alloc(1)]);
  header[4] = flags;
  header[header.length - 1] = (xxHash32(header, 4, header.length - 1) >>> 8) & 255;
  return Buffer.concat([header, frame.subarray(7)]);
}

test("a wrong lz4 header checksum is ignored only for message format v0", () => {
  const frame = Buffer.from(lz4.compressFrameSync(text));
  frame.writeUInt8(frame.readUInt8(6) ^ 1, 6);
  refused(() => decompress(compression.LZ4, frame, { bytesMax }));
  assert(decompress(compression.LZ4, frame, { bytesMax, ignoreLz4HeaderChecksum: true }).equals(text));
});

test("bytes after an lz4 frame are ignored, as in Kafka", () => {
  const frame = lz4.compressFrameSync(text);
  assert(decompress(compression.LZ4, Buffer.concat([frame, Buffer.from("more")]), { bytesMax }).equals(text));
});

test("a small lz4 frame that declares a large block size is decompressed within a tight size limit", () => {
  const small = Buffer.alloc(5000, "ab");
  const frame = Buffer.from(lz4.compressFrameSync(small));
  const largeBlocks = withFlags(Buffer.concat([frame.subarray(0, 5), Buffer.from([0x70]), frame.subarray(6)]), 0x60);
  assert(decompress(compression.LZ4, largeBlocks, { bytesMax: small.length }).equals(small));
});

test("a batch that is larger than the reused memory is decompressed by every codec", () => {
  const large = Buffer.alloc(17 * mebibyte, "abcde");
  for (const [name, codec] of testCompressionCodecs)
    assert(decompress(codec, compress(codec, 1, [large]), { bytesMax: large.length }).equals(large), name);
});

test("a result that is not borrowed is unchanged by later batches", () => {
  for (const [name, codec] of testCompressionCodecs) {
    const results = ["first", "other"].map((word) =>
      decompress(codec, compress(codec, 1, [Buffer.from(word)]), { bytesMax }),
    );
    assert.deepStrictEqual(results.map(String), ["first", "other"], name);
  }
});

test("borrowed results of every codec are in reused memory", () => {
  for (const [name, codec] of testCompressionCodecs) {
    const stored = compress(codec, 1, [text]);
    const memory = () => decompress(codec, stored, { bytesMax, borrow: true }).buffer;
    assert(Object.is(memory(), memory()), name);
  }
});

test("XXH32 gives the known hashes for the empty input and for a reference input", () => {
  assert.strictEqual(xxHash32(Buffer.alloc(0), 0, 0), 0x02cc5d05);
  const known = Buffer.from("Nobody inspects the spammish repetition");
  assert.strictEqual(xxHash32(known, 0, known.length), 0xe2293b2f);
});

test("the native and browser compression codecs read each other's output", async () => {
  const property = fc.property(anyBytes, (bytes) => {
    const limit = bytes.length;
    for (const level of [1, 6, 9]) assert(browser.gunzip(native.gzip(bytes, level), limit).equals(bytes));
    assert(native.gunzip(browser.gzip(bytes, 6), limit).equals(bytes));
    assert(
      browser.gunzip(Buffer.concat([browser.gzip(bytes, 6), native.gzip(bytes, 6)]), limit * 2).length === limit * 2,
    );
    assert(native.zstdDecompress(browser.zstdCompress(bytes, 3), limit).equals(bytes));
    assert(browser.zstdDecompress(browser.zstdCompress(bytes, 3), limit).equals(bytes));
    assert(lz4.decompressFrameSync(browser.lz4CompressFrame(bytes)).equals(bytes));
    for (const frame of [native.lz4CompressFrame(bytes), browser.lz4CompressFrame(bytes)]) {
      assert(decompress(compression.LZ4, frame, { bytesMax: limit }).equals(bytes));
    }
    assert.deepStrictEqual(snappy.uncompressSync(browser.snappyCompressBlock(bytes)), bytes);
    for (const compressBlock of [native.snappyCompressBlock, browser.snappyCompressBlock]) {
      assert(decompress(compression.SNAPPY, compressBlock(bytes), { bytesMax: limit }).equals(bytes));
      assert(
        decompress(compression.SNAPPY, compressFramedSnappy(bytes, compressBlock), { bytesMax: limit }).equals(bytes),
      );
    }
    if (limit === 0) return;
    refused(() => browser.gunzip(native.gzip(bytes, 6), limit - 1));
    refused(() => browser.zstdDecompress(browser.zstdCompress(bytes, 3), limit - 1));
  });
  await fc.assert(property, { numRuns: 60 });
});

test("the browser zstd decoder reads native output of all levels and header types", async () => {
  const skippable = Buffer.from("502a4d1804000000aabbccdd", "hex");
  const stored = browser.zstdCompress(text, 3);
  assert(browser.zstdDecompress(Buffer.concat([skippable, stored, skippable]), bytesMax).equals(text));
  const { ZSTD_c_checksumFlag: checksum, ZSTD_c_compressionLevel: level, ZSTD_c_contentSizeFlag: size } = constants;
  const property = fc.property(
    anyBytes,
    fc.integer({ min: -5, max: 19 }),
    fc.nat(1),
    fc.nat(1),
    (bytes, ...options) => {
      const params = { [level]: options[0], [checksum]: options[1], [size]: options[2] };
      const frames = [zstdCompressSync(bytes, { params }), zstdCompressSync(text, { params })];
      const whole = Buffer.concat([bytes, text]);
      assert(browser.zstdDecompress(Buffer.concat(frames), whole.length).equals(whole));
      refused(() => browser.zstdDecompress(Buffer.concat(frames), whole.length - 1));
    },
  );
  await fc.assert(property, { numRuns: 100 });
});

test("the browser zstd decoder allocates no more than the blocks can contain, whatever size a frame declares", () => {
  const claims = ["28b52ffda0ffffff7f010000", "28b52ffdc000ffffffffffff0000010000"].map((hex) =>
    Buffer.from(hex, "hex"),
  );
  for (const frame of claims) refused(() => browser.zstdDecompress(frame, 2 ** 31 - 1));
  // A window of 1 GiB, for a single byte.
  const before = process.memoryUsage().arrayBuffers;
  assert.equal(browser.zstdDecompress(Buffer.from("28b52ffd00a009000061", "hex"), 1000).toString(), "a");
  assert(process.memoryUsage().arrayBuffers - before < 10 * mebibyte);
});

test("the browser zstd decoder stops at the limit in a frame of 13 GB without a content size", () => {
  const bomb = Buffer.from(`28b52ffd0058${"02001061".repeat(100_000)}010000`, "hex");
  assert.throws(() => browser.zstdDecompress(bomb, mebibyte), /decompresses to more than/);
});

test("the browser decompressors reject corrupt data with ProtocolError", async () => {
  const short = text.subarray(0, 2000);
  const streams: [Buffer, (bytes: Buffer) => Buffer][] = [
    [native.gzip(short, 9), (bytes) => browser.gunzip(bytes, 5000)],
    [browser.gzip(short, 9), (bytes) => browser.gunzip(bytes, 5000)],
    [browser.zstdCompress(short, 3), (bytes) => browser.zstdDecompress(bytes, 5000)],
    [native.zstdCompress(short, 3), (bytes) => browser.zstdDecompress(bytes, 5000)],
    [native.snappyCompressBlock(short), (bytes) => decompress(compression.SNAPPY, bytes, { bytesMax: 5000 })],
    [
      lz4.compressFrameSync(short, { blockChecksums: true, contentChecksum: true }),
      (bytes) => decompress(compression.LZ4, bytes, { bytesMax: 5000 }),
    ],
  ];
  for (const [stream, read] of streams) {
    const property = fc.property(
      fc.nat(stream.length - 1),
      fc.integer({ min: 1, max: 255 }),
      fc.nat(30),
      (at, bits, cut) => {
        const damaged = Buffer.from(stream.subarray(0, stream.length - cut));
        if (at < damaged.length) damaged.writeUInt8(damaged.readUInt8(at) ^ bits, at);
        try {
          assert(read(damaged).length <= 5000);
        } catch (error) {
          assert(error instanceof ProtocolError, String(error));
        }
      },
    );
    await fc.assert(property, { numRuns: 1000 });
  }
});
