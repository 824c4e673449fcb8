/**
 * Writes a partition's appends to its active segment: validated batches wait until the end of the event loop's turn
 * (append-coalescer.ts) and are written together. Its states: docs/internals/files.md#an-append-queue.
 *
 * Invariants: results are returned in the order of the appends, never synchronously; a batch's effects (log end offset,
 * producers, epochs, indexes, tail cache) are applied after its write and before its result is returned; if a write
 * fails, everything queued behind it fails too and the producer changes in the queue are rolled back; bytes that a
 * failed write left in the file are truncated before the next write; at most `queuedBytesMax` bytes are queued.
 */
import assert from "node:assert";
import type { FileSystemError } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { asFileSystemError, formatErrorWithStack } from "../files/storage-error.ts";
import type { LogSyncer } from "../journal/log-syncer.ts";
import type { LogConfig } from "../log-config.ts";
import { largeAppendBytes } from "../pacing/append-threads.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { LogFlusher } from "../segments/flusher.ts";
import type { LogSegment } from "../segments/segment.ts";
import { type Append, singleAppend } from "./append.ts";
import type { AppendCoalescer, CoalescedAppendWriter } from "./append-coalescer.ts";

/** With more bytes than this waiting for a slow disk, further appends are refused. */
const queuedBytesMax = 64 * 1024 * 1024;

/** From `waiting for a thread` on, appends collect in the queue, and `hold` waits. */
type Phase = "idle" | "scheduled" | "waiting for a thread" | "writing" | "rolling" | "flushing";

export class AppendQueue implements CoalescedAppendWriter<Append> {
  readonly #state: PartitionLogState;
  readonly #turns: AppendCoalescer<Append>;
  #phase: Phase = "idle";
  /** The queue's slot in `AppendCoalescer` while it is scheduled. */
  #slot = -1;
  /**
   * Appends that wait longer than a turn, because a write is in progress or the queue is held. They come before all
   * those in `AppendCoalescer`. Usually there are none, and the array is undefined.
   */
  #queue: Append[] | undefined;
  #queuedBytes = 0;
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
  readonly #syncer: LogSyncer;
  /** The base offset of the active segment at the last write. All segments before it are flushed, or about to be. */
  #activeBaseOffset: number;

  constructor(state: PartitionLogState, flusher: LogFlusher, syncer: LogSyncer) {
    this.#state = state;
    this.#turns = state.context.writeTurns;
    this.endOffset = state.logEndOffset;
    this.#flusher = flusher;
    this.#syncer = syncer;
    this.#activeBaseOffset = state.segments.active.baseOffset;
  }

  get isFull(): boolean {
    return this.#queuedBytes >= queuedBytesMax;
  }

  /** Its batch must start at or above `endOffset`. */
  push(append: Append): void {
    if (hasBatch(append)) {
      assert(append.baseOffset >= this.endOffset, "offsets must increase");
      append.owner?.retain();
      this.endOffset = append.lastOffset + 1;
      this.#queuedBytes += append.sizeInBytes;
      if (append.change !== undefined) this.#state.producers.queue(append.change);
      const { keyIndex } = this.#state;
      keyIndex?.watches.queued(append.keys, keyIndex.seed);
    }
    if (this.#phase === "scheduled") this.#turns.add(this.#slot, append);
    else if (this.#mayWrite()) this.#schedule([append]);
    else if (this.#queue === undefined) this.#queue = [append];
    else this.#queue.push(append);
  }

  get #isWorking(): boolean {
    return this.#phase !== "idle" && this.#phase !== "scheduled";
  }

  #mayWrite(): boolean {
    return this.#phase === "idle" && this.#holds === 0;
  }

  /** Each phase begins and ends in `idle`. */
  #begin(phase: Phase): void {
    assert(this.#phase === "idle", "an append queue does one thing at a time");
    this.#phase = phase;
  }

  #schedule(appends: Append[]): void {
    this.#begin("scheduled");
    this.#slot = this.#turns.enter(this, appends);
  }

  /** Registers for the next turn if appends are left in `#queue` and may be written now. */
  #writeNext(): void {
    if (this.#queue !== undefined && this.#mayWrite()) this.#schedule([]);
  }

