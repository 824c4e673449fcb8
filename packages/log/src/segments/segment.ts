/**
 * One segment: the `.log` file with whole batches, and its offset, time and transaction indexes.
 *
 * Invariants: bytes at and above `sizeInBytes` are garbage (from a failed write), and are truncated or overwritten
 * before the size includes them; index entries are added in the order of the batches; offsets are at most 2^31-1 above
 * the base offset.
 */
import type { Int64 } from "@samsa/protocol";
import { relativeOffsetMax } from "../batches/batch-check.ts";
import { batchMaxTimestamp } from "../batches/batch-header.ts";
import type { CachedFileHandle, OpenFileCache } from "../files/file-cache.ts";
import {
  logSuffix,
  offsetFileName,
  offsetIndexSuffix,
  snapshotSuffix,
  timeIndexSuffix,
  transactionIndexSuffix,
} from "../files/file-names.ts";
import { overwriteWithLatencyGuard } from "../files/latency-guarded-files.ts";
import type { LogConfig } from "../log-config.ts";
import type { Disk } from "../pacing/disk.ts";
import type { StorageContext } from "../storage-context.ts";
import type { IndexCache } from "./index-cache.ts";
import type { IndexFile } from "./index-file.ts";
import { OffsetIndex, offsetIndexEntryBytes } from "./offset-index.ts";
import { TimeIndex, timeIndexEntryBytes } from "./time-index.ts";
import { TransactionIndex } from "./transaction-index.ts";

/** The size of a batch header up to and including its largest timestamp. */
const timestampHeaderBytes = 43;

/** The properties of a batch that rolling and indexing need. */
export interface AppendedBatch {
  readonly sizeInBytes: number;
  readonly lastOffset: number;
  readonly maxTimestamp: Int64;
}

/** The first bytes of a segment's log file, and the number of entries that each index has for them. */
export interface SegmentPrefix {
  readonly sizeInBytes: number;
  readonly offsetEntries: number;
  readonly timeEntries: number;
  readonly transactionEntries: number;
}

export interface LogSegmentOptions {
  readonly directory: string;
  readonly baseOffset: number;
  /** The size of the whole batches in the file. */
  readonly sizeInBytes: number;
  /** The number of index entries on disk. If undefined, it is computed from the files' sizes when needed. */
  readonly indexEntries: number | undefined;
  readonly hasTransactionIndex: boolean;
  readonly createdMs: number;
  readonly modifiedMs: number;
  readonly rollJitterMs: number;
  /** Appended to each file's name while the segment is not yet part of the log. */
  readonly nameSuffix?: string;
}

interface SegmentCaches {
  readonly fileCache: OpenFileCache;
  readonly indexCache: IndexCache;
}

export class LogSegment {
  readonly baseOffset: number;
  /** Replaced when batches that were sent as a range are truncated. */
  log: CachedFileHandle;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly transactionIndex: TransactionIndex;
  sizeInBytes: number;
  /** When the segment was created or loaded. Rolling by time uses it if no record has a timestamp. */
  readonly createdMs: number;
  /**
   * When the file was last written, or the time of the last append if that has a timestamp. Retention and searches use
   * it if no record has a timestamp. Initialized with a number, so that V8 updates it in place instead of allocating
   * one per append.
   */
  modifiedMs = 0;
  /** False while only the stored time index shows the largest timestamp. */
  isMaxTimestampChecked: boolean;
  isWrongOffsetReported = false;
  readonly #rollJitterMs: number;
  #bytesSinceIndexEntry = 0;
  /**
   * Up to this size the indexes cannot be full with the configuration in `#indexRoomFor`, however many batches there
   * are. So an append need not check the indexes, which are elsewhere in memory.
   */
  #indexRoomUpToBytes = 0;
  #indexRoomFor: LogConfig | undefined;
  /**
   * The largest timestamp and the last offset of its batch. Whether they are known is a separate field, so that V8
   * updates the number in place instead of allocating one per append.
   */
  #maxTimestamp: Int64 = -1;
  #isMaxTimestampKnown = false;
  #offsetOfMaxTimestamp = -1;
  /** The largest timestamp of the first batch, at which rolling by time starts. */
  #firstTimestamp: Int64 | undefined;

  constructor({ fileCache, indexCache }: SegmentCaches, options: LogSegmentOptions) {
    const { directory, baseOffset, indexEntries, nameSuffix = "" } = options;
    const file = (suffix: string): CachedFileHandle =>
      fileCache.file(directory, offsetFileName(baseOffset, suffix + nameSuffix));
    this.baseOffset = baseOffset;
    this.sizeInBytes = options.sizeInBytes;
    this.createdMs = options.createdMs;
    this.modifiedMs = options.modifiedMs;
    this.isMaxTimestampChecked = indexEntries !== undefined;
    this.#rollJitterMs = options.rollJitterMs;
    this.log = file(logSuffix);
    this.offsetIndex = new OffsetIndex(file(offsetIndexSuffix), indexCache, baseOffset, indexEntries);
    this.timeIndex = new TimeIndex(file(timeIndexSuffix), indexCache, baseOffset, indexEntries);
    const transactionEntries = options.hasTransactionIndex ? undefined : 0;
    this.transactionIndex = new TransactionIndex(file(transactionIndexSuffix), indexCache, transactionEntries);
  }

