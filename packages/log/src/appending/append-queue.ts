/**
 * Writes a partition's appends to its active segment: validated batches wait until the end of the event loop's turn
 * (append-coalescer.ts) and are written together.
 *
 * Invariants: results are returned in the order of the appends, never synchronously; a batch's effects (log end offset,
 * producers, epochs, indexes, tail cache) are applied after its write and before its result is returned; if a write
 * fails, everything queued behind it fails too and the producer changes in the queue are rolled back; bytes that a
 * failed write left in the file are truncated before the next write; at most `queuedBytesMax` bytes are queued.
 */
import assert from "node:assert";
import type { FileSystemError, SharedBuffer } from "@samsa/env";
import { errorCode, type Int64 } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { asFileSystemError, formatErrorWithStack, isDiskFull } from "../files/storage-error.ts";
import type { LogConfig } from "../log-config.ts";
import { type AppendResult, refusedAppendResult } from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { ProducerStateUpdate } from "../producers/producer-entry.ts";
import type { LogFlusher } from "../segments/flusher.ts";
import type { LogSegment } from "../segments/segment.ts";
import type { AppendCoalescer, CoalescedAppendWriter } from "./append-coalescer.ts";

/** With more bytes than this waiting for a slow disk, further appends are refused. */
const queuedBytesMax = 64 * 1024 * 1024;

export interface QueuedBatch {
  readonly bytes: Buffer;
  readonly owner: SharedBuffer | undefined;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly sizeInBytes: number;
  readonly maxTimestamp: Int64;
  readonly leaderEpoch: number;
  /** The time of the append, so that the clock is read only once per append. */
  readonly appendedMs: number;
  readonly change: ProducerStateUpdate | undefined;
}

export interface QueuedAppend {
  /** Undefined if only the result is queued, to keep the order. */
  readonly batch: QueuedBatch | undefined;
  /** Undefined if the result belongs to a later batch of the same append. */
  readonly completion: { readonly result: AppendResult; readonly done: (result: AppendResult) => void } | undefined;
}

export class AppendQueue implements CoalescedAppendWriter<QueuedAppend> {
  readonly #state: PartitionLogState;
  readonly #turns: AppendCoalescer<QueuedAppend>;
  /** The queue's slot in `AppendCoalescer`; -1 if it has none. */
  #slot = -1;
  /**
   * Appends that wait longer than a turn, because a write is in progress or the queue is held. They come before all
   * those in `AppendCoalescer`. Usually there are none, and the array is undefined.
   */
  #queue: QueuedAppend[] | undefined;
  #queuedBytes = 0;
  #writing = false;
  #holds = 0;
  /** Undefined if nobody waits for the queue. */
  #idle: (() => void)[] | undefined;
  /** The base offset for the next append: the end of the log including all queued batches. */
  endOffset: number;
  /** After a failed write, the file may contain bytes beyond the segment's size. */
  #cutNeeded = false;
  /** The last write failed because the disk is full; this is logged once. */
  #isOutOfRoom = false;
  readonly #flusher: LogFlusher;
  /** The base offset of the active segment at the last write. All segments before it are flushed, or about to be. */
  #activeBaseOffset: number;

  constructor(state: PartitionLogState, flusher: LogFlusher) {
    this.#state = state;
    this.#turns = state.context.writeTurns;
    this.endOffset = state.logEndOffset;
    this.#flusher = flusher;
    this.#activeBaseOffset = state.segments.active.baseOffset;
  }

  get isFull(): boolean {
    return this.#queuedBytes >= queuedBytesMax;
  }

