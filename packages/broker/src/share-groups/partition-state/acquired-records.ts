/** Ranges of acquired records, as a member gets them. */
import type { OffsetRange } from "./record-state-ranges.ts";

export interface AcquiredRecords extends OffsetRange {
  readonly deliveryCount: number;
}

interface Batches {
  readonly batches: readonly OffsetRange[];
  /** The intended number of records in a range; it ends at the end of a batch. */
  readonly size: number;
}

/** New records, in ranges of about the size that the member wants to acknowledge at once. */
export function splitIntoBatchRanges({ first, last }: OffsetRange, { batches, size }: Batches): AcquiredRecords[] {
  const ranges: AcquiredRecords[] = [];
  let from = first;
  if (last - first + 1 > size)
    for (const batch of batches) {
      if (batch.first > last) break;
      if (batch.first - from < size) continue;
      ranges.push({ first: from, last: batch.first - 1, deliveryCount: 1 });
      from = batch.first;
    }
  return [...ranges, { first: from, last, deliveryCount: 1 }];
}

/** Removes the ranges in `others`. Both are sorted. */
export function subtractOffsetRanges(
  ranges: readonly AcquiredRecords[],
  others: readonly OffsetRange[],
): AcquiredRecords[] {
  if (others.length === 0) return [...ranges];
  return ranges.flatMap((range) => {
    const left: AcquiredRecords[] = [];
    let from = range.first;
    for (const other of others) {
      if (other.last < from || other.first > range.last) continue;
      if (other.first > from) left.push({ ...range, first: from, last: other.first - 1 });
      from = other.last + 1;
    }
    if (from <= range.last) left.push({ ...range, first: from });
    return left;
  });
}
