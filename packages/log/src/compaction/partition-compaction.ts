/**
 * Controls a partition's compaction: whether there is something to clean, and that at most one cleaning runs and never
 * during conflicting changes.
 */
import assert from "node:assert";
import { FileSystemError } from "@samsa/env";
import { isClosedFileError } from "../files/storage-error.ts";
import type { LogSyncer } from "../journal/log-syncer.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { SegmentRemover } from "../retention/segment-removal.ts";
import type { SegmentChangeQueue } from "../segments/segment-changes.ts";
import { type CleanableRange, findCleanableRange } from "./cleanable-range.ts";
import { CompactionAborted, type CompactionContext, CompactionRun } from "./compaction.ts";

export class PartitionCompaction {
  readonly #state: PartitionLogState;
  readonly #changes: SegmentChangeQueue;
  readonly #removal: SegmentRemover;
  readonly #syncer: LogSyncer;
  #inProgress: { readonly work: CompactionRun; readonly done: Promise<unknown> } | undefined;
  /** The number of current holds; no cleaning runs while there are any. */
  #holds = 0;

  constructor(state: PartitionLogState, changes: SegmentChangeQueue, removal: SegmentRemover, syncer: LogSyncer) {
    this.#state = state;
    this.#changes = changes;
    this.#removal = removal;
    this.#syncer = syncer;
  }

  /**
   * Returns the range that may be cleaned now; undefined if there is none or the topic is not compacted. Throws
   * `FileSystemError`.
   */
  rangeNow(nowMs: number): CleanableRange | undefined {
    const state = this.#state;
    // A tiered topic can get the policy from the broker's default. Its copies would keep what tombstones have deleted.
    const isCompacted = state.isConfigKnown && state.config.cleanupCompact && !state.isTiered;
    const isStill = state.isClosed || state.failure !== undefined || this.#holds > 0;
    return isCompacted && !isStill ? findCleanableRange(state, nowMs) : undefined;
  }

  /**
   * Cleans a range that `rangeNow` returned recently. The recovery point must be durable above it, and no other
   * cleaning may be running. Resolves to false if it was aborted, because the log was truncated or closed, or segments
   * were deleted. Rejects with `FileSystemError`, or with `ProtocolError` if the log is unreadable.
   */
  async run(range: CleanableRange, tools: CompactionContext): Promise<boolean> {
    assert(this.#inProgress === undefined, "a compaction of this partition is already running");
    const state = this.#state;
    if (this.#state.isClosed || this.#holds > 0) return false;
    const exclusively = (change: () => Promise<void>): Promise<void> => this.#changes.inTurn(change);
    const work = new CompactionRun({ state, removal: this.#removal, range, tools, exclusively });
    const run = this.#syncer.releaseBelow(range.firstUncleanableOffset).then(() => work.run());
    this.#inProgress = { work, done: run.catch(() => {}) };
    try {
      state.cleanedUpTo = await run;
      return true;
    } catch (error) {
      if (error instanceof CompactionAborted) return false;
      // DeleteRecords may remove segments during a cleaning.
      if (error instanceof FileSystemError && isClosedFileError(error)) return false;
      if (error instanceof FileSystemError && error.code !== "ENOSPC") state.fail(error);
      throw error;
    } finally {
      this.#inProgress = undefined;
    }
  }

  /** Aborts a running cleaning; segments that it has already replaced stay replaced. */
  abort(): void {
    this.#inProgress?.work.abort();
  }

  async without(change: () => Promise<void>): Promise<void> {
    const resume = await this.hold();
    try {
      await change();
    } finally {
      resume();
    }
  }

  /** Resolves when no cleaning is running. No further one starts until the returned function is called. */
  async hold(): Promise<() => void> {
    this.#holds++;
    this.#inProgress?.work.abort();
    await this.#inProgress?.done;
    return () => {
      this.#holds--;
    };
  }
}
