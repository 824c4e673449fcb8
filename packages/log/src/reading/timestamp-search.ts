/**
 * The searches of ListOffsets that need the time index and the records themselves: the first record at or after a
 * timestamp, and the record with the largest timestamp.
 *
 * Invariants: results are the offset and timestamp of a single record, even in compressed batches; only written batches
 * are searched; large batches do not block the event loop (large-batch.ts), except in formats before v2.
 */

import { type BufferPool, type SharedBuffer, TimeSlice } from "@samsa/env";
import { type Int64, ProtocolError } from "@samsa/protocol";
import { readMessageSet, recordBatch } from "@samsa/protocol/records";
import { decompressedBatchBytesMax } from "../batches/batch-decompression.ts";
import { batchLastOffset, batchLeaderEpoch, batchMaxTimestamp } from "../batches/batch-header.ts";
import { scanBatches, stopScanSignal } from "../batches/batch-scanner.ts";
import { processLargeBatch } from "../batches/incremental-work-runner.ts";
import { sliceBatch, tryVisitRecordsSync, visitRecordsIncrementally } from "../batches/large-batch.ts";
import {
  checkMaxTimestamp,
  offsetAfterSegment,
  positionOfOffset,
  reportIndexMismatch,
  scanFromOffset,
} from "../batches/stored-batch-scans.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { LogSegment } from "../segments/segment.ts";
import type { TimeIndexEntry } from "../segments/time-index.ts";
import type { StorageContext } from "../storage-context.ts";

export interface TimestampedOffset {
  readonly offset: number;
  readonly timestamp: Int64;
  readonly leaderEpoch: number;
}

/** Excludes segments below the log start offset, which remain if a full disk prevents their removal. */
function servedSegments({ segments, logStartOffset }: PartitionLogState): readonly LogSegment[] {
  const first = segments.floorIndex(logStartOffset);
  return first > 0 ? segments.all.slice(first) : segments.all;
}

/**
 * Reads the largest timestamp of each segment, up to the first that reaches `timestamp`. After a start there may be
 * tens of thousands, so their files do not stay open.
 */
async function loadMaxTimestamps(state: PartitionLogState, timestamp: Int64): Promise<void> {
  const slice = new TimeSlice(state.context.world.clock);
  let previous: Int64 = Number.POSITIVE_INFINITY;
  for (const segment of [...servedSegments(state)]) {
    if (segment.largestTimestamp >= timestamp) return;
    const before = previous;
    previous = segment.maxTimestamp;
    if (!segment.isMaxTimestampChecked) {
      // The time index is complete if it ends with the last batch, at a time that fits the segment before it.
      const endsWithLastBatch = segment.offsetOfMaxTimestamp === offsetAfterSegment(state, segment) - 1;
      const isChecking = !endsWithLastBatch || segment.maxTimestamp < before;
      if (isChecking) await checkMaxTimestamp(state, segment);
      for (const file of isChecking ? segment.files : [segment.timeIndex.file]) if (!file.pinned) file.closeIfIdle();
      if (slice.isOver) await slice.pause();
    }
  }
}

/**
 * Finds the first record at or above the log start offset with at least this timestamp. Rejects with `FileSystemError`.
 */
export async function findOffsetByTimestamp(
  state: PartitionLogState,
  timestamp: Int64,
): Promise<TimestampedOffset | undefined> {
  await loadMaxTimestamps(state, timestamp);
  const segment = servedSegments(state).find((candidate) => candidate.largestTimestamp >= timestamp);
  if (segment === undefined) return undefined;
  const fromOffset = state.logStartOffset;
  const entry = await segment.timeIndex.find(() => segment.timeIndex.lookup(timestamp));
  return firstIn(state, segment, entry !== undefined && entry.offset >= fromOffset ? entry : fromOffset, {
    mayHold: (b, at) => batchMaxTimestamp(b, at) >= timestamp,
    matches: (offset, recordTimestamp) => recordTimestamp >= timestamp && offset >= fromOffset,
  });
}

/**
 * Finds the first record at or above the log start offset with at least this timestamp, in a batch that is not in the
 * log's files.
 */
export async function findTimestampInBatch(
  { context, logStartOffset }: PartitionLogState,
  batch: Buffer,
  timestamp: Int64,
): Promise<TimestampedOffset | undefined> {
  const target: SearchTarget = {
    mayHold: () => true,
    matches: (offset, recordTimestamp) => recordTimestamp >= timestamp && offset >= logStartOffset,
  };
  const search = new Search(batch, 0, target);
  if (recordBatch.magic(batch, 0) !== 2) search.goThroughMessages(batch, 0);
  else if (!tryVisitRecordsSync(batch, 0, search.visit))
    return firstOfLong(context, copyOf(context.pool, batch), target);
  return search.found;
}

/**
 * Finds the first record at or after the offset in the offset's segment, except for control records. Rejects with
 * `FileSystemError`.
 */
export async function findRecordAtOffset(
  state: PartitionLogState,
  offset: number,
): Promise<TimestampedOffset | undefined> {
  const fromOffset = Math.max(offset, state.logStartOffset);
  const segment = state.segments.all[state.segments.floorIndex(fromOffset)];
  if (segment === undefined) return undefined;
  return firstIn(state, segment, fromOffset, {
    mayHold: (b, at) =>
      batchLastOffset(b, at) >= fromOffset && !(recordBatch.magic(b, at) === 2 && recordBatch.isControl(b, at)),
    matches: (recordOffset) => recordOffset >= fromOffset,
  });
}