  /** Resolves when no write is in progress. No further one starts until `release`. */
  async hold(): Promise<void> {
    this.#holds++;
    while (this.#isWorking) await this.#nextIdle();
  }

  /** Resolves when nothing is queued and no write is in progress. */
  async drain(): Promise<void> {
    while (this.#phase !== "idle" || this.#queue !== undefined) await this.#nextIdle();
  }

  /** Unlike `drain`, it does not wait for later appends. */
  async whenQueuedAreWritten(): Promise<void> {
    if (this.endOffset === this.#state.logEndOffset) return;
    const empty = { records: Buffer.alloc(0), owner: undefined, leaderEpoch: -1, origin: "client" } as const;
    await new Promise((resolve) => this.push(singleAppend(empty, resolve).refuse(errorCode.NONE)));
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
    assert(this.#holds > 0 && !this.#isWorking, "the segment can only be rolled while appends are paused");
    this.#truncateLeftovers(this.#state.segments.active);
    await this.#state.roll();
  }

  /** Fails all queued appends; the next one starts at the end of the log. */
  restart(): void {
    const longer = this.#queue ?? [];
    const behind = this.#phase === "scheduled" ? longer.concat(this.#turns.takeBack(this.#slot)) : longer;
    this.#queue = undefined;
    const { producers } = this.#state;
    producers.dropQueued();
    for (const { change } of behind) if (change !== undefined) producers.refuseQueued(change);
    this.endOffset = this.#state.logEndOffset;
    this.#failAll(behind);
    if (!this.#isWorking) this.#wakeIdle();
  }

  /** Writes the queued appends. Those that their results trigger wait for the next turn. */
  writeTurn(appends: Append[]): void {
    this.#phase = "idle";
    this.#writeQueued(this.#queue === undefined ? appends : this.#queue.concat(appends), undefined);
  }

  /** `leave` is set if the queue holds a thread, and releases it. Only the first group uses that thread. */
  #writeQueued(appends: Append[] | undefined, leave: (() => void) | undefined): void {
    let left = appends;
    let thread = leave;
    while (left !== undefined && left.length > 0 && this.#mayWrite() && this.#state.failure === undefined) {
      if (thread === undefined && !this.#turns.hasTimeFor(this.#queuedBytes)) break;
      const { config } = this.#state;
      let count: number;
      try {
        this.#truncateLeftovers(this.#state.segments.active);
        count = this.#groupLength(left, config);
      } catch (error) {
        this.#queue = left;
        this.#writeFailed([], asFileSystemError(error));
        left = this.#queue;
        break;
      }
      const isAll: boolean = count === left.length;
      const group = isAll ? left : left.slice(0, count);
      const bytes = sizeOf(group);
      if (thread === undefined && (count === 0 || !this.#isQuick(bytes))) {
        this.#waitForThread(left, bytes);
        return;
      }
      this.#waitLonger(isAll ? undefined : left.slice(count));
      if (count === 0) this.#roll(left[0], thread);
      else this.#write(group, config, bytes, thread);
      thread = undefined;
      left = this.#queue;
    }
    this.#waitLonger(left);
    if (this.#queue !== undefined && this.#mayWrite() && this.#state.failure !== undefined) this.restart();
    this.#writeNext();
    if (!this.#isWorking) this.#wakeIdle();
    thread?.();
  }

  #isQuick(bytes: number): boolean {
    const { disk, turnBudget } = this.#state.context;
    // The pool costs a bulk load CPU, which is worth it only if a stall would delay others.
    if (bytes >= largeAppendBytes && turnBudget.isShared && disk.mayStall) return false;
    return bytes === 0 || disk.isAppendQuick(bytes, this.#flusher.isRunning);
  }

  /** It has a thread also on an idle disk, so that thousands of logs do not open their new files at the same time. */
  #roll(batch: Append | undefined, leave: (() => void) | undefined): void {
    const rolled = this.#state.context.disk.writes.measure(() => this.#state.roll(batch));
    this.#work("rolling", [], rolled.finally(leave));
  }

  /** The group is formed again when the thread is free, so that it includes the appends that have arrived meanwhile. */
  #waitForThread(appends: Append[], bytes: number): void {
    this.#queue = appends;
    this.#begin("waiting for a thread");
    this.#state.context.appendThreads.enter(bytes, (leave) => {
      this.#phase = "idle";
      this.#writeQueued(this.#queue, leave);
    });
  }

  /** Writes the field only if it changes, which is rare. */
  #waitLonger(appends: Append[] | undefined): void {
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
   * Returns how many of the appends, from the first, go into the active segment: 0 if the first needs a new one. Throws
   * `FileSystemError`.
   */
  #groupLength(appends: readonly Append[], config: LogConfig): number {
    const ahead = { batches: 0, bytes: 0 };
    let count = 0;
    const { active } = this.#state.segments;
    for (const append of appends) {
      if (hasBatch(append) && active.shouldRoll(config, append, append.appendedMs, ahead)) break;
      count++;
      if (!hasBatch(append)) continue;
      ahead.batches++;
      ahead.bytes += append.sizeInBytes;
      // Rolling by time starts at the timestamp of a segment's first batch, so that batch must be written before the
      // next one can be checked.
      if (active.sizeInBytes === 0) break;
    }
    return count;
  }

  /** `config` must be the one that the group's size was computed with. */
  #write(group: readonly Append[], config: LogConfig, bytes: number, leave: (() => void) | undefined): void {
    if (bytes === 0) {
      this.#complete(group);
      leave?.();
    } else if (leave === undefined) this.#writeNow(group, config, bytes);
    else this.#writeInPool(group, config, bytes, leave);
  }

  #writeNow(group: readonly Append[], config: LogConfig, bytes: number): void {
    const segment = this.#state.segments.active;
    const { disk } = this.#state.context;
    try {
      const parts = this.#reserve(group, bytes);
      disk.timed(bytes, () => segment.log.now().writeNow(parts, segment.sizeInBytes), disk.writes);
    } catch (error) {
      this.#writeFailed(group, asFileSystemError(error));
      return;
    }
    this.#turns.wrote(bytes);
    this.#commit(group, segment, config, false);
  }

  #writeInPool(group: readonly Append[], config: LogConfig, bytes: number, leave: () => void): void {
    const segment = this.#state.segments.active;
    const written = this.#state.context.disk.writes.measure(async () => {
      const parts = this.#reserve(group, bytes);
      if (segment.hasFullIndexTail) await segment.persistIndexes();
      await segment.log.write(parts, segment.sizeInBytes);
    });
    this.#work("writing", group, written.finally(leave), () => this.#commit(group, segment, config, true));
  }

  /** Takes the disk space for the group's batches, and returns them. Throws `FileSystemError`. */
  #reserve(group: readonly Append[], bytes: number): Buffer[] {
    const parts: Buffer[] = [];
    for (const append of group) if (hasBatch(append)) parts.push(append.bytes);
    const { reserve } = this.#state.context;
    const areMarkers = !reserve.hasRoomFor(bytes) && parts.every((part) => recordBatch.isControl(part, 0));
    reserve.take(bytes, this.#state, areMarkers);
    return parts;
  }

  /** If the work fails, `group` and all appends behind it do. */
  #work(phase: "writing" | "rolling", group: readonly Append[], work: Promise<void>, succeeded?: () => void): void {
    this.#begin(phase);
    work.then(
      () => this.#workEnded(succeeded),
      (error: unknown) => this.#workEnded(() => this.#writeFailed(group, asFileSystemError(error))),
    );
  }

  /** Appends and holds wait until `conclude` has returned. */
  #workEnded(conclude: (() => void) | undefined): void {
    this.#phase = "idle";
    conclude?.();
    this.#writeNext();
    this.#wakeIdle();
  }

  /** `isPooled`: new index entries wait for a later write. */
  #commit(group: readonly Append[], segment: LogSegment, config: LogConfig, isPooled: boolean): void {
    this.#isOutOfRoom = false;
    const sizeBefore = segment.sizeInBytes;
    for (const append of group) if (hasBatch(append)) this.#commitBatch(append, segment, config, isPooled);
    const state = this.#state;
    state.context.writeback.wrote(this.#flusher, segment.sizeInBytes - sizeBefore);
    state.context.replayBudget.added(segment.sizeInBytes - sizeBefore);
    const { active } = state.segments;
    const isRolled = active.baseOffset !== this.#activeBaseOffset;
    this.#activeBaseOffset = active.baseOffset;
    const { flushMessages } = state.config;
    // The first comparison is false for most topics, and needs nothing that is not in the CPU's cache.
    const unflushed = state.logEndOffset - state.recoveryPoint;
    if (unflushed >= flushMessages && state.logEndOffset - state.durableOffset >= flushMessages) {
      this.#completeDurable(group);
      return;
    }
    if (isRolled) this.#flusher.flushInBackground();
    this.#complete(group);
  }

  /** As in Kafka, an append that reaches `flush.messages` completes only when it is durable. */
  #completeDurable(group: readonly Append[]): void {
    this.#begin("flushing");
    this.#syncer.sync((failure) =>
      this.#workEnded(() => (failure === undefined ? this.#complete(group) : this.#completeWithFailure(group))),
    );
  }

  #commitBatch(batch: Append, segment: LogSegment, config: LogConfig, isPooled: boolean): void {
    const state = this.#state;
    this.#queuedBytes -= batch.sizeInBytes;
    // Only records without timestamps need the exact time, so the clock is not read again for others.
    segment.modifiedMs = batch.maxTimestamp < 0 ? state.context.world.clock.nowMs() : batch.appendedMs;
    try {
      const aborted = batch.change === undefined ? undefined : state.producers.commitQueued(batch.change);
      segment.appended(config, batch, isPooled);
      if (aborted !== undefined) segment.transactionIndex.appendEntry(aborted, isPooled);
    } catch (error) {
      // The batch is in the log, but its index entry is missing: the partition takes no further appends.
      state.fail(asFileSystemError(error));
    }
    state.producers.endOffset = batch.lastOffset + 1;
    state.logEndOffset = batch.lastOffset + 1;
    if (batch.leaderEpoch !== state.epochs.latestEpoch) this.#noteEpoch(batch);
    state.keyIndex?.appended(batch);
    state.tail.keep(batch, batch.owner);
  }

  /** If a newer leader's epoch was assigned while the batch was being written, that epoch starts after the batch. */
  #noteEpoch({ leaderEpoch, baseOffset, lastOffset }: Append): void {
    const state = this.#state;
    const { epochs } = state;
    const { latestEpoch } = epochs;
    const isBehind = leaderEpoch < latestEpoch && epochs.epochOfOffset(baseOffset) > leaderEpoch;
    if (isBehind && epochs.truncateFromEnd(baseOffset)) state.epochsChanged();
    if (leaderEpoch > epochs.latestEpoch) state.assignEpoch(leaderEpoch, baseOffset);
    if (isBehind) state.assignEpoch(latestEpoch, lastOffset + 1);
  }

  #complete(group: readonly Append[]): void {
    for (const append of group) this.#callDone(append);
  }

  /** Appends that were already refused keep their own error. */
  #completeWithFailure(appends: readonly Append[]): void {
    for (const append of appends)
      this.#callDone(append.error === 0 ? append.refuse(errorCode.KAFKA_STORAGE_ERROR) : append);
  }

  /** An exception in one caller's callback must not keep the others from their results. */
  #callDone(append: Append): void {
    try {
      append.source.done(append);
    } catch (error) {
      const { name, context } = this.#state;
      context.world.logger.error("append callback failed", { partition: name, problem: formatErrorWithStack(error) });
    }
  }

  /** After a full disk, appends continue as soon as a write succeeds. Any other error fails the partition. */
  #writeFailed(group: readonly Append[], error: FileSystemError): void {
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

  #failAll(appends: readonly Append[]): void {
    for (const { sizeInBytes, owner } of appends.filter(hasBatch)) {
      this.#queuedBytes -= sizeInBytes;
      owner?.release();
    }
    this.#completeWithFailure(appends);
  }

  /**
   * Truncates the bytes that a failed write left after the end of the log. Must be called while held. Throws
   * `FileSystemError`.
   */
  truncateLeftoversNow(): void {
    assert(this.#holds > 0 && !this.#isWorking, "the log can only be truncated while appends are paused");
    this.#truncateLeftovers(this.#state.segments.active);
  }

  #truncateLeftovers(segment: LogSegment): void {
    if (!this.#cutNeeded) return;
    segment.log.now().truncateNow(segment.sizeInBytes);
    this.#cutNeeded = false;
  }
}

const hasBatch = (append: Append): boolean => append.sizeInBytes > 0;

function sizeOf(appends: readonly Append[]): number {
  let bytes = 0;
  for (const { sizeInBytes } of appends) bytes += sizeInBytes;
  return bytes;
}
