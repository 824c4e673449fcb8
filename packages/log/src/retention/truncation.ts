/**
 * Truncates a partition's log, to an offset or completely. Must not run while an append is being written.
 *
 * Invariants: only whole batches are removed; afterwards indexes, epochs, producers and tail cache contain only what
 * remains.
 */
import assert from "node:assert";
import { recordBatch } from "@samsa/protocol/records";
import { batchLastOffset, batchMaxTimestamp } from "../batches/batch-header.ts";
import { stopScanSignal } from "../batches/batch-scanner.ts";
import { scanFromOffset } from "../batches/stored-batch-scans.ts";
import type { LocalLogStartState } from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { loadProducerState } from "../producers/load-producer-state.ts";
import { syncProducerSnapshot } from "../segments/flusher.ts";
import type { LogSegment } from "../segments/segment.ts";
import { truncateLogFile } from "../segments/truncate-log-file.ts";
import type { SegmentRemover } from "./segment-removal.ts";

/** Rejects with `FileSystemError`. */
export async function truncateLogTo(
  state: PartitionLogState,
  removal: SegmentRemover,
  offset: number,
  producerSnapshot: Buffer | undefined,
): Promise<void> {
  if (offset >= state.logEndOffset) {
    // A leader may have recorded the start of its epoch without having appended.
    if (state.epochs.truncateFromEnd(state.logEndOffset)) state.epochsChanged();
    return;
  }
  if (offset < state.segments.first.baseOffset) {
    if (state.isTiered && offset >= state.logStartOffset) {
      const leaderEpochs = state.epochs.entries.filter(({ startOffset }) => startOffset < offset);
      const beginning = { offset, logStartOffset: state.logStartOffset, leaderEpochs };
      await restartAt(state, removal, { ...beginning, ...(producerSnapshot && { producerSnapshot }) });
    } else await truncateFullyAndStartAt(state, removal, offset);
    return;
  }
  state.context.world.logger.info("log truncated", { partition: state.name, from: state.logEndOffset, to: offset });
  await whileTruncating(state, offset, () => truncateWithin(state, removal, offset));
}

async function whileTruncating(state: PartitionLogState, offset: number, truncate: () => Promise<void>): Promise<void> {
  await lowerCheckpoints(state, offset);
  state.isTruncating = true;
  forgetFrom(state, offset);
  // After a failure the transactions stay incomplete, until a truncation succeeds or the log is loaded again.
  await truncate();
  state.isTruncating = false;
  state.keyIndex?.dropFrom(Math.min(offset, state.logEndOffset));
  // Reads that began meanwhile have the old high watermark as their bound.
  forgetReads(state);
  state.onOtherChange();
}

async function truncateWithin(state: PartitionLogState, removal: SegmentRemover, offset: number): Promise<void> {
  const index = state.segments.floorIndex(offset);
  await removeFrom(state, removal, index + 1);
  // If a power failure restored the segments, they would overlap the batches appended in their place, or seem to
  // continue them.
  await state.context.world.files.syncDirectory(state.directory);
  const endOffset = await truncateSegment(state, state.segments.active, offset);
  state.logEndOffset = endOffset;
  state.logStartOffset = Math.min(endOffset, state.logStartOffset);
  state.recoveryPoint = Math.min(endOffset, state.recoveryPoint);
  if (state.epochs.truncateFromEnd(endOffset)) state.epochsChanged();
  state.cutAt = Math.min(state.cutAt, endOffset);
  await reloadProducers(state);
  state.updateHighWatermark(Math.min(state.highWatermark, endOffset));
}

/** Rejects with `FileSystemError`. */
export function truncateFullyAndStartAt(
  state: PartitionLogState,
  removal: SegmentRemover,
  offset: number,
): Promise<void> {
  return restartAt(state, removal, { offset, logStartOffset: offset, leaderEpochs: [] });
}

/** The log continues behind what remote storage has of it. Rejects with `FileSystemError`. */
export async function restartLogAfterRemoteSegments(
  state: PartitionLogState,
  removal: SegmentRemover,
  beginning: LocalLogStartState,
): Promise<void> {
  assert(state.isTiered, "only a tiered log can start in remote storage");
  await restartAt(state, removal, beginning);
}

/** Removes all records from the files; the next append starts at `offset`. */
function restartAt(state: PartitionLogState, removal: SegmentRemover, beginning: LocalLogStartState): Promise<void> {
  return whileTruncating(state, 0, () => removeAll(state, removal, beginning));
}

