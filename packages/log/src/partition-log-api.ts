/**
 * The requests and results of a partition log. Results are plain values; their `error` is Kafka's error code (0: none).
 */
import type { FileRange, SharedBuffer } from "@samsa/env";
import type { Int64 } from "@samsa/protocol";

/**
 * The source of an append. A coordinator's records are trusted to be well-formed, but their size and sequence are
 * checked like a client's.
 */
export type AppendOrigin = "client" | "coordinator" | "replication";

export interface AppendRequest {
  /** One whole v2 batch as received. Its base offset and leader epoch are changed in place. */
  readonly records: Buffer;
  /** Retained by the log while it uses `records`. If undefined, the log may keep `records` forever. */
  readonly owner: SharedBuffer | undefined;
  /** Written to the batch. If the log has a later epoch, the append fails with NOT_LEADER_OR_FOLLOWER. */
  readonly leaderEpoch: number;
  readonly origin: AppendOrigin;
  /** The version of the transaction that the records belong to, or that a marker ends (KIP-1228); undefined means 0. */
  readonly transactionVersion?: number | undefined;
  /** A marker fails with INVALID_TXN_STATE unless its producer has an open transaction that is wholly below this offset. */
  readonly endsTransactionBelow?: number | undefined;
}

export interface RecordError {
  readonly batchIndex: number;
  readonly message: string | null;
}

export interface AppendResult {
  readonly error: number;
  readonly errorMessage: string | null;
  /** The offset of the first record; for a duplicate, that of the original append; -1 on error. */
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** The size of the batch as stored, in the topic's codec; 0 for a duplicate. */
  readonly sizeInBytes: number;
  /** -1 unless the topic's timestamps are LogAppendTime. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
  readonly recordErrors: readonly RecordError[];
}

/** Whole batches that already have their offsets and epochs, from a leader or the raft log. */
export interface AppendAtOffsetsRequest {
  readonly records: Buffer;
  readonly owner: SharedBuffer | undefined;
}

export interface ReadRequest {
  readonly offset: number;
  readonly bytesMax: number;
  /** Returns the first batch even if it is larger than `bytesMax`. */
  readonly minOneBatch: boolean;
  /**
   * Exclusive: only batches that end below this offset are returned (high watermark, last stable offset or log end
   * offset).
   */
  readonly upTo: number;
  /** Whether to return the aborted transactions that overlap the result (read_committed). */
  readonly includeAborted?: boolean;
  /** From this size on, batches in a file may be returned as `range` instead of `parts`. */
  readonly rangeBytesMin?: number | undefined;
}

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

export interface ReadResult {
  readonly error: number;
  /** Whole batches in order. The first may start below the requested offset. */
  readonly parts: Buffer[];
  /** The batches instead of `parts`, if the request allows it. */
  readonly range?: FileRange | undefined;
  /** With `range`: the offset after its last batch. */
  readonly nextOffset?: number;
  readonly sizeInBytes: number;
  /**
   * Why the result ends before `upTo`: because of a size limit, because the rest is in later segments, or because it is
   * being loaded from remote storage (never in results of the log itself). Undefined if there is nothing more.
   */
  readonly cutShort: "size" | "segment" | "loading" | undefined;
  readonly abortedTransactions: readonly AbortedTransaction[];
  /** Must be called exactly once, when the parts are no longer used. */
  release(): void;
}

const nothing = (): void => {};

/** Returns the result of a read that found nothing, or that failed. */
export function emptyReadResult(error: number, cutShort?: ReadResult["cutShort"]): ReadResult {
  return { error, parts: [], sizeInBytes: 0, cutShort, abortedTransactions: [], release: nothing };
}

/** ListOffsets' special timestamps, by name. */
export type SpecialTimestamp =
  "latest" | "earliest" | "maxTimestamp" | "earliestLocal" | "latestTiered" | "earliestPendingUpload";

export interface OffsetForTimestampResult {
  readonly error: number;
  /** -1 if there is no such offset. */
  readonly offset: number;
  readonly timestamp: Int64;
  /** -1 if unknown. */
  readonly leaderEpoch: number;
}

/** Selects producers of a partition; all if it is empty. */
export interface ProducerSelection {
  readonly onlyOpenTransactions?: boolean | undefined;
  readonly producerIds?: ReadonlySet<number> | undefined;
}

/** A producer's state for DescribeProducers. */
export interface ActiveProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** -1 if there is none. */
  readonly lastSequence: number;
  readonly lastTimestamp: Int64;
  /** -1 if no marker was written. */
  readonly coordinatorEpoch: number;
  /** -1 if no transaction is open. */
  readonly currentTxnStartOffset: number;
}

/** A segment's log file and its indexes. */
export interface SegmentDescription {
  readonly baseOffset: number;
  readonly sizeInBytes: number;
  /** -1 if no record has a timestamp. */
  readonly maxTimestamp: Int64;
}

export interface EpochEndOffset {
  /** -1 if unknown. */
  readonly epoch: number;
  /** Exclusive; -1 if unknown. */
  readonly endOffset: number;
}

/** How a log continues behind records that are in remote storage alone. */
export interface LocalLogStartState {
  /** The offset of the next append. */
  readonly offset: number;
  readonly logStartOffset: number;
  /** Those of the records below `offset`, oldest first. */
  readonly leaderEpochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  /** The producers at `offset`, as a `.snapshot` file has them; undefined if they are forgotten. */
  readonly producerSnapshot?: Buffer;
}
