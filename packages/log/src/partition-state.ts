/**
 * The state of a loaded partition: its segments, offsets, producers and epochs. Shared by the append queue, the readers
 * and the flusher; `PartitionLog` is the public interface.
 *
 * Invariants: logStartOffset ≤ lastStableOffset ≤ highWatermark ≤ logEndOffset; only a tiered log may start below its
 * first segment; logEndOffset includes written batches
 * only; `truncations` changes whenever written bytes may have been truncated or compacted, so that concurrent reads
 * know to restart; `moveTo` changes the files' location, but not the offsets, producers and epochs.
 */

import assert from "node:assert";
import type { FileSystemError } from "@samsa/env";
import { relativeOffsetMax } from "./batches/batch-check.ts";
import { formatEpochEntries } from "./files/checkpoint-file.ts";
import { leaderEpochCheckpointFileName, parentDirectoryOf, snapshotPath } from "./files/file-names.ts";
import { overwriteWithLatencyGuard, replaceWithLatencyGuard } from "./files/latency-guarded-files.ts";
import { asFileSystemError, isClosedFileError, isDiskFull } from "./files/storage-error.ts";
import type { KeyIndex } from "./keys/key-index.ts";
import type { ReadLog } from "./keys/stored-records.ts";
import type { LeaderEpochCache } from "./leader-epoch-cache.ts";
import type { LogConfig } from "./log-config.ts";
import { encodeProducerSnapshot } from "./producers/producer-snapshot.ts";
import type { ProducerState } from "./producers/producer-state.ts";
import type { PartitionTailCache } from "./reading/tail-cache.ts";
import type { ReplayPoint } from "./recovery/replay-point.ts";
import { LogSegment } from "./segments/segment.ts";
import type { LogSegments } from "./segments/segments.ts";
import type { StorageContext } from "./storage-context.ts";

export interface LoadedPartition {
  readonly directory: string;
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  readonly config: LogConfig;
  readonly segments: LogSegments;
  readonly producers: ProducerState;
  /** The end offsets of the producer snapshots on disk. */
  readonly snapshots: Set<number>;
  readonly epochs: LeaderEpochCache;
  readonly logStartOffset: number;
  readonly isStartStored: boolean;
  readonly isTiered: boolean;
  readonly logEndOffset: number;
  readonly recoveryPoint: number;
  readonly replayPoint: ReplayPoint | undefined;
  readonly highWatermark: number;
  readonly cleanedUpTo: number | undefined;
  readonly directoryChanged: boolean;
  readonly isNameDurable: boolean;
  /** The log may lack more than an interrupted write. */
  readonly isDamaged: boolean;
  readonly gapOffset: number | undefined;
  readonly hasKeyRuns: boolean;
  /** The epochs differ from their checkpoint. */
  readonly epochsDirty: boolean;
}

/** The position at which a read from disk ended. */
export interface LastReadPosition {
  readonly segment: LogSegment;
  readonly offset: number;
  readonly position: number;
}

/** The place up to which a log survives a power failure, in its own files or with the journal. */
export interface DurableEnd {
  readonly offset: number;
  /** Undefined until the next flush. Its name is durable, and so are its bytes below `position`. */
  readonly segment: LogSegment | undefined;
  readonly position: number;
}

export const unknownDurableEnd: DurableEnd = { offset: 0, segment: undefined, position: 0 };

const gapHolder = "gap";
const nothing = (): void => {};
const noFollowers = (): number => Number.POSITIVE_INFINITY;

/**
 * The fields that an append needs come first, so that they are in two CPU cache lines instead of five: with many
 * partitions, none of them is cached when it is needed (docs/internals/partitions.md#what-an-append-touches).
 */
