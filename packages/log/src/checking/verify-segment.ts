/**
 * Checks one segment on disk: each batch's frame, CRC and records (decompressed if necessary), the order of the
 * offsets, and the indexes against the log.
 *
 * Invariants: files are opened read-only and read in pieces, indexes as a whole up to a limit; indexes are read before
 * the log, so that everything they refer to is in the log even if a broker is appending; after a batch with an invalid
 * frame, the rest of the segment is skipped.
 */
import type { File, FileSystem } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { decodeControlRecord, forEachRecord, recordBatch } from "@samsa/protocol/records";
import {
  crcValidationError,
  hasOffsetGaps,
  offsetValidationError,
  readBatchBaseOffset,
} from "../batches/batch-check.ts";
import { decompressedBatchBytesMax } from "../batches/batch-decompression.ts";
import { batchLastOffset, batchMaxTimestamp } from "../batches/batch-header.ts";
import { scanBatchesInFile } from "../batches/batch-scanner.ts";
import {
  logSuffix,
  offsetFileName,
  offsetIndexSuffix,
  timeIndexSuffix,
  transactionIndexSuffix,
} from "../files/file-names.ts";
import type { LogVerificationContext, LogVerificationReport } from "./verification.ts";
import {
  type IndexProblemReporter,
  OffsetIndexCheck,
  type ScannedBatch,
  TimeIndexCheck,
  TransactionIndexCheck,
} from "./verify-indexes.ts";

/** Indexes are read as a whole; Kafka's are up to 10 MiB (`segment.index.bytes`). */
const indexBytesMax = 1024 * 1024 * 1024;

export interface SegmentToVerify {
  readonly directory: string;
  readonly baseOffset: number;
  /** The base offset of the next segment; undefined for the active segment. */
  readonly nextBaseOffset: number | undefined;
  /** The broker was shut down cleanly: nothing is being written or half written. */
  readonly isStopped: boolean;
  /** The cleaner's checkpoint contains the partition. */
  readonly isCompacted: boolean;
  /**
   * First offsets of the transactions that are open at the start of the segment, by producer; updated from segment to
   * segment.
   */
  readonly openTransactions: Map<number, number>;
}

export interface SegmentVerificationResult {
  /** The offset after the last readable batch. */
  readonly endOffset: number;
  /** Offsets are missing in the segment, so it was compacted. */
  readonly isCleaned: boolean;
  /** The whole segment was readable. */
  readonly isWhole: boolean;
}

export function verifySegment(
  tools: LogVerificationContext,
  segment: SegmentToVerify,
  found: LogVerificationReport,
): Promise<SegmentVerificationResult> {
  return new SegmentCheck(tools, segment, found).run();
}

class SegmentCheck {
  readonly #tools: LogVerificationContext;
  readonly #segment: SegmentToVerify;
  readonly #found: LogVerificationReport;
  readonly #logPath: string;
  #offsetIndex: OffsetIndexCheck | undefined;
  #timeIndex: TimeIndexCheck | undefined;
  #transactionIndex: TransactionIndexCheck | undefined;
  #nextOffset: number;
  #isCleaned = false;

  constructor(tools: LogVerificationContext, segment: SegmentToVerify, found: LogVerificationReport) {
    this.#tools = tools;
    this.#segment = segment;
    this.#found = found;
    this.#nextOffset = segment.baseOffset;
    this.#logPath = this.#path(logSuffix);
  }