  get files(): CachedFileHandle[] {
    return [this.log, ...this.indexes.map(({ file }) => file)];
  }

  /** All that the segment has now. Throws `FileSystemError`. */
  get prefix(): SegmentPrefix {
    return {
      sizeInBytes: this.sizeInBytes,
      offsetEntries: this.offsetIndex.count,
      timeEntries: this.timeIndex.count,
      transactionEntries: this.transactionIndex.count,
    };
  }

  get indexes(): readonly IndexFile[] {
    return [this.offsetIndex, this.timeIndex, this.transactionIndex];
  }

  /**
   * Creates the empty files of a new segment, truncating existing ones. The log file comes last: if a full disk
   * prevents some of them, indexes without a log are ignored, whereas a log file would hide later batches of the
   * previous segment. Rejects with `FileSystemError`.
   */
  async create(context: StorageContext): Promise<void> {
    for (const { path } of [this.offsetIndex.file, this.timeIndex.file, this.log])
      await overwriteWithLatencyGuard(context, path);
  }

  canHold(offset: number): boolean {
    return offset - this.baseOffset <= relativeOffsetMax;
  }

  /**
   * Returns whether the batch needs a new segment. `ahead`: the batches and bytes that will be written to this one
   * before it. Throws `FileSystemError` if the first batch or an index must be read and cannot be.
   */
  shouldRoll(
    config: LogConfig,
    batch: AppendedBatch,
    nowMs: number,
    ahead: { readonly batches: number; readonly bytes: number },
  ): boolean {
    if (!this.canHold(batch.lastOffset)) return true;
    if (this.sizeInBytes + ahead.bytes > config.segmentBytes - batch.sizeInBytes)
      return this.sizeInBytes + ahead.bytes > 0;
    if (this.sizeInBytes === 0) return false;
    const sizeInBytes = this.sizeInBytes + ahead.bytes;
    if (config !== this.#indexRoomFor || sizeInBytes > this.#indexRoomUpToBytes) {
      const room = this.#indexRoom(config);
      if (room <= ahead.batches) return true;
      // The next entry may be added at once; after that, there is at least one interval between any two.
      this.#indexRoomFor = config;
      this.#indexRoomUpToBytes = this.sizeInBytes + (room - 2) * config.indexIntervalBytes;
    }
    return this.#waitedMs(batch.maxTimestamp, nowMs) > segmentMsMax(config) - this.#rollJitterMs;
  }

