/**
 * Verifies a compacted partition with few keys, whichever compactions were interrupted.
 *
 * The log must keep these rules:
 * - the latest record of each key exists, except that a tombstone may be removed after the records that it replaced;
 * - every record was sent, is unchanged, and stays at the offset at which it was acknowledged;
 * - records are in order and not duplicated.
 *
 * Compaction decides which records it removes: `removed` counts them.
 */
import assert from "node:assert/strict";
import { LedgerError, type SentBatch } from "./ledger.ts";
import { describeRecordId, isTombstone, keyOf, numberOf, producerOf, type RecordId, recordId } from "./records.ts";

interface ReadRecord {
  readonly offset: number;
  readonly id: RecordId;
}

export class KeyedLedger {
  readonly name: string;
  /** All records that were ever acknowledged or read, by offset. */
  readonly #known = new Map<number, RecordId>();
  /** The offset of the latest known record of each key. */
  readonly #latest = new Map<number, number>();
  /** The unacknowledged batches in order, by producer. */
  readonly #inFlight = new Map<number, SentBatch[]>();
  /** The largest record number that is or was in the log, by producer. */
  readonly #lastNumbers = new Map<number, number>();
  /** The number after the last one that was sent, by producer. */
  readonly #sentTo = new Map<number, number>();
  /** The producers by producer id. */
  readonly #producers = new Map<number, number>();
  endOffset = 0;
  acknowledgedBatches = 0;
  /** The numbers of records and tombstones that the last walk did not find, and that may be missing. */
  removed = { records: 0, tombstones: 0 };

  constructor(name: string) {
    this.name = name;
  }

  addProducer(producer: number, { producerId }: { readonly producerId: number | undefined }): void {
    this.#inFlight.set(producer, []);
    if (producerId !== undefined) this.#producers.set(producerId, producer);
  }

  sent(batch: SentBatch): void {
    this.#line(batch.producer).push(batch);
    this.#sentTo.set(batch.producer, batch.first + batch.count);
  }

  acknowledged(batch: SentBatch, baseOffset: number): void {
    this.#holds(this.#line(batch.producer).shift() === batch, "answers come in the order of the requests");
    for (let index = 0; index < batch.count; index++) {
      this.#note(baseOffset + index, recordId(batch.producer, batch.first + index), "acknowledged");
    }
    this.acknowledgedBatches++;
  }

  /**
   * Like `refusedAsRepeated` of the other ledger. Here a later record of the producer proves that the batch was there,
   * or the header of a batch that compaction has emptied: compaction may have removed all records of the pending
   * batches before any of them was read.
   */
  refusedAsRepeated(batch: SentBatch): void {
    this.#holds(this.#line(batch.producer).shift() === batch, "answers come in the order of the requests");
    const what = `batch from number ${batch.first} of producer ${batch.producer}`;
    this.#holds(
      (this.#lastNumbers.get(batch.producer) ?? -1) >= batch.first + batch.count,
      `${what} is out of order and was never there`,
    );
  }

  /**
   * During the walk: the header of a batch and its remaining records. Its producer's state remains even if all records
   * are gone.
   */
  walkedHead(producerId: number, lastSequence: number, ids: readonly RecordId[]): void {
    const producer = this.#producers.get(producerId) ?? -1;
    this.#holds(producer >= 0, `a batch of producer id ${producerId}, which is not of this partition`);
    const what = `a batch up to number ${lastSequence} of producer ${producer}`;
    this.#holds(lastSequence < (this.#sentTo.get(producer) ?? 0), `${what} was not sent`);
    for (const id of ids) {
      const isOfBatch = producerOf(id) === producer && numberOf(id) <= lastSequence;
      this.#holds(isOfBatch, `${what} holds ${describeRecordId(id)}`);
    }
    this.#noteNumber(producer, lastSequence);
  }

