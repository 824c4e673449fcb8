/**
 * Prepares batches that already have offsets and epochs (from a leader, the raft log, or a copy of the log) for the
 * append queue. Their records are not parsed, but each v2 batch's frame and CRC are checked. For messages of older
 * formats in a copied log only the frame is checked; readers check the rest.
 */
import { errorCode, ProtocolError } from "@samsa/protocol";
import { findBatchEndPosition, recordBatch } from "@samsa/protocol/records";
import {
  batchLastOffset,
  batchLeaderEpoch,
  batchMaxTimestamp,
  legacyMessageBytesMin,
} from "../batches/batch-header.ts";
import { readProducerStateUpdate } from "../producers/producer-state.ts";
import { Append, type AppendSource } from "./append.ts";

/** Returns the batches, or an error code if any of them is invalid. Their offsets must increase from `endOffset`. */
export function validateBatchesWithOffsets(
  records: Buffer,
  source: AppendSource,
  endOffset: number,
  appendedMs: number,
): Append[] | number {
  const batches: Append[] = [];
  let nextOffset = endOffset;
  try {
    for (let at = 0; at < records.length;) {
      const isOld = records.length - at >= legacyMessageBytesMin && recordBatch.magic(records, at) < 2;
      const end = isOld ? endOfOldMessage(records, at) : findBatchEndPosition(records, at);
      if (!isOld && !recordBatch.isCrcValid(records, at)) return errorCode.CORRUPT_MESSAGE;
      const lastOffset = batchLastOffset(records, at);
      // A message of an old format only contains its last offset.
      const baseOffset = isOld ? nextOffset : recordBatch.baseOffset(records, at);
      if (baseOffset < nextOffset || lastOffset < baseOffset) return errorCode.INVALID_RECORD;
      const batch = new Append(records.subarray(at, end), batchLeaderEpoch(records, at), source, undefined);
      batch.baseOffset = baseOffset;
      batch.lastOffset = lastOffset;
      batch.sizeInBytes = end - at;
      batch.maxTimestamp = batchMaxTimestamp(records, at);
      batch.appendedMs = appendedMs;
      if (!isOld && recordBatch.producerId(records, at) >= 0)
        batch.change = readProducerStateUpdate(records, at, baseOffset);
      batches.push(batch);
      nextOffset = lastOffset + 1;
      at = end;
    }
  } catch (error) {
    if (error instanceof ProtocolError) return errorCode.CORRUPT_MESSAGE;
    throw error;
  }
  return batches;
}

function endOfOldMessage(b: Buffer, at: number): number {
  const end = at + recordBatch.sizeInBytes(b, at);
  if (recordBatch.magic(b, at) < 0 || end - at < legacyMessageBytesMin || end > b.length) {
    throw new ProtocolError("length", `a legacy message of ${end - at} bytes is incomplete or invalid`);
  }
  return end;
}
