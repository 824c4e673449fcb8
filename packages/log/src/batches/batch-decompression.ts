/**
 * Estimates the time for decompressing a v2 batch from its frames. That decides where it is decompressed, before any
 * attempt. Also defines the limits for decompression.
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
/** The most bytes that are compressed at once. */
export const syncCompressionBytesMax = 64 * 1024;
const smallBatch = { storedBytesMax: 4096, contentBytesMax: 256 * 1024 };
/** The most records that are parsed at once. */
export const syncBatchRecordsMax = 32 * 1024;
/** The longest decompression on the event loop. */
const syncDecompressionMsMax = 1;

/** On a slow core. Usually the stored bytes limit a decoder; the content does if it is highly compressed. */
interface DecoderSpeed {
  /** For building its tables. */
  readonly startMs: number;
  readonly storedBytesPerMs: number;
  readonly contentBytesPerMs: number;
}

const decoderSpeeds: Readonly<Record<Compression, DecoderSpeed>> = {
  [compression.NONE]: { startMs: 0, storedBytesPerMs: 4096 * 1024, contentBytesPerMs: 4096 * 1024 },
  [compression.GZIP]: { startMs: 0.005, storedBytesPerMs: 96 * 1024, contentBytesPerMs: 512 * 1024 },
  [compression.SNAPPY]: { startMs: 0, storedBytesPerMs: 512 * 1024, contentBytesPerMs: 2048 * 1024 },
  [compression.LZ4]: { startMs: 0, storedBytesPerMs: 1024 * 1024, contentBytesPerMs: 4096 * 1024 },
  [compression.ZSTD]: { startMs: 0.003, storedBytesPerMs: 128 * 1024, contentBytesPerMs: 1024 * 1024 },
};

/** Returns true for any codec, known or not. `b` must contain the whole header. */
export function isCompressedBatch(b: Buffer): boolean {
  return recordBatch.compressionCode(b, 0) !== compression.NONE;
}

/** Returns NONE for an unknown codec, too. */
export function batchCompression(b: Buffer): Compression {
  return recordBatch.compressionCode(b, 0) <= compression.ZSTD ? recordBatch.compression(b, 0) : compression.NONE;
}

/** Estimates the time for decompressing the batch to `contentBytes`. */
export function decompressionMs(b: Buffer, contentBytes: number): number {
  const { startMs, storedBytesPerMs, contentBytesPerMs } = decoderSpeeds[batchCompression(b)];
  return startMs + Math.max(b.length / storedBytesPerMs, contentBytes / contentBytesPerMs);
}

/**
 * Returns the most that the records can decompress to; 0 if the frames are invalid. Only gzip can exceed it, with
 * several members or a wrong trailer.
 */
export function declaredContentBytes(b: Buffer): number {
  return declaredDecompressedBytes(batchCompression(b), b.subarray(recordBatchHeaderBytes)) ?? 0;
}

/** The most bytes that the event loop decompresses of this batch, whatever it declares. */
export function syncContentBytesMax(b: Buffer): number {
  return decoderSpeeds[batchCompression(b)].contentBytesPerMs * syncDecompressionMsMax;
}

/**
 * The most content that gets another codec at once. The frames of a small batch usually allow far more than it has.
 * If it does have that much, the content repeats itself and compresses quickly.
 */
export function syncConversionBytesMax(b: Buffer): number {
  return b.length <= smallBatch.storedBytesMax ? smallBatch.contentBytesMax : syncCompressionBytesMax;
}

export function wouldDecompressionBlock(b: Buffer): boolean {
  if (!isCompressedBatch(b)) return false;
  return decompressionMs(b, 0) > syncDecompressionMsMax || declaredContentBytes(b) > syncContentBytesMax(b);
}