  /**
   * Returns how many entries still fit into both indexes. Throws `FileSystemError` if a file must be read and cannot
   * be.
   */
  #indexRoom({ segmentIndexBytes }: LogConfig): number {
    const offsets = Math.floor(segmentIndexBytes / offsetIndexEntryBytes) - this.offsetIndex.count;
    return Math.min(offsets, Math.floor(segmentIndexBytes / timeIndexEntryBytes) - this.timeIndex.count);
  }

  /**
   * Returns the time between the first batch's timestamp and the new one's, or since `createdMs` if there are no
   * timestamps.
   */
  #waitedMs(timestamp: Int64, nowMs: number): number {
    const first = this.firstBatchTimestamp;
    if (first < 0) return nowMs - this.createdMs;
    if (typeof first === "number" && typeof timestamp === "number") return timestamp - first;
    return Number(BigInt(timestamp) - BigInt(first));
  }

  /**
   * The largest timestamp of the first batch; the segment must not be empty. Throws `FileSystemError` if it must be
   * read and cannot be.
   */
  get firstBatchTimestamp(): Int64 {
    this.#firstTimestamp ??= this.#readFirstTimestamp();
    return this.#firstTimestamp;
  }

  #readFirstTimestamp(): Int64 {
    const header = Buffer.alloc(timestampHeaderBytes);
    this.log.now().readNow(header, 0);
    return batchMaxTimestamp(header, 0);
  }

  /**
   * Updates size, timestamps and, at intervals, the indexes after a batch was written at the end of the segment. Throws
   * `FileSystemError`. `persistsLater`: see `IndexFile.append`.
   */
  appended(config: LogConfig, batch: AppendedBatch, persistsLater = false): void {
    const position = this.sizeInBytes;
    if (position === 0) this.#firstTimestamp = batch.maxTimestamp;
    this.sizeInBytes = position + batch.sizeInBytes;
    if (batch.maxTimestamp > this.maxTimestamp) this.#noteTimestamp(batch.maxTimestamp, batch.lastOffset);
    if (this.#bytesSinceIndexEntry > config.indexIntervalBytes) {
      this.offsetIndex.appendEntry(batch.lastOffset, position, persistsLater);
      this.timeIndex.maybeAppend(this.maxTimestamp, this.#offsetOfMaxTimestamp, persistsLater);
      this.#bytesSinceIndexEntry = 0;
    }
    this.#bytesSinceIndexEntry += batch.sizeInBytes;
  }

  #noteTimestamp(timestamp: Int64, offset: number): void {
    this.#maxTimestamp = timestamp;
    this.#isMaxTimestampKnown = true;
    this.#offsetOfMaxTimestamp = offset;
  }

  /** -1 if no record has a timestamp. Throws `FileSystemError` if the time index must be read and cannot be. */
  get maxTimestamp(): Int64 {
    if (!this.#isMaxTimestampKnown) this.#noteTimestamp(this.timeIndex.lastTimestamp, this.timeIndex.lastOffset);
    return this.#maxTimestamp;
  }

  /** The time of the last write if no record has a timestamp. Throws like `maxTimestamp`. */
  get largestTimestamp(): Int64 {
    const { maxTimestamp } = this;
    return maxTimestamp >= 0 ? maxTimestamp : this.modifiedMs;
  }

  /** The last offset of the batch with the largest timestamp. */
  get offsetOfMaxTimestamp(): number {
    return this.maxTimestamp === -1 ? this.baseOffset : this.#offsetOfMaxTimestamp;
  }

  /**
   * Called when no more batches will be added: adds the largest timestamp to the time index and writes all index
   * entries. Rejects with `FileSystemError`.
   */
  async finish(disk: Disk): Promise<void> {
    this.#indexRoomFor = undefined;
    // If it is not known, nothing was appended since the segment was loaded, and it was finished before.
    if (this.#isMaxTimestampKnown) this.timeIndex.maybeAppend(this.maxTimestamp, this.offsetOfMaxTimestamp, true);
    if (disk.isQuick(0)) for (const index of this.indexes) index.persistNow();
    else await this.persistIndexes();
  }

  get hasFullIndexTail(): boolean {
    return this.offsetIndex.isTailFull || this.transactionIndex.isTailFull;
  }

  async persistIndexes(): Promise<void> {
    for (const index of this.indexes) await index.persist();
  }

  /**
   * Removes the entries of the offset and time index, before the segment is scanned (`appended` per batch): all of them,
   * or those after `kept`, at which the segment must have been finished. Throws `FileSystemError`.
   */
  resetForScan(kept?: SegmentPrefix): void {
    this.sizeInBytes = kept?.sizeInBytes ?? 0;
    this.#bytesSinceIndexEntry = 0;
    this.#indexRoomFor = undefined;
    this.#firstTimestamp = undefined;
    if (kept !== undefined) {
      this.offsetIndex.truncateNow(kept.offsetEntries);
      this.timeIndex.truncateNow(kept.timeEntries);
      this.#isMaxTimestampKnown = false;
      return;
    }
    this.offsetIndex.restart();
    this.timeIndex.restart();
    this.#noteTimestamp(-1, this.baseOffset);
    this.isMaxTimestampChecked = true;
  }

  /**
   * Truncates the log file and the indexes to the batches below `offset`, which end at `position`. The largest
   * timestamp is then that of the last time index entry; the caller must add the batches after it (`noteKept`). Only
   * for `truncateLogFile`. Throws `FileSystemError`.
   */
  truncateNow(offset: number, position: number): void {
    this.offsetIndex.truncateToOffset(offset);
    this.timeIndex.truncateToOffset(offset);
    if (this.transactionIndex.count > 0) this.transactionIndex.truncateToOffset(offset);
    this.log.now().truncateNow(position);
    this.sizeInBytes = position;
    this.#bytesSinceIndexEntry = 0;
    this.#indexRoomFor = undefined;
    this.#isMaxTimestampKnown = false;
    if (position === 0) this.#firstTimestamp = undefined;
  }

  /** Called for batches that the time index may not cover, such as those that remain after a truncation. */
  noteKept(timestamp: Int64, lastOffset: number): void {
    if (timestamp > this.maxTimestamp) this.#noteTimestamp(timestamp, lastOffset);
  }

  /** Sets the path after the directory was renamed. */
  moved(directory: string): void {
    for (const file of this.files) file.moved(directory + file.path.slice(file.path.lastIndexOf("/")));
  }

  async close(): Promise<void> {
    for (const file of this.files) await file.close();
    for (const index of this.indexes) index.unload();
  }

  /** Closes the files of an idle segment; the next use reopens them. */
  closeIfIdle(): void {
    for (const file of this.files) file.closeIfIdle();
  }
}

/** Records can only be compacted after they have left the active segment, so `max.compaction.lag.ms` limits its age. */
function segmentMsMax({ cleanupCompact, maxCompactionLagMs, segmentMs }: LogConfig): number {
  return cleanupCompact && maxCompactionLagMs > 0 ? Math.min(maxCompactionLagMs, segmentMs) : segmentMs;
}

/** Returns the names of all files that belong to the segment, for renaming and removing them. */
export function segmentFileNames(baseOffset: number): string[] {
  return [logSuffix, offsetIndexSuffix, timeIndexSuffix, transactionIndexSuffix, snapshotSuffix].map((suffix) =>
    offsetFileName(baseOffset, suffix),
  );
}