async function removeAll(
  state: PartitionLogState,
  removal: SegmentRemover,
  beginning: LocalLogStartState,
): Promise<void> {
  const { offset, logStartOffset, leaderEpochs, producerSnapshot } = beginning;
  state.context.world.logger.info("log truncated completely", { partition: state.name, at: offset });
  await removeFrom(state, removal, 0);
  if (state.epochs.replace(leaderEpochs)) state.epochsChanged();
  if (producerSnapshot !== undefined) {
    await state.writeSnapshot(producerSnapshot, offset);
    // No local batch shows which transactions are open here.
    await syncProducerSnapshot(state, offset);
  }
  // Only the epochs show which remote segments belong to the log, so they come before the segment that continues it.
  if (leaderEpochs.length > 0) await state.epochsDurable();
  state.segments.add(await state.createSegment(offset));
  forgetReads(state);
  // If this segment's name were lost and a later one's were not, the log would seem to start there.
  await state.context.world.files.syncDirectory(state.directory);
  state.logEndOffset = offset;
  state.logStartOffset = logStartOffset;
  state.recoveryPoint = Math.min(offset, state.recoveryPoint);
  await reloadProducers(state);
  state.updateHighWatermark(offset);
}

/**
 * Removes the segments from the last one, so that an interruption leaves a shorter but valid log. Segments that cannot
 * be removed on a full disk stay in the list.
 */
async function removeFrom(state: PartitionLogState, removal: SegmentRemover, index: number): Promise<void> {
  const removed = state.segments.removeFrom(index);
  try {
    await removal.markDeleted([...removed].reverse());
  } catch (error) {
    for (const segment of removed) state.segments.add(segment);
    throw error;
  }
}

/**
 * Lowers the recovery point first, because recovery does not check segments below it: neither one that a power failure
 * restores nor one that it removes would be noticed. If a full disk prevents that, the log is still whole.
 */
async function lowerCheckpoints(state: PartitionLogState, offset: number): Promise<void> {
  if (state.cleanedUpTo !== undefined) {
    state.cleanedUpTo = Math.min(state.cleanedUpTo, offset);
    // With the old checkpoint, the records that follow would count as compacted after a crash. Their tombstones would
    // be removed without the records that they delete.
    await state.context.checkpointCleaner();
  }
  const { recoveryPoint } = state;
  if (offset >= recoveryPoint) return;
  state.recoveryPoint = offset;
  try {
    await state.context.checkpointRecoveryPoints();
  } catch (error) {
    // The next attempt must write the checkpoint again.
    state.recoveryPoint = recoveryPoint;
    throw error;
  }
}

function forgetFrom(state: PartitionLogState, offset: number): void {
  forgetReads(state);
  state.cutAt = Math.min(state.cutAt, offset);
  // Records that replace the removed ones are not released yet.
  lowerHolds(state, offset);
  state.tail.truncateTo(offset);
  if (offset < (state.replayPoint?.offset ?? state.replayFromOffset)) state.dropReplayPoint(offset);
}

export function lowerHolds({ holds }: PartitionLogState, offset: number): void {
  for (const [holder, held] of holds) if (held > offset) holds.set(holder, offset);
}

/**
 * Invalidates what readers have cached about the files. Must be called before and after a truncation, because reads
 * continue meanwhile.
 */
function forgetReads(state: PartitionLogState): void {
  state.truncations++;
  state.readHint = undefined;
}

/** Returns the new end of the log: `offset`, or the start of the batch that contains it. */
async function truncateSegment(state: PartitionLogState, segment: LogSegment, offset: number): Promise<number> {
  let cutAt = segment.sizeInBytes;
  let endOffset = offset;
  await scanFromOffset(state.context, segment, offset, (b, at, position) => {
    if (batchLastOffset(b, at) < offset) return undefined;
    cutAt = position;
    endOffset = Math.min(offset, recordBatch.baseOffset(b, at));
    return stopScanSignal;
  });
  await truncateLogFile(state.context, segment, cutAt, () => {
    segment.truncateNow(offset, cutAt);
    forgetReads(state);
  });
  await scanFromOffset(state.context, segment, segment.timeIndex.lastOffset, (b, at) => {
    segment.noteKept(batchMaxTimestamp(b, at), batchLastOffset(b, at));
    return undefined;
  });
  return endOffset;
}

async function reloadProducers(state: PartitionLogState): Promise<void> {
  const { context, segments, snapshots, producers, directory, highWatermark, replayPoint } = state;
  producers.endOffset = -1;
  const options = { directory, highWatermark, isClean: false };
  const load = { context, options, segments, snapshots, producers, replayPoint };
  await loadProducerState(load, state.localStartOffset, state.logEndOffset);
  // A snapshot below the start of the log is removed.
  if (replayPoint !== undefined && !snapshots.has(replayPoint.offset)) state.dropReplayPoint(replayPoint.offset);
}
