/**
 * Reads one partition from its first to its last segment and checks each batch's frame, CRC and offsets, and the
 * transaction index. It changes nothing, and the partition is served as before; corrupt batches are reported.
 *
 * Invariants: no file is pinned while waiting for the throttle, so deletions and stops are never delayed; data that was
 * truncated or compacted while it was read is read again, not reported; files are read in pieces on the thread pool.
 */
import { FileSystemError } from "@samsa/env";
import { recordBatch } from "@samsa/protocol/records";
import { batchValidationError, readBatchBaseOffset } from "../batches/batch-check.ts";
import { batchLastOffset } from "../batches/batch-header.ts";
import { scanBatches } from "../batches/batch-scanner.ts";
import { offsetAfterSegment } from "../batches/stored-batch-scans.ts";
import { isClosedFileError } from "../files/storage-error.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { LogSegment } from "../segments/segment.ts";
import { TransactionScrub } from "./scrub-transactions.ts";

const pieceBytes = 256 * 1024;
/** A size field with a larger value is considered corrupt. */
const batchBytesMax = 128 * 1024 * 1024;
/** A segment that is truncated or compacted during each attempt waits for the next round. */
const attemptsMax = 3;

/** A corrupt batch in a log. */
export interface DamagedBatch {
  readonly topic: string;
  readonly partition: number;
  /** The log file, or the transaction index if that contradicts the batch. `position` is always in the log file. */
  readonly file: string;
  readonly position: number;
  /** The offset at which the batch starts. */
  readonly offset: number;
  /** The size of the batch, or of the rest of the segment if no further batch can be found. */
  readonly bytes: number;
  readonly problem: string;
  /**
   * The batch was durable, so neither a crash nor a power failure explains the damage, and recovery will not truncate
   * it.
   */
  readonly isBelowRecoveryPoint: boolean;
}

export interface ScrubContext {
  /** Waits until the throttle allows reading this many bytes. */
  readonly wait: (bytes: number) => Promise<void>;
  readonly isStopped: () => boolean;
  readonly read: (batches: number, bytes: number) => void;
  /** `segmentEndOffset`: where the segment of the batch ends. */
  readonly found: (damage: DamagedBatch, segmentEndOffset: number) => void;
}

/** Does not reject on disk errors; they take the log directory offline, as for any other read. */
export async function scrubPartition(state: PartitionLogState, tools: ScrubContext): Promise<void> {
  // While the log is being restarted it briefly has no segments.
  let segment: LogSegment | undefined = state.segments.at(0);
  const transactions = new TransactionScrub();
  for (let attempt = 1; segment !== undefined;) {
    const { baseOffset, sizeInBytes }: LogSegment = segment;
    const isThrough: boolean = await new SegmentScrub(state, segment, tools, transactions).run();
    // Batches that were appended meanwhile are not read.
    if (!isThrough || segment.sizeInBytes !== sizeInBytes) transactions.reset();
    if (isOver(state, tools)) return;
    const index = state.segments.floorIndex(baseOffset);
    if (isThrough || attempt === attemptsMax) {
      segment = state.segments.at(index + 1);
      attempt = 1;
    } else {
      segment = state.segments.at(Math.max(index, 0));
      attempt++;
    }
  }
}

function isOver(state: PartitionLogState, tools: ScrubContext): boolean {
  return tools.isStopped() || state.isClosed || state.failure !== undefined;
}

class SegmentScrub {
  readonly #state: PartitionLogState;
  readonly #segment: LogSegment;
  readonly #tools: ScrubContext;
  readonly #transactions: TransactionScrub;
  readonly #truncations: number;
  /** The size of the segment when the check started. */
  readonly #end: number;
  #position = 0;
  #nextOffset: number;
  #batches = 0;
  /**
   * The corrupt batches in the last piece. They are reported once it is certain that the log was not changed meanwhile.
   */
  #damaged: DamagedBatch[] = [];

