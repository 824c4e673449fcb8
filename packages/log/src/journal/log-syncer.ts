/**
 * Makes one log's batches durable in the cheapest way: through the directory's journal, or else by a flush.
 *
 * The journal only continues a file whose name and earlier bytes are durable. So the first sync after a new segment, a
 * truncation or an unclean start is a flush, and a replay never has to create a file.
 *
 * Invariant: a file with entries in the journal is only appended to or removed. Before it is truncated, compacted or
 * moved, and before another log can get its name, its entries are released.
 */
import { completed, type FileSystemError } from "@samsa/env";
import { asFileSystemError, closedFileError, formatErrorWithStack, isDiskFull } from "../files/storage-error.ts";
import { type PartitionLogState, unknownDurableEnd } from "../partition-state.ts";
import type { LogFlusher } from "../segments/flusher.ts";
import type { Journal } from "./journal.ts";
import type { UnsyncedBatches } from "./unsynced-batches.ts";

export type SyncCallback = (error: FileSystemError | undefined) => void;

export class LogSyncer {
  readonly #state: PartitionLogState;
  readonly #flusher: LogFlusher;
  /** Undefined unless the log waits for the journal's next round. */
  #waiting: SyncCallback[] | undefined;
  /** The files are about to change, so the log adds no entries. */
  #isLeaving = false;
  /** The log's directory may have been renamed, so a late sync must not touch it. */
  #isClosed = false;

  constructor(state: PartitionLogState, flusher: LogFlusher) {
    this.#state = state;
    this.#flusher = flusher;
  }

  get name(): string {
    return this.#state.name;
  }

  /** Calls back when everything written so far is durable, and never synchronously. */
  sync(done: SyncCallback): void {
    if (this.#waiting !== undefined) this.#waiting.push(done);
    else if (!this.#fitsJournal) this.#flush(done);
    else if (!this.#state.isNameDurable) void this.#syncAfterName(done);
    else {
      this.#waiting = [done];
      this.#state.context.journal?.request(this);
    }
  }

  get #fitsJournal(): boolean {
    const { context, durableEnd, segments, failure, isClosed } = this.#state;
    if (context.journal?.takesBatches !== true || this.#isLeaving || isClosed || failure !== undefined) return false;
    const { active } = segments;
    return durableEnd.segment === active && active.sizeInBytes - durableEnd.position <= context.journal.entryBytesMax;
  }

  /** The partitions of a new topic share this sync. */
  async #syncAfterName(done: SyncCallback): Promise<void> {
    const state = this.#state;
    try {
      await state.context.names.run();
      state.isNameDurable = true;
    } catch (error) {
      state.fail(asFileSystemError(error));
    }
    if (state.isNameDurable) this.sync(done);
    else this.#flush(done);
  }

  /** A full disk can only fail the checkpoint of leader epochs, which recovery restores from the batches. */
  #flush(done: SyncCallback): void {
    const { context, directory } = this.#state;
    if (this.#isClosed) context.world.clock.defer(() => done(closedFileError("sync", directory)));
    else this.#flusher.flush((error) => done(error !== undefined && isDiskFull(error) ? undefined : error));
  }

  /** For `Journal`. Returns undefined if the round has nothing to do for this log. */
  takeBatches(journal: Journal): UnsyncedBatches | undefined {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    const { name, durableOffset, durableEnd, logEndOffset: endOffset, segments, failure, context } = this.#state;
    // The partition may have moved to another directory while it waited.
    const fits = this.#fitsJournal && context.journal === journal;
    if (durableOffset >= endOffset) this.#notify(waiting, failure);
    else if (!fits) this.#flush((error) => this.#notify(waiting, error));
    else {
      const segment = segments.active;
      const { baseOffset } = segment;
      const { position } = durableEnd;
      const sizeInBytes = segment.sizeInBytes - position;
      return { kind: "batches", name, baseOffset, position, sizeInBytes, log: this, segment, endOffset, waiting };
    }
    return undefined;
  }

  /** For `Journal`. */
  roundEnded(batches: UnsyncedBatches, failure: FileSystemError | undefined): void {
    const { endOffset: offset, segment, position, sizeInBytes } = batches;
    const state = this.#state;
    // Otherwise a later batch could be acknowledged behind those that have failed.
    if (failure !== undefined) state.fail(failure);
    else if (offset > state.durableEnd.offset) state.durableEnd = { offset, segment, position: position + sizeInBytes };
    this.#notify(batches.waiting, failure);
  }

  /** An exception in one caller's callback must not keep the others from their results. */
  #notify(waiting: readonly SyncCallback[], failure: FileSystemError | undefined): void {
    for (const done of waiting) {
      try {
        done(failure);
      } catch (error) {
        const { name, context } = this.#state;
        context.world.logger.error("sync callback failed", { partition: name, problem: formatErrorWithStack(error) });
      }
    }
  }

  /** For `Journal`. Resolves when the log's own files have the batches below the offset. Rejects with `FileSystemError`. */
  async flushUpTo(endOffset: number): Promise<void> {
    if (this.#state.recoveryPoint < endOffset) await completed((done) => this.#flush(done));
  }

  /**
   * Runs a change that truncates or replaces the log's files, when they need neither the journal nor a flush. Appends
   * must be held. Rejects with `FileSystemError`, or if `change` does.
   */
  async outsideJournal(change: () => Promise<void>): Promise<void> {
    const state = this.#state;
    const { journal } = state.context;
    this.#isLeaving = true;
    try {
      if (journal?.hasEntriesOf(this) === true) await completed((done) => this.#flush(done));
      await journal?.release(this);
      await this.#flusher.alone(() => {
        state.durableEnd = unknownDurableEnd;
        return change();
      });
    } finally {
      this.#isLeaving = false;
    }
  }

  /** Before the segments below the offset are compacted. They must be flushed. Rejects with `FileSystemError`. */
  async releaseBelow(offset: number): Promise<void> {
    await this.#state.context.journal?.release(this, offset);
  }

  /** For a log that is closed. After a failure the directory is offline, so no other log gets this one's name there. */
  async close(): Promise<void> {
    await this.#state.context.journal?.release(this).catch(asFileSystemError);
    this.#isClosed = true;
  }
}
