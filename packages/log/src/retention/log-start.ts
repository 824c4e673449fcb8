/**
 * Raises a partition's log start offset, on request or by the topic's retention settings. It never decreases.
 *
 * Invariants:
 * - A start offset that `checkpoint` has stored is in every later checkpoint. The name of the first segment is no
 *   substitute, because a power failure can restore removed segments.
 * - The files of a log with copies in remote storage do not show where it starts, so its start offset is in the
 *   checkpoint before the epochs and segments below it are removed. Only a full disk removes segments earlier.
 * - A copied segment is flushed before its files are removed. Until then, recovery needs its batches for the producer
 *   state and for the leader epochs, without which the copy does not count as part of the log.
 * - The active segment is flushed before retention closes it. Recovery would take a lost end for a gap from compaction.
 */

import type { FileSystemError } from "@samsa/env";
import type { AppendQueue } from "../appending/append-queue.ts";
import { checkMaxTimestamp } from "../batches/stored-batch-scans.ts";
import { isActiveSegmentOverdue } from "../compaction/cleanable-range.ts";
import { asFileSystemError, isDiskFull } from "../files/storage-error.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { LogFlusher } from "../segments/flusher.ts";
import type { SegmentChangeQueue } from "../segments/segment-changes.ts";
import { findExpiredSegments } from "./retention.ts";
import type { SegmentRemover } from "./segment-removal.ts";

/** A smaller active segment waits for the retention check. Some logs are emptied every second, and a roll needs syncs. */
const promptRollBytesMin = 16 * 1024 * 1024;

interface LogStartTools {
  readonly queue: AppendQueue;
  readonly changes: SegmentChangeQueue;
  readonly removal: SegmentRemover;
  readonly flusher: LogFlusher;
}

export class LogStartOffsetUpdater {
  readonly #state: PartitionLogState;
  readonly #queue: AppendQueue;
  readonly #changes: SegmentChangeQueue;
  readonly #removal: SegmentRemover;
  readonly #flusher: LogFlusher;
  /** The start offset in the checkpoint; undefined if that is unknown, as during a write. */
  #checkpointed: number | undefined;
  /** No crash brings back records below this offset. */
  #durableOffset: number;

  constructor(state: PartitionLogState, { queue, changes, removal, flusher }: LogStartTools) {
    this.#state = state;
    this.#queue = queue;
    this.#changes = changes;
    this.#removal = removal;
    this.#flusher = flusher;
    this.#checkpointed = state.isTiered || state.logStartOffset === 0 ? state.logStartOffset : undefined;
    this.#durableOffset = this.#checkpointed ?? 0;
  }

  get durableOffset(): number {
    return Math.min(this.#durableOffset, this.#state.logStartOffset);
  }

  /**
   * Raises the log start offset, at most to the high watermark, and removes the segments that end below it. Rejects
   * with `FileSystemError`.
   */
  async increment(offset: number): Promise<void> {
    this.#raiseStart(Math.min(offset, this.#state.highWatermark));
    if (this.#needsCheckpoint) await this.#checkpointUnlessFull();
    await this.#changes.alone(() => this.#removeBelowStart(), { keepsAppends: true });
    const { context, logStartOffset, logEndOffset, segments } = this.#state;
    if (logStartOffset >= logEndOffset && segments.active.sizeInBytes >= promptRollBytesMin)
      void this.enforceRetention(context.world.clock.nowMs());
  }

  /** A log that leaves remote storage starts with its files. */
  setTiered(isTiered: boolean): void {
    const state = this.#state;
    if (!isTiered) this.#raiseStart(state.localStartOffset);
    state.isTiered = isTiered;
    state.mayHaveCopies = true;
    // The directory reports the error, and the next removal tries again.
    this.checkpoint().catch(() => {});
  }

  /** Nothing would repeat the deletion of records that a restore has brought back with their batch. */
  get #needsCheckpoint(): boolean {
    return this.#state.mayHaveCopies || this.#state.config.isBeingRestored;
  }

  /** The logs of a directory share the write. Rejects with `FileSystemError`. */
  async checkpoint(): Promise<void> {
    const state = this.#state;
    const { logStartOffset } = state;
    if (logStartOffset === this.#checkpointed) return;
    state.isStartStored = true;
    this.#checkpointed = undefined;
    await state.context.checkpointLogStartOffsets();
    if (state.isClosed || state.logStartOffset < logStartOffset) return;
    this.#checkpointed = logStartOffset;
    this.#durableOffset = logStartOffset;
    state.removeEpochsBelow(logStartOffset);
  }

  /** A truncation can move the start offset in either direction. Rejects with `FileSystemError`. */
  async truncated(): Promise<void> {
    this.#durableOffset = this.durableOffset;
    if (this.#needsCheckpoint || this.#state.isStartStored) await this.#checkpointUnlessFull();
  }

  async #checkpointUnlessFull(): Promise<void> {
    try {
      await this.checkpoint();
    } catch (error) {
      if (!isDiskFull(asFileSystemError(error))) throw error;
    }
  }

  #raiseStart(offset: number): void {
    const state = this.#state;
    if (offset <= state.logStartOffset) return;
    state.logStartOffset = offset;
    if (!state.mayHaveCopies) state.removeEpochsBelow(offset);
    state.onOtherChange();
  }

  async #removeBelowStart(): Promise<void> {
    const { segments, logStartOffset } = this.#state;
    let count = 0;
    while (count + 1 < segments.all.length && (segments.at(count + 1)?.baseOffset ?? Infinity) <= logStartOffset)
      count++;
    if (count > 0) await this.#removeFirst(count);
  }

