/** Searches a range of a topic, the newest records first. */

import { fetchBytesPerPartition } from "../records/open-record-sources.ts";
import type { RecordReader } from "../records/random-access-reader.ts";
import type { PartitionPosition } from "../records/to-record-dto.ts";
import {
  BackwardSearchMatchSource,
  type BackwardSearchSourceOptions,
  type SearchMatch,
} from "./backward-match-source.ts";
import { MergedSearchMatchSource } from "./merged-match-source.ts";

export interface SearchedRange {
  readonly from: readonly PartitionPosition[];
  /** By default the current end of the log. */
  readonly until?: readonly PartitionPosition[] | undefined;
}

export async function searchNewestFirst<Kept extends SearchMatch>(
  reader: RecordReader,
  { from, until = [] }: SearchedRange,
  options: Pick<BackwardSearchSourceOptions<Kept>, "query" | "countMax" | "turns" | "keep">,
): Promise<MergedSearchMatchSource<Kept>> {
  const starts = new Map(from.map(({ partition, offset }) => [partition, offset]));
  const ends = new Map(until.map(({ partition, offset }) => [partition, offset]));
  const bounds = await reader.bounds([...starts.keys()]);
  const bytesMax = fetchBytesPerPartition(bounds.size);
  return new MergedSearchMatchSource(
    Array.from(bounds, ([partition, { start, end }]) => {
      const range = {
        from: Math.max(start, starts.get(partition) ?? start),
        end: Math.min(end, ends.get(partition) ?? end),
      };
      return new BackwardSearchMatchSource({ ...options, ...range, reader, partition, bytesMax });
    }),
  );
}
