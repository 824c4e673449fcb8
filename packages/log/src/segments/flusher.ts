/**
 * Makes written batches durable and advances the recovery point.
 *
 * Of the active segment only the log file is synced, because its indexes are rebuilt after an unclean shutdown. A
 * finished segment is synced with its indexes and its producer snapshot before the recovery point passes its end.
 * Invariants: one flush per partition at a time; requests that arrive meanwhile share the next one; the recovery point
 * never passes what was synced; a failed sync fails the partition, because the kernel may have dropped the data; a full
 * disk only fails the flush.
 */
import type { FileSystemError } from "@samsa/env";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { offsetFileName, snapshotSuffix } from "../files/file-names.ts";
import { asFileSystemError, formatErrorWithStack, isClosedFileError, isDiskFull } from "../files/storage-error.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { LogSegment } from "./segment.ts";

type Done = (error: FileSystemError | undefined) => void;

export class LogFlusher {
  readonly #state: PartitionLogState;
  #waiting: Done[] = [];
  #running = false;
  #idle: (() => void)[] = [];
  lastFlushMs: number;

  constructor(state: PartitionLogState) {
    this.#state = state;
    this.lastFlushMs = state.context.world.clock.monotonicMs();
  }

  get isRunning(): boolean {
    return this.#running;
  }

  get unflushedOffsets(): number {
    return this.#state.logEndOffset - this.#state.recoveryPoint;
  }

  /** Syncs everything written so far. Never calls back synchronously. */
  flush(done: Done): void {
    this.#waiting.push(done);
    if (this.#running) return;
    this.#running = true;
    this.#state.context.world.clock.defer(() => void this.#run());
  }

  /** Like `flush`, without a callback. An error still fails the partition. */
  flushInBackground(): void {
    this.flush(() => {});
  }

  async #run(): Promise<void> {
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting;
      this.#waiting = [];
      let failure = this.#state.failure;
      const { disk, writeback } = this.#state.context;
      const isLarge = writeback.forget(this);
      try {
        if (failure === undefined) await (isLarge ? disk.busyWith(this.#flushOnce()) : this.#flushOnce());
      } catch (error) {
        failure = asFileSystemError(error);
        if (!isDiskFull(failure)) this.#state.fail(failure);
      }
      for (const done of waiting) this.#callDone(done, failure);
    }
    this.#stopped();
  }

  #stopped(): void {
    this.#running = false;
    for (const resolve of this.#idle.splice(0)) resolve();
  }

  /** An exception in one caller's callback must not keep the others from their results. */
  #callDone(done: Done, failure: FileSystemError | undefined): void {
    try {
      done(failure);
    } catch (error) {
      const { name, context } = this.#state;
      context.world.logger.error("flush callback failed", { partition: name, problem: formatErrorWithStack(error) });
    }
  }

  /** Runs `work` when no flush is in progress; later flushes wait for it. Rejects if `work` does. */
  async alone(work: () => Promise<void>): Promise<void> {
    while (this.#running) await this.drain();
    this.#running = true;
    try {
      await work();
    } finally {
      if (this.#waiting.length > 0) void this.#run();
      else this.#stopped();
    }
  }

  /** Resolves when no flush is in progress. */
  async drain(): Promise<void> {
    if (this.#running) await new Promise<void>((resolve) => this.#idle.push(resolve));
  }

  async #flushOnce(): Promise<void> {
    const state = this.#state;
    const { end, truncations } = state;
    const target = end.offset;
    if (target > state.recoveryPoint) {
      const { active } = state.segments;
      // If a segment was completely flushed and finished afterwards, its last index entries are not synced yet.
      const from = Math.max(0, state.segments.floorIndex(state.recoveryPoint - 1));
      for (const segment of state.segments.all.slice(from)) {
        if (state.segments.all.includes(segment)) await this.#syncSegment(segment, { isActive: segment === active });
      }
      await this.#syncSnapshot(active.baseOffset);
    }
    // A clean shutdown takes a snapshot that must be synced even if all batches are already durable.
    await this.#syncSnapshot(target);
    // The batches need the names below even if a full disk has no room for the epochs.
    const epochsProblem = await state.epochsDurable().catch(asFileSystemError);
    if (epochsProblem !== undefined && !isDiskFull(epochsProblem)) throw epochsProblem;
    if (state.directoryChanged) {
      state.directoryChanged = false;
      await state.context.world.files.syncDirectory(state.directory);
    }
    if (!state.isNameDurable) {
      await state.context.names.run();
      state.isNameDurable = true;
    }
    if (target >= state.durableEnd.offset) state.durableEnd = end;
    if (epochsProblem !== undefined) throw epochsProblem;
    // If the log was truncated meanwhile, it may end before `target`.
    if (truncations === state.truncations) state.recoveryPoint = Math.max(state.recoveryPoint, target);
    this.lastFlushMs = state.context.world.clock.monotonicMs();
  }

  /** A segment that is removed meanwhile need not be durable. */
  async #syncSegment(segment: LogSegment, { isActive }: { readonly isActive: boolean }): Promise<void> {
    try {
      await syncCachedFile(segment.log);
      if (isActive) return;
      for (const index of segment.indexes) if (index.count > 0) await syncCachedFile(index.file);
    } catch (error) {
      if (this.#state.segments.all.includes(segment) || !isClosedFileError(asFileSystemError(error))) throw error;
      return;
    }
    await this.#syncSnapshot(segment.baseOffset);
  }

  async #syncSnapshot(endOffset: number): Promise<void> {
    if (!this.#state.snapshots.has(endOffset)) return;
    if (endOffset <= this.#state.recoveryPoint && !this.#state.unsyncedSnapshots.has(endOffset)) return;
    await syncProducerSnapshot(this.#state, endOffset);
  }
}

/** Rejects with `FileSystemError`. */
export async function syncProducerSnapshot(state: PartitionLogState, endOffset: number): Promise<void> {
  const file = state.context.fileCache.file(state.directory, offsetFileName(endOffset, snapshotSuffix));
  await syncCachedFile(file);
  file.closeNow();
  state.unsyncedSnapshots.delete(endOffset);
}

/** Rejects with `FileSystemError`. */
export function syncCachedFile(cached: CachedFileHandle): Promise<void> {
  return new Promise((resolve, reject) => {
    cached.pin().sync((error) => {
      cached.unpin();
      if (error === undefined) resolve();
      else reject(error);
    });
  });
}
