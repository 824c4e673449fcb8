/**
 * Decides which records of a batch compaction keeps, as Kafka's cleaner does.
 *
 * A record is kept if it is the latest of its key, or comes after the last offset in the offset map. A tombstone is
 * removed when its batch's delete horizon has passed. The horizon is set by the first cleaning that finds the tombstone
 * still needed. Records of aborted transactions are removed at once. Markers are removed when no batch of their
 * transaction is left and their horizon has passed. Unlike in Kafka, no horizon passes from `tombstonesKeptFrom` on.
 *
 * Invariants: batches must be passed in the order of the log; kept records keep their offsets; the batch with a
 * producer's last sequence and the last batch of the cleaned range are kept, even if they are empty.
 */
import {
  batchWithoutRecords,
  CompactedBatchBuilder,
  compress,
  compression,
  type RecordView,
  recordBatch,
} from "@samsa/protocol/records";
import { syncCompressionBytesMax } from "../batches/batch-decompression.ts";
import {
  compressIncrementally,
  type IncrementalWork,
  type LargeBatchMemory,
  tryVisitRecordsSync,
  visitRecordsIncrementally,
} from "../batches/large-batch.ts";
import type { CleanerTransactionTracker } from "./cleaned-transactions.ts";
import type { OffsetMap } from "./offset-map.ts";

/** Identifies a producer's last batch: by its last offset, or by the marker's epoch if only a marker is known. */
export interface LastProducerBatch {
  /** -1 if no data batch is known. */
  readonly lastDataOffset: number;
  readonly epoch: number;
}

export interface BatchCleanerOptions {
  readonly map: OffsetMap;
  readonly transactions: CleanerTransactionTracker;
  /** The last data offset and the epoch of each producer, by producer id. */
  readonly lastOfProducers: ReadonlyMap<number, LastProducerBatch>;
  readonly nowMs: number;
  readonly deleteRetentionMs: number;
  /** Tombstones and markers at or above this offset are kept, even if their horizon has passed. */
  readonly tombstonesKeptFrom: number;
  /** The exclusive end of the cleaned range. */
  readonly upTo: number;
}

/** The result for a batch that would block the event loop. */
export const batchTooLargeToCleanInline = Symbol("takes long");
const rebuilt = Symbol("written anew");