/** Finds the first record with the largest timestamp. Rejects with `FileSystemError`. */
export async function findOffsetOfMaxTimestamp(state: PartitionLogState): Promise<TimestampedOffset | undefined> {
  await loadMaxTimestamps(state, Number.POSITIVE_INFINITY);
  // While the log is being restarted it briefly has no segments.
  if (state.segments.all.length === 0) return undefined;
  let segment = state.segments.active;
  for (const candidate of servedSegments(state).toReversed())
    if (candidate.maxTimestamp >= segment.maxTimestamp) segment = candidate;
  if (segment.sizeInBytes === 0) return undefined;
  const { maxTimestamp } = segment;
  const entry = { timestamp: maxTimestamp, offset: segment.offsetOfMaxTimestamp };
  return firstIn(state, segment, entry, {
    mayHold: (b, at) => batchMaxTimestamp(b, at) === maxTimestamp,
    matches: (_, recordTimestamp) => recordTimestamp === maxTimestamp,
  });
}

/** Returns the position of the entry's batch, or 0 if the entry is wrong. Without one, that of the log start offset. */
async function startPosition(
  state: PartitionLogState,
  segment: LogSegment,
  entry: TimeIndexEntry | number,
): Promise<number> {
  const { context, truncations } = state;
  const offset = typeof entry === "number" ? entry : entry.offset;
  // The scans then find the pages in the cache.
  await segment.offsetIndex.find(() => segment.offsetIndex.lookup(offset));
  if (typeof entry === "number") return positionOfOffset(context, segment, offset);
  let isValid = false;
  const { position } = await scanFromOffset(context, segment, entry.offset, (b, at) => {
    const timestamp = batchMaxTimestamp(b, at);
    isValid = timestamp === entry.timestamp;
    return timestamp < entry.timestamp && batchLastOffset(b, at) < entry.offset ? undefined : stopScanSignal;
  });
  if (isValid) return position;
  if (!state.isTruncating && truncations === state.truncations) reportIndexMismatch(context, segment.timeIndex);
  return 0;
}

interface SearchTarget {
  /** Returns whether the batch may contain a match, based on its header. */
  mayHold(b: Buffer, at: number): boolean;
  matches(offset: number, timestamp: Int64): boolean;
}

/**
 * Finds the first match in the segment, starting at `entry` or an offset. A batch that would block the event loop is
 * copied and searched in steps; then the scan continues after it.
 */
async function firstIn(
  state: PartitionLogState,
  segment: LogSegment,
  entry: TimeIndexEntry | number,
  target: SearchTarget,
): Promise<TimestampedOffset | undefined> {
  const { context } = state;
  // The log cannot be closed during the search.
  segment.log.pin();
  try {
    for (let from = await startPosition(state, segment, entry); ;) {
      let found: TimestampedOffset | undefined;
      let long: SharedBuffer | undefined;
      const scan = await scanBatches(context.pool, segment.log, { from, to: segment.sizeInBytes }, (b, at) => {
        if (state.isClosed) return stopScanSignal;
        if (!target.mayHold(b, at)) return undefined;
        const search = new Search(b, at, target);
        if (recordBatch.magic(b, at) !== 2) search.goThroughMessages(b, at);
        else if (!tryVisitRecordsSync(b, at, search.visit)) long = copyOf(context.pool, sliceBatch(b, at));
        found = search.found;
        return long === undefined && found === undefined ? undefined : stopScanSignal;
      });
      // An unreadable batch might contain the match.
      if (scan.problem !== undefined) throw new ProtocolError(segment.log.path, scan.problem);
      if (long === undefined) return found;
      found = await firstOfLong(context, long, target);
      if (found !== undefined) return found;
      from = scan.position + long.bytes.length;
    }
  } finally {
    segment.log.unpin();
  }
}

function copyOf(pool: BufferPool, batch: Buffer): SharedBuffer {
  const copy = pool.take(batch.length);
  batch.copy(copy.bytes);
  return copy;
}

async function firstOfLong(
  context: StorageContext,
  batch: SharedBuffer,
  target: SearchTarget,
): Promise<TimestampedOffset | undefined> {
  try {
    return await processLargeBatch(context, function* (memory) {
      const search = new Search(batch.bytes, 0, target);
      const records = yield* memory.records(batch.bytes);
      yield* visitRecordsIncrementally(batch.bytes, records, search.visit, () => search.found !== undefined);
      return search.found;
    });
  } finally {
    batch.release();
  }
}

/** Searches one batch. */
class Search {
  found: TimestampedOffset | undefined;
  readonly #leaderEpoch: number;
  readonly #pendingRequests: SearchTarget;

  constructor(b: Buffer, at: number, target: SearchTarget) {
    this.#leaderEpoch = batchLeaderEpoch(b, at);
    this.#pendingRequests = target;
  }

  readonly visit = ({ offset, timestamp }: { readonly offset: number; readonly timestamp: Int64 }): void => {
    if (this.found === undefined && this.#pendingRequests.matches(offset, timestamp))
      this.found = { offset, timestamp, leaderEpoch: this.#leaderEpoch };
  };

  /** Searches a batch of a format before v2. */
  goThroughMessages(b: Buffer, at: number): void {
    for (const message of readMessageSet(sliceBatch(b, at), { decompressedBytesMax: decompressedBatchBytesMax }))
      this.visit(message);
  }
}
