/** Record sources for several partitions, all in the same direction. */

import { BackwardRecordSource } from "./backward-record-source.ts";
import { ForwardRecordSource } from "./forward-record-source.ts";
import type { RecordReader } from "./random-access-reader.ts";
import type { PagingDirection } from "./read-page.ts";
import type { RecordSource } from "./record-source.ts";
import type { PartitionPosition } from "./to-record-dto.ts";

/** The approximate number of buffered bytes for all partitions together. */
const readyBytesMax = 8 * 1024 * 1024;
/** The approximate size of a page of records. */
const pageBytes = 256 * 1024;
const responseBytesMax = 1024 * 1024;
const responseBytesMin = 16 * 1024;

/** The size of a fetch if this many partitions are read at once. */
export function fetchBytesPerPartition(partitions: number, together = readyBytesMax): number {
  const share = Math.floor(together / Math.max(1, partitions));
  return Math.min(responseBytesMax, Math.max(responseBytesMin, share));
}

export interface RecordSourcesOptions {
  readonly from: readonly PartitionPosition[];
  /** Where newer records end; at most the current end of the log. */
  readonly until?: readonly PartitionPosition[] | undefined;
  readonly direction: PagingDirection;
  /** The approximate number of records that are needed. One more is read, to find out whether there are more. */
  readonly count: number;
}

/** The sources end at the current end of the log. */
export async function openRecordSources(
  reader: RecordReader,
  { from, until = [], direction, count }: RecordSourcesOptions,
): Promise<RecordSource[]> {
  const offsets = new Map(from.map(({ partition, offset }) => [partition, offset]));
  const ends = new Map(until.map(({ partition, offset }) => [partition, offset]));
  const bounds = await reader.bounds([...offsets.keys()]);
  const sizes = {
    bytes: fetchBytesPerPartition(offsets.size, pageBytes),
    bytesMax: fetchBytesPerPartition(offsets.size),
  };
  const countPerPartition = 1 + Math.ceil(count / offsets.size);
  return Array.from(bounds, ([partition, { start, end }]) => {
    const offset = offsets.get(partition) ?? start;
    if (direction === "older")
      return new BackwardRecordSource({
        reader,
        partition,
        start,
        ...sizes,
        before: Math.min(offset, end),
        count: countPerPartition,
      });
    return new ForwardRecordSource({
      reader,
      partition,
      ...sizes,
      from: Math.max(offset, start),
      end: Math.min(end, ends.get(partition) ?? end),
    });
  });
}
