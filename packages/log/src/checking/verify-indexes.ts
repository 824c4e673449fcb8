/**
 * Compares a segment's indexes with its log while the log is scanned batch by batch.
 *
 * Invariant: if the indexes pass, every lookup leads to the right position. An entry of the offset index points to the
 * start of a batch and contains the last offset of that batch or of a later one (Kafka before 4.0 wrote one entry for
 * an append of several batches). An entry of the time index contains the largest timestamp up to its batch. Zeros after
 * the entries are space that a running Kafka has preallocated.
 */
import { type Int64, readInt64 } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import { offsetIndexEntryBytes } from "../segments/offset-index.ts";
import { timeIndexEntryBytes } from "../segments/time-index.ts";
import { transactionIndexEntryBytes } from "../segments/transaction-index.ts";

/** `position` is that of the entry in the index file. */
export type IndexProblemReporter = (position: number, offset: number, what: string) => void;

export interface ScannedBatch {
  readonly position: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly maxTimestamp: Int64;
}

/** Returns the number of entries before the zeros. Complains about a partial entry at the end. */
function countEntries(content: Buffer, entryBytes: number, report: IndexProblemReporter): number {
  const whole = Math.floor(content.length / entryBytes);
  if (content.length % entryBytes !== 0) {
    report(whole * entryBytes, -1, `${content.length} bytes are not a multiple of the entry size ${entryBytes}`);
  }
  const zero = Buffer.alloc(entryBytes);
  let count = whole;
  while (count > 0 && content.compare(zero, 0, entryBytes, (count - 1) * entryBytes, count * entryBytes) === 0) count--;
  return count;
}

export class OffsetIndexCheck {
  readonly count: number;
  readonly #content: Buffer;
  readonly #baseOffset: number;
  readonly #report: IndexProblemReporter;
  #index = 0;
  /** An entry whose offset is the last one of a batch that is yet to be scanned. */
  #pending: { readonly at: number; readonly offset: number } | undefined;

  constructor(content: Buffer, baseOffset: number, report: IndexProblemReporter) {
    this.#content = content;
    this.#baseOffset = baseOffset;
    this.#report = report;
    this.count = countEntries(content, offsetIndexEntryBytes, report);
  }

  /** If `isValid` is false, only the batch's position is reliable. */
  visit(batch: ScannedBatch, isValid: boolean): void {
    while (this.#index < this.count && this.#position < batch.position) {
      this.#wrong(`the entry points to position ${this.#position}, where no batch starts`);
      this.#index++;
    }
    if (this.#index < this.count && this.#position === batch.position) this.#begin();
    if (this.#pending === undefined) return;
    const { at, offset } = this.#pending;
    if (isValid && batch.lastOffset < offset) return;
    this.#pending = undefined;
    if (isValid && batch.lastOffset > offset)
      this.#report(at, offset, `the entry has offset ${offset}, where no batch ends`);
  }

  #begin(): void {
    if (this.#pending !== undefined) {
      const { at, offset } = this.#pending;
      this.#report(at, offset, `the entry has offset ${offset}, which comes after the next entry's batch`);
    }
    this.#pending = { at: this.#index * offsetIndexEntryBytes, offset: this.#offset };
    this.#index++;
  }

  get #position(): number {
    return this.#content.readInt32BE(this.#index * offsetIndexEntryBytes + 4);
  }

