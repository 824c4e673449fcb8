/** Searches the indexes of a segment, which have the format of Kafka's index files. */

import type { AbortedTransaction } from "@samsa/log";
import { type Int64, readInt64 } from "@samsa/protocol";

const offsetEntryBytes = 8;
const timeEntryBytes = 12;
const transactionEntryBytes = 34;

export interface SegmentIndexes {
  readonly startOffset: number;
  readonly offsets: Buffer;
  readonly times: Buffer;
  /** Empty if no transaction was aborted. */
  readonly transactions: Buffer;
}

/** Returns a position at or before the batch that contains `offset`. */
export function lookUpPositionOfOffset({ offsets, startOffset }: SegmentIndexes, offset: number): number {
  const relative = offset - startOffset;
  const after = countEntries(offsets, offsetEntryBytes, (at) => offsets.readInt32BE(at) <= relative);
  return after === 0 ? 0 : offsets.readInt32BE((after - 1) * offsetEntryBytes + 4);
}

/** Returns an offset below which all records are older than `timestamp`. */
export function lookUpOffsetBeforeTimestamp({ times, startOffset }: SegmentIndexes, timestamp: Int64): number {
  const after = countEntries(times, timeEntryBytes, (at) => readInt64(times, at) < timestamp);
  return startOffset + (after === 0 ? 0 : times.readInt32BE((after - 1) * timeEntryBytes + 8));
}

/**
 * Adds the aborted transactions that overlap [from, to) and end at or below `lastMarker`. Returns true if no later index
 * can have one: its markers come after the last stable offset of the entry.
 */
export function collectAbortedTransactions(
  { transactions }: SegmentIndexes,
  { from, to, lastMarker }: { readonly from: number; readonly to: number; readonly lastMarker: number },
  found: AbortedTransaction[],
): boolean {
  for (let at = 0; at + transactionEntryBytes <= transactions.length; at += transactionEntryBytes) {
    const firstOffset = int64At(transactions, at + 10);
    const lastOffset = int64At(transactions, at + 18);
    if (lastOffset > lastMarker) return false;
    if (lastOffset >= from && firstOffset < to) {
      found.push({ producerId: int64At(transactions, at + 2), firstOffset });
    }
    if (int64At(transactions, at + 26) >= to) return true;
  }
  return false;
}

function int64At(bytes: Buffer, at: number): number {
  return Number(bytes.readBigInt64BE(at));
}

function countEntries(index: Buffer, entryBytes: number, matches: (at: number) => boolean): number {
  return countLeadingMatches(Math.floor(index.length / entryBytes), (entry) => matches(entry * entryBytes));
}

/** Returns how many of `count` entries match; those that do come first. */
export function countLeadingMatches(count: number, matches: (index: number) => boolean): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (matches(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