  /** `batch` must start at or above `endOffset`. The queue takes over the caller's reference to its owner. */
  push(batch: QueuedBatch | undefined, completion: QueuedAppend["completion"]): void {
    if (batch !== undefined) {
      assert(batch.baseOffset >= this.endOffset, "offsets must increase");
      this.endOffset = batch.lastOffset + 1;
      this.#queuedBytes += batch.sizeInBytes;
      if (batch.change !== undefined) this.#state.producers.queue(batch.change);
    }
    const append = { batch, completion };
    if (this.#slot >= 0) this.#turns.add(this.#slot, append);
    else if (this.#mayWrite()) this.#slot = this.#turns.enter(this, [append]);
    else if (this.#queue === undefined) this.#queue = [append];
    else this.#queue.push(append);
  }

  #mayWrite(): boolean {
    return !this.#writing && this.#holds === 0;
  }

  /** Registers for the next turn if appends are left in `#queue` and may be written now. */
  #writeNext(): void {
    if (this.#queue !== undefined && this.#slot < 0 && this.#mayWrite()) this.#slot = this.#turns.enter(this, []);
  }

  /** Resolves when no write is in progress. No further one starts until `release`. */
  async hold(): Promise<void> {
    this.#holds++;
    while (this.#writing) await this.#nextIdle();
  }

  /** Resolves when nothing is queued and no write is in progress. */
  async drain(): Promise<void> {
    while (this.#slot >= 0 || this.#queue !== undefined || this.#writing) await this.#nextIdle();
  }

  #nextIdle(): Promise<void> {
    return new Promise((resolve) => {
      this.#idle ??= [];
      this.#idle.push(resolve);
    });
  }

  release(): void {
    assert(this.#holds > 0);
    this.#holds--;
    this.#writeNext();
  }

  /**
   * Starts a new active segment at the end of the log, for retention. Must be called while held. Rejects with
   * `FileSystemError`.
   */
  async roll(): Promise<void> {
    assert(this.#holds > 0 && !this.#writing, "the segment can only be rolled while appends are paused");
    this.#truncateLeftovers(this.#state.segments.active);
    await this.#state.rollInPool();
  }

  /** Fails all queued appends; the next one starts at the end of the log. */
  restart(): void {
    const longer = this.#queue ?? [];
    const behind = this.#slot < 0 ? longer : longer.concat(this.#turns.takeBack(this.#slot));
    this.#queue = undefined;
    const { producers } = this.#state;
    producers.dropQueued();
    for (const { batch } of behind) if (batch?.change !== undefined) producers.refuseQueued(batch.change);
    this.endOffset = this.#state.logEndOffset;
    this.#failAll(behind);
    if (!this.#writing) this.#wakeIdle();
  }

  /** Writes the queued appends. Those that their results trigger wait for the next turn. */
  writeTurn(appends: QueuedAppend[]): void {
    this.#slot = -1;
    let left: QueuedAppend[] | undefined = this.#queue === undefined ? appends : this.#queue.concat(appends);
    while (left !== undefined && left.length > 0 && this.#mayWrite() && this.#state.failure === undefined) {
      const { config } = this.#state;
      let count: number;
      try {
        count = this.#groupLength(left, config);
      } catch (error) {
        this.#queue = left;
        this.#writeFailed([], asFileSystemError(error));
        return;
      }
      if (count === 0) {
        this.#inPool(
          0,
          () => this.#state.rollInPool(),
          (error) => {
            if (error !== undefined) this.#writeFailed([], error);
          },
        );
        break;
      }
      const isAll: boolean = count === left.length;
      this.#waitLonger(isAll ? undefined : left.slice(count));
      this.#write(isAll ? left : left.slice(0, count), config);
      left = this.#queue;
    }
    this.#waitLonger(left);
    // The partition failed before or during its turn.
    if (this.#queue !== undefined && this.#mayWrite()) this.restart();
    this.#writeNext();
    if (!this.#writing) this.#wakeIdle();
  }

  /** Writes the field only if it changes, which is rare. */
  #waitLonger(appends: QueuedAppend[] | undefined): void {
    const queue = appends === undefined || appends.length === 0 ? undefined : appends;
    if (this.#queue !== queue) this.#queue = queue;
  }

  #wakeIdle(): void {
    const idle = this.#idle;
    if (idle === undefined) return;
    this.#idle = undefined;
    for (const resolve of idle) resolve();
  }

  /**
   * Returns how many of the appends, from the first, go into the active segment. Rolls the segment first if the first
   * append needs a new one, or returns 0 if the thread pool must do that. Throws `FileSystemError`.
   */
  #groupLength(appends: readonly QueuedAppend[], config: LogConfig): number {
    const ahead = { batches: 0, bytes: 0 };
    let count = 0;
    for (const { batch } of appends) {
      if (batch !== undefined) {
        const segment = this.#state.segments.active;
        const mustRoll = segment.shouldRoll(config, batch, batch.appendedMs, ahead);
        if (mustRoll && count > 0) break;
        if (mustRoll) {
          this.#truncateLeftovers(segment);
          if (!this.#state.context.pace.isQuick(0) && this.#state.canRollAtEnd(batch)) return 0;
          this.#state.roll(batch);
        }
        ahead.batches++;
        ahead.bytes += batch.sizeInBytes;
      }
      count++;
      // Rolling by time starts at the timestamp of a segment's first batch, so that batch must be written before the
      // next one can be checked.
      if (batch !== undefined && this.#state.segments.active.sizeInBytes === 0) break;
    }
    return count;
  }

  /** `config` must be the one that the group's size was computed with. */
  #write(group: readonly QueuedAppend[], config: LogConfig): void {
    const parts: Buffer[] = [];
    let bytes = 0;
    for (const { batch } of group) {
      if (batch === undefined) continue;
      parts.push(batch.bytes);
      bytes += batch.sizeInBytes;
    }
    if (parts.length === 0) {
      this.#complete(group);
      return;
    }
    const segment = this.#state.segments.active;
    const { pace, reserve } = this.#state.context;
    try {
      this.#truncateLeftovers(segment);
      const areMarkers = !reserve.hasRoomFor(bytes) && parts.every((part) => recordBatch.isControl(part, 0));
      reserve.take(bytes, this.#state, areMarkers);
      if (!pace.isQuick(bytes)) {
        this.#writeAsync(group, { segment, config }, parts, bytes);
        return;
      }
      pace.timed(bytes, () => segment.log.now().writeNow(parts, segment.sizeInBytes), pace.writes);
    } catch (error) {
      this.#writeFailed(group, asFileSystemError(error));
      return;
    }
    this.#commit(group, segment, config, false);
  }

  #writeAsync(
    group: readonly QueuedAppend[],
    { segment, config }: { readonly segment: LogSegment; readonly config: LogConfig },
    parts: Buffer[],
    bytes: number,
  ): void {
    const write = async (): Promise<void> => {
      if (segment.hasFullIndexTail) await segment.persistIndexes();
      await segment.log.write(parts, segment.sizeInBytes);
    };
    this.#inPool(bytes, write, (error) => {
      if (error === undefined) this.#commit(group, segment, config, true);
      else this.#writeFailed(group, error);
    });
  }

  /** Appends and holds wait until `done` has returned. */
  #inPool(bytes: number, write: () => Promise<void>, done: (error: FileSystemError | undefined) => void): void {
    const ended = (error?: FileSystemError): void => {
      this.#writing = false;
      done(error);
      this.#writeNext();
      this.#wakeIdle();
    };
    this.#writing = true;
    const { pace, pooledWrites } = this.#state.context;
    pooledWrites
      .run(bytes, () => pace.writes.measure(write))
      .then(
        () => ended(),
        (error: unknown) => ended(asFileSystemError(error)),
      );
  }

  /** `isPooled`: new index entries wait for a later write. */
  #commit(group: readonly QueuedAppend[], segment: LogSegment, config: LogConfig, isPooled: boolean): void {
    this.#isOutOfRoom = false;
    const sizeBefore = segment.sizeInBytes;
    for (const { batch } of group) if (batch !== undefined) this.#commitBatch(batch, segment, config, isPooled);
    const state = this.#state;
    state.context.writeback.wrote(this.#flusher, segment.sizeInBytes - sizeBefore);
    const { active } = state.segments;
    const isRolled = active.baseOffset !== this.#activeBaseOffset;
    this.#activeBaseOffset = active.baseOffset;
    if (state.logEndOffset - state.recoveryPoint >= state.config.flushMessages) {
      this.#completeDurable(group);
      return;
    }
    if (isRolled) this.#flusher.flushInBackground();
    this.#complete(group);
  }

  /** As in Kafka, an append that reaches `flush.messages` completes only after the flush. */
  #completeDurable(group: readonly QueuedAppend[]): void {
    this.#writing = true;
    this.#flusher.flush((failure) => {
      this.#writing = false;
      // If only a checkpoint failed on a full disk, the batch itself is durable.
      if (failure === undefined || isDiskFull(failure)) this.#complete(group);
      else this.#completeWithFailure(group);
      this.#writeNext();
      this.#wakeIdle();
    });
  }