  get #offset(): number {
    return this.#baseOffset + this.#content.readInt32BE(this.#index * offsetIndexEntryBytes);
  }

  #wrong(what: string): void {
    this.#report(this.#index * offsetIndexEntryBytes, this.#offset, what);
  }

  /** Called when the whole log was scanned. */
  end(logBytes: number): void {
    for (; this.#index < this.count; this.#index++)
      this.#wrong(`the entry points to position ${this.#position} of a log with ${logBytes} bytes`);
    if (this.#pending === undefined) return;
    const { at, offset } = this.#pending;
    this.#report(at, offset, `the entry has offset ${offset}, which is not in the log`);
  }
}

export class TimeIndexCheck {
  readonly count: number;
  readonly #content: Buffer;
  readonly #baseOffset: number;
  readonly #report: IndexProblemReporter;
  #index = 0;
  #maxTimestamp: Int64 = -1;
  /** A batch was unreadable, so the largest timestamp is unknown from there on. */
  #isBlind = false;

  constructor(content: Buffer, baseOffset: number, report: IndexProblemReporter) {
    this.#content = content;
    this.#baseOffset = baseOffset;
    this.#report = report;
    this.count = countEntries(content, timeIndexEntryBytes, report);
  }

  visit({ lastOffset, maxTimestamp }: ScannedBatch, isValid: boolean): void {
    if (!isValid) this.#isBlind = true;
    if (this.#isBlind) return;
    if (maxTimestamp > this.#maxTimestamp) this.#maxTimestamp = maxTimestamp;
    for (; this.#index < this.count && this.#offset <= lastOffset; this.#index++) {
      const timestamp = readInt64(this.#content, this.#index * timeIndexEntryBytes);
      if (timestamp !== this.#maxTimestamp)
        this.#wrong(`the entry has timestamp ${timestamp}, but the log has ${this.#maxTimestamp}`);
    }
  }

  get #offset(): number {
    return this.#baseOffset + this.#content.readInt32BE(this.#index * timeIndexEntryBytes + 8);
  }

  #wrong(what: string): void {
    this.#report(this.#index * timeIndexEntryBytes, this.#offset, what);
  }

  /** Called when the whole log was scanned. */
  end(): void {
    if (this.#isBlind) return;
    for (; this.#index < this.count; this.#index++)
      this.#wrong(`the entry has offset ${this.#offset}, which is not in the log`);
  }
}

export class TransactionIndexCheck {
  readonly count: number;
  readonly #content: Buffer;
  readonly #report: IndexProblemReporter;
  #index = 0;

  constructor(content: Buffer, baseOffset: number, report: IndexProblemReporter) {
    this.#content = content;
    this.#report = report;
    this.count = countEntries(content, transactionIndexEntryBytes, report);
    for (let index = 0; index < this.count; index++) this.#checkOwn(index, baseOffset);
  }

  #checkOwn(index: number, baseOffset: number): void {
    const at = index * transactionIndexEntryBytes;
    const first = Number(readInt64(this.#content, at + 10));
    const last = this.#lastOffset(index);
    if (this.#content.readInt16BE(at) !== 0) this.#report(at, last, "the entry has an unknown version");
    else if (first > last) this.#report(at, last, `the transaction starts at ${first} and ends at ${last}`);
    else if (last < baseOffset) this.#report(at, last, `offset ${last} is before the segment`);
    else if (index > 0 && last <= this.#lastOffset(index - 1)) this.#report(at, last, "the entries are not sorted");
  }

  #lastOffset(index: number): number {
    return Number(readInt64(this.#content, index * transactionIndexEntryBytes + 18));
  }

  /** Returns whether the index contains a transaction that this batch aborted. */
  visit({ baseOffset, lastOffset }: ScannedBatch, b: Buffer, at: number): boolean {
    let isAbort = false;
    for (; this.#index < this.count && this.#lastOffset(this.#index) <= lastOffset; this.#index++) {
      const entryAt = this.#index * transactionIndexEntryBytes;
      const offset = this.#lastOffset(this.#index);
      const producerId = Number(readInt64(this.#content, entryAt + 2));
      // Compaction may have removed the marker.
      if (offset < baseOffset) continue;
      isAbort = recordBatch.isControl(b, at) && recordBatch.producerId(b, at) === producerId;
      if (!isAbort) this.#report(entryAt, offset, `offset ${offset} is not a marker of producer ${producerId}`);
    }
    return isAbort;
  }

  end(): void {
    for (; this.#index < this.count; this.#index++) {
      const offset = this.#lastOffset(this.#index);
      this.#report(this.#index * transactionIndexEntryBytes, offset, `offset ${offset} is not in the log`);
    }
  }
}
