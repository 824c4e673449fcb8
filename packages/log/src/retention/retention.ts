/**
 * Selects the segments that a partition's retention removes: those below the log start offset, and with the delete
 * policy those over the configured size or age. A tiered log has limits of its own for its files, with any policy.
 *
 * Invariants: only the oldest segments are removed, in order, and none that reaches above the high watermark; an empty
 * active segment is kept.
 */
import type { PartitionLogState } from "../partition-state.ts";

export interface ExpiredSegments {
  /** How many segments, from the first, may be deleted now. */
  readonly deletable: number;
  /** All segments are expired, so the active one must be rolled first. */
  readonly isAll: boolean;
}

/** Must be cheap, because it is called for all partitions in a row. Throws `FileSystemError`. */
export function findExpiredSegments(state: PartitionLogState, nowMs: number): ExpiredSegments {
  const { config, holds, isCopied, logStartOffset, segments } = state;
  const { all } = segments;
  let count = 0;
  for (let next = all[1]; next !== undefined && next.baseOffset <= logStartOffset; next = all[count + 1]) {
    if (!isReplicated(state, count)) break;
    count++;
  }
  // Unlike in Kafka, the active segment is deleted too if it has only deleted records.
  if (count === all.length - 1 && logStartOffset >= state.logEndOffset && isReplicated(state, count))
    return { deletable: all.length, isAll: true };
  // Deleting the files of copied segments loses no records, so it does not depend on the policy.
  if (!config.cleanupDelete && !isCopied) return { deletable: count, isAll: false };
  // While copying is disabled, the older records in remote storage expire first.
  if (!isCopied && logStartOffset < state.localStartOffset) return { deletable: count, isAll: false };
  const below = count;
  const bytesMax = isCopied ? config.localRetentionBytes : config.retentionBytes;
  const ageMsMax = isCopied ? config.localRetentionMs : config.retentionMs;
  if (bytesMax !== Number.POSITIVE_INFINITY) count = countOverSize(state, count, bytesMax);
  const isPaused = !isCopied && nowMs < config.retentionResumeMs;
  if (ageMsMax !== Number.POSITIVE_INFINITY && !isPaused) count = countOverAge(state, count, nowMs, ageMsMax);
  const isAll = count === all.length;
  if (holds.size > 0) count = Math.max(below, countBelowHolds(state, count));
  return { deletable: count, isAll };
}

/** Segments with a retention hold stay, unless they are below the log start offset. */
function countBelowHolds({ holds, segments, logEndOffset }: PartitionLogState, expired: number): number {
  const lowest = Math.min(...holds.values());
  let count = 0;
  while (count < expired && (segments.all[count + 1]?.baseOffset ?? logEndOffset) <= lowest) count++;
  return count;
}

/** Returns whether the segment contains records, all of them below the high watermark. */
function isReplicated({ segments, highWatermark, logEndOffset }: PartitionLogState, index: number): boolean {
  const next = segments.all[index + 1];
  if (next !== undefined) return highWatermark >= next.baseOffset;
  return highWatermark >= logEndOffset && (segments.all[index]?.sizeInBytes ?? 0) > 0;
}

function countOverSize(state: PartitionLogState, from: number, bytesMax: number): number {
  const { all } = state.segments;
  let excess = -bytesMax;
  for (let index = from; index < all.length; index++) excess += all[index]?.sizeInBytes ?? 0;
  let count = from;
  for (let segment = all[count]; segment !== undefined && excess >= segment.sizeInBytes; segment = all[++count]) {
    if (!isReplicated(state, count)) break;
    excess -= segment.sizeInBytes;
  }
  return count;
}

function countOverAge(state: PartitionLogState, from: number, nowMs: number, ageMsMax: number): number {
  const { all } = state.segments;
  const agesByWrites = state.config.agesByWrites === true && !state.isCopied;
  // A copied segment stays in remote storage, so its file may go early.
  const agesFromArrival = state.config.agesFromArrival === true && !state.isCopied;
  const writtenMs = agesByWrites ? lastSettledWriteMs(all, ageMsMax) : Number.POSITIVE_INFINITY;
  let count = from;
  // Segments without timestamps are as old as their file.
  for (let segment = all[count]; segment !== undefined && isReplicated(state, count); segment = all[++count]) {
    if (Number(segment.largestTimestamp) >= nowMs - ageMsMax) break;
    if (agesFromArrival && segment.modifiedMs >= nowMs - ageMsMax) break;
    if (segment.modifiedMs >= writtenMs - ageMsMax) break;
  }
  return count;
}

/**
 * The last write that other writes have followed for a whole retention. The first writes after a long stop do not show
 * that the writer has finished with its earlier records, because it may not have read its backlog yet.
 */
function lastSettledWriteMs(all: PartitionLogState["segments"]["all"], ageMsMax: number): number {
  const newestMs = all.findLast(({ sizeInBytes }) => sizeInBytes > 0)?.modifiedMs ?? Number.NEGATIVE_INFINITY;
  return all.findLast(({ modifiedMs }) => modifiedMs < newestMs - ageMsMax)?.modifiedMs ?? Number.NEGATIVE_INFINITY;
}
