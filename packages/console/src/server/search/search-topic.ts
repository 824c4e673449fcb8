/** Searches a range of a topic, the newest records first. */

import type { Position } from "../records/shown-record.ts";
import { responseBytes } from "../records/sources-of.ts";
import type { RecordReader } from "../records/topic-reader.ts";
import { NewestMatches } from "./newest-matches.ts";
import { type Match, OlderMatches, type OlderMatchesOptions } from "./older-matches.ts";

export interface SearchedRange {
  readonly from: readonly Position[];
  /** By default the current end of the log. */
  readonly until?: readonly Position[] | undefined;
}

export async function newestMatches<Kept extends Match>(
  reader: RecordReader,
  { from, until = [] }: SearchedRange,
  options: Pick<OlderMatchesOptions<Kept>, "query" | "countMax" | "turns" | "keep">,
): Promise<NewestMatches<Kept>> {
  const starts = new Map(from.map(({ partition, offset }) => [partition, offset]));
  const ends = new Map(until.map(({ partition, offset }) => [partition, offset]));
  const bounds = await reader.bounds([...starts.keys()]);
  const bytesMax = responseBytes(bounds.size);
  return new NewestMatches(
    Array.from(bounds, ([partition, { start, end }]) => {
      const range = {
        from: Math.max(start, starts.get(partition) ?? start),
        end: Math.min(end, ends.get(partition) ?? end),
      };
      return new OlderMatches({ ...options, ...range, reader, partition, bytesMax });
    }),
  );
}
