/**
 * The records of one partition in one response. They are decoded a few at a time, so that a large batch does not create
 * as many objects at once. Records from before Kafka 0.11 are single messages, and a compressed message contains
 * others.
 *
 * Invariants: no record below the requested offset is returned, and with read_committed none of an aborted transaction;
 * when all records are taken, `nextOffset` is the offset of the next fetch.
 */
import { messageOf } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import {
  compression,
  decompress,
  findBatchEndPosition,
  type LegacyMessage,
  type RecordCursor,
  readMessageSet,
  recordBatch,
  recordBatchHeaderBytes,
  timestampType,
  visitRecords,
} from "@samsa/protocol/records";
import { KafkaError } from "../kafka-error.ts";
import {
  batchEndPosition,
  findOriginalBatchCrc,
  isCompleteBatch,
  isLegacyMessage,
  lastOffsetOfBatch,
} from "./reading/batches/batch-bounds.ts";
import { type AbortedTransaction, ReadableBatchFilter } from "./reading/batches/complete-batches.ts";
import { copyHeaderBytes, type RawRecord } from "./reading/batches/raw-record.ts";

/** How many record objects are created at a time. */
const recordsAtOnce = 64;
/** The largest size of a batch after decompression. */
const inflatedBytesMax = 2 ** 30;
const noRecords = Buffer.alloc(0);

interface OpenBatch {
  readonly at: number;
  readonly end: number;
  readonly bytes: Buffer;
  readonly bytesEnd: number;
  readonly cursor: RecordCursor;
}

function typeName(type: LegacyMessage["timestampType"]): RawRecord["timestampType"] {
  return type === timestampType.LOG_APPEND_TIME ? "append" : "create";
}

function ofOldFormat({ offset, timestamp, timestampType: type, key, value }: LegacyMessage): RawRecord {
  const time = { timestamp: Number(timestamp), timestampType: typeName(type) };
  return { offset, ...time, leaderEpoch: -1, key, value, headers: undefined };
}

export class FetchedRecords {
  readonly #partition: string;
  readonly #records: Buffer;
  readonly #readable: ReadableBatchFilter;
  #at = 0;
  #batch: OpenBatch | undefined;
  nextOffset: number;
  /** The leader epoch of the last completely read batch; -1 if there is none, or in the old formats. */
  leaderEpoch = -1;
  /** Called when none of these records is needed any more. */
  readonly release: () => void;

  /** Without `aborted`, the records of all transactions are returned. */
  constructor(
    partition: string,
    records: Buffer,
    offset: number,
    {
      aborted,
      release = () => {},
    }: { readonly aborted?: readonly AbortedTransaction[] | undefined; readonly release?: () => void } = {},
  ) {
    this.release = release;
    this.#partition = partition;
    this.#records = records;
    this.nextOffset = offset;
    this.#readable = new ReadableBatchFilter(aborted ?? []);
  }

  get sizeInBytes(): number {
    return this.#records.length;
  }

