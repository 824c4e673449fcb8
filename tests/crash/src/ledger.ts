/**
 * Verifies the content of a partition for the crash suites. The ledger knows each batch that was sent and each that was
 * acknowledged, and after each start every record that is read back.
 *
 * The log must keep these rules:
 * - acknowledged records are never lost, and stay at their offsets;
 * - every record was sent and is unchanged;
 * - a batch is stored completely or not at all;
 * - a producer's records are in the order in which they were sent;
 * - records are not duplicated, and those of an idempotent producer have no gaps;
 * - offsets are contiguous;
 * - a record that was read stays where it is.
 */
import assert from "node:assert/strict";
import { describeRecordId, numberOf, producerOf, type RecordId, recordId, timestampOf } from "./records.ts";

export interface SentBatch {
  readonly producer: number;
  /** The number of its first record, which is also its first sequence number. */
  readonly first: number;
  readonly count: number;
}

interface ProducerLine {
  readonly isIdempotent: boolean;
  /**
   * Unacknowledged batches in order. Batches without sequence numbers are removed when the producer gives up; they may
   * be in the log or not.
   */
  readonly inFlight: SentBatch[];
  /** Batches without sequence numbers that the producer has given up. */
  readonly givenUp: SentBatch[];
  /** Records with lower numbers were found during the walk. */
  walkedTo: number;
}

export class PartitionLedger {
  readonly name: string;
  readonly #startMs: number;
  /** The record ids by offset; -1 if unknown. */
  #ids = new Float64Array(1024).fill(-1);
  readonly #lines = new Map<number, ProducerLine>();
  /** The offset after the last one that was acknowledged or read. */
  endOffset = 0;
  /** All records below this offset have been read back. */
  walkedTo = 0;
  acknowledgedBatches = 0;

  constructor(name: string, startMs: number) {
    this.name = name;
    this.#startMs = startMs;
  }

  /** A producer without an id sends no sequence numbers. */
  addProducer(producer: number, { producerId }: { readonly producerId: number | undefined }): void {
    const isIdempotent = producerId !== undefined;
    this.#lines.set(producer, { isIdempotent, inFlight: [], givenUp: [], walkedTo: 0 });
  }

  get inFlightBatches(): number {
    let count = 0;
    for (const line of this.#lines.values()) count += line.inFlight.length;
    return count;
  }

  sent(batch: SentBatch): void {
    this.#line(batch.producer).inFlight.push(batch);
  }

  /** The pending batches of a producer without sequence numbers will get no response. */
  gaveUp(producer: number): void {
    const line = this.#line(producer);
    line.givenUp.push(...line.inFlight.splice(0));
  }

  acknowledged(batch: SentBatch, baseOffset: number): void {
    const line = this.#line(batch.producer);
    this.#holds(line.inFlight.shift() === batch, "answers come in the order of the requests");
    for (let index = 0; index < batch.count; index++) {
      this.#note(baseOffset + index, recordId(batch.producer, batch.first + index), "acknowledged");
    }
    this.acknowledgedBatches++;
  }

  /**
   * A retried batch was refused as out of order. That is correct if it is in the log: a snapshot contains only one
   * batch of each producer, as in Kafka, and a start searches for the earlier ones only near the log's end. So after
   * two kills in a row a duplicate may not be detected.
   */
  refusedAsRepeated(batch: SentBatch): void {
    const line = this.#line(batch.producer);
    this.#holds(line.inFlight.shift() === batch, "answers come in the order of the requests");
    const what = `batch from number ${batch.first} of producer ${batch.producer}`;
    this.#holds(line.isIdempotent && batch.first < line.walkedTo, `${what} is out of order and is not in the log`);
  }

  /** The next walk starts at the beginning. */
  walkAgain(): void {
    this.walkedTo = 0;
    for (const line of this.#lines.values()) line.walkedTo = 0;
  }

  /** Returns the record at an offset; undefined if it is unknown. */
  at(offset: number): RecordId | undefined {
    const id = this.#ids[offset] ?? -1;
    return id < 0 ? undefined : id;
  }

  /** A record was read again, below `walkedTo`. */
  readAgain(offset: number, id: RecordId): void {
    this.#holds(
      this.at(offset) === id,
      `offset ${offset} holds ${describeRecordId(id)} and held ${describeRecordId(this.at(offset))}`,
    );
  }

  /** The next batch of a walk through the whole log, without gaps between offsets. */
  walked(baseOffset: number, ids: readonly RecordId[]): void {
    this.#holds(baseOffset === this.walkedTo, `batch at ${baseOffset}, expected at ${this.walkedTo}`);
    const first = ids[0];
    this.#holds(first !== undefined, `batch at ${baseOffset} is empty`);
    const line = this.#lines.get(producerOf(first as number));
    this.#holds(line !== undefined, `offset ${baseOffset}: ${describeRecordId(first)} was sent to another partition`);
    for (const [index, id] of ids.entries()) {
      this.#holds(
        id === (first as number) + index,
        `offset ${baseOffset + index}: ${describeRecordId(id)} in a foreign batch`,
      );
      this.#note(baseOffset + index, id, "read");
    }
    this.#walkedBatch(line as ProducerLine, numberOf(first as number), ids.length);
    this.walkedTo = baseOffset + ids.length;
  }