export class PartitionLogState {
  context: StorageContext;
  config: LogConfig;
  failure: FileSystemError | undefined;
  /** The log is closed or removed, or about to be; no new operation may start. */
  isClosed = false;
  readonly epochs: LeaderEpochCache;
  segments: LogSegments;
  readonly producers: ProducerState;
  readonly tail: PartitionTailCache;
  /** Undefined unless the topic has a key index. */
  keyIndex: KeyIndex | undefined;
  logStartOffset: number;
  logEndOffset: number;
  highWatermark: number;
  recoveryPoint: number;
  durableEnd: DurableEnd;
  readonly topic: string;
  readonly partition: number;
  directory: string;
  topicId: string;
  snapshots: Set<number>;
  /** Producer snapshots that are not synced yet. */
  unsyncedSnapshots = new Set<number>();
  replayPoint: ReplayPoint | undefined;
  /** Without a replay point, recovery may have to start with the segment that contains the offset before this one. */
  replayFromOffset: number;
  truncations = 0;
  /** Meanwhile the open and the aborted transactions are incomplete, so no record counts as stable. */
  isTruncating = false;
  /** See `PartitionLog.onOtherChange`. */
  onOtherChange: () => void = nothing;
  /** See `PartitionLog.lowestFollowerOffset`. */
  lowestFollowerOffset: () => number = noFollowers;
  /** See `PartitionLog.readAnywhere`. */
  readAnywhere: ReadLog | undefined;
  /** The directory may have files of a key index. */
  hasKeyRuns: boolean;
  /** The oldest records may only be in remote storage. */
  isTiered: boolean;
  /** The log is tiered, or has been since it was loaded. */
  mayHaveCopies: boolean;
  /** The checkpoint of log start offsets has an entry for this log, and must keep one. */
  isStartStored: boolean;
  /** The offsets that retention must not reach, by holder. See `PartitionLog.holdRetention`. */
  readonly holds = new Map<string, number>();
  /** The lowest offset that the log was truncated to since `PartitionLog.takeCut` was called. */
  cutAt = Number.POSITIVE_INFINITY;
  /** See `PartitionLog.gapOffset`. */
  gapOffset: number | undefined;
  /** The next read usually continues there. Reset by a truncation. */
  readHint: LastReadPosition | undefined;
  /** The offset up to which the log was compacted; undefined if never. */
  cleanedUpTo: number | undefined;
  /**
   * `config` is the topic's own, and not the one for loading a partition whose topic is not known yet. Retention and
   * compaction need it.
   */
  isConfigKnown = false;
  /** Files were created or removed, so the directory must be synced. */
  directoryChanged: boolean;
  /** The directory's own name is durable. */
  isNameDurable: boolean;
  /** The contexts of log directories that the partition was moved away from, by path. */
  readonly #left = new Map<string, StorageContext>();
  #epochsDirty: boolean;
  /** The offset from which the epochs differ from the checkpoint until the next flush; -1 if they do not. */
  #newEpochOffset = -1;
  #epochsBeingWritten: Promise<void> | undefined;
  /** Writing the checkpoint failed on a full disk; the next flush tries again. */
  #epochsProblem: FileSystemError | undefined;

