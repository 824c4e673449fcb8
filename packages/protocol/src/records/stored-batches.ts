/** Splits the bytes of a log into its batches, of any message format, without reading their records. */
import { recordBatch, recordBatchHeaderBytes } from "./record-batch.ts";

export interface StoredBatch {
  /** A view of the input. */
  readonly bytes: Buffer;
  readonly lastOffset: number;
  /** A message of format v0 or v1. It has neither a producer nor a leader epoch. */
  readonly isLegacy: boolean;
}

/** Offset, size, CRC, magic, attributes and two lengths. */
const legacyMessageBytesMin = 26;

/** Ends before the first batch that is incomplete. Throws ProtocolError for an offset beyond 2^53. */
export function* iterateStoredBatches(log: Buffer): Generator<StoredBatch> {
  for (let at = 0; log.length - at >= legacyMessageBytesMin;) {
    const size = recordBatch.sizeInBytes(log, at);
    const isLegacy = recordBatch.magic(log, at) < 2;
    if (size < (isLegacy ? legacyMessageBytesMin : recordBatchHeaderBytes) || size > log.length - at) return;
    // A legacy message has its last offset where a batch has its first.
    const lastOffset = isLegacy ? recordBatch.baseOffset(log, at) : recordBatch.lastOffset(log, at);
    yield { bytes: log.subarray(at, at + size), lastOffset, isLegacy };
    at += size;
  }
}