  #walkedBatch(line: ProducerLine, first: number, count: number): void {
    const isNext = line.isIdempotent ? first === line.walkedTo : first >= line.walkedTo;
    this.#holds(isNext, `batch from number ${first} after ${line.walkedTo}: out of order, doubled or missing`);
    line.walkedTo = first + count;
    const pending = line.isIdempotent ? line.inFlight : line.givenUp;
    const sent = pending.find((batch) => batch.first <= first && first < batch.first + batch.count);
    this.#holds(sent === undefined || (sent.first === first && sent.count === count), `half a batch from ${first}`);
  }

  /** During the walk: a transaction marker. */
  walkedMarker(offset: number): void {
    this.#holds(offset === this.walkedTo, `marker at ${offset}, expected at ${this.walkedTo}`);
    this.#holds(this.at(offset) === undefined, `marker at ${offset}, it held ${describeRecordId(this.at(offset))}`);
    this.walkedTo = offset + 1;
    this.endOffset = Math.max(this.endOffset, offset + 1);
  }

  /**
   * The walk has reached the end of the log, so it must have found all acknowledged batches. Returns how many
   * pending batches were found.
   */
  walkEnds(logEndOffset: number): { readonly found: number; readonly notFound: number } {
    this.#holds(this.walkedTo === logEndOffset, `read up to ${this.walkedTo}, the log ends at ${logEndOffset}`);
    this.#holds(
      this.endOffset <= logEndOffset,
      `acknowledged up to ${this.endOffset}, the log ends at ${logEndOffset}`,
    );
    let found = 0;
    let notFound = 0;
    for (const line of this.#lines.values()) {
      const stored = line.inFlight.filter((batch) => batch.first < line.walkedTo).length;
      const gone = line.givenUp.splice(0);
      const kept = gone.filter((batch) => this.#isStored(batch)).length;
      found += stored + kept;
      notFound += line.inFlight.length - stored + gone.length - kept;
    }
    return { found, notFound };
  }

  #isStored(batch: SentBatch): boolean {
    return this.#ids.subarray(0, this.endOffset).lastIndexOf(recordId(batch.producer, batch.first)) >= 0;
  }

  /**
   * Returns the expected result of ListOffsets: the first offset whose record has at least this timestamp; -1 if there
   * is none.
   */
  offsetForTimestamp(timestamp: number): number {
    for (let offset = 0; offset < this.endOffset; offset++) {
      if (timestampOf(this.#ids[offset] ?? -1, this.#startMs) >= timestamp) return offset;
    }
    return -1;
  }

  #note(offset: number, id: RecordId, how: string): void {
    const known = this.at(offset);
    this.#holds(
      known === undefined || known === id,
      `offset ${offset}: ${describeRecordId(id)} ${how}, it held ${describeRecordId(known)}`,
    );
    while (offset >= this.#ids.length) {
      const longer = new Float64Array(this.#ids.length * 2).fill(-1);
      longer.set(this.#ids);
      this.#ids = longer;
    }
    this.#ids[offset] = id;
    this.endOffset = Math.max(this.endOffset, offset + 1);
  }

  #line(producer: number): ProducerLine {
    const line = this.#lines.get(producer);
    assert(line !== undefined, `producer ${producer} is not of ${this.name}`);
    return line;
  }

  #holds(condition: boolean, otherwise: string): void {
    if (!condition) throw new LedgerError(`${this.name}: ${otherwise}`);
  }
}

/** The log does not have the expected content. */
export class LedgerError extends Error {
  override readonly name = "LedgerError";
}
