/**
 * What is known about each partition's log from outside: which batches were sent, which records were acknowledged or
 * read at which offset, and how much was flushed.
 *
 * Invariants: after a power failure, `known` only has entries below the log end that the next audit found, plus later
 * ones; responses to requests from before a power failure are ignored after it.
 */
import assert from "node:assert";
import type { Record } from "@samsa/protocol/records";
import {
  acknowledgedIsKept,
  acknowledgedOffsetsRise,
  flushedIsKept,
  noUnsentRecordAppears,
  offsetsKeepTheirRecords,
  orderKept,
  rejectedRecordsAreAbsent,
} from "./invariants.ts";
import { identifyReadRecord, type SentBatch, type SentRecord } from "./sent-records.ts";

interface Sent {
  readonly record: SentRecord;
  readonly batch: SentBatch;
}

export class PartitionLedger {
  readonly topic: string;
  readonly partition: number;
  /** Whether an acknowledged record is always flushed (flush.messages=1). */
  readonly flushesEach: boolean;
  /** Every record below this offset was acknowledged, or precedes one that was. */
  acknowledgedEnd = 0;
  /** No record below this offset may be lost. */
  flushedEnd = 0;
  powerCuts = 0;
  readonly #sent = new Map<string, Sent>();
  readonly #known: (SentRecord | undefined)[] = [];
  /** The highest acknowledged offset by `order`. */
  readonly #acknowledged = new Map<string, number>();
  #powerWasCut = false;

  constructor(topic: string, partition: number, options: { flushesEach: boolean }) {
    this.topic = topic;
    this.partition = partition;
    this.flushesEach = options.flushesEach;
  }

  get name(): string {
    return `${this.topic}-${this.partition}`;
  }

  timestampAt(offset: number): number | undefined {
    const timestamp = this.#known[offset]?.timestamp;
    return timestamp === undefined ? undefined : Number(timestamp);
  }

  /** Called before a batch is sent. */
  note(records: readonly SentRecord[]): SentBatch {
    const batch: SentBatch = { records, outcome: "open" };
    for (const record of records) {
      assert(!this.#sent.has(record.id), `${record.id} is sent as one batch`);
      this.#sent.set(record.id, { record, batch });
    }
    return batch;
  }

  /** `powerCuts`: the count when the request was sent. */
  acknowledge(batch: SentBatch, baseOffset: number, powerCuts: number): void {
    if (powerCuts !== this.powerCuts) return;
    batch.outcome = "acknowledged";
    const [first] = batch.records;
    assert(first !== undefined && baseOffset >= 0, `${this.name}: an acknowledgement names an offset`);
    acknowledgedOffsetsRise(this.name, this.#acknowledged.get(first.order) ?? -1, baseOffset);
    for (const [index, record] of batch.records.entries()) this.#learn(baseOffset + index, record);
    const end = baseOffset + batch.records.length;
    this.#acknowledged.set(first.order, end - 1);
    this.acknowledgedEnd = Math.max(this.acknowledgedEnd, end);
    if (this.flushesEach) this.flushedEnd = Math.max(this.flushedEnd, end);
  }

  /** Called when a record was read. */
  read(record: Record): SentRecord {
    const found = identifyReadRecord(record);
    const sent = this.#sent.get(found.id);
    noUnsentRecordAppears(this.name, record.offset, sent?.record, found);
    if (sent !== undefined) rejectedRecordsAreAbsent(this.name, record.offset, sent.batch);
    this.#learn(record.offset, found);
    return found;
  }

  #learn(offset: number, record: SentRecord): void {
    offsetsKeepTheirRecords(this.name, offset, this.#known[offset]?.id, record.id);
    this.#known[offset] = record;
  }

  /** Called after a clean stop, which flushes everything. */
  flushed(): void {
    this.flushedEnd = Math.max(this.flushedEnd, this.acknowledgedEnd);
  }

  cutPower(): void {
    this.powerCuts++;
    this.#powerWasCut = true;
  }

  /** Called with the log's end after a start, before any write. */
  findEnd(logEnd: number): void {
    if (!this.#powerWasCut) {
      acknowledgedIsKept(this.name, this.acknowledgedEnd, logEnd);
      return;
    }
    this.#powerWasCut = false;
    flushedIsKept(this.name, this.flushedEnd, logEnd);
    this.#known.length = Math.min(this.#known.length, logEnd);
    this.acknowledgedEnd = Math.min(this.acknowledgedEnd, logEnd);
    for (const [order, offset] of this.#acknowledged) this.#acknowledged.set(order, Math.min(offset, logEnd - 1));
  }

  /** Checks the whole log, from its first record. */
  checkOrder(records: readonly SentRecord[]): void {
    const last = new Map<string, number>();
    for (const [offset, record] of records.entries()) {
      orderKept(this.name, offset, last.get(record.order), record);
      last.set(record.order, record.number);
    }
  }
}