  constructor(context: StorageContext, loaded: LoadedPartition) {
    this.context = context;
    this.directory = loaded.directory;
    this.topic = loaded.topic;
    this.partition = loaded.partition;
    this.topicId = loaded.topicId;
    this.config = loaded.config;
    this.segments = loaded.segments;
    this.producers = loaded.producers;
    this.snapshots = loaded.snapshots;
    // Recovery may have written this snapshot. A flush syncs those above the recovery point in any case.
    if (loaded.directoryChanged && loaded.snapshots.has(loaded.recoveryPoint))
      this.unsyncedSnapshots.add(loaded.recoveryPoint);
    this.epochs = loaded.epochs;
    this.tail = context.tailCache.partition();
    this.logStartOffset = loaded.logStartOffset;
    this.isStartStored = loaded.isStartStored;
    this.isTiered = loaded.isTiered;
    this.mayHaveCopies = loaded.isTiered;
    this.logEndOffset = loaded.logEndOffset;
    this.recoveryPoint = loaded.recoveryPoint;
    const isDurable = loaded.recoveryPoint === loaded.logEndOffset && !loaded.directoryChanged;
    this.durableEnd = isDurable ? this.end : unknownDurableEnd;
    this.replayPoint = loaded.replayPoint;
    this.replayFromOffset = loaded.recoveryPoint;
    this.cleanedUpTo = loaded.cleanedUpTo;
    this.gapOffset = loaded.gapOffset;
    this.hasKeyRuns = loaded.hasKeyRuns;
    // The next start would not find the gap in segments that were merged or deleted.
    if (loaded.gapOffset !== undefined) this.holds.set(gapHolder, loaded.gapOffset);
    this.directoryChanged = loaded.directoryChanged;
    this.isNameDurable = loaded.isNameDurable;
    this.#epochsDirty = loaded.epochsDirty;
    this.highWatermark = Math.min(Math.max(loaded.highWatermark, loaded.logStartOffset), loaded.logEndOffset);
    // Without new appends the high watermark does not move, so transactions that were loaded would never be released.
    loaded.producers.replicatedUpTo(this.highWatermark);
  }

  get name(): string {
    return `${this.topic}-${this.partition}`;
  }

  get end(): DurableEnd {
    const { active } = this.segments;
    return { offset: this.logEndOffset, segment: active, position: active.sizeInBytes };
  }

  get durableOffset(): number {
    return Math.max(this.recoveryPoint, this.durableEnd.offset);
  }

  /** The first offset that is in this log's files; lower ones are in remote storage. */
  get localStartOffset(): number {
    // While the log is being restarted it briefly has no segments.
    const first = this.segments.all[0]?.baseOffset ?? this.logEndOffset;
    return this.isTiered ? Math.max(this.logStartOffset, first) : this.logStartOffset;
  }

  /** Segments are copied to remote storage before they are deleted here. */
  get isCopied(): boolean {
    return this.isTiered && !this.config.remoteLogCopyDisable;
  }

  get lastStableOffset(): number {
    if (this.isTruncating) return this.logStartOffset;
    const unstable = this.producers.firstUnstableOffset;
    if (unstable === undefined || unstable >= this.highWatermark) return this.highWatermark;
    return Math.max(unstable, this.logStartOffset);
  }

  /** Called before the files change from `offset` on. The stored point then no longer matches them. */
  dropReplayPoint(offset: number): void {
    this.replayPoint = undefined;
    this.replayFromOffset = Math.min(this.replayFromOffset, offset);
    this.context.replayBudget.added(this.segments.sizeInBytes);
  }

  forgetGap(): void {
    if (this.gapOffset === undefined) return;
    this.gapOffset = undefined;
    this.holds.delete(gapHolder);
    this.context.replayBudget.added(this.segments.sizeInBytes);
  }

  /** Limits the value to the range from log start to log end offset. */
  updateHighWatermark(offset: number): number {
    this.highWatermark = Math.min(Math.max(offset, this.logStartOffset), this.logEndOffset);
    this.producers.replicatedUpTo(this.highWatermark);
    return this.highWatermark;
  }

  /**
   * The first permanent error fails the partition and takes its directory offline. A late error from a directory that
   * the partition has left affects only that directory.
   */
  fail(error: FileSystemError): void {
    if (isClosedFileError(error)) return;
    const isOurs = error.path.startsWith(`${parentDirectoryOf(this.directory)}/`);
    for (const [path, context] of isOurs ? [] : this.#left) {
      if (!error.path.startsWith(`${path}/`)) continue;
      // The old files are removed after a while, possibly during a read.
      if (error.code !== "ENOENT") context.directoryFailed(error);
      return;
    }
    if (this.failure !== undefined) return;
    this.failure = error;
    this.context.world.logger.error("log failed", { partition: this.name, problem: error.message });
    this.context.directoryFailed(error);
    this.onOtherChange();
  }

