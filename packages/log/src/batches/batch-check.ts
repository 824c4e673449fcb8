/**
 * Checks whether a stored batch is intact, as far as the batch itself shows: its CRC, and offsets that continue those
 * of the previous batch. Used by recovery, by the check of whole directories and by the scrub.
 */
import { ProtocolError } from "@samsa/protocol";
import { readMessageSet, recordBatch } from "@samsa/protocol/records";
import { decompressedBatchBytesMax } from "./batch-decompression.ts";
import { batchLastOffset } from "./batch-header.ts";

/** The largest distance between a segment's base offset and its last offset: indexes use four bytes for it. */
export const relativeOffsetMax = 0x7fffffff;

/** Returns what is wrong with the batch; undefined if it is valid here. All of its frame must be in the buffer. */
export function batchValidationError(
  b: Buffer,
  at: number,
  expected: { readonly segmentBaseOffset: number; readonly nextOffset: number },
): string | undefined {
  try {
    return crcValidationError(b, at) ?? offsetValidationError(b, at, expected);
  } catch (error) {
    if (error instanceof ProtocolError) return error.message;
    throw error;
  }
}

/** Throws ProtocolError if an old message set is invalid. */
export function crcValidationError(b: Buffer, at: number): string | undefined {
  if (recordBatch.magic(b, at) === 2) return recordBatch.isCrcValid(b, at) ? undefined : "CRC does not match";
  readMessageSet(b.subarray(at, at + recordBatch.sizeInBytes(b, at)), {
    decompressedBytesMax: decompressedBatchBytesMax,
  });
  return undefined;
}

/** Throws ProtocolError on an invalid offset. */
export function offsetValidationError(
  b: Buffer,
  at: number,
  { segmentBaseOffset, nextOffset }: { readonly segmentBaseOffset: number; readonly nextOffset: number },
): string | undefined {
  if (recordBatch.magic(b, at) === 2 && recordBatch.baseOffset(b, at) < nextOffset)
    return `base offset below ${nextOffset}`;
  const lastOffset = batchLastOffset(b, at);
  if (lastOffset < nextOffset) return `last offset ${lastOffset} below ${nextOffset}`;
  if (lastOffset - segmentBaseOffset > relativeOffsetMax)
    return `last offset ${lastOffset} is too far from the segment's base`;
  return undefined;
}

/** Returns the base offset that the batch contains; -1 if it is invalid. */
export function readBatchBaseOffset(b: Buffer, at: number): number {
  try {
    return recordBatch.baseOffset(b, at);
  } catch (error) {
    if (error instanceof ProtocolError) return -1;
    throw error;
  }
}

/** Returns whether offsets are missing in the batch or before it, which only compaction causes. */
export function hasOffsetGaps(b: Buffer, at: number, nextOffset: number): boolean {
  if (recordBatch.magic(b, at) !== 2) return false;
  if (recordBatch.baseOffset(b, at) > nextOffset) return true;
  return recordBatch.recordCount(b, at) <= recordBatch.lastOffsetDelta(b, at);
}
