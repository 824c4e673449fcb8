/**
 * The log of one partition: appends, reads, lookups, truncation, flush.
 *
 * Invariants: `append` and `appendAtOffsets` call back exactly once, never synchronously, in the order they were
 * called; reads return written batches only; structural changes (truncation, raising the log start offset, closing)
 * happen one at a time, while no append is being written.
 */

import assert from "node:assert";
import { FileSystemError } from "@samsa/env";
import { errorCode, type Int64, zeroUuid } from "@samsa/protocol";
import { type Append, singleAppend } from "./appending/append.ts";
import { AppendQueue } from "./appending/append-queue.ts";
import { PartitionLogAppender } from "./appending/partition-appends.ts";
import { type ScrubContext, scrubPartition } from "./checking/scrub-partition.ts";
import type { CleanableRange } from "./compaction/cleanable-range.ts";
import type { CompactionContext } from "./compaction/compaction.ts";
import { PartitionCompaction } from "./compaction/partition-compaction.ts";
import { DirectorySwapError, type SwappedDirectoryPaths, swapDirectories } from "./directory-swap.ts";
import type { EpochEntry } from "./files/checkpoint-file.ts";
import { writePartitionMetadataFile } from "./files/partition-metadata.ts";
import { asFileSystemError, closedFileError, isDiskFull } from "./files/storage-error.ts";
import { LogSyncer } from "./journal/log-syncer.ts";
import { PartitionKeys } from "./keys/partition-keys.ts";
import type { ReadLog } from "./keys/stored-records.ts";
import type { LogConfig } from "./log-config.ts";
import type {
  AbortedTransaction,
  ActiveProducer,
  AppendAtOffsetsRequest,
  AppendRequest,
  AppendResult,
  EpochEndOffset,
  LocalLogStartState,
  OffsetForTimestampResult,
  ProducerSelection,
  ReadRequest,
  ReadResult,
  SegmentDescription,
  SpecialTimestamp,
} from "./partition-log-api.ts";
import type { PartitionLogState } from "./partition-state.ts";
import type { ProducerTable } from "./producers/producer-table.ts";
import { abortedTransactionsInRange } from "./reading/aborted-transactions.ts";
import { offsetForTimestamp } from "./reading/offset-for-timestamp.ts";
import { PartitionLogReader } from "./reading/partition-reads.ts";
import { findTimestampInBatch, type TimestampedOffset } from "./reading/timestamp-search.ts";
import type { ReplayPoint } from "./recovery/replay-point.ts";
import { replayBytesOf, takeFinalReplayPoint, takeReplayPoint } from "./recovery/take-replay-point.ts";
import { LogStartOffsetUpdater } from "./retention/log-start.ts";
import { SegmentRemover } from "./retention/segment-removal.ts";
import {
  lowerHolds,
  restartLogAfterRemoteSegments,
  truncateFullyAndStartAt,
  truncateLogTo,
} from "./retention/truncation.ts";
import { type ClosedSegment, openClosedSegment } from "./segments/closed-segment.ts";
import { describeSegments } from "./segments/describe-segments.ts";
import { LogFlusher } from "./segments/flusher.ts";
import type { LogSegment } from "./segments/segment.ts";
import { SegmentChangeQueue } from "./segments/segment-changes.ts";
import type { StorageContext } from "./storage-context.ts";

/** The holder of `PartitionLog.holdRetention` that copies tiered logs. */
export const remoteStorageRetentionHolder = "remote storage";

export class PartitionLog {
  readonly #state: PartitionLogState;
  readonly #appends: PartitionLogAppender;
  readonly #queue: AppendQueue;
  readonly #reads: PartitionLogReader;
  readonly #flusher: LogFlusher;
  readonly #syncer: LogSyncer;
  readonly #removal: SegmentRemover;
  readonly #changes: SegmentChangeQueue;
  readonly #start: LogStartOffsetUpdater;
  readonly #compaction: PartitionCompaction;
  #keys: PartitionKeys | undefined;

