/**
 * Merges the records of several partitions by timestamp. The order within a partition never changes, whatever its
 * timestamps are. For equal timestamps the lower partition comes first, so both directions have the same order.
 *
 * A record whose timestamp is out of order would hold back the rest of its partition. On a page, it therefore takes the
 * time of the record that follows it.
 */
import type { RawRecord } from "@samsa/client/internals";
import { LookaheadSource } from "./lookahead-source.ts";
import type { RecordSource } from "./record-source.ts";
import type { PartitionPosition } from "./to-record-dto.ts";

export type PagingDirection = "newer" | "older";

export interface RecordWithPartition {
  readonly partition: number;
  readonly record: RawRecord;
}

/** Returns the source with the next record, without removing it; undefined if all sources are at their end. */
export async function findSourceWithNextRecord(
  sources: readonly RecordSource[],
  direction: PagingDirection,
): Promise<RecordSource | undefined> {
  const empty = sources.filter(({ head, isOver }) => head === undefined && !isOver);
  if (empty.length > 0) await Promise.all(empty.map((source) => source.fill()));
  let next: RecordSource | undefined;
  for (const source of sources) if (source.head !== undefined && comesFirst(source, next, direction)) next = source;
  return next;
}

function comesFirst(source: RecordSource, next: RecordSource | undefined, direction: PagingDirection): boolean {
  if (next?.head === undefined || source.head === undefined) return true;
  const difference =
    timeOf(source.head, source.following, direction) - timeOf(next.head, next.following, direction) ||
    source.partition - next.partition;
  return direction === "newer" ? difference < 0 : difference > 0;
}

function timeOf(head: RawRecord, following: RawRecord | undefined, direction: PagingDirection): number {
  return (direction === "newer" ? Math.min : Math.max)(head.timestamp, (following ?? head).timestamp);
}

export interface MergedRecordPage {
  /** In log order, in both directions. */
  readonly records: readonly RecordWithPartition[];
  /** The positions of the next page in the same direction. */
  readonly next: readonly PartitionPosition[];
  /** Whether there were no more records in this direction. */
  readonly isAtEnd: boolean;
}

/**
 * A page may be shorter than requested although there are more records, if the next ones are corrupt or their broker
 * does not respond. The following page rejects with the reason then.
 */
export async function readRecordPage(
  opened: readonly RecordSource[],
  direction: PagingDirection,
  limit: number,
): Promise<MergedRecordPage> {
  const sources = opened.map((source) => new LookaheadSource(source));
  const records: RecordWithPartition[] = [];
  let isAtEnd = false;
  try {
    for (;;) {
      const source = await findSourceWithNextRecord(sources, direction);
      const record = source?.head;
      isAtEnd = source === undefined;
      if (source === undefined || record === undefined || records.length === limit) break;
      records.push({ partition: source.partition, record });
      source.take();
    }
  } catch (error) {
    if (records.length === 0) throw error;
  }
  if (direction === "older") records.reverse();
  return { records, next: sources.map(({ partition, position }) => ({ partition, offset: position })), isAtEnd };
}
