/**
 * The log of a coordinator's partition, provided by the broker that leads it. Replication is hidden behind it.
 *
 * Invariants: callbacks are never called synchronously; appends are written and committed in order.
 */

/** Returns the offset at which a partition ended after a power failure; undefined if that is not known here. */
export type RecoveredEndOffsets = (topic: string, partition: number) => number | undefined;

export interface CoordinatorLog {
  readonly startOffset: number;
  readonly endOffset: number;
  /** `max.message.bytes` of the topic; larger batches are refused. */
  readonly batchBytesMax: number;
  /** The error code with which an append would currently be refused, or 0. While it is not 0, nothing is appended. */
  readonly refusal: number;
  /**
   * Resolves when all previous appends, including those of an earlier coordinator, have been written or have failed.
   */
  whenWritten(): Promise<void>;
  /**
   * Reads whole batches from `offset` on, up to the size of one read; empty at the end of the log. Rejects if the log
   * cannot be read.
   */
  read(offset: number): Promise<Buffer>;
  /**
   * Resolves when everything before `endOffset` is on as many replicas as the topic requires, and synced if that is one.
   * Rejects if that can no longer be determined.
   */
  whenCommitted(endOffset: number): Promise<void>;
  /**
   * Returns a function at most once: for the first load after a power failure, whose records are all older than that.
   */
  takeRecoveredEndOffsets?(): RecoveredEndOffsets | undefined;
  /** Appends one batch. With `needsSync`, an only replica syncs it before it counts as committed. */
  append(batch: Buffer, progress: AppendProgressListener, needsSync: boolean): void;
}

export interface AppendProgressListener {
  /** Called when the batch is in the leader's log, or with the error code if that failed. */
  written(error: number): void;
  /** Called after a successful `written`, when the batch is on as many replicas as the topic requires. */
  committed(): void;
}
