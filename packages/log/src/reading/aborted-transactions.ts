/** Finds the aborted transactions whose records a read_committed consumer must skip. */

import { recordBatch } from "@samsa/protocol/records";
import { batchLastOffset } from "../batches/batch-header.ts";
import type { AbortedTransaction, ReadResult } from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { AbortedTransactionEntry } from "../segments/transaction-index.ts";

/** Returns those that overlap the batches read at `fromOffset`. Throws `FileSystemError`. */
export function findAbortedTransactionsForRead(
  state: PartitionLogState,
  fromOffset: number,
  { parts, nextOffset }: ReadResult,
): AbortedTransaction[] {
  // Most logs have none, so the batches' end offset need not be determined.
  if (firstWithAborted(state, fromOffset) === state.segments.all.length) return [];
  return abortedTransactionsInRange(state, fromOffset, nextOffset ?? endOffsetOf(parts)).map(
    ({ producerId, firstOffset }) => ({
      producerId,
      firstOffset,
    }),
  );
}

/**
 * Returns the index of the first segment that may contain a transaction that was aborted at or above `from`; the number
 * of segments if there is none.
 */
function firstWithAborted({ segments }: PartitionLogState, from: number): number {
  let index = Math.max(0, segments.floorIndex(from));
  while (index < segments.all.length && segments.at(index)?.transactionIndex.count === 0) index++;
  return index;
}

/** Returns the index entries of the aborted transactions that overlap [from, to). Throws `FileSystemError`. */
export function abortedTransactionsInRange(
  state: PartitionLogState,
  from: number,
  to: number,
): AbortedTransactionEntry[] {
  const aborted: AbortedTransactionEntry[] = [];
  for (const { transactionIndex } of state.segments.all.slice(firstWithAborted(state, from))) {
    const isLast = transactionIndex.collect(from, to, (entry) => aborted.push(entry));
    if (isLast) break;
  }
  return aborted;
}

function endOffsetOf(parts: readonly Buffer[]): number {
  const last = parts.at(-1);
  if (last === undefined) return 0;
  let endOffset = 0;
  for (let at = 0; at < last.length; at += recordBatch.sizeInBytes(last, at)) endOffset = batchLastOffset(last, at) + 1;
  return endOffset;
}