  findBatchCrc(offset: number): number | undefined {
    return findOriginalBatchCrc(this.#records, offset);
  }

  /**
   * Returns the next few records, or none at the end. Throws KafkaError if they are corrupted; `nextOffset` is then the
   * offset of the corrupted ones.
   */
  take(): RawRecord[] {
    try {
      return this.#takeNext();
    } catch (error) {
      const reason = messageOf(error);
      const message = `the records of ${this.#partition} are corrupt from offset ${this.nextOffset} on (${reason}); \`seek\` can skip them`;
      throw new KafkaError("CORRUPT_MESSAGE", message, { retriable: false, cause: error });
    }
  }

  #takeNext(): RawRecord[] {
    const taken: RawRecord[] = [];
    while (taken.length === 0) {
      this.#batch ??= this.#nextBatch();
      if (this.#batch !== undefined) this.#takeFrom(this.#batch, taken);
      else if (!this.#takeMessages(taken)) break;
    }
    return taken;
  }

  /**
   * Reads the next messages of the old formats; returns false if there are none. It stops before a corrupted message,
   * whose error is thrown by the next call.
   */
  #takeMessages(taken: RawRecord[]): boolean {
    const records = this.#records;
    const start = this.#at;
    while (taken.length < recordsAtOnce && isLegacyMessage(records, this.#at) && this.#isWhole) {
      const from = this.nextOffset;
      try {
        const end = batchEndPosition(records, this.#at);
        const lastOffset = lastOffsetOfBatch(records, this.#at);
        const message = lastOffset < from ? noRecords : records.subarray(this.#at, end);
        for (const each of readMessageSet(message, { decompressedBytesMax: inflatedBytesMax }))
          if (each.offset >= from) taken.push(ofOldFormat(each));
        this.nextOffset = Math.max(from, lastOffset + 1);
        this.#at = end;
      } catch (error) {
        if (taken.length === 0) throw error;
        break;
      }
    }
    return this.#at > start;
  }

  #takeFrom(batch: OpenBatch, taken: RawRecord[]): void {
    const records = this.#records;
    const from = this.nextOffset;
    const leaderEpoch = recordBatch.partitionLeaderEpoch(records, batch.at);
    const timestampType = typeName(recordBatch.timestampType(records, batch.at));
    const isCompleteBatch = visitRecords(
      records,
      batch.at,
      batch.bytes,
      batch.bytesEnd,
      batch.cursor,
      recordsAtOnce,
      (view) => {
        if (view.offset < from) return;
        const { offset, key, value } = view;
        const timestamp = Number(view.timestamp);
        taken.push({ offset, timestamp, timestampType, leaderEpoch, key, value, headers: copyHeaderBytes(view) });
      },
    );
    const last = taken.at(-1);
    if (last !== undefined) this.nextOffset = last.offset + 1;
    if (isCompleteBatch) this.#closeBatch(batch);
  }

  /** Compaction may have removed the last records of a batch. The next fetch still begins after the whole batch. */
  #closeBatch({ at, end }: OpenBatch): void {
    this.#passBatch(at, end);
    this.#batch = undefined;
  }

  #passBatch(at: number, end: number): void {
    this.nextOffset = Math.max(this.nextOffset, recordBatch.lastOffset(this.#records, at) + 1);
    this.leaderEpoch = recordBatch.partitionLeaderEpoch(this.#records, at);
    this.#at = end;
  }

  /** A broker always sends the first batch of a response completely, so an incomplete one is corrupted. */
  get #isWhole(): boolean {
    return isCompleteBatch(this.#records, this.#at) || (this.#at === 0 && this.#records.length > 0);
  }

  /** Returns the next batch with records that the consumer wants. */
  #nextBatch(): OpenBatch | undefined {
    const records = this.#records;
    while (!isLegacyMessage(records, this.#at) && this.#isWhole) {
      const at = this.#at;
      const end = findBatchEndPosition(records, at);
      const lastOffset = recordBatch.lastOffset(records, at);
      if (lastOffset >= this.nextOffset && this.#readable.has(records, at)) return this.#open(at, end);
      this.#passBatch(at, end);
    }
    return undefined;
  }

  #open(at: number, end: number): OpenBatch {
    if (!recordBatch.isCrcValid(this.#records, at)) throw new ProtocolError("crc", "does not match the batch");
    const codec = recordBatch.compression(this.#records, at);
    const cursor = { at: 0, index: 0 };
    if (codec === compression.NONE) {
      cursor.at = at + recordBatchHeaderBytes;
      return { at, end, bytes: this.#records, bytesEnd: end, cursor };
    }
    const stored = this.#records.subarray(at + recordBatchHeaderBytes, end);
    const bytes = decompress(codec, stored, { bytesMax: inflatedBytesMax });
    return { at, end, bytes, bytesEnd: bytes.length, cursor };
  }
}
