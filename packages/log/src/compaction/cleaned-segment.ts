/**
 * The segment that a cleaning writes to replace a group of old ones. Its files are first named `.cleaned`, then
 * `.swap`, and finally like those of any segment.
 *
 * Invariants: readers do not see it before `replace`; once all its files are named `.swap` it is complete and durable,
 * and the next start uses it instead of the old ones.
 */
import assert from "node:assert";
import { recordBatch } from "@samsa/protocol/records";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { cleanedSuffix, swapSuffix } from "../files/file-names.ts";
import { asFileSystemError } from "../files/storage-error.ts";
import type { ByteRateThrottle } from "../long-work/throttle.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { SegmentRemover } from "../retention/segment-removal.ts";
import { syncCachedFile } from "../segments/flusher.ts";
import { LogSegment } from "../segments/segment.ts";
import type { AbortedTransactionEntry } from "../segments/transaction-index.ts";

/** The size of the buffer that collects kept batches; each cleaning has one. */
export const cleanerWriteBufferBytes = 512 * 1024;

export class CleanedSegmentWriter {
  readonly #state: PartitionLogState;
  readonly #old: readonly LogSegment[];
  readonly #segment: LogSegment;
  readonly #buffer: Buffer;
  #usedBytes = 0;
  #unsyncedBytes = 0;
  /** A copy of the batch that did not fit into the buffer. It is written after the buffer's content. */
  #overflow: Buffer | undefined;
  #isSwapped = false;

  /**
   * `buffer` must have `cleanerWriteBufferBytes` and must not be used elsewhere until the segment is finished or discarded.
   */
  constructor(state: PartitionLogState, old: readonly LogSegment[], buffer: Buffer) {
    const [first] = old;
    const last = old.at(-1);
    if (first === undefined || last === undefined)
      throw new RangeError("a group of segments to compact must not be empty");
    this.#state = state;
    this.#old = old;
    this.#buffer = buffer;
    this.#segment = new LogSegment(state.context, {
      directory: state.directory,
      baseOffset: first.baseOffset,
      sizeInBytes: 0,
      indexEntries: 0,
      hasTransactionIndex: false,
      createdMs: first.createdMs,
      modifiedMs: last.modifiedMs,
      rollJitterMs: 0,
      nameSuffix: cleanedSuffix,
    });
  }

  /** Must be called first. Rejects with `FileSystemError`. */
  create(): Promise<void> {
    return this.#segment.create(this.#state.context);
  }

  /** If true, `write` must be called before the next `append`. */
  get isBufferFull(): boolean {
    return this.#overflow !== undefined;
  }

  /** Copies the batch, because its buffer is reused. */
  append(batch: Buffer): void {
    assert(!this.isBufferFull, "a full buffer must be written before more is added");
    if (batch.length <= this.#buffer.length - this.#usedBytes) {
      batch.copy(this.#buffer, this.#usedBytes);
      this.#usedBytes += batch.length;
    } else {
      this.#overflow = Buffer.from(batch);
    }
    const appended = {
      sizeInBytes: batch.length,
      lastOffset: recordBatch.lastOffset(batch, 0),
      maxTimestamp: recordBatch.maxTimestamp(batch, 0),
    };
    this.#segment.appended(this.#state.config, appended, true);
  }

  noteAborted(entry: AbortedTransactionEntry): void {
    this.#segment.transactionIndex.appendEntry(entry, true);
  }

  /** Rejects with `FileSystemError`. */
  async write(throttle: ByteRateThrottle): Promise<void> {
    const parts = [
      this.#buffer.subarray(0, this.#usedBytes),
      ...(this.#overflow === undefined ? [] : [this.#overflow]),
    ];
    const sizeInBytes = this.#usedBytes + (this.#overflow?.length ?? 0);
    if (sizeInBytes === 0) return;
    const position = this.#segment.sizeInBytes - sizeInBytes;
    await throttle.take(sizeInBytes);
    this.#state.context.reserve.take(sizeInBytes, this.#state);
    await this.#segment.log.write(parts, position);
    this.#usedBytes = 0;
    this.#overflow = undefined;
    if (this.#segment.hasFullIndexTail) await this.#segment.persistIndexes();
    this.#unsyncedBytes += sizeInBytes;
    const { disk, writeback } = this.#state.context;
    if (this.#unsyncedBytes < writeback.logBytesMax) return;
    this.#unsyncedBytes = 0;
    await disk.busyWith(syncCachedFile(this.#segment.log));
  }

  /** Writes and syncs all files. Rejects with `FileSystemError`. */
  async finish(throttle: ByteRateThrottle): Promise<void> {
    await this.write(throttle);
    await this.#segment.finish(this.#state.context.disk);
    for (const file of this.#files) await this.#state.context.disk.busyWith(syncCachedFile(file));
  }

  get #files(): CachedFileHandle[] {
    const { log, offsetIndex, timeIndex, transactionIndex } = this.#segment;
    return [log, offsetIndex.file, timeIndex.file, ...(transactionIndex.count > 0 ? [transactionIndex.file] : [])];
  }

  /** Whether the old segments are still part of the log. */
  get canReplace(): boolean {
    const { segments } = this.#state;
    return this.#old.every((segment) => segments.all.includes(segment));
  }

  /**
   * Rejects with `FileSystemError`. If it fails after the first renames, the partition fails, even on a full disk: the
   * next cleaning would mistake the `.swap` files for its own. The next start completes the replacement.
   */
  async replace(removal: SegmentRemover): Promise<void> {
    await this.#rename(cleanedSuffix, swapSuffix);
    this.#isSwapped = true;
    try {
      await this.#replaceOriginals(removal);
    } catch (error) {
      this.#state.fail(asFileSystemError(error));
      throw error;
    }
  }

  async #replaceOriginals(removal: SegmentRemover): Promise<void> {
    const state = this.#state;
    const { files } = state.context.world;
    await files.syncDirectory(state.directory);
    state.replaceSegments(this.#old, this.#segment);
    await removal.markDeleted(this.#old, { keepSnapshotAt: this.#segment.baseOffset });
    await this.#rename(swapSuffix, "");
    await files.syncDirectory(state.directory);
  }

  async #rename(from: string, to: string): Promise<void> {
    for (const file of this.#files) await file.rename(file.path.slice(0, file.path.length - from.length) + to);
  }

  /**
   * Removes the files, unless the segment has already replaced the old ones. Never rejects: leftovers are removed at
   * the next start.
   */
  async discard(): Promise<void> {
    if (this.#isSwapped) return;
    const { world } = this.#state.context;
    // Remove the log file last, since a segment must not have indexes alone.
    for (const file of this.#segment.files.reverse()) {
      try {
        await file.close();
        if ((await world.files.status(file.path)) !== undefined) await world.files.remove(file.path);
      } catch (error) {
        world.logger.warn("a file of an incomplete compaction could not be removed", {
          file: file.path,
          problem: String(error),
        });
      }
    }
  }
}
