/**
 * The records of one partition in one response that the broker has acquired for this member. A response has whole
 * batches, so it may include records that belong to others.
 *
 * Invariant: each acquired offset is either delivered or acknowledged here: as a gap if it has no record for the
 * application, and as rejected if its batch is corrupted.
 */
import { messageOf } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { FetchedRecords } from "../consumer/fetched-records.ts";
import { batchEndPosition, isCompleteBatch, lastOffsetOfBatch } from "../consumer/reading/batches/batch-bounds.ts";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import { KafkaError } from "../kafka-error.ts";
import { type AcknowledgedRange, acknowledgeTypeCodes, type OffsetRange } from "./acknowledgements.ts";

export interface AcquiredRange extends OffsetRange {
  readonly deliveryCount: number;
}

export interface AcquiredRecord {
  readonly raw: RawRecord;
  readonly deliveryCount: number;
}

export interface AcquiredRecordsOptions {
  /** The name of the partition, for error messages. */
  readonly partition: string;
  readonly records: Buffer;
  readonly ranges: readonly AcquiredRange[];
  readonly acknowledge: (range: AcknowledgedRange) => void;
}

export class AcquiredRecords {
  readonly #options: AcquiredRecordsOptions;
  #fetched: FetchedRecords;
  #next: readonly RawRecord[] = [];
  #nextIndex = 0;
  #rangeIndex = 0;
  /** All acquired offsets below this one are delivered or acknowledged. */
  #offset: number;

  constructor(options: AcquiredRecordsOptions) {
    const { partition, records, ranges } = options;
    this.#options = options;
    this.#offset = ranges[0]?.first ?? 0;
    this.#fetched = new FetchedRecords(partition, records, this.#offset);
  }

  /** The acquired offsets that are neither delivered nor acknowledged. */
  get left(): readonly OffsetRange[] {
    return this.#options.ranges
      .slice(this.#rangeIndex)
      .map(({ first, last }) => ({ first: Math.max(first, this.#offset), last }));
  }

  /** Whether nothing is left. */
  get isOver(): boolean {
    return this.#rangeIndex >= this.#options.ranges.length;
  }

  /** Returns undefined at the end. Throws KafkaError once for each corrupted batch. */
  take(): AcquiredRecord | undefined {
    for (;;) {
      if (this.isOver) return undefined;
      const raw = this.#nextRaw();
      this.#skip(raw?.offset ?? Number.POSITIVE_INFINITY, acknowledgeTypeCodes.gap);
      const range = this.#options.ranges[this.#rangeIndex];
      if (raw === undefined || range === undefined) return undefined;
      if (raw.offset < Math.max(range.first, this.#offset)) continue;
      this.#moveTo(raw.offset + 1);
      return { raw, deliveryCount: range.deliveryCount };
    }
  }

  /** Drops the remaining records; the caller acknowledges them. */
  drop(): void {
    this.#rangeIndex = this.#options.ranges.length;
  }

  #nextRaw(): RawRecord | undefined {
    if (this.#nextIndex >= this.#next.length) {
      this.#next = this.#read();
      this.#nextIndex = 0;
    }
    return this.#next[this.#nextIndex++];
  }

  #read(): readonly RawRecord[] {
    try {
      return this.#fetched.take();
    } catch (error) {
      const { partition, records } = this.#options;
      const from = this.#fetched.nextOffset;
      const { end, lastOffset } = damagedBatch(records, from);
      this.#skip(lastOffset + 1, acknowledgeTypeCodes.reject);
      this.#fetched = new FetchedRecords(partition, records.subarray(end), lastOffset + 1);
      const { cause } = error as KafkaError;
      const reason = messageOf(cause);
      const message = `records of ${partition} are corrupt from offset ${from} on (${reason})`;
      throw new KafkaError("CORRUPT_MESSAGE", message, { retriable: false, cause });
    }
  }

  /** Acknowledges the undelivered acquired offsets below this one. */
  #skip(offset: number, type: number): void {
    const { ranges, acknowledge } = this.#options;
    for (let range = ranges[this.#rangeIndex]; range !== undefined; range = ranges[this.#rangeIndex]) {
      const first = Math.max(range.first, this.#offset);
      if (first >= offset) return;
      const last = Math.min(range.last, offset - 1);
      acknowledge({ first, last, type });
      this.#moveTo(last + 1);
    }
  }

  #moveTo(offset: number): void {
    this.#offset = offset;
    const range = this.#options.ranges[this.#rangeIndex];
    if (range !== undefined && offset > range.last) this.#rangeIndex++;
  }
}

/** Finds the first batch that reaches the offset. If its length is corrupted too, everything after it is lost. */
function damagedBatch(records: Buffer, offset: number): { readonly end: number; readonly lastOffset: number } {
  try {
    for (let at = 0; isCompleteBatch(records, at); at = batchEndPosition(records, at)) {
      const lastOffset = lastOffsetOfBatch(records, at);
      if (lastOffset >= offset) return { end: batchEndPosition(records, at), lastOffset };
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  return { end: records.length, lastOffset: Number.POSITIVE_INFINITY };
}
