/**
 * Determines which part of a partition's log compaction may clean now, and how urgent that is.
 *
 * Invariants: the range never contains the active segment, anything at or above the last stable offset, or anything
 * newer than `min.compaction.lag.ms`; it ends at the start of a segment.
 */
import type { LogConfig } from "../log-config.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { LogSegment } from "../segments/segment.ts";

export interface CleanableRange {
  /** Everything below this offset has been cleaned before. */
  readonly firstDirtyOffset: number;
  /** Exclusive end: the base offset of a segment. */
  readonly firstUncleanableOffset: number;
  readonly cleanBytes: number;
  readonly cleanableBytes: number;
  /** Some records have been waiting for longer than `max.compaction.lag.ms`, or than a quiet log may wait. */
  readonly isOverdue: boolean;
}

/** Returns undefined if there is nothing to clean. Throws `FileSystemError`. */
export function findCleanableRange(state: PartitionLogState, nowMs: number): CleanableRange | undefined {
  const { segments, config } = state;
  const firstDirtyOffset = firstDirty(state);
  const dirty = inactiveFrom(state, firstDirtyOffset);
  const limit = Math.max(firstDirtyOffset, uncleanableFrom(state, dirty, nowMs));
  const firstUncleanableOffset = (inactiveFrom(state, limit)[0] ?? segments.active).baseOffset;
  const bytesBetween = (from: number, to: number): number => {
    let bytes = 0;
    for (const segment of segmentsInOffsetRange(state, from, to)) bytes += segment.sizeInBytes;
    return bytes;
  };
  const cleanBytes = bytesBetween(-1, firstDirtyOffset);
  const cleanableBytes = bytesBetween(Math.min(firstDirtyOffset, firstUncleanableOffset), firstUncleanableOffset);
  if (cleanBytes + cleanableBytes === 0) return undefined;
  const isOverdue = dirty.some((segment) => isSegmentOverdue(config, segment, nowMs));
  return { firstDirtyOffset, firstUncleanableOffset, cleanBytes, cleanableBytes, isOverdue };
}

/**
 * Whether the active segment must be rolled, so that it can be compacted. In a quiet log no append does that, and a
 * deleted value would stay for ever. Throws `FileSystemError`.
 */
export function isActiveSegmentOverdue({ config, segments: { active } }: PartitionLogState, nowMs: number): boolean {
  return config.cleanupCompact && active.sizeInBytes > 0 && isSegmentOverdue(config, active, nowMs);
}

function isSegmentOverdue(config: LogConfig, segment: LogSegment, nowMs: number): boolean {
  // The default goes by the last write, so that imported records with old timestamps are not compacted at once.
  if (config.quietCompactionMs !== undefined && segment.modifiedMs < nowMs - config.quietCompactionMs) return true;
  if (config.maxCompactionLagMs === Number.POSITIVE_INFINITY) return false;
  const first = Number(segment.firstBatchTimestamp);
  return first > 0 && first < nowMs - config.maxCompactionLagMs;
}

/** Returns the fraction of the bytes that has not been cleaned before. */
export function dirtyRatio({ cleanBytes, cleanableBytes }: CleanableRange): number {
  return cleanableBytes / (cleanBytes + cleanableBytes);
}

/** The segments that overlap [from, to). */
export function segmentsInOffsetRange({ segments }: PartitionLogState, from: number, to: number): LogSegment[] {
  if (from >= to) return [];
  const first = Math.max(0, segments.floorIndex(from));
  return segments.all.slice(first).filter((segment) => segment.baseOffset < to);
}

/** Returns the end of the last cleaning, or the log start offset if that is outside the log. */
function firstDirty({ cleanedUpTo, logStartOffset, logEndOffset }: PartitionLogState): number {
  const known = cleanedUpTo ?? logStartOffset;
  return known < logStartOffset || known > logEndOffset ? logStartOffset : known;
}

function inactiveFrom(state: PartitionLogState, from: number): LogSegment[] {
  return segmentsInOffsetRange(state, from, state.segments.active.baseOffset);
}

function uncleanableFrom(state: PartitionLogState, dirty: readonly LogSegment[], nowMs: number): number {
  const { config, segments, lastStableOffset } = state;
  const young =
    config.minCompactionLagMs <= 0
      ? undefined
      : dirty.find((segment) => segment.largestTimestamp > nowMs - config.minCompactionLagMs);
  // Compaction removes records and tombstones, which a holder needs like those that retention would delete.
  const held = Math.min(...state.holds.values());
  return Math.min(lastStableOffset, held, segments.active.baseOffset, young?.baseOffset ?? Number.POSITIVE_INFINITY);
}
