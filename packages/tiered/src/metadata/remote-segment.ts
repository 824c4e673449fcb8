/** A segment in the object store, as the records of `__remote_log_metadata` describe it. */
import type { Int64 } from "@samsa/protocol";

/** The states of a segment, with their numbers in the records. */
export const remoteSegmentState = { copying: 0, copied: 1, deleting: 2, deleted: 3 } as const;

/** The `brokerId` of a recovered segment. Its producers belong to another cluster. */
export const recoveredSegmentBrokerId = -1;

export interface SegmentEpoch {
  readonly epoch: number;
  /** The first offset of the epoch in the segment. */
  readonly startOffset: number;
}

export interface RemoteSegment {
  /** 22 characters. */
  readonly id: string;
  readonly startOffset: number;
  /** Inclusive. */
  readonly endOffset: number;
  readonly maxTimestamp: Int64;
  /** When its copy began. */
  readonly createdMs: number;
  readonly sizeInBytes: number;
  readonly epochs: readonly SegmentEpoch[];
  /** The broker that copied the segment. */
  readonly brokerId: number;
  readonly hasAbortedTransactions: boolean;
  readonly state: number;
}
