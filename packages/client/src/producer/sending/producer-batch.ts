/**
 * A batch of records for one partition. It has an entry for each record whose result somebody awaits, and none for the
 * others.
 */
import { type HeaderToWrite, RecordBatchWriter, type WritableValue } from "@samsa/protocol/records";
import type { KafkaError } from "../../kafka-error.ts";
import type { SentRecord } from "../delivery.ts";
import type { CompressionName } from "../producer-options.ts";
import type { UnhandledFailure } from "../unhandled-failures.ts";

/** Replaces the producer's own settings for a batch. Records share a batch only if they have the same object. */
export interface BatchSettings {
  readonly acks: -1 | 0 | 1;
  readonly compression: CompressionName;
  /** How long the leader waits for its followers. */
  readonly replicationTimeoutMs: number;
}

/** The position of the first record of a unit, with the other fields of the response. */
export interface AtomicWriteMetadata extends SentRecord {
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
}

export interface BatchWaiter {
  /** An observer does not handle a failure, so `flush` still throws it. */
  readonly isObserver?: true;
  resolve(sent: SentRecord): void;
  reject(error: unknown): void;
}

/** The records from this index on were sent at this time or later. */
interface Age {
  readonly firstIndex: number;
  readonly sentMs: number;
}

/** Records that have expired before the others of their batch. */
interface Expired {
  /** The index after the last of them. */
  readonly end: number;
  readonly failure: UnhandledFailure;
}

/** A part of a split batch, with the index of its first record. */
interface Part {
  readonly firstIndex: number;
  readonly batch: ProducerBatch;
}

interface Stored {
  readonly baseOffset: number;
  readonly logAppendTimeMs: number;
}

type Outcome = Stored | UnhandledFailure;

/** The producer's id, epoch and sequence number when the batch was first sent. */
export interface BatchIdentity {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
}

export class ProducerBatch {
  readonly topic: string;
  readonly partition: number;
  readonly writer: RecordBatchWriter;
  readonly createdMs: number;
  readonly settings: BatchSettings | undefined;
  /**
   * The indexes at which units begin: records that are stored together or not at all. Undefined if each record stands
   * alone.
   */
  readonly unitStarts: Set<number> | undefined;
  /** From the response; -1 if it has none. */
  logStartOffset = -1;
  /** Set when the batch is first sent. A retry has the same identity, so that the broker recognizes a duplicate. */
  identity: BatchIdentity | undefined;
  /** The batch's position in the order in which the partition's batches were sent; undefined if it was not sent yet. */
  order: number | undefined;
  attempts = 0;
  /** True if a try has no response, or one that does not show whether the records are in the log. */
  mayBeStored = false;
  /** The error that caused the current retry. */
  lastFailure: KafkaError | undefined;
  readonly #timestamps: number[] = [];
  readonly #waiting: { readonly index: number; readonly waiter: BatchWaiter }[] = [];
  readonly #over: (() => void)[] = [];
  #outcome: Outcome | undefined;
  /** The batches that have replaced this one after a split. */
  #parts: readonly Part[] = [];
  #awaited = 0;
  /** The first entry belongs to the oldest record that has not expired. */
  #ages: Age[];
  readonly #expired: Expired[] = [];

  constructor(options: {
    topic: string;
    partition: number;
    createdMs: number;
    initialBytes: number;
    settings?: BatchSettings | undefined;
  }) {
    this.settings = options.settings;
    this.unitStarts = options.settings === undefined ? undefined : new Set([0]);
    this.topic = options.topic;
    this.partition = options.partition;
    this.createdMs = options.createdMs;
    this.#ages = [{ firstIndex: 0, sentMs: options.createdMs }];
    this.writer = new RecordBatchWriter(options.initialBytes);
  }

  get count(): number {
    return this.writer.count;
  }

  /** The number of records that are neither acknowledged nor failed. */
  get countLeft(): number {
    return this.count - this.countExpired;
  }

  /** The number of records at the start of the batch that have expired before the others. */
  get countExpired(): number {
    return this.#expired.at(-1)?.end ?? 0;
  }

  /** When the oldest unexpired record was sent. */
  get oldestMs(): number {
    return this.#ages[0]?.sentMs ?? this.createdMs;
  }

  /** Called before records that were sent at this time or later are added. Smaller differences are ignored. */
  nextSentMs(sentMs: number, differenceMsMin: number): void {
    const last = this.#ages.at(-1);
    if (last !== undefined && sentMs - last.sentMs > differenceMsMin && this.count > last.firstIndex)
      this.#ages.push({ firstIndex: this.count, sentMs });
  }