  /**
   * Finishes the active segment and starts a new one for `batch`. The new one starts at the end of the log, even if
   * offsets are missing before the batch: after a restart, a gap between two segments could not be distinguished from
   * data loss. Nothing may be appended or truncated meanwhile. Rejects with `FileSystemError`.
   */
  async roll(batch?: { readonly baseOffset: number; readonly lastOffset: number }): Promise<void> {
    const { context, logEndOffset } = this;
    const old = this.segments.active;
    const fitsAtEnd =
      batch === undefined || (batch.lastOffset - logEndOffset <= relativeOffsetMax && logEndOffset !== old.baseOffset);
    const baseOffset = fitsAtEnd ? logEndOffset : batch.baseOffset;
    assert(baseOffset > old.baseOffset, "a new segment must start above the last segment's base offset");
    await old.finish(context.disk);
    const segment = await this.createSegment(baseOffset);
    try {
      await this.takeSnapshot(baseOffset);
    } finally {
      // Also without a snapshot: the new file would hide later batches of the old segment.
      this.segments.add(segment);
      this.directoryChanged = true;
    }
  }

  /** Replaces segments by a compacted one, and resets what readers have cached about them. */
  replaceSegments(old: readonly LogSegment[], segment: LogSegment): void {
    this.segments.replace(old, segment);
    const { replayPoint } = this;
    if (old.some(({ baseOffset }) => baseOffset === replayPoint?.baseOffset)) this.dropReplayPoint(this.recoveryPoint);
    this.truncations++;
    this.readHint = undefined;
    const next = this.segments.at(this.segments.floorIndex(segment.baseOffset) + 1);
    this.tail.dropBelow(next?.baseOffset ?? this.logEndOffset);
  }

  /** Continues the log in the files of `future`, which contain the same batches. */
  moveTo(future: PartitionLogState, context: StorageContext): void {
    assert.strictEqual(future.logEndOffset, this.logEndOffset, "the future log must be complete");
    this.#left.set(parentDirectoryOf(this.directory), this.context);
    this.#left.delete(parentDirectoryOf(future.directory));
    this.context = context;
    this.directory = future.directory;
    this.segments = future.segments;
    this.snapshots = future.snapshots;
    this.unsyncedSnapshots = future.unsyncedSnapshots;
    this.recoveryPoint = future.recoveryPoint;
    this.dropReplayPoint(future.recoveryPoint);
    this.directoryChanged = true;
    this.truncations++;
    this.readHint = undefined;
    // The copy only contains epochs that have batches.
    this.epochsChanged();
  }

  /** Rejects with `FileSystemError`. */
  async createSegment(baseOffset: number): Promise<LogSegment> {
    const segment = newSegment(this.context, { directory: this.directory, baseOffset, config: this.config });
    await segment.create(this.context);
    this.directoryChanged = true;
    return segment;
  }

  /** Writes a snapshot of the producers' state at `endOffset`, unless there is one. Rejects with `FileSystemError`. */
  async takeSnapshot(endOffset: number): Promise<void> {
    if (endOffset === 0 || this.snapshots.has(endOffset)) return;
    this.producers.endOffset = endOffset;
    await this.writeSnapshot(encodeProducerSnapshot(this.producers.entries), endOffset);
  }

  /** Rejects with `FileSystemError`. */
  async writeSnapshot(content: Buffer, endOffset: number): Promise<void> {
    await writeProducerSnapshot(this.context, this.directory, { content, endOffset });
    this.snapshots.add(endOffset);
    this.unsyncedSnapshots.add(endOffset);
    this.directoryChanged = true;
  }