  constructor(state: PartitionLogState, segment: LogSegment, tools: ScrubContext, transactions: TransactionScrub) {
    this.#state = state;
    this.#segment = segment;
    this.#tools = tools;
    this.#transactions = transactions;
    this.#truncations = state.truncations;
    this.#end = segment.sizeInBytes;
    this.#nextOffset = segment.baseOffset;
  }

  /** Returns false if the log was truncated or compacted meanwhile. */
  async run(): Promise<boolean> {
    let readBytes = pieceBytes;
    while (this.#position < this.#end) {
      const bytes = Math.min(readBytes, this.#end - this.#position);
      await this.#tools.wait(bytes);
      if (isOver(this.#state, this.#tools)) return true;
      const before = this.#position;
      const isReadable = await this.#readPiece(bytes);
      if (this.#hasChanged) return false;
      this.#report(this.#position - before);
      if (!isReadable) return true;
      if (this.#position > before) readBytes = pieceBytes;
      else if (bytes === this.#end - this.#position || readBytes >= batchBytesMax) {
        this.#note(this.#end - this.#position, "incomplete batch");
        this.#report(0);
        return true;
      } else readBytes *= 2;
    }
    return true;
  }

  get #hasChanged(): boolean {
    return this.#truncations !== this.#state.truncations || !this.#state.segments.all.includes(this.#segment);
  }

  /** Returns false if no batch after this point can be found. */
  async #readPiece(bytes: number): Promise<boolean> {
    const { context } = this.#state;
    const range = { from: this.#position, to: this.#position + bytes };
    this.#batches = 0;
    this.#damaged = [];
    try {
      const scanned = await scanBatches(context.pool, this.#segment.log, range, (b, at, position) => {
        this.#visit(b, at, position);
        return undefined;
      });
      this.#position = scanned.position;
      if (scanned.problem === undefined || scanned.isCutOff) return true;
      this.#note(this.#end - this.#position, scanned.problem);
      return false;
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      if (!isClosedFileError(error) && !this.#hasChanged) this.#state.fail(error);
      return false;
    }
  }

  #visit(b: Buffer, at: number, position: number): void {
    this.#batches++;
    const expected = { segmentBaseOffset: this.#segment.baseOffset, nextOffset: this.#nextOffset };
    const problem = batchValidationError(b, at, expected);
    this.#position = position;
    if (problem === undefined && batchLastOffset(b, at) >= offsetAfterSegment(this.#state, this.#segment)) {
      this.#note(recordBatch.sizeInBytes(b, at), "offset beyond the end of the segment");
      return;
    }
    if (problem === undefined) {
      this.#checkTransaction(b, at);
      this.#nextOffset = batchLastOffset(b, at) + 1;
      return;
    }
    // A message of an old format only contains its last offset.
    const offset = recordBatch.magic(b, at) === 2 ? readBatchBaseOffset(b, at) : -1;
    this.#note(recordBatch.sizeInBytes(b, at), problem, offset);
  }

  #checkTransaction(b: Buffer, at: number): void {
    if (this.#transactions.visit(this.#state, this.#segment, b, at)) return;
    const problem = "the index entry of this abort marker is missing or wrong: read_committed may return wrong records";
    const { file } = this.#segment.transactionIndex;
    this.#note(recordBatch.sizeInBytes(b, at), problem, recordBatch.baseOffset(b, at), file);
  }

  #note(bytes: number, problem: string, claimedOffset = -1, file = this.#segment.log): void {
    // The corrupt batch may be a marker.
    if (file === this.#segment.log) this.#transactions.reset();
    const { topic, partition, recoveryPoint } = this.#state;
    const offset = Math.max(claimedOffset, this.#nextOffset);
    this.#damaged.push({
      topic,
      partition,
      file: file.path,
      position: this.#position,
      offset,
      bytes,
      problem,
      isBelowRecoveryPoint: offset < recoveryPoint,
    });
  }

  #report(bytes: number): void {
    this.#tools.read(this.#batches, bytes);
    for (const damage of this.#damaged) this.#tools.found(damage, offsetAfterSegment(this.#state, this.#segment));
    this.#damaged = [];
    this.#batches = 0;
  }
}
