/** Finds the batches in a response, and the single messages from before Kafka 0.11 (formats 0 and 1). */
import { ProtocolError } from "@samsa/protocol";
import { findBatchEndPosition, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import type { LogPosition } from "../../../offsets/topic-partition.ts";

/** The number of bytes up to and including the one with the format. */
const formatBytes = 17;
const batchFormat = 2;
/** The size of a message without timestamp, key and value. */
const messageBytesMin = 26;

/** Whether a message of the old formats begins here, instead of a batch. */
export function isLegacyMessage(records: Buffer, at: number): boolean {
  const format = records.length - at < formatBytes ? batchFormat : recordBatch.magic(records, at);
  return format === 0 || format === 1;
}

/** Whether the batch or message is complete. A broker may truncate the last one of a response. */
export function isCompleteBatch(records: Buffer, at: number): boolean {
  const left = records.length - at;
  const headerBytes = isLegacyMessage(records, at) ? messageBytesMin : recordBatchHeaderBytes;
  return headerBytes <= left && recordBatch.sizeInBytes(records, at) <= left;
}

/** Returns the end of the batch or message. Throws ProtocolError if its length is invalid. */
export function batchEndPosition(records: Buffer, at: number): number {
  if (!isLegacyMessage(records, at)) return findBatchEndPosition(records, at);
  const sizeInBytes = recordBatch.sizeInBytes(records, at);
  if (sizeInBytes < messageBytesMin || sizeInBytes > records.length - at)
    throw new ProtocolError("length", `invalid message size ${sizeInBytes}; ${records.length - at} bytes remain`);
  return at + sizeInBytes;
}

/** Returns the last offset of the batch or message. A compressed message has the offset of the last message in it. */
export function lastOffsetOfBatch(records: Buffer, at: number): number {
  return isLegacyMessage(records, at) ? recordBatch.baseOffset(records, at) : recordBatch.lastOffset(records, at);
}

/** Returns the offset of the next fetch. It ignores corrupted batches, which the reader detects later. */
export function nextFetchOffset(records: Buffer, offset: number): number {
  return logPositionAfterBatches(records, { offset, leaderEpoch: -1 }).offset;
}

/**
 * Returns the end of the last offsets from `offset` on whose records compaction has removed; undefined if there are none.
 * A batch that lacks records counts as a whole. Throws ProtocolError if a length is invalid.
 */
export function findEndOfLastOffsetGap(records: Buffer, offset: number): number | undefined {
  let gapEnd: number | undefined;
  for (let at = 0, next = offset; isCompleteBatch(records, at); at = batchEndPosition(records, at)) {
    const end = lastOffsetOfBatch(records, at) + 1;
    if (end <= next) continue;
    // A compressed message of the old formats has no first offset.
    if (!isLegacyMessage(records, at)) {
      const baseOffset = recordBatch.baseOffset(records, at);
      if (recordBatch.recordCount(records, at) < end - baseOffset) gapEnd = end;
      else if (baseOffset > next) gapEnd = baseOffset;
    }
    next = end;
  }
  return gapEnd;
}

/**
 * Returns the CRC of the batch with this offset; undefined if there is none, or if compaction has changed it. Throws
 * ProtocolError if a length is invalid.
 */
export function findOriginalBatchCrc(records: Buffer, offset: number): number | undefined {
  for (let at = 0; isCompleteBatch(records, at); at = batchEndPosition(records, at)) {
    const end = lastOffsetOfBatch(records, at) + 1;
    if (end <= offset) continue;
    if (isLegacyMessage(records, at) || recordBatch.hasDeleteHorizon(records, at)) return undefined;
    const baseOffset = recordBatch.baseOffset(records, at);
    const isOriginal = baseOffset <= offset && recordBatch.recordCount(records, at) === end - baseOffset;
    return isOriginal ? recordBatch.crc(records, at) : undefined;
  }
  return undefined;
}

/** Like `nextFetchOffset`, with the leader epoch of the last batch, or that of `from` if there is no batch. */
export function logPositionAfterBatches(records: Buffer, from: LogPosition): LogPosition {
  let { offset, leaderEpoch } = from;
  try {
    for (let at = 0; isCompleteBatch(records, at);) {
      const next = batchEndPosition(records, at);
      offset = Math.max(offset, lastOffsetOfBatch(records, at) + 1);
      leaderEpoch = isLegacyMessage(records, at) ? -1 : recordBatch.partitionLeaderEpoch(records, at);
      at = next;
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  return { offset, leaderEpoch };
}

export function beginsWithTransaction(records: Buffer): boolean {
  return isCompleteBatch(records, 0) && !isLegacyMessage(records, 0) && recordBatch.isTransactional(records, 0);
}
