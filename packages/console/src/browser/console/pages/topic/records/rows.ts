/** The rows of a list that represents a whole topic of any length. */
import type { PartitionPosition } from "../../../../../server/records/to-record-dto.ts";

/** The start and end offsets of the shown partitions, by number. */
export type PartitionOffsetRanges = ReadonlyMap<number, { readonly start: number; readonly end: number }>;

/**
 * Browsers limit the height of a page to between 17 and 33 million pixels. In longer topics several records share a
 * row, so the scroll bar is less exact; loaded records always have a row each.
 */
export const recordListRowsMax = 400_000;

export function isDeletedRecord(bounds: PartitionOffsetRanges, { partition, offset }: PartitionPosition): boolean {
  return offset < (bounds.get(partition)?.start ?? 0);
}

/** The number of offsets, including the gaps from compaction and transactions. */
export function countOffsetsInRanges(bounds: PartitionOffsetRanges): number {
  return [...bounds.values()].reduce((sum, { start, end }) => sum + Math.max(0, end - start), 0);
}

/** The number of rows before these positions; of all rows by default. */
export function countRowsBeforePositions(
  bounds: PartitionOffsetRanges,
  positions?: readonly PartitionPosition[],
): number {
  const all = countOffsetsInRanges(bounds);
  const scale = Math.min(1, recordListRowsMax / Math.max(1, all));
  if (positions === undefined) return Math.round(all * scale);
  const before = positions.reduce((sum, { partition, offset }) => {
    const { start, end } = bounds.get(partition) ?? { start: offset, end: offset };
    return sum + Math.max(0, Math.min(offset, end) - start);
  }, 0);
  return Math.round(before * scale);
}