  #commitBatch(batch: QueuedBatch, segment: LogSegment, config: LogConfig, isPooled: boolean): void {
    const state = this.#state;
    this.#queuedBytes -= batch.sizeInBytes;
    // `modifiedMs` only matters for records without timestamps, so the clock is not read for others.
    segment.modifiedMs = batch.maxTimestamp < 0 ? state.context.world.clock.nowMs() : batch.appendedMs;
    try {
      segment.appended(config, batch, isPooled);
      const aborted = batch.change === undefined ? undefined : state.producers.commitQueued(batch.change);
      if (aborted !== undefined) segment.transactionIndex.appendEntry(aborted, isPooled);
    } catch (error) {
      // The batch is in the log, but its index entry is missing: the partition takes no further appends.
      state.fail(asFileSystemError(error));
    }
    state.producers.endOffset = batch.lastOffset + 1;
    state.logEndOffset = batch.lastOffset + 1;
    if (batch.leaderEpoch !== state.epochs.latestEpoch) this.#noteEpoch(batch);
    state.tail.keep(batch, batch.owner);
  }

  /** If a newer leader's epoch was assigned while the batch was being written, that epoch starts after the batch. */
  #noteEpoch({ leaderEpoch, baseOffset, lastOffset }: QueuedBatch): void {
    const state = this.#state;
    const { epochs } = state;
    const { latestEpoch } = epochs;
    const isBehind = leaderEpoch < latestEpoch && epochs.epochOfOffset(baseOffset) > leaderEpoch;
    if (isBehind && epochs.truncateFromEnd(baseOffset)) state.epochsChanged();
    if (leaderEpoch > epochs.latestEpoch) state.assignEpoch(leaderEpoch, baseOffset);
    if (isBehind) state.assignEpoch(latestEpoch, lastOffset + 1);
  }

  #complete(group: readonly QueuedAppend[]): void {
    for (const { completion } of group)
      if (completion !== undefined) this.#callDone(completion.done, completion.result);
  }

  /** Appends that were already refused keep their own error. */
  #completeWithFailure(appends: readonly QueuedAppend[]): void {
    for (const { completion } of appends) {
      if (completion === undefined) continue;
      const { done, result } = completion;
      this.#callDone(done, result.error === 0 ? refusedAppendResult(errorCode.KAFKA_STORAGE_ERROR) : result);
    }
  }

  /** An exception in one caller's callback must not keep the others from their results. */
  #callDone(done: (result: AppendResult) => void, result: AppendResult): void {
    try {
      done(result);
    } catch (error) {
      const { name, context } = this.#state;
      context.world.logger.error("append callback failed", { partition: name, problem: formatErrorWithStack(error) });
    }
  }

  /** After a full disk, appends continue as soon as a write succeeds. Any other error fails the partition. */
  #writeFailed(group: readonly QueuedAppend[], error: FileSystemError): void {
    this.#cutNeeded = true;
    if (error.code === "ENOSPC") {
      const { context, name } = this.#state;
      if (!this.#isOutOfRoom) context.world.logger.warn("disk is full: appends are rejected", { partition: name });
      this.#isOutOfRoom = true;
      context.foundNoRoom(name);
    } else {
      this.#state.fail(error);
    }
    this.#queue = group.concat(this.#queue ?? []);
    this.restart();
  }

  #failAll(appends: readonly QueuedAppend[]): void {
    for (const { batch } of appends) {
      this.#queuedBytes -= batch?.sizeInBytes ?? 0;
      batch?.owner?.release();
    }
    this.#completeWithFailure(appends);
  }

  /**
   * Truncates the bytes that a failed write left after the end of the log. Must be called while held. Throws
   * `FileSystemError`.
   */
  truncateLeftoversNow(): void {
    assert(this.#holds > 0 && !this.#writing, "the log can only be truncated while appends are paused");
    this.#truncateLeftovers(this.#state.segments.active);
  }

  #truncateLeftovers(segment: LogSegment): void {
    if (!this.#cutNeeded) return;
    segment.log.now().truncateNow(segment.sizeInBytes);
    this.#cutNeeded = false;
  }
}