  /** All records in the log, by offset. Returns how many pending batches were found. */
  walked(records: readonly ReadRecord[], logEndOffset: number): { readonly found: number; readonly notFound: number } {
    this.#holds(
      this.endOffset <= logEndOffset,
      `acknowledged up to ${this.endOffset}, the log ends at ${logEndOffset}`,
    );
    const pending = [...this.#inFlight.values()].flat();
    const found = pending.filter((batch) => records.some(({ id }) => isOf(id, batch))).length;
    const numbers = new Map<number, number>();
    const present = new Map<number, number>();
    let before = -1;
    for (const { offset, id } of records) {
      this.#holds(offset > before, `offset ${offset} after ${before}`);
      before = offset;
      const isKnown = this.#known.has(offset) || pending.some((batch) => isOf(id, batch));
      this.#holds(isKnown, `offset ${offset}: ${describeRecordId(id)} was not sent, or stood elsewhere`);
      this.#note(offset, id, "read");
      const last = numbers.get(producerOf(id)) ?? -1;
      this.#holds(
        numberOf(id) > last,
        `offset ${offset}: ${describeRecordId(id)} after number ${last}: out of order or doubled`,
      );
      numbers.set(producerOf(id), numberOf(id));
      present.set(keyOf(id), offset);
    }
    for (const [key, offset] of this.#latest) this.#checkLatest(key, offset, present.get(key), pending);
    this.#countRemoved(records);
    return { found, notFound: pending.length - found };
  }

  #checkLatest(key: number, latest: number, present: number | undefined, pending: readonly SentBatch[]): void {
    if (present === latest) return;
    const id = this.#known.get(latest) as RecordId;
    const what = `the latest record of key ${key}, ${describeRecordId(id)} at offset ${latest},`;
    // A pending tombstone may have been written, replaced the record, and been removed.
    const isReplaced = pending.some((batch) =>
      idsOf(batch).some((other) => isTombstone(other) && keyOf(other) === key),
    );
    this.#holds(isTombstone(id) || isReplaced, `${what} is gone`);
    this.#holds(present === undefined, `${what} is gone, and the one at ${present} is there still`);
  }

  #countRemoved(records: readonly ReadRecord[]): void {
    const left = new Set(records.map(({ offset }) => offset));
    this.removed = { records: 0, tombstones: 0 };
    for (const [offset, id] of this.#known) {
      if (left.has(offset)) continue;
      this.removed.records++;
      if (isTombstone(id) && this.#latest.get(keyOf(id)) === offset) this.removed.tombstones++;
    }
  }

  #note(offset: number, id: RecordId, how: string): void {
    const known = this.#known.get(offset);
    this.#holds(
      known === undefined || known === id,
      `offset ${offset}: ${describeRecordId(id)} ${how}, it held ${describeRecordId(known)}`,
    );
    this.#known.set(offset, id);
    this.#noteNumber(producerOf(id), numberOf(id));
    this.endOffset = Math.max(this.endOffset, offset + 1);
    const latest = this.#latest.get(keyOf(id)) ?? -1;
    if (offset > latest) this.#latest.set(keyOf(id), offset);
  }

  #noteNumber(producer: number, number: number): void {
    this.#lastNumbers.set(producer, Math.max(this.#lastNumbers.get(producer) ?? -1, number));
  }

  #line(producer: number): SentBatch[] {
    const line = this.#inFlight.get(producer);
    assert(line !== undefined, `producer ${producer} is not of ${this.name}`);
    return line;
  }

  #holds(condition: boolean, otherwise: string): void {
    if (!condition) throw new LedgerError(`${this.name}: ${otherwise}`);
  }
}

function isOf(id: RecordId, { producer, first, count }: SentBatch): boolean {
  return producerOf(id) === producer && numberOf(id) >= first && numberOf(id) < first + count;
}

function idsOf({ producer, first, count }: SentBatch): RecordId[] {
  return Array.from({ length: count }, (_, index) => recordId(producer, first + index));
}
