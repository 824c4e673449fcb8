/**
 * For tests: partitions with known contents that respond like a broker. They have committed, aborted and open
 * transactions, compacted records and batches, and deleted records at the start.
 */
import { FetchedRecords } from "@samsa/client/internals";
import { buildControlBatch, buildRecordBatch, type Compression } from "@samsa/protocol/records";
import type { FetchResult, PartitionBounds, RecordReader } from "../records/random-access-reader.ts";

/** The events of a partition, in order. */
export type FakeLogEvent =
  | {
      readonly records: readonly { readonly timestamp: number; readonly isCompacted: boolean }[];
      /** 0 if the records are not transactional. */
      readonly producerId: number;
      readonly compression: Compression;
      /** Compaction may leave the header of an empty batch. */
      readonly leavesHeader: boolean;
    }
  | { readonly ends: number; readonly isCommitted: boolean };

export interface FakeRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
}

interface StoredBatch {
  readonly bytes: Buffer;
  readonly lastOffset: number;
}

interface Transaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** The offset of the marker that ends the transaction. */
  lastOffset: number;
  isCommitted: boolean;
}

export class FakePartition {
  readonly partition: number;
  start = 0;
  /** The end of what has been appended so far. The rest of the log is appended later. */
  highWatermark = 0;
  readonly #batches: StoredBatch[] = [];
  readonly #records: (FakeRecord & { readonly transaction: Transaction | undefined })[] = [];
  readonly #transactions: Transaction[] = [];
  /** The end offset of each step. */
  readonly #ends: number[] = [];

  constructor(partition: number, steps: readonly FakeLogEvent[]) {
    this.partition = partition;
    let offset = 0;
    for (const step of steps) {
      offset = "ends" in step ? this.#end(step, offset) : this.#append(step, offset);
      this.#ends.push(offset);
    }
  }

  #openOf(producerId: number): Transaction | undefined {
    return this.#transactions.find((each) => each.producerId === producerId && each.lastOffset === Infinity);
  }

  #end({ ends, isCommitted }: Extract<FakeLogEvent, { ends: number }>, offset: number): number {
    const transaction = this.#openOf(ends);
    if (transaction === undefined) return offset;
    transaction.lastOffset = offset;
    transaction.isCommitted = isCommitted;
    const type = isCommitted ? "COMMIT" : "ABORT";
    const bytes = buildControlBatch({
      records: [{ type, message: { coordinatorEpoch: 0 } }],
      timestamp: 0,
      baseOffset: offset,
      producerId: ends,
      producerEpoch: 0,
      isTransactional: true,
    });
    this.#batches.push({ bytes, lastOffset: offset });
    return offset + 1;
  }

  #append(step: Exclude<FakeLogEvent, { ends: number }>, offset: number): number {
    const { records, producerId, compression, leavesHeader } = step;
    let transaction = producerId === 0 ? undefined : this.#openOf(producerId);
    if (transaction === undefined && producerId !== 0) {
      transaction = { producerId, firstOffset: offset, lastOffset: Infinity, isCommitted: false };
      this.#transactions.push(transaction);
    }
    const kept = records
      .map(({ timestamp, isCompacted }, offsetDelta) => ({ timestamp, isCompacted, offsetDelta }))
      .filter(({ isCompacted }) => !isCompacted);
    const lastOffset = offset + records.length - 1;
    for (const { timestamp, offsetDelta } of kept)
      this.#records.push({ partition: this.partition, offset: offset + offsetDelta, timestamp, transaction });
    if (kept.length > 0 || leavesHeader) {
      const bytes = buildRecordBatch({
        records: kept.map(({ timestamp, offsetDelta }) => ({ timestamp, offsetDelta, key: null, value: null })),
        baseOffset: offset,
        lastOffsetDelta: records.length - 1,
        compression,
        ...(transaction === undefined ? {} : { producerId, producerEpoch: 0, isTransactional: true }),
      });
      this.#batches.push({ bytes, lastOffset });
    }
    return lastOffset + 1;
  }

  grow(steps: number): void {
    for (let step = 0; step < steps; step++)
      this.highWatermark = this.#ends.find((end) => end > this.highWatermark) ?? this.highWatermark;
  }

  /** The last stable offset: the start of the first open transaction. */
  get end(): number {
    const open = this.#transactions.filter(({ lastOffset }) => lastOffset >= this.highWatermark);
    return Math.min(this.highWatermark, ...open.map(({ firstOffset }) => firstOffset));
  }

  /** The records that a `read_committed` consumer reads. */
  get readable(): FakeRecord[] {
    const { start, end } = this;
    return this.#records
      .filter(({ offset, transaction }) => offset >= start && offset < end && transaction?.isCommitted !== false)
      .map(({ partition, offset, timestamp }) => ({ partition, offset, timestamp }));
  }

  /** Returns at most `bytesMax` bytes, but always the whole first batch. The last batch may be truncated. */
  fetch(offset: number, bytesMax: number): FetchResult | undefined {
    if (offset > this.highWatermark) return undefined;
    const from = Math.max(this.start, offset);
    const { end } = this;
    const below = this.#batches.filter(({ lastOffset }) => lastOffset >= from && lastOffset < end);
    const whole = Buffer.concat(below.map(({ bytes }) => bytes));
    const bytes = whole.subarray(0, Math.max(bytesMax, below[0]?.bytes.length ?? 0));
    const aborted = this.#transactions.filter(
      ({ isCommitted, firstOffset, lastOffset }) =>
        !isCommitted && lastOffset >= from && lastOffset < this.highWatermark && firstOffset < end,
    );
    const records = new FetchedRecords(`model-${this.partition}`, bytes, from, { aborted });
    return { from, bytes, aborted, records };
  }
}

/** Reads the model in small fetches. With `isGrowing`, each read appends something. */
export class FakeReader implements RecordReader {
  readonly #partitions: readonly FakePartition[];
  readonly #bytesMax: number;
  readonly #isGrowing: boolean;

  constructor(partitions: readonly FakePartition[], bytesMax: number, isGrowing: boolean) {
    this.#partitions = partitions;
    this.#bytesMax = bytesMax;
    this.#isGrowing = isGrowing;
  }

  async bounds(partitions: readonly number[]): Promise<Map<number, PartitionBounds>> {
    return new Map(
      partitions.map((partition) => {
        const { start = 0, end = 0 } = this.#partitions[partition] ?? {};
        return [partition, { start, end }];
      }),
    );
  }

  async read(partition: number, offset: number): Promise<FetchResult | undefined> {
    const model = this.#partitions[partition];
    if (this.#isGrowing) model?.grow(1);
    return model?.fetch(offset, this.#bytesMax);
  }
}
