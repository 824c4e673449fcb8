/**
 * Header fields of stored batches in any message format: last offset, largest timestamp, leader epoch. Formats before
 * v2 are only read, never written.
 */
import { type Int64, readInt64 } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";

const oldMessageAttributesAt = 17;
const compressionBits = 7;
const oldMessageTimestampAt = 18;
/** The size of the smallest message in the oldest format. */
export const legacyMessageBytesMin = 26;

export function batchLastOffset(b: Buffer, at: number): number {
  // In old formats, this field of a message (or its compressed wrapper) is the last offset; in v2 it is the first.
  return recordBatch.magic(b, at) === 2 ? recordBatch.lastOffset(b, at) : recordBatch.baseOffset(b, at);
}

/** Whether this is the compressed wrapper of an old format, whose header lacks the first offset. */
export function isLegacyWrapper(b: Buffer, at: number): boolean {
  return recordBatch.magic(b, at) < 2 && (b.readUInt8(at + oldMessageAttributesAt) & compressionBits) !== 0;
}

/** Returns -1 if there is none. */
export function batchMaxTimestamp(b: Buffer, at: number): Int64 {
  switch (recordBatch.magic(b, at)) {
    case 2:
      return recordBatch.maxTimestamp(b, at);
    case 1:
      return readInt64(b, at + oldMessageTimestampAt);
    default:
      return -1;
  }
}

/** Returns -1 if there is none. */
export function batchLeaderEpoch(b: Buffer, at: number): number {
  return recordBatch.magic(b, at) === 2 ? recordBatch.partitionLeaderEpoch(b, at) : -1;
}

export function hasProducerId(b: Buffer, at: number): boolean {
  return recordBatch.magic(b, at) === 2 && recordBatch.producerId(b, at) >= 0;
}