  #path(suffix: string): string {
    return `${this.#segment.directory}/${offsetFileName(this.#segment.baseOffset, suffix)}`;
  }

  async run(): Promise<SegmentVerificationResult> {
    const { files } = this.#tools.world;
    this.#found.segments++;
    await this.#readIndexes(files);
    const file = await files.open(this.#logPath, "read");
    let isWhole: boolean;
    try {
      isWhole = await this.#scan(file);
    } finally {
      await file.close();
    }
    return { endOffset: this.#nextOffset, isCleaned: this.#isCleaned, isWhole };
  }

  async #readIndexes(files: FileSystem): Promise<void> {
    const { baseOffset } = this.#segment;
    const offsets = await this.#readIndex(files, offsetIndexSuffix);
    if (offsets !== undefined) {
      this.#offsetIndex = new OffsetIndexCheck(offsets, baseOffset, this.#problemsOf(offsetIndexSuffix));
    }
    const times = await this.#readIndex(files, timeIndexSuffix);
    if (times !== undefined) {
      this.#timeIndex = new TimeIndexCheck(times, baseOffset, this.#problemsOf(timeIndexSuffix));
    }
    const transactions = await this.#readIndex(files, transactionIndexSuffix);
    this.#transactionIndex = new TransactionIndexCheck(
      transactions ?? Buffer.alloc(0),
      baseOffset,
      this.#problemsOf(transactionIndexSuffix),
    );
    this.#found.indexEntries +=
      (this.#offsetIndex?.count ?? 0) + (this.#timeIndex?.count ?? 0) + this.#transactionIndex.count;
  }

  async #readIndex(files: FileSystem, suffix: string): Promise<Buffer | undefined> {
    const path = this.#path(suffix);
    const status = await files.status(path);
    if (status === undefined) {
      if (suffix !== transactionIndexSuffix) this.#found.wrongFile(path, "is missing");
      return undefined;
    }
    if (status.size > indexBytesMax) {
      this.#found.wrongFile(path, `${status.size} bytes are too large for an index`);
      return undefined;
    }
    return files.readWhole(path);
  }

  #problemsOf(suffix: string): IndexProblemReporter {
    const file = this.#path(suffix);
    return (position, offset, what) => this.#found.problem({ file, position, offset, what });
  }

  /** Returns whether the whole log was readable. */
  async #scan(file: File): Promise<boolean> {
    const { pool } = this.#tools;
    const size = await file.size();
    const scanned = await scanBatchesInFile(pool, file, { from: 0, to: size }, (b, at, position) => {
      this.#visit(b, at, position);
      return undefined;
    });
    this.#found.bytes += scanned.position;
    if (scanned.problem === undefined) {
      this.#offsetIndex?.end(size);
      this.#timeIndex?.end();
      this.#transactionIndex?.end();
      return true;
    }
    const { nextBaseOffset, isStopped } = this.#segment;
    const finding = {
      file: this.#logPath,
      position: scanned.position,
      offset: this.#nextOffset,
      what: scanned.problem,
    };
    if (scanned.isCutOff && nextBaseOffset === undefined && !isStopped) {
      this.#found.note({
        ...finding,
        what: `${scanned.problem}: being written, or will be truncated by the next start`,
      });
    } else {
      this.#found.problem(finding);
    }
    return false;
  }

  #visit(b: Buffer, at: number, position: number): void {
    this.#found.batches++;
    const wrong = (what: string): void => {
      this.#found.problem({ file: this.#logPath, position, offset: readBatchBaseOffset(b, at), what });
    };
    try {
      const problem = crcValidationError(b, at);
      if (problem !== undefined) {
        wrong(problem);
        this.#offsetIndex?.visit({ position, baseOffset: -1, lastOffset: -1, maxTimestamp: -1 }, false);
        this.#timeIndex?.visit({ position, baseOffset: -1, lastOffset: -1, maxTimestamp: -1 }, false);
        return;
      }
      this.#visitValid(b, at, position, wrong);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      wrong(error.message);
    }
  }

  /** Checks a batch whose CRC is valid. Throws ProtocolError if its content is invalid nevertheless. */
  #visitValid(b: Buffer, at: number, position: number, wrong: (what: string) => void): void {
    const { baseOffset: segmentBaseOffset, nextBaseOffset } = this.#segment;
    const problem = offsetValidationError(b, at, { segmentBaseOffset, nextOffset: this.#nextOffset });
    if (problem !== undefined) wrong(problem);
    const lastOffset = batchLastOffset(b, at);
    if (nextBaseOffset !== undefined && lastOffset >= nextBaseOffset)
      wrong(`last offset ${lastOffset} overlaps the next segment, which starts at ${nextBaseOffset}`);
    this.#isCleaned ||= hasOffsetGaps(b, at, this.#nextOffset);
    this.#nextOffset = Math.max(this.#nextOffset, lastOffset + 1);
    const batch = {
      position,
      baseOffset: recordBatch.baseOffset(b, at),
      lastOffset,
      maxTimestamp: batchMaxTimestamp(b, at),
    };
    this.#offsetIndex?.visit(batch, true);
    this.#timeIndex?.visit(batch, true);
    if (recordBatch.magic(b, at) !== 2) return;
    this.#walk(b, at, lastOffset);
    this.#followTransactions(batch, b, at, wrong);
  }

  /** Throws ProtocolError at the first invalid record. */
  #walk(b: Buffer, at: number, lastOffset: number): void {
    let nextOffset = recordBatch.baseOffset(b, at);
    let count = 0;
    forEachRecord(b, at, { decompressedBytesMax: decompressedBatchBytesMax }, (record) => {
      if (record.offset < nextOffset || record.offset > lastOffset)
        throw new ProtocolError(`records[${record.index}]`, `offset ${record.offset} is out of order`);
      record.forEachHeader(nothing);
      nextOffset = record.offset + 1;
      count++;
    });
    this.#found.records += count;
  }

  /**
   * An abort marker that ends a transaction with records must be in the index, because consumers skip only what the
   * index contains.
   */
  #followTransactions(batch: ScannedBatch, b: Buffer, at: number, wrong: (what: string) => void): void {
    const isIndexed = this.#transactionIndex?.visit(batch, b, at) ?? false;
    const producerId = recordBatch.producerId(b, at);
    if (!recordBatch.isTransactional(b, at) || producerId < 0) return;
    const { openTransactions, nextBaseOffset, isStopped, isCompacted } = this.#segment;
    if (!recordBatch.isControl(b, at)) {
      if (recordBatch.recordCount(b, at) > 0 && !openTransactions.has(producerId))
        openTransactions.set(producerId, batch.baseOffset);
      return;
    }
    const firstOffset = openTransactions.get(producerId);
    openTransactions.delete(producerId);
    // If the broker was not shut down cleanly, the newest index entries of its active segment may not be on disk.
    // Compaction removes markers.
    const isComplete = (nextBaseOffset !== undefined || isStopped) && !isCompacted && !this.#isCleaned;
    if (firstOffset !== undefined && isComplete && !isIndexed && isAbort(b, at))
      wrong(
        `the transaction of producer ${producerId} from offset ${firstOffset} was aborted here, but has no index entry`,
      );
  }
}

const nothing = (): void => {};

function isAbort(b: Buffer, at: number): boolean {
  let type: string | undefined;
  forEachRecord(b, at, { decompressedBytesMax: decompressedBatchBytesMax }, ({ key, value }) => {
    type = decodeControlRecord(key, value)?.type;
  });
  return type === "ABORT";
}
