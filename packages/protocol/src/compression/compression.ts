/**
 * The four codecs for a batch's records, with Kafka's framing and a limit for the decompressed size. They can run at
 * once or in the thread pool.
 *
 * Invariants: `decompress` throws only ProtocolError, and rejects data larger than `bytesMax` before it allocates
 * memory for it; it accepts whatever Kafka's readers accept (several gzip members or zstd frames, snappy with and
 * without framing, one lz4 frame with independent blocks). The differences between Node and browsers are behind
 * `#compression`.
 */
import {
  gunzip,
  gunzipTask,
  gzip,
  gzipTask,
  lz4CompressFrame,
  lz4CompressTask,
  snappyCompressBlock,
  zstdCompress,
  zstdCompressTask,
  zstdDecompress,
  zstdDecompressTask,
} from "#compression";
import { ProtocolError } from "../protocol-error.ts";
import type { CompressionTask } from "./compression-task.ts";
import { type Compression, compression } from "./compression-types.ts";
import { decodeLz4Frame, lz4ContentBytesMax } from "./lz4-frame.ts";
import { compressFramedSnappy, decodeSnappy, SnappyFrameCompressor, snappyContentBytes } from "./snappy-framing.ts";
import { zstdContentBytesMax } from "./zstd-frame.ts";

/** Kafka's default levels. snappy has no levels, and neither have JavaScript's lz4 libraries. */
const defaultCompressionLevel = { gzip: -1, zstd: 3 } as const;

/**
 * Compresses the concatenated `parts`. `level` is for gzip (1 to 9, -1) or zstd (-131072 to 22); other codecs ignore
 * it.
 */
export function compress(codec: Compression, level: number | undefined, parts: readonly Buffer[]): Buffer {
  const [first] = parts;
  const bytes = parts.length === 1 && first !== undefined ? first : Buffer.concat(parts);
  switch (codec) {
    case compression.NONE:
      return bytes;
    case compression.GZIP:
      return gzip(bytes, level ?? defaultCompressionLevel.gzip);
    case compression.SNAPPY:
      return compressFramedSnappy(bytes, snappyCompressBlock);
    case compression.LZ4:
      return lz4CompressFrame(bytes);
    case compression.ZSTD:
      return zstdCompress(bytes, level ?? defaultCompressionLevel.zstd);
  }
}

export interface DecompressOptions {
  /** Data that decompresses to more is rejected. */
  readonly bytesMax: number;
  /** For lz4 in message sets v0, whose writers computed a wrong checksum of the frame header. */
  readonly ignoreLz4HeaderChecksum?: boolean;
  /** The result may be in reused memory, and is then valid only until anything else is decompressed. */
  readonly borrow?: boolean;
}

/** Throws ProtocolError if the data is invalid or larger than `bytesMax`. */
export function decompress(codec: Compression, bytes: Buffer, options: DecompressOptions): Buffer {
  const content = decode(codec, bytes, options);
  if (options.borrow === true || codec === compression.NONE) return content;
  const copy = Buffer.allocUnsafe(content.length);
  copy.set(content);
  return copy;
}

function decode(codec: Compression, bytes: Buffer, options: DecompressOptions): Buffer {
  const { bytesMax } = options;
  switch (codec) {
    case compression.NONE:
      if (bytes.length > bytesMax)
        throw new ProtocolError("", `the records have ${bytes.length} bytes, but at most ${bytesMax} are allowed`);
      return bytes;
    case compression.GZIP:
      return gunzip(bytes, bytesMax, expectedBytes(codec, bytes, bytesMax));
    case compression.SNAPPY:
      return decodeSnappy(bytes, bytesMax);
    case compression.LZ4:
      return decodeLz4Frame(bytes, bytesMax, options.ignoreLz4HeaderChecksum === true);
    case compression.ZSTD:
      return zstdDecompress(bytes, bytesMax, expectedBytes(codec, bytes, bytesMax));
  }
}

/** `decompress` for the thread pool; only for gzip and zstd. Fails with ProtocolError. */
export function createDecompressionTask(
  codec: typeof compression.GZIP | typeof compression.ZSTD,
  bytes: Buffer,
  bytesMax: number,
): CompressionTask<Buffer> {
  const expected = expectedBytes(codec, bytes, bytesMax);
  return codec === compression.GZIP
    ? gunzipTask(bytes, bytesMax, expected)
    : zstdDecompressTask(bytes, bytesMax, expected);
}

/** `compress` for the thread pool, or in steps for codecs that consist of many short calls. */
export function createCompressionTask(
  codec: Compression,
  level: number | undefined,
  bytes: Buffer,
): CompressionTask<Buffer> | SnappyFrameCompressor {
  switch (codec) {
    case compression.NONE:
      throw new ProtocolError("", "no codec is available for this compression type");
    case compression.GZIP:
      return gzipTask(bytes, level ?? defaultCompressionLevel.gzip);
    case compression.SNAPPY:
      return new SnappyFrameCompressor(bytes, snappyCompressBlock);
    case compression.LZ4:
      return lz4CompressTask(bytes);
    case compression.ZSTD:
      return zstdCompressTask(bytes, level ?? defaultCompressionLevel.zstd);
  }
}

/** The maximum compression ratio of gzip; a larger claimed size is wrong. */
const gzipInflationMax = 1032;
/** The most memory that is allocated because of a claimed size, as a multiple of the compressed size. */
const trustedInflationMax = 16;
const trustedBytesMin = 64 * 1024;

/**
 * Returns the probable decompressed size, for allocating memory. gzip: the size in the last member, which is right if
 * there is only one. Other codecs: an upper limit; Infinity if computing it would take too long. Undefined if there is
 * no plausible size.
 */
export function declaredDecompressedBytes(codec: Compression, bytes: Buffer): number | undefined {
  if (codec === compression.NONE) return bytes.length;
  try {
    if (codec === compression.LZ4) return lz4ContentBytesMax(bytes);
    if (codec === compression.SNAPPY) return snappyContentBytes(bytes, Number.POSITIVE_INFINITY);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
  if (codec === compression.ZSTD) return zstdContentBytesMax(bytes);
  if (bytes.length < gzipBytesMin) return undefined;
  const length = bytes.readUInt32LE(bytes.length - 4);
  return length <= bytes.length * gzipInflationMax ? length : undefined;
}

/** The size of a gzip member's header, trailer and an empty block. */
const gzipBytesMin = 18;

function expectedBytes(
  codec: typeof compression.GZIP | typeof compression.ZSTD,
  bytes: Buffer,
  bytesMax: number,
): number | undefined {
  const claimed = declaredDecompressedBytes(codec, bytes);
  if (claimed === undefined || claimed > bytesMax) return undefined;
  return Math.min(claimed, Math.max(trustedBytesMin, bytes.length * trustedInflationMax));
}
