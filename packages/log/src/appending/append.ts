/**
 * One batch on its way from a request to the file. The same object waits for its validation, stands in the append
 * queue, and has the result. What the batches of a request have in common is in their source.
 */

import type { SharedBuffer } from "@samsa/env";
import type { Int64 } from "@samsa/protocol";
import type { BatchKeys } from "../keys/batch-keys.ts";
import type { KeyWatch } from "../keys/key-watches.ts";
import type { AppendRequest, AppendResult, RecordError } from "../partition-log-api.ts";
import type { ProducerStateUpdate } from "../producers/producer-entry.ts";
import type { BatchSummary } from "../threads/batch-program.ts";

export interface AppendSource<Tag = unknown> extends Omit<AppendRequest, "records" | "leaderEpoch"> {
  /** The condition of its only append. */
  readonly watch?: KeyWatch;
  /** Called once for each append and never synchronously. The appends of a partition keep their order. */
  done(append: Append<Tag>): void;
}

const noRecordErrors: readonly RecordError[] = [];

export class Append<Tag = unknown> implements AppendResult {
  /** See `AppendRequest`. */
  readonly records: Buffer;
  readonly leaderEpoch: number;
  readonly source: AppendSource<Tag>;
  /** The log does not read it. */
  readonly tag: Tag;

  /** Set while a worker thread validates the batch, and when it has confirmed it. */
  summary: BatchSummary | "pending" | undefined;

  /** What is written: `records`, or their conversion to the topic's codec. Only the former have an owner. */
  bytes: Buffer;
  owner: SharedBuffer | undefined;
  maxTimestamp: Int64 = -1;
  /** So that the clock is read only once for an append. */
  appendedMs = 0;
  change: ProducerStateUpdate | undefined;
  /** The entries for the key index, if its validation has collected them. */
  keys: BatchKeys | undefined;

  error = 0;
  errorMessage: string | null = null;
  baseOffset = -1;
  lastOffset = -1;
  /** 0 unless the append has a batch to write. Others stand in the queue only to keep the order of the results. */
  sizeInBytes = 0;
  logAppendTimeMs = -1;
  logStartOffset = -1;
  recordErrors = noRecordErrors;

  constructor(records: Buffer, leaderEpoch: number, source: AppendSource<Tag>, tag: Tag) {
    this.records = records;
    this.leaderEpoch = leaderEpoch;
    this.source = source;
    this.tag = tag;
    this.bytes = records;
    this.owner = source.owner;
  }

  /** The size of the request that has brought the batch. */
  get requestBytes(): number {
    return (this.source.owner?.bytes ?? this.records).length;
  }

  /** A copy without the batch. */
  get result(): AppendResult {
    const { error, errorMessage, baseOffset, lastOffset, sizeInBytes, logAppendTimeMs, logStartOffset } = this;
    const { recordErrors } = this;
    return { error, errorMessage, baseOffset, lastOffset, sizeInBytes, logAppendTimeMs, logStartOffset, recordErrors };
  }

  refuse(error: number, logStartOffset = -1, errorMessage: string | null = null): this {
    this.error = error;
    this.errorMessage = errorMessage;
    this.baseOffset = -1;
    this.lastOffset = -1;
    this.sizeInBytes = 0;
    this.logAppendTimeMs = -1;
    this.logStartOffset = logStartOffset;
    return this;
  }
}

/** Returns the append of a request with only this batch. */
export function singleAppend(request: AppendRequest, done: (result: AppendResult) => void): Append {
  const { records, leaderEpoch, owner, origin, transactionVersion, endsTransactionBelow } = request;
  const source: AppendSource = {
    owner,
    origin,
    transactionVersion,
    endsTransactionBelow,
    done: (append) => done(append.result),
  };
  return new Append(records, leaderEpoch, source, undefined);
}