  /** When the record was sent, or a little earlier. */
  sentMsOf(index: number): number {
    return this.#ages.findLast(({ firstIndex }) => firstIndex <= index)?.sentMs ?? this.createdMs;
  }

  /** The number of records at the start of the batch that were sent by then. */
  countSentBy(ms: number): number {
    return this.#ages.find(({ sentMs }) => sentMs > ms)?.firstIndex ?? this.count;
  }

  /** Fails the records before the index `end`. The others keep waiting. */
  expire(end: number, error: unknown): UnhandledFailure {
    const waiting = this.#waiting.splice(0);
    const requested = waiting.filter(({ index }) => index < end);
    this.#waiting.push(...waiting.filter(({ index }) => index >= end));
    const handled = requested.filter(({ waiter }) => !waiter.isObserver).length;
    const failure = { error, left: end - this.countExpired - handled };
    this.#expired.push({ end, failure });
    this.#awaited -= handled;
    while ((this.#ages[1]?.firstIndex ?? end + 1) <= end) this.#ages.shift();
    for (const { waiter } of requested) waiter.reject(error);
    return failure;
  }

  get isSettled(): boolean {
    return this.#outcome !== undefined;
  }

  /** Adds a record and returns its index in the batch. */
  add(
    timestamp: number,
    key: WritableValue,
    value: WritableValue,
    headers: readonly HeaderToWrite[] | undefined,
  ): number {
    this.writer.append(timestamp, key, value, headers);
    return this.#timestamps.push(timestamp) - 1;
  }

  whenSettled(index: number, waiter: BatchWaiter): void {
    const handled = waiter.isObserver ? 0 : 1;
    const expired = this.#expired.find(({ end }) => index < end);
    if (expired !== undefined) {
      expired.failure.left -= handled;
      waiter.reject(expired.failure.error);
      return;
    }
    const part = this.#parts.findLast(({ firstIndex }) => firstIndex <= index);
    if (part !== undefined) {
      part.batch.whenSettled(index - part.firstIndex, waiter);
      return;
    }
    this.#awaited += handled;
    if (this.#outcome === undefined) this.#waiting.push({ index, waiter });
    else {
      if ("error" in this.#outcome) this.#outcome.left -= handled;
      this.#settleWaiter(this.#outcome, index, waiter);
    }
  }

  /** Undefined unless this batch has stored the record. */
  acknowledged(index: number): SentRecord | undefined {
    const outcome = this.#outcome;
    if (outcome === undefined || "error" in outcome || index < this.countExpired) return undefined;
    return this.#sent(outcome, index);
  }

  whenOver(over: () => void): void {
    const last = this.#parts.at(-1);
    if (last !== undefined) last.batch.whenOver(over);
    else if (this.isSettled) over();
    else this.#over.push(over);
  }

  /** Moves the unexpired records to these batches, in the same order, with the callers that await them. */
  replaceBy(batches: readonly ProducerBatch[]): void {
    let firstIndex = this.countExpired;
    const parts: Part[] = [];
    for (const batch of batches) {
      parts.push({ firstIndex, batch });
      firstIndex += batch.count;
    }
    this.#parts = parts;
    for (const { index, waiter } of this.#waiting.splice(0)) this.whenSettled(index, waiter);
    for (const over of this.#over.splice(0)) this.whenOver(over);
  }

  succeeded(baseOffset: number, logAppendTimeMs: number): void {
    this.#settle({ baseOffset, logAppendTimeMs });
  }

  /** Fails all records. Returns the failure with the number of records whose result nobody awaits. */
  failed(error: unknown): UnhandledFailure {
    const failure = { error, left: this.countLeft - this.#awaited };
    this.#settle(failure);
    return failure;
  }

  #settle(outcome: Outcome): void {
    if (this.#outcome !== undefined) return;
    this.#outcome = outcome;
    for (const over of this.#over.splice(0)) over();
    for (const { index, waiter } of this.#waiting.splice(0)) this.#settleWaiter(outcome, index, waiter);
  }

  #settleWaiter(outcome: Outcome, index: number, waiter: BatchWaiter): void {
    if ("error" in outcome) waiter.reject(outcome.error);
    else waiter.resolve(this.#sent(outcome, index));
  }

  #sent({ baseOffset, logAppendTimeMs }: Stored, index: number): SentRecord {
    const sent = {
      topic: this.topic,
      partition: this.partition,
      offset: baseOffset < 0 ? -1 : baseOffset + index,
      timestamp: logAppendTimeMs < 0 ? (this.#timestamps[index] ?? -1) : logAppendTimeMs,
    };
    const { settings, logStartOffset } = this;
    return settings === undefined ? sent : Object.assign(sent, { logAppendTimeMs, logStartOffset });
  }
}