  constructor(state: PartitionLogState) {
    this.#state = state;
    this.#flusher = new LogFlusher(state);
    this.#syncer = new LogSyncer(state, this.#flusher);
    this.#queue = new AppendQueue(state, this.#flusher, this.#syncer);
    this.#appends = new PartitionLogAppender(state, this.#queue);
    this.#reads = new PartitionLogReader(state);
    this.#removal = new SegmentRemover(state);
    this.#changes = new SegmentChangeQueue(state, this.#appends, this.#queue);
    this.#start = new LogStartOffsetUpdater(state, {
      queue: this.#queue,
      changes: this.#changes,
      removal: this.#removal,
      flusher: this.#flusher,
    });
    this.#compaction = new PartitionCompaction(state, this.#changes, this.#removal, this.#syncer);
  }

  /** `<topic>-<partition>`, as in the name of its directory. */
  get name(): string {
    return this.#state.name;
  }

  get topic(): string {
    return this.#state.topic;
  }

  get partition(): number {
    return this.#state.partition;
  }

  /** 22 characters; the zero UUID if the directory does not contain one. */
  get topicId(): string {
    return this.#state.topicId;
  }

  /**
   * Sets the topic id of a log without one: its creation was interrupted, or it comes from a broker without topic ids.
   * Rejects with `FileSystemError`.
   */
  async assignTopicId(topicId: string): Promise<void> {
    const state = this.#state;
    assert(state.topicId === zeroUuid, "the log already has a topic id");
    await writePartitionMetadataFile(state.context, state.directory, topicId);
    state.topicId = topicId;
  }

  get directory(): string {
    return this.#state.directory;
  }

  /** Whether the disk has only its reserve left, which clients may not use. */
  get isDiskFullForClients(): boolean {
    return this.#state.context.reserve.refusesProducersOf(this.topic);
  }

  get config(): LogConfig {
    return this.#state.config;
  }

  get logStartOffset(): number {
    return this.#state.logStartOffset;
  }

  /** No crash brings back records below this offset. `checkpointLogStartOffset` raises it to the log start offset. */
  get durableStartOffset(): number {
    return this.#start.durableOffset;
  }

  /**
   * The entry in the checkpoint of log start offsets. Most logs need none, because the name of their first segment shows
   * where retention has left them. That keeps the file small, which each deletion of records writes.
   */
  get startOffsetToStore(): number | undefined {
    const { isStartStored, mayHaveCopies, logStartOffset, segments } = this.#state;
    // While the log is being restarted it briefly has no segments.
    const isWithinSegment = logStartOffset > (segments.all[0]?.baseOffset ?? logStartOffset);
    return isStartStored || mayHaveCopies || isWithinSegment ? logStartOffset : undefined;
  }

  /**
   * The first offset in this log's files. Only a tiered log (`remote.storage.enable`) may start below it: reads of
   * lower offsets fail with OFFSET_MOVED_TO_TIERED_STORAGE.
   */
  get localStartOffset(): number {
    return this.#state.localStartOffset;
  }

  get isTiered(): boolean {
    return this.#state.isTiered;
  }

  /** The offset after the last written batch. */
  get logEndOffset(): number {
    return this.#state.logEndOffset;
  }

  get highWatermark(): number {
    return this.#state.highWatermark;
  }

  /** All transactions below this offset are committed or aborted. Equal to the high watermark if none is open. */
  get lastStableOffset(): number {
    return this.#state.lastStableOffset;
  }

  /** Everything below it is durable in the log's own files. */
  get recoveryPoint(): number {
    return this.#state.recoveryPoint;
  }

  /** Whether records below this offset are not durable yet. Always false on a node that does not sync. */
  needsSyncBelow(offset: number): boolean {
    const { durableOffset, logEndOffset, context } = this.#state;
    return context.isSyncEnabled === true && durableOffset < Math.min(offset, logEndOffset);
  }

  /** The place from which recovery would scan this log; undefined if it has none. */
  get replayPoint(): ReplayPoint | undefined {
    return this.#state.replayPoint;
  }

  /** The bytes that a new replay point would save. */
  get replayBytes(): number {
    return replayBytesOf(this.#state);
  }

  /** Never rejects: on a full disk the old point stays, and on other errors the partition fails. */
  takeReplayPoint(): Promise<void> {
    return this.#changes.inTurn(() => takeReplayPoint(this.#state, this.#queue, this.#flusher));
  }

  get sizeInBytes(): number {
    return this.#state.segments.sizeInBytes;
  }

  get segmentCount(): number {
    return this.#state.segments.all.length;
  }

  /** Returns the segments from the oldest to the active one. Rejects with `FileSystemError`. */
  describeSegments(): Promise<SegmentDescription[]> {
    return describeSegments(this.#state);
  }

  /** The idempotent and transactional producers that have not expired. */
  get activeProducers(): ActiveProducer[] {
    return this.selectProducers({});
  }

  /** The producers with an open transaction. The cost does not depend on the number of other producers. */
  get openTransactions(): ActiveProducer[] {
    return this.selectProducers({ onlyOpenTransactions: true });
  }

  hasProducer(producerId: number): boolean {
    return this.#state.producers.has(producerId);
  }

  /** For the store's `ProducerBudget`. */
  get producerTable(): ProducerTable {
    return this.#state.producers.committed;
  }

  selectProducers(selection: ProducerSelection): ActiveProducer[] {
    return Array.from(this.#state.producers.select(selection), (entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.epoch,
      lastSequence: entry.lastSequence,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTxnStartOffset: entry.transactionFirstOffset,
    }));
  }

  /** Returns whether the log contains records of that transaction but no marker after them. */
  hasOpenTransaction(producerId: number, producerEpoch: number): boolean {
    return (
      this.#state.producers.hasOpenTransaction(producerId, producerEpoch) && !this.#appends.hasWaitingMarker(producerId)
    );
  }

  /** Why the partition has failed; undefined while it works. */
  get failure(): FileSystemError | undefined {
    return this.#state.failure;
  }

  /**
   * Called when something other than an append changes what readers see: a new log start offset, a truncation, a
   * failure.
   */
  set onOtherChange(changed: () => void) {
    this.#state.onOtherChange = changed;
  }

  /**
   * Called before each compaction, for the lowest offset that a follower has yet to copy from this log. Tombstones and
   * transaction markers are kept from there on.
   */
  set lowestFollowerOffset(offset: () => number) {
    this.#state.lowestFollowerOffset = offset;
  }

  /** Like `read`, for both parts of a tiered log. The key index and searches by key use it. */
  set readAnywhere(read: ReadLog) {
    this.#state.readAnywhere = read;
  }

  /** Searches by key, and conditional appends. */
  get keys(): PartitionKeys {
    this.#keys ??= new PartitionKeys(this.#state, this.#queue, (request, done) => this.read(request, done));
    return this.#keys;
  }

  /** Sets the topic's configuration. Retention and compaction start only after the first call. */
  updateConfig(config: LogConfig): void {
    const state = this.#state;
    state.config = config;
    state.isConfigKnown = true;
    if (state.isTiered !== config.remoteStorageEnable) this.#start.setTiered(config.remoteStorageEnable);
    if (config.keyIndex !== "off" || state.hasKeyRuns) this.keys.update();
    if (!state.isCopied) state.holds.delete(remoteStorageRetentionHolder);
    // Nothing may be deleted before it is known what was copied.
    else if (!state.holds.has(remoteStorageRetentionHolder)) state.holds.set(remoteStorageRetentionHolder, 0);
  }

  /**
   * Keeps retention and compaction from changing segments that reach above `offset`, until the same holder calls this again; undefined
   * ends that. Segments below the log start offset are deleted nevertheless.
   */
  holdRetention(holder: string, offset: number | undefined): void {
    if (offset === undefined) this.#state.holds.delete(holder);
    else this.#state.holds.set(holder, offset);
  }

  /** Records from this offset on must stay in the log, in its files or in remote storage. Infinite without a hold. */
  get heldFrom(): number {
    const others = [...this.#state.holds].filter(([holder]) => holder !== remoteStorageRetentionHolder);
    return Math.min(...others.map(([, offset]) => offset));
  }

  /** The first offset that recovery found missing between two segments; undefined if there is none. */
  get gapOffset(): number | undefined {
    return this.#state.gapOffset;
  }

  forgetGap(): void {
    this.#state.forgetGap();
  }

  /** Returns the number and the size of the closed segments that start at or above `offset`. */
  closedFrom(offset: number): { readonly segments: number; readonly sizeInBytes: number } {
    const { all } = this.#state.segments;
    const closed = all.slice(0, -1).filter(({ baseOffset }) => baseOffset >= offset);
    return { segments: closed.length, sizeInBytes: closed.reduce((sum, each) => sum + each.sizeInBytes, 0) };
  }

  /**
   * Opens the closed segment that contains `offset`, for copying it. Resolves to undefined if it is still written to, if a
   * transaction in it is still open, or if it need not be copied yet. Rejects with `FileSystemError`.
   */
  async openClosedSegment(offset: number): Promise<ClosedSegment | undefined> {
    const state = this.#state;
    const endOffset = state.segments.at(state.segments.floorIndex(offset) + 1)?.baseOffset ?? 0;
    // After a power failure, the offsets of an unflushed segment can be used again. A full disk must not stop the copy.
    if (!state.isClosed && state.recoveryPoint < endOffset) await new Promise((resolve) => this.flush(resolve));
    if (state.isClosed || state.failure !== undefined) return undefined;
    return openClosedSegment(state, { offset, upTo: state.lastStableOffset });
  }

  /**
   * Returns the aborted transactions that overlap [from, to), as far as their markers are in this log's files. Throws
   * `FileSystemError`.
   */
  abortedTransactions(from: number, to: number): AbortedTransaction[] {
    return abortedTransactionsInRange(this.#state, from, to).map(({ producerId, firstOffset }) => ({
      producerId,
      firstOffset,
    }));
  }

  /** Limits the value to the range from log start to log end offset, and returns the result. */
  updateHighWatermark(offset: number): number {
    return this.#state.updateHighWatermark(offset);
  }

  /** -1 if there is none. */
  get latestEpoch(): number {
    return this.#state.epochs.latestEpoch;
  }

  /** Oldest first. */
  get leaderEpochs(): readonly EpochEntry[] {
    return this.#state.epochs.entries;
  }

  /** Returns -1 if unknown. */
  epochOfOffset(offset: number): number {
    return this.#state.epochs.epochOfOffset(offset);
  }

  /** Records that a leader epoch starts at `startOffset`. */
  assignEpoch(epoch: number, startOffset: number): void {
    this.#state.assignEpoch(epoch, startOffset);
  }

  /** Replaces the epochs of a tiered log. Those of the batches in its files must stay the same. */
  restoreLeaderEpochs(entries: readonly EpochEntry[]): void {
    if (this.#state.epochs.replace(entries)) this.#state.epochsChanged();
  }

  /** Returns the end offset of `epoch` in this log (OffsetForLeaderEpoch). */
  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#state.epochs.endOffsetFor(epoch, this.#state.logEndOffset);
  }

  append(request: AppendRequest, done: (result: AppendResult) => void): void {
    this.#appends.append(singleAppend(request, done));
  }

  /** Like `append`, for one of many batches of a request. */
  submit(append: Append): void {
    this.#appends.append(append);
  }

  /**
   * Records that a client's batch was refused with a retriable error before it reached the log, so that the producer's
   * later batches do not overtake it.
   */
  noteRefused(records: Buffer): void {
    this.#appends.noteRefused(records);
  }

  /**
   * Refuses the appends that are not validated yet, because the leader epoch has ended. If this node stays the leader,
   * those that wait only for a turn are queued instead: a producer with `acks=0` could not retry them.
   */
  refuseWaiting({ staysLeader } = { staysLeader: false }): void {
    if (staysLeader) this.#appends.hurryWaiting();
    this.#appends.refuseWaiting(errorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /**
   * Appends whole batches with the offsets and epochs that they contain (raft, followers, copies of a log). Their
   * records are not parsed, but each batch's frame and CRC are checked, and offsets must increase from the end of the
   * log. If any batch is invalid, nothing is appended (INVALID_RECORD, CORRUPT_MESSAGE).
   */
  appendAtOffsets(request: AppendAtOffsetsRequest, done: (result: AppendResult) => void): void {
    this.#appends.appendAtOffsets(request, done);
  }

  /** Resolves when all appends are written, except those that wait for a thread or for a long batch. */
  whenWritten(): Promise<void> {
    this.#appends.hurryWaiting();
    return this.#queue.drain();
  }

  /** May call `done` synchronously. */
  read(request: ReadRequest, done: (result: ReadResult) => void): void {
    this.#reads.read(request, done);
  }

  /**
   * Like `read`, for copying the log: always reads the files, on the thread pool, without affecting other readers'
   * caches.
   */
  readForCopy(request: ReadRequest, done: (result: ReadResult) => void): void {
    this.#reads.readForCopy(request, done);
  }

  /** Never calls back synchronously. */
  offsetForTimestamp(timestamp: Int64 | SpecialTimestamp, done: (result: OffsetForTimestampResult) => void): void {
    void offsetForTimestamp(this.#state, timestamp).then(done);
  }

  /**
   * Finds the first record with at least this timestamp in a batch from remote storage. Rejects with `ProtocolError`.
   */
  findInRemoteBatch(batch: Buffer, timestamp: Int64): Promise<TimestampedOffset | undefined> {
    return findTimestampInBatch(this.#state, batch, timestamp);
  }

  /** Makes everything written so far durable, usually through the journal. Never calls back synchronously. */
  sync(done: (error: FileSystemError | undefined) => void): void {
    if (this.#changes.isClosed) this.flush(done);
    else this.#syncer.sync(done);
  }

  /** Like `sync`, in the log's own files, which advances the recovery point. */
  flush(done: (error: FileSystemError | undefined) => void): void {
    if (this.#changes.isClosed) {
      this.#state.context.world.clock.defer(() => done(closedFileError("sync", this.#state.directory)));
      return;
    }
    this.#flusher.flush(done);
  }

  /** Returns whether there is unflushed data and `flush.ms` has passed since the last flush, by the monotonic clock. */
  isFlushDue(nowMs: number): boolean {
    return this.#flusher.unflushedOffsets > 0 && nowMs - this.#flusher.lastFlushMs >= this.#state.config.flushMs;
  }

  /**
   * Truncates the log to the batches that end below `offset`. Pending appends fail. `producerSnapshot` is for an offset
   * below the files of a tiered log. Rejects with `FileSystemError`.
   */
  truncateTo(offset: number, producerSnapshot?: Buffer): Promise<void> {
    // Retention that runs first must not delete the files with this offset.
    lowerHolds(this.#state, offset);
    return this.#truncate(() => truncateLogTo(this.#state, this.#removal, offset, producerSnapshot));
  }

  /** Deletes all records; the next append starts at `offset`. Rejects with `FileSystemError`. */
  truncateFullyAndStartAt(offset: number): Promise<void> {
    return this.#truncate(() => truncateFullyAndStartAt(this.#state, this.#removal, offset));
  }

  /**
   * Deletes all records of a tiered log from its files and continues behind remote storage, where all older ones are.
   * Rejects with `FileSystemError`.
   */
  startBehindRemote(beginning: LocalLogStartState): Promise<void> {
    return this.#truncate(() => restartLogAfterRemoteSegments(this.#state, this.#removal, beginning));
  }

  async #truncate(change: () => Promise<void>): Promise<void> {
    await this.#compaction.without(() => this.#changes.alone(() => this.#syncer.outsideJournal(change)));
    await this.#start.truncated();
  }

  /**
   * Makes the log start offset durable. Must be called before a deletion of records is acknowledged, and before the
   * copies below the offset are deleted. Rejects with `FileSystemError`.
   */
  checkpointLogStartOffset(): Promise<void> {
    return this.#start.checkpoint();
  }

  /**
   * Raises the log start offset, at most to the high watermark, and removes the segments that end below it. Rejects
   * with `FileSystemError`.
   */
  incrementLogStartOffset(offset: number): Promise<void> {
    return this.#start.increment(offset);
  }

  /**
   * Removes the segments that are over `retention.ms` or `retention.bytes`, or below the log start offset. Returns
   * undefined if there are none, or if the topic's configuration is not known yet. Never rejects: on errors, the
   * partition fails.
   */
  enforceRetention(nowMs: number): Promise<void> | undefined {
    this.#state.keyIndex?.tidy();
    return this.#start.enforceRetention(nowMs);
  }

  /** The offset up to which the log was compacted; undefined if never. */
  get cleanedUpTo(): number | undefined {
    return this.#state.cleanedUpTo;
  }

  /**
   * Returns the range that may be compacted now; undefined if there is none or the topic is not compacted. Throws
   * `FileSystemError`.
   */
  cleanableRange(nowMs: number): CleanableRange | undefined {
    return this.#compaction.rangeNow(nowMs);
  }

  /**
   * Compacts a range that `cleanableRange` returned recently. The recovery point must be durable above it, and no other
   * compaction may be running. Resolves to false if it was aborted, because the log was truncated or closed, or
   * segments were deleted. Rejects with `FileSystemError`, or with `ProtocolError` if the log is unreadable.
   */
  compact(range: CleanableRange, tools: CompactionContext): Promise<boolean> {
    return this.#compaction.run(range, tools);
  }

  /** Reads the whole log from disk and reports corrupt batches; changes nothing. */
  scrub(tools: ScrubContext): Promise<void> {
    return scrubPartition(this.#state, tools);
  }

  /** Aborts a running compaction; segments that it has already replaced stay replaced. */
  abortCompaction(): void {
    this.#compaction.abort();
  }

  /** Resolves when no compaction is running. No further one starts until the returned function is called. */
  pauseCompaction(): Promise<() => void> {
    return this.#compaction.hold();
  }

  /** Returns the lowest offset that the log was truncated to since the last call; undefined if it was not truncated. */
  takeCut(): number | undefined {
    const { cutAt } = this.#state;
    this.#state.cutAt = Number.POSITIVE_INFINITY;
    return cutAt === Number.POSITIVE_INFINITY ? undefined : cutAt;
  }

  /**
   * Sets the end of the log to `offset`, above its last batch, because the log that it is a copy of ends with unused
   * offsets. Rejects with `FileSystemError`.
   */
  advanceEndTo(offset: number): Promise<void> {
    const state = this.#state;
    return this.#changes.alone(async () => {
      assert(offset > state.logEndOffset, "the new log end offset must be above the current one");
      await state.segments.active.finish(state.context.disk);
      state.segments.add(await state.createSegment(offset));
      state.logEndOffset = offset;
    });
  }

  /**
   * Moves the log to the directory of its copy `future`. While appends wait, `copyRest` copies what is missing; then
   * `done` is called with the log in its new directory. Resolves when the old files are no longer in use. Rejects with
   * `FileSystemError` if the old directory fails or the disk is full. If the partition stays where it is, it rejects
   * with the error of `copyRest` or with `DirectorySwapError`.
   */
  async moveTo(future: PartitionLog, handOver: LogDirectorySwapOptions): Promise<void> {
    const state = this.#state;
    let left: readonly LogSegment[] = [];
    const exchange = async (): Promise<void> => {
      await swapDirectories(state, future.#state, handOver.directories);
      left = state.segments.all;
      state.context.writeback.forget(this.#flusher);
      state.moveTo(future.#state, handOver.context);
      future.#changes.isClosed = true;
      future.#state.isClosed = true;
      state.isNameDurable = false;
      handOver.done();
    };
    const change = async (): Promise<void> => {
      await copyRest(future, handOver);
      await future.#finishCopy();
      await this.#removal.stop();
      await Promise.all([this.keys.pause(), future.keys.pause()]);
      await this.#syncer.outsideJournal(() => state.betweenEpochWrites(exchange));
      // A deletion that waits for this change may have stored its offset in the old directory.
      if (state.logStartOffset > future.logStartOffset) await state.context.checkpointLogStartOffsets();
    };
    await this.#changes.alone(change, { keepsAppends: true }).finally(() => {
      // The copy has built an index of its own, which the log now finds in its directory.
      this.keys.resume();
      future.keys.resume();
    });
    for (const segment of left) await segment.close();
  }

  /**
   * Makes the copy durable and completes all pending work in its directory. Rejects with `DirectorySwapError`, or with
   * `FileSystemError` on a full disk.
   */
  async #finishCopy(): Promise<void> {
    try {
      await this.#changes.alone(async () => {
        this.#queue.truncateLeftoversNow();
        await this.#removal.removeAllNow();
      });
      await this.#durable();
      await this.#start.checkpoint();
    } catch (error) {
      const failure = asFileSystemError(error);
      throw isDiskFull(failure)
        ? failure
        : new DirectorySwapError(`the future log cannot be flushed: ${failure.message}`);
    }
  }

  removeExpiredProducers(nowMs: number): void {
    this.#state.producers.removeExpired(nowMs, this.#state.context.producerIdExpirationMs);
  }

  /**
   * Clean shutdown: writes pending appends, flushes everything, trims the indexes, takes a producer snapshot, closes
   * the files.
   */
  async close(): Promise<void> {
    if (this.#state.isClosed) return;
    this.#appends.hurryWaiting();
    this.#state.isClosed = true;
    this.#appends.refuseWaiting();
    await this.#queue.drain();
    const close = async (): Promise<void> => {
      try {
        if (this.#state.failure === undefined) await this.#finish();
      } finally {
        await this.#releaseResources();
      }
    };
    await this.#compaction
      .without(() => this.#changes.alone(close))
      .catch((error: unknown) => {
        this.#state.context.world.logger.error("a partition's log could not be closed cleanly", {
          partition: this.#state.name,
          problem: String(error),
        });
      });
  }

  async #finish(): Promise<void> {
    const state = this.#state;
    const { active } = state.segments;
    this.#queue.truncateLeftoversNow();
    await active.finish(state.context.disk);
    await state.takeSnapshot(state.logEndOffset);
    for (const index of active.indexes) await index.sync();
    await this.#durable();
    await takeFinalReplayPoint(state);
  }

  #durable(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#flusher.flush((error) => (error === undefined ? resolve() : reject(error)));
    });
  }

  /** Closes the log without making it durable, because the partition is about to be removed. */
  async abandon(): Promise<void> {
    if (this.#changes.isClosed) return;
    this.#state.isClosed = true;
    await this.#compaction.without(() => this.#changes.alone(() => this.#releaseResources()));
  }

  /**
   * Afterwards no operation of this partition uses its directory. That includes reads and searches, because closing a
   * file waits for its pins.
   */
  async #releaseResources(): Promise<void> {
    this.#changes.isClosed = true;
    await this.#keys?.pause();
    await this.#appends.settled();
    await this.#removal.stop();
    await this.#syncer.close();
    this.#state.context.writeback.forget(this.#flusher);
    await this.#flusher.drain();
    await this.#state.epochsSettled();
    this.#state.tail.clear();
    for (const segment of this.#state.segments.all) await segment.close();
  }
}

/** The parameters of `PartitionLog.moveTo`. */
export interface LogDirectorySwapOptions {
  readonly directories: SwappedDirectoryPaths;
  /** The context of the new directory. */
  readonly context: StorageContext;
  readonly copyRest: () => Promise<void>;
  readonly done: () => void;
}

/** An error of the copy's directory must not fail the log itself. */
async function copyRest(future: PartitionLog, handOver: LogDirectorySwapOptions): Promise<void> {
  try {
    await handOver.copyRest();
  } catch (error) {
    const isOfCopy = error instanceof FileSystemError && error.path.startsWith(`${future.directory}/`);
    if (!isOfCopy || isDiskFull(error)) throw error;
    throw new DirectorySwapError(`the remaining records cannot be copied to the future log: ${error.message}`);
  }
}