  /**
   * Records the start of an epoch. An epoch without batches need not be durable, because a leader elected after a
   * restart has a newer one, and recovery reads the epochs of batches from the batches themselves. So the checkpoint is
   * written with the first flush that includes one of its batches.
   */
  assignEpoch(epoch: number, startOffset: number): void {
    if (!this.epochs.assign(epoch, startOffset)) return;
    if (this.#newEpochOffset < 0) this.#newEpochOffset = startOffset;
  }

  /** The next flush writes the checkpoint. Until then, a load removes these epochs itself. */
  removeEpochsBelow(offset: number): void {
    if (this.epochs.truncateFromStart(offset)) this.#newEpochOffset = 0;
  }

  /** Called when entries were removed. The checkpoint is written in the background; the next flush waits for it. */
  epochsChanged(): void {
    if (this.#epochsDirty) return;
    this.#epochsDirty = true;
    this.context.world.clock.defer(() => void this.#writeChangedEpochs());
  }

  /** Resolves when all earlier changes are written, or `failure` or `#epochsProblem` is set. */
  async #writeChangedEpochs(): Promise<void> {
    while (this.#epochsBeingWritten !== undefined) await this.#epochsBeingWritten;
    if (!this.#epochsDirty) return;
    this.#epochsBeingWritten = this.#writeEpochs();
    await this.#epochsBeingWritten;
  }

  /** Runs `work` while the epochs are not being written; later writes wait for it. Rejects if `work` does. */
  async betweenEpochWrites(work: () => Promise<void>): Promise<void> {
    while (this.#epochsBeingWritten !== undefined) await this.#epochsBeingWritten;
    const result = work().finally(() => {
      this.#epochsBeingWritten = undefined;
    });
    this.#epochsBeingWritten = result.catch(() => {});
    await result;
  }

  async #writeEpochs(): Promise<void> {
    this.#epochsDirty = false;
    this.#newEpochOffset = -1;
    this.#epochsProblem = undefined;
    try {
      const path = `${this.directory}/${leaderEpochCheckpointFileName}`;
      const content = formatEpochEntries(this.epochs.entries);
      await replaceWithLatencyGuard(this.context, path, content, { nameLater: true });
      this.directoryChanged = true;
    } catch (error) {
      const failure = asFileSystemError(error);
      if (isDiskFull(failure)) this.#epochsProblem = failure;
      else this.fail(failure);
    } finally {
      this.#epochsBeingWritten = undefined;
    }
  }

  /**
   * Makes the epochs durable, except for the file name, which needs a sync of the directory. Rejects with
   * `FileSystemError`.
   */
  async epochsDurable(): Promise<void> {
    if (this.#newEpochOffset >= 0 && this.#newEpochOffset < this.logEndOffset) this.#epochsDirty = true;
    await this.#writeChangedEpochs();
    if (this.#epochsProblem !== undefined) {
      this.#epochsDirty = true;
      await this.#writeChangedEpochs();
    }
    const problem = this.failure ?? this.#epochsProblem;
    if (problem !== undefined) throw problem;
  }

  /** Resolves when the epochs are not being written. Pending changes are dropped. */
  async epochsSettled(): Promise<void> {
    this.#epochsDirty = false;
    await this.#epochsBeingWritten;
  }
}

/** The caller must create its files. */
export function newSegment(
  context: StorageContext,
  options: { readonly directory: string; readonly baseOffset: number; readonly config: LogConfig },
): LogSegment {
  return new LogSegment(context, {
    directory: options.directory,
    baseOffset: options.baseOffset,
    sizeInBytes: 0,
    indexEntries: 0,
    hasTransactionIndex: false,
    createdMs: context.world.clock.nowMs(),
    modifiedMs: context.world.clock.nowMs(),
    rollJitterMs: rollJitterMs(context, options.config),
  });
}

export function rollJitterMs(context: StorageContext, config: LogConfig): number {
  const bound = Math.min(config.segmentJitterMs, config.segmentMs);
  return bound > 0 ? context.world.random.integer(bound) : 0;
}

/** Rejects with `FileSystemError`. */
export function writeProducerSnapshot(
  context: StorageContext,
  directory: string,
  { content, endOffset }: { readonly content: Buffer; readonly endOffset: number },
): Promise<void> {
  return overwriteWithLatencyGuard(context, snapshotPath(directory, endOffset), content);
}
