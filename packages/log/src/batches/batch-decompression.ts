/**
 * Predicts from the header of a v2 batch how much it decompresses to, and whether processing its records would block
 * the event loop. Also defines the limits for decompression.
 */
import {
  type Compression,
  compression,
  declaredDecompressedBytes,
  recordBatch,
  recordBatchHeaderBytes,
} from "@samsa/protocol/records";

/** The most bytes that a stored batch may decompress to. Kafka has no limit. */
export const decompressedBatchBytesMax = 256 * 1024 * 1024;
/**
 * The most bytes that an appended batch may decompress to, since its records are held in memory in one piece. Kafka has
 * no limit.
 */
export const appendDecompressedBytesMax = 64 * 1024 * 1024;
/** The most bytes that a batch may decompress to at once if `wouldBatchBlockEventLoop` is false: one zstd block. */
export const syncDecompressedBytesMax = 128 * 1024;
/** The most bytes that are decompressed or converted at once. That takes 0.1 to 0.2 ms. */
export const syncBatchBytesMax = 64 * 1024;
/** The most records that are parsed at once. */
export const syncBatchRecordsMax = 32 * 1024;
/** A zstd frame may omit its decompressed size. Up to this compressed size, simply trying is worthwhile. */
const shortZstdBytesMax = 16 * 1024;

/** Returns true for any codec, known or not. `b` must contain the whole header. */
export function isCompressedBatch(b: Buffer): boolean {
  return recordBatch.compressionCode(b, 0) !== compression.NONE;
}

export function isFastCodec(codec: Compression): codec is typeof compression.LZ4 | typeof compression.SNAPPY {
  return codec === compression.LZ4 || codec === compression.SNAPPY;
}

/** Returns NONE for an unknown codec, too. */
export function batchCompression(b: Buffer): Compression {
  return recordBatch.compressionCode(b, 0) <= compression.ZSTD ? recordBatch.compression(b, 0) : compression.NONE;
}

/**
 * Returns whether processing the records of the v2 batch would block the event loop, without decompressing them.
 */
export function wouldBatchBlockEventLoop(b: Buffer): boolean {
  if (recordBatch.recordCount(b, 0) > syncBatchRecordsMax) return true;
  const codec = batchCompression(b);
  // Uncompressed, or an unknown codec.
  if (codec === compression.NONE) return false;
  const stored = b.subarray(recordBatchHeaderBytes);
  // Reading this many compressed bytes takes time even if they decompress to almost nothing.
  if (stored.length > syncBatchBytesMax) return true;
  // An attempt with these codecs takes less time than determining the size.
  if (isFastCodec(codec)) return false;
  const claimed = declaredDecompressedBytes(codec, stored) ?? 0;
  if (codec === compression.ZSTD && stored.length <= shortZstdBytesMax) return claimed > syncDecompressedBytesMax;
  return claimed > syncBatchBytesMax;
}
