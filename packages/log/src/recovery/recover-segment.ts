/** Checks a segment's batches after an unclean shutdown, and rebuilds its indexes. */
import { recordBatch } from "@samsa/protocol/records";
import { batchValidationError } from "../batches/batch-check.ts";
import { batchLastOffset, batchLeaderEpoch, batchMaxTimestamp } from "../batches/batch-header.ts";
import { scanBatches } from "../batches/batch-scanner.ts";
import { writeAgain } from "../files/write-again.ts";
import { loadProducerState } from "../producers/load-producer-state.ts";
import type { LogSegment } from "../segments/segment.ts";
import type { AbortedTransactionEntry } from "../segments/transaction-index.ts";
import { truncateLogFile } from "../segments/truncate-log-file.ts";
import type { PartitionLoadContext } from "./load-partition.ts";
import type { ReplayPoint } from "./replay-point.ts";

/** Returns the replay point if it is in this segment. */
export function replayPointIn({ replayPoint }: PartitionLoadContext, segment: LogSegment): ReplayPoint | undefined {
  return replayPoint?.baseOffset === segment.baseOffset ? replayPoint : undefined;
}

/** Loads the producers at the place from which the segment will be scanned. Rejects with `FileSystemError`. */
export async function loadProducersForScan(load: PartitionLoadContext, segment: LogSegment): Promise<void> {
  const { logStartOffset } = load.options;
  const point = replayPointIn(load, segment);
  if (point === undefined) return loadProducerState(load, logStartOffset, segment.baseOffset);
  // Loading may search the segment, whose bytes and index entries after the point are not checked yet.
  const { sizeInBytes } = segment;
  segment.resetForScan(point);
  await loadProducerState(load, Math.min(logStartOffset, point.offset), point.offset);
  segment.sizeInBytes = sizeInBytes;
}

/**
 * Truncates the segment at its first invalid batch. Returns the number of bytes lost and the segment's end offset. The
 * remaining batches are added to the producers, which must have the state at the start of the scan, and to the
 * epochs. Rejects with `FileSystemError`.
 */
export async function recoverSegment(
  load: PartitionLoadContext,
  segment: LogSegment,
): Promise<{ readonly bytesLost: number; readonly isCutOff: boolean; readonly nextOffset: number }> {
  const { context, options } = load;
  const { sizeInBytes } = segment;
  const point = replayPointIn(load, segment);
  let nextOffset = point?.offset ?? segment.baseOffset;
  segment.resetForScan(point);
  segment.transactionIndex.keepFirst(point?.transactionEntries ?? 0);
  const syncedOffset = syncedOffsetOf(load);
  let writtenUpTo = 0;
  const visit = (b: Buffer, at: number, position: number): string | undefined => {
    const problem = batchValidationError(b, at, { segmentBaseOffset: segment.baseOffset, nextOffset });
    if (problem !== undefined) return problem;
    indexBatch(load, segment, b, at);
    const aborted = recoverBatchState(load, b, at);
    if (aborted !== undefined) segment.transactionIndex.appendEntry(aborted);
    nextOffset = batchLastOffset(b, at) + 1;
    if (nextOffset > syncedOffset && segment.sizeInBytes > writtenUpTo) {
      // One write covers all batches that were read together.
      writeAgain(segment.log.now(), b.subarray(at), position);
      writtenUpTo = position + b.length - at;
    }
    return undefined;
  };
  const range = { from: segment.sizeInBytes, to: sizeInBytes };
  const scanned = await scanBatches(context.pool, segment.log, range, visit, context.disk);
  const bytesLost = sizeInBytes - scanned.position;
  if (bytesLost > 0) {
    context.world.logger.warn("segment truncated at its first invalid batch", {
      file: segment.log.path,
      position: scanned.position,
      offset: nextOffset,
      bytesLost,
      problem: scanned.problem ?? "",
    });
    await truncateLogFile(context, segment, scanned.position);
  }
  // The last segment remains active; its index entries are written later.
  if (segment !== load.segments.active) await segment.finish(context.disk);
  load.recovered = { segment, endOffset: nextOffset };
  load.producers.endOffset = Math.max(nextOffset, options.logStartOffset);
  return { bytesLost, isCutOff: scanned.isCutOff, nextOffset };
}

/** The batches from this offset on may be only in the page cache. Files that are never synced need no care. */
function syncedOffsetOf({ context: { world }, options }: PartitionLoadContext): number {
  const isCache = world.journal !== undefined || world.files.skipsSyncs === true;
  return isCache || options.isSynced === true ? Number.POSITIVE_INFINITY : options.recoveryPoint;
}

/** Adds a valid batch to the segment's offset and time index. Throws `FileSystemError`. */
export function indexBatch(load: PartitionLoadContext, segment: LogSegment, b: Buffer, at: number): void {
  segment.appended(load.options.config, {
    sizeInBytes: recordBatch.sizeInBytes(b, at),
    lastOffset: batchLastOffset(b, at),
    maxTimestamp: batchMaxTimestamp(b, at),
  });
}

/** Adds a batch to the epochs and the producers. Returns the transaction that it aborted. */
export function recoverBatchState(
  load: PartitionLoadContext,
  b: Buffer,
  at: number,
): AbortedTransactionEntry | undefined {
  recoverEpoch(load, b, at);
  return load.replay.apply(b, at);
}

/** The checkpoint is written in the background, so it may still have the epochs of batches that were truncated. */
function recoverEpoch({ epochs, options }: PartitionLoadContext, b: Buffer, at: number): void {
  const epoch = batchLeaderEpoch(b, at);
  if (epoch < 0 || epoch === epochs.latestEpoch) return;
  const baseOffset = recordBatch.baseOffset(b, at);
  const lastOffset = batchLastOffset(b, at);
  if (lastOffset >= options.logStartOffset && epochs.epochOfOffset(lastOffset) !== epoch)
    epochs.truncateFromEnd(baseOffset);
  if (epoch > epochs.latestEpoch) epochs.assign(epoch, baseOffset);
}