export class BatchCleaner {
  readonly #options: BatchCleanerOptions;
  readonly #retained = new CompactedBatchBuilder();
  #discardsRecords = false;
  /** The delete horizon of the current batch; undefined if it has none. */
  #horizonMs: number | undefined;
  #isHorizonPast = false;
  #isControl = false;
  #canDiscard = false;
  /** The batch must be kept even without records, because of its offset or its producer's sequence. */
  #staysEmpty = false;
  /** The retained records, if `clean` has left only their compression to `cleanInSteps`. */
  #uncompressed: Buffer | undefined;
  readonly #inspect = (record: RecordView): void => {
    const isRetained = !this.#discardsRecords && (this.#isControl || this.#isNeeded(record));
    this.#retained.visit(record, isRetained);
  };

  constructor(options: BatchCleanerOptions) {
    this.#options = options;
  }

  /**
   * Returns what remains of the batch at `at`: undefined if nothing does, a view of `b` if it is unchanged. The result
   * is valid until the next call. After `batchTooLargeToCleanInline`, the next call must be `cleanInSteps` for the same batch. Throws
   * ProtocolError.
   */
  clean(b: Buffer, at: number): Buffer | undefined | typeof batchTooLargeToCleanInline {
    if (!this.#begin(b, at)) return undefined;
    this.#retained.begin();
    this.#uncompressed = undefined;
    if (!tryVisitRecordsSync(b, at, this.#inspect)) return batchTooLargeToCleanInline;
    const kept = this.#kept(b, at);
    if (kept !== rebuilt) return kept;
    const codec = recordBatch.compression(b, at);
    if (codec === compression.NONE) return this.#retained.rebuild(b, at, this.#horizonMs);
    this.#uncompressed = this.#retained.plain(this.#horizonMs);
    if (this.#uncompressed.length > syncCompressionBytesMax) return batchTooLargeToCleanInline;
    return this.#retained.rebuildAround(compress(codec, undefined, [this.#uncompressed]), b, at, this.#horizonMs);
  }

  /** Returns what remains of the batch that was last passed to `clean`. */
  *cleanInSteps(batch: Buffer, memory: LargeBatchMemory): IncrementalWork<Buffer | undefined> {
    const retained = this.#retained;
    const codec = recordBatch.compression(batch, 0);
    let uncompressed = this.#uncompressed;
    if (uncompressed === undefined) {
      // Twice the memory, because the batch may be rewritten.
      yield* visitRecordsIncrementally(batch, yield* memory.records(batch, 2), this.#inspect);
      const kept = this.#kept(batch, 0);
      if (kept !== rebuilt) return kept;
      if (codec === compression.NONE) return retained.rebuild(batch, 0, this.#horizonMs);
      uncompressed = retained.plain(this.#horizonMs);
    }
    const compressed = yield* compressIncrementally(codec, undefined, uncompressed);
    return retained.rebuildAround(compressed, batch, 0, this.#horizonMs);
  }

  /** Returns false if the whole batch can be removed without reading its records. */
  #begin(b: Buffer, at: number): boolean {
    this.#canDiscard = this.#options.transactions.canDiscard(b, at);
    this.#isControl = recordBatch.isControl(b, at);
    this.#horizonMs = recordBatch.hasDeleteHorizon(b, at) ? Number(recordBatch.baseTimestamp(b, at)) : undefined;
    const { nowMs, tombstonesKeptFrom } = this.#options;
    this.#isHorizonPast =
      this.#horizonMs !== undefined && this.#horizonMs <= nowMs && recordBatch.lastOffset(b, at) < tombstonesKeptFrom;
    this.#discardsRecords = this.#canDiscard && (!this.#isControl || this.#isHorizonPast);
    this.#staysEmpty = this.#mustStay(b, at);
    return !this.#discardsRecords || this.#staysEmpty;
  }

  /**
   * Called after all records were visited. Returns `rebuilt` if the batch must be rewritten, with the horizon in
   * `#horizonMs`.
   */
  #kept(b: Buffer, at: number): Buffer | undefined | typeof rebuilt {
    const { nowMs, deleteRetentionMs } = this.#options;
    const { count, hasTombstone, isAll } = this.#retained;
    if (count === 0) return this.#staysEmpty ? batchWithoutRecords(b, at) : undefined;
    const needsHorizon = (hasTombstone || (this.#canDiscard && this.#isControl)) && this.#horizonMs === undefined;
    if (isAll && !needsHorizon) return b.subarray(at, at + recordBatch.sizeInBytes(b, at));
    if (needsHorizon) this.#horizonMs = nowMs + deleteRetentionMs;
    return rebuilt;
  }

  #mustStay(b: Buffer, at: number): boolean {
    const lastOffset = recordBatch.lastOffset(b, at);
    if (lastOffset + 1 === this.#options.upTo) return true;
    const producerId = recordBatch.producerId(b, at);
    const last = producerId < 0 ? undefined : this.#options.lastOfProducers.get(producerId);
    if (last === undefined) return false;
    if (last.lastDataOffset >= 0) return lastOffset === last.lastDataOffset;
    return this.#isControl && recordBatch.producerEpoch(b, at) === last.epoch;
  }

  #isNeeded(record: RecordView): boolean {
    const { map } = this.#options;
    if (record.offset > map.latestOffset) return true;
    // A record without a key was written before the topic was compacted.
    if (record.keyLength < 0) return false;
    if (record.offset < map.get(record.bytes, record.keyStart, record.keyLength)) return false;
    return record.valueLength >= 0 || !this.#isHorizonPast;
  }
}
