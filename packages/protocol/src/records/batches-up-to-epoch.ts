/** Selects which batches from a leader a follower may append. */
import { recordBatch, recordBatchHeaderBytes, recordBatchOverheadBytes } from "./record-batch.ts";

/**
 * Returns the whole batches at the start of `records`, up to the first one with an epoch above `leaderEpoch`, which
 * must be the epoch of the request.
 *
 * A leader may truncate the last batch; the next response contains all of it. A leader that reads slowly may lose its
 * leadership meanwhile, and its log may then contain batches of the next leader. A follower that does not know the new
 * leader yet has not truncated its own log either, so it would append these batches at the wrong position.
 */
export function batchesUpToEpoch(records: Buffer, leaderEpoch: number): Buffer {
  let end = 0;
  while (records.length - end >= recordBatchOverheadBytes) {
    const next = end + recordBatch.sizeInBytes(records, end);
    if (next > records.length || next <= end || isAbove(records, end, leaderEpoch)) break;
    end = next;
  }
  return records.subarray(0, end);
}

/** Messages before v2 contain no epoch. */
function isAbove(records: Buffer, at: number, leaderEpoch: number): boolean {
  if (records.length - at < recordBatchHeaderBytes || recordBatch.magic(records, at) < 2) return false;
  return recordBatch.partitionLeaderEpoch(records, at) > leaderEpoch;
}