  /**
   * If the segments cannot be marked as deleted, they stay in the list below the log start offset, and the next removal
   * tries again.
   */
  async #removeFirst(count: number): Promise<void> {
    const { segments } = this.#state;
    const removed = segments.removeFirst(count);
    try {
      await this.#removal.markDeleted(removed);
    } catch (error) {
      segments.putFirst(removed);
      throw error;
    }
  }

  /**
   * Removes the segments that are over `retention.ms` or `retention.bytes`, or below the log start offset, and rolls
   * an active segment whose compaction is overdue. Returns undefined if there is nothing to do, or if the topic's
   * configuration is not known yet. Never rejects: on errors, the partition fails.
   */
  enforceRetention(nowMs: number): Promise<void> | undefined {
    const state = this.#state;
    if (state.isClosed || state.failure !== undefined || !state.isConfigKnown) return undefined;
    try {
      const { deletable, isAll } = findExpiredSegments(state, nowMs);
      const mustRoll = isAll || isActiveSegmentOverdue(state, nowMs);
      if (deletable === 0 && !mustRoll) return undefined;
      return this.#removeExpiredAlone(nowMs, { mustRoll }).catch((error: unknown) => this.#retentionFailed(error));
    } catch (error) {
      this.#retentionFailed(error);
      return undefined;
    }
  }

  async #removeExpiredAlone(nowMs: number, { mustRoll }: { readonly mustRoll: boolean }): Promise<void> {
    // Appends continue during this flush, and wait only for a short one.
    if (mustRoll) await this.#flushUnlessFull();
    await this.#changes.alone(() => this.#removeExpired(nowMs), { keepsAppends: true });
  }

  #retentionFailed(error: unknown): void {
    const state = this.#state;
    const failure = asFileSystemError(error);
    if (!isDiskFull(failure)) state.fail(failure);
    else state.context.world.logger.warn("disk is full: retention is delayed", { partition: state.name });
  }

  async #removeExpired(nowMs: number): Promise<void> {
    const state = this.#state;
    const { segments } = state;
    const { deletable, isAll } = findExpiredSegments(state, nowMs);
    for (const segment of segments.all.slice(0, deletable))
      if (!segment.isMaxTimestampChecked && !state.isClosed) await checkMaxTimestamp(state, segment);
    if (this.#state.isClosed) return;
    if (isAll || isActiveSegmentOverdue(state, nowMs)) {
      await this.#flushUnlessFull();
      await this.#rollUnlessFull();
      // The new snapshot is all that remains of the producers.
      await this.#flushUnlessFull();
      // If the new segment's name were lost but the removals were not, the log would restart at an old offset.
      await state.context.world.files.syncDirectory(state.directory);
    }
    if (state.isCopied && deletable > 0) await this.#flushSegmentsBefore(deletable);
    // The check may have raised timestamps, and settings and holds may have changed meanwhile.
    const removed = Math.min(findExpiredSegments(state, nowMs).deletable, this.#removableMax);
    if (removed === 0) return;
    const startOffset = segments.at(removed)?.baseOffset ?? state.logEndOffset;
    // Copied records are still in remote storage.
    if (!state.isCopied) this.#raiseStart(startOffset);
    if (state.mayHaveCopies && startOffset <= state.logStartOffset) await this.#checkpointUnlessFull();
    state.context.world.logger.info("segments deleted by retention", {
      partition: state.name,
      segments: removed,
      startOffset,
    });
    await this.#removeFirst(removed);
    // If a power failure restored the old segments without their unsynced ends, recovery would remove the new segment,
    // too.
    if (isAll) await state.context.world.files.syncDirectory(state.directory);
  }

  get #removableMax(): number {
    const { segments, isCopied, recoveryPoint, logStartOffset } = this.#state;
    if (!isCopied) return segments.all.length - 1;
    return Math.max(0, segments.floorIndex(Math.max(recoveryPoint, logStartOffset)));
  }

  /** Appends wait meanwhile, but a busy log was flushed after its roll. On a full disk, the recovery point may stay. */
  async #flushSegmentsBefore(index: number): Promise<void> {
    const { segments, recoveryPoint, logEndOffset } = this.#state;
    if (recoveryPoint > (segments.at(index)?.baseOffset ?? logEndOffset)) return;
    await this.#flushUnlessFull();
  }

  async #flushUnlessFull(): Promise<void> {
    const error = await new Promise<FileSystemError | undefined>((resolve) => this.#flusher.flush(resolve));
    if (error !== undefined && !isDiskFull(error)) throw error;
  }

  /** On a full disk the active segment is kept, and removing the others frees space. Rejects with `FileSystemError`. */
  async #rollUnlessFull(): Promise<void> {
    try {
      await this.#queue.roll();
    } catch (error) {
      if (!isDiskFull(asFileSystemError(error))) throw error;
    }
  }
}
