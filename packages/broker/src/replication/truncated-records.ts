/**
 * Keeps the records that a follower must truncate although they may have been acknowledged, until a user deletes them
 * (docs/reference/recovery.md#truncated-records).
 *
 * Invariants: the records are durable before their log is truncated; a log directory keeps at most `bytesMax`, and
 * older records are never removed for newer ones; no limit and no error prevents a truncation, or its report.
 */
import type { TruncatedRecordsReport } from "@samsa/client/connections";
import { completed, type File, FileSystemError, type Logger, type Timer, type World } from "@samsa/env";
import {
  type KeptTruncation,
  listTruncationFiles,
  type PartitionLog,
  parentDirectoryOf,
  type ReadResult,
  readTruncation,
  truncationFilePath,
  writeTruncation,
} from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";

/** Beyond so many on a node, truncations are only logged. */
const truncationsMax = 10_000;
const reportedMax = 20;
const readBytesMax = 1024 * 1024;
/** How soon deleted files leave the reports. */
const refreshIntervalMs = 5000;

export interface TruncatedRecordsOptions {
  readonly directories: readonly string[];
  /** For each directory. */
  readonly bytesMax: number;
}

interface Copied {
  keptEndOffset: number;
  sizeInBytes: number;
}

export class TruncatedRecords {
  readonly #world: World;
  readonly #logger: Logger;
  readonly #options: TruncatedRecordsOptions;
  /** By file. */
  readonly #stored = new Map<string, KeptTruncation>();
  /** Those whose description could not be written. Each refresh tries again, because users delete only files. */
  readonly #unstored = new Map<string, KeptTruncation>();
  /** The work runs in turns, so that the limit holds. */
  #lastWork: Promise<void>;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(world: World, options: TruncatedRecordsOptions) {
    this.#world = world;
    this.#logger = world.logger.child("TruncatedRecords");
    this.#options = options;
    this.#lastWork = this.#refresh();
  }

  /** For each directory that has any. */
  get report(): TruncatedRecordsReport[] {
    return Array.from(
      Map.groupBy(this.#all, ({ file }) => parentDirectoryOf(file)),
      ([directory, all]) => ({ directory, count: all.length, ranges: all.slice(0, reportedMax) }),
    );
  }

  get #all(): KeptTruncation[] {
    return [...this.#stored.values(), ...this.#unstored.values()];
  }

  /** Copies the records from `offset` on, unless `isNeeded` is false by its turn. */
  keep(log: PartitionLog, offset: number, isNeeded: () => boolean): Promise<void> {
    return this.#inTurn(async () => {
      if (!this.#isClosed && isNeeded()) await this.#keep(log, offset);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#lastWork;
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const result = this.#lastWork.then(work);
    this.#lastWork = result.catch(() => {});
    return result;
  }

  async #keep(log: PartitionLog, offset: number): Promise<void> {
    const { topic, topicId, partition, logEndOffset: endOffset, latestEpoch, highWatermark } = log;
    const firstOffset = Math.max(offset, log.localStartOffset);
    const directory = parentDirectoryOf(log.directory);
    const file = truncationFilePath(directory, firstOffset, `${topicId}-${partition}-${endOffset}-${latestEpoch}`);
    // A truncation is repeated after a crash or a leader change.
    if (firstOffset >= endOffset || this.#stored.has(file)) return;
    if (this.#stored.size + this.#unstored.size >= truncationsMax) {
      this.#logger.error("Truncated records are not kept, because the node has too many", { partition: log.name });
      return;
    }
    const truncatedMs = this.#world.clock.nowMs();
    const copied = await this.#copy(log, firstOffset, file);
    const truncation = { topic, partition, firstOffset, endOffset, highWatermark, truncatedMs, file, ...copied };
    try {
      await writeTruncation(this.#world.files, truncation);
      this.#stored.set(file, truncation);
      this.#unstored.delete(file);
    } catch (error) {
      this.#failed(error, file);
      this.#unstored.set(file, truncation);
    }
    this.#refreshLater();
  }

  async #copy(log: PartitionLog, firstOffset: number, path: string): Promise<Copied> {
    const { files } = this.#world;
    const directory = parentDirectoryOf(path);
    const others = this.#all.filter(({ file }) => file !== path && parentDirectoryOf(file) === directory);
    const bytesMax = others.reduce((left, { sizeInBytes }) => left - sizeInBytes, this.#options.bytesMax);
    let file: File | undefined;
    try {
      const opened = await files.open(path, "write");
      file = opened;
      await opened.truncate(0);
      const copied = await copyBatches(log, opened, { firstOffset, bytesMax });
      await completed((done) => opened.sync(done));
      return copied;
    } catch (error) {
      this.#failed(error, path);
      // On a full disk, the description needs the space.
      await file?.truncate(0).catch(() => {});
      return { keptEndOffset: firstOffset, sizeInBytes: 0 };
    } finally {
      await file?.close().catch(() => {});
    }
  }

  #failed(error: unknown, file: string): void {
    if (!(error instanceof FileSystemError)) throw error;
    this.#logger.error("Truncated records cannot be kept", { file, error });
  }

  async #refresh(): Promise<void> {
    const { files } = this.#world;
    for (const [file, truncation] of this.#unstored) {
      const isWritten = await writeTruncation(files, truncation).then(
        () => true,
        () => false,
      );
      if (!isWritten) break;
      this.#stored.set(file, truncation);
      this.#unstored.delete(file);
    }
    for (const directory of this.#options.directories) {
      // A directory that has failed is reported elsewhere.
      const listed = await listTruncationFiles(files, directory).catch(() => undefined);
      if (listed === undefined) continue;
      const present = new Set(listed);
      for (const file of this.#stored.keys())
        if (parentDirectoryOf(file) === directory && !present.has(file)) this.#stored.delete(file);
      for (const file of listed.filter((each) => !this.#stored.has(each))) {
        const truncation = await readTruncation(files, file).catch(() => undefined);
        if (truncation !== undefined) this.#stored.set(file, truncation);
      }
    }
    this.#refreshLater();
  }

  #refreshLater(): void {
    if (this.#isClosed || this.#stored.size + this.#unstored.size === 0) return;
    const refresh = (): void => {
      this.#timer = undefined;
      void this.#inTurn(() => this.#refresh());
    };
    this.#timer ??= this.#world.clock.setTimer(refreshIntervalMs, refresh, { background: true });
  }
}

/** Ends at the limit, or where the log cannot be read. Rejects with `FileSystemError`. */
async function copyBatches(
  log: PartitionLog,
  file: File,
  { firstOffset, bytesMax }: { readonly firstOffset: number; readonly bytesMax: number },
): Promise<Copied> {
  const upTo = log.logEndOffset;
  const copied = { keptEndOffset: firstOffset, sizeInBytes: 0 };
  while (copied.keptEndOffset < upTo) {
    const leftBytes = bytesMax - copied.sizeInBytes;
    const request = { offset: copied.keptEndOffset, upTo, bytesMax: readBytesMax, minOneBatch: true };
    const result = await new Promise<ReadResult>((resolve) => log.readForCopy(request, resolve));
    const read = Buffer.concat(result.error === errorCode.NONE ? result.parts : []);
    result.release();
    let length = 0;
    while (length < read.length && length + recordBatch.sizeInBytes(read, length) <= leftBytes) {
      copied.keptEndOffset = recordBatch.lastOffset(read, length) + 1;
      length += recordBatch.sizeInBytes(read, length);
    }
    if (length === 0) break;
    await completed((done) => file.write([read.subarray(0, length)], copied.sizeInBytes, done));
    copied.sizeInBytes += length;
  }
  return copied;
}
