/** The records that are saved as a file or copied: a range of a topic, the matches of a search, or the newest of them. */
import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { type Static, Type } from "typebox";
import type { ConsoleContext } from "../context.ts";
import { isolationSchema } from "../operations/records/read-records.ts";
import { fetchBytesPerPartition, openRecordSources } from "../records/open-record-sources.ts";
import { RandomAccessReader } from "../records/random-access-reader.ts";
import type { RecordSource } from "../records/record-source.ts";
import { partitionPositionSchema } from "../records/to-record-dto.ts";
import { ForwardSearchMatchSource } from "../search/forward-match-source.ts";
import { compileSearchQuery, hasSearchCriteria, searchQuerySchema, withKeyIndex } from "../search/query.ts";
import { searchNewestFirst } from "../search/search-topic.ts";

/** Their positions are kept while they are counted. */
const newestMax = 1_000_000;

export const recordSelectionSchema = {
  topic: Type.String(),
  from: Type.Array(partitionPositionSchema),
  /** By default the current end of the log. */
  until: Type.Optional(Type.Array(partitionPositionSchema)),
  ...searchQuerySchema,
  /** Only so many of them, the newest ones. All by default. */
  newest: Type.Optional(Type.Integer({ minimum: 1, maximum: newestMax })),
  isolation: isolationSchema,
};
const selection = Type.Object(recordSelectionSchema);
export type RecordSelection = Static<typeof selection>;

export interface SelectedRecords {
  /** From the oldest to the newest record of each partition. */
  readonly sources: readonly RecordSource[];
  /** The number of offsets that have to be read. */
  readonly total: number;
}

/** Records that are written later are not chosen. */
export async function openSelectedRecords(
  context: ConsoleContext,
  { topic, from, until = [], newest, isolation, ...query }: RecordSelection,
  signal: AbortSignal,
): Promise<SelectedRecords> {
  const reader = new RandomAccessReader(context, { topic, isolation, signal });
  const turns = new TimeSlice(context.clock, foregroundSliceMs);
  const requested = await withKeyIndex(compileSearchQuery(query, context), reader);
  const starts = new Map(from.map(({ partition, offset }) => [partition, offset]));
  const ends = new Map(until.map(({ partition, offset }) => [partition, offset]));
  const ranges = Array.from(await reader.bounds([...starts.keys()]), ([partition, { start, end }]) => ({
    partition,
    from: Math.max(start, starts.get(partition) ?? start),
    end: Math.min(end, ends.get(partition) ?? end),
  }));
  if (newest !== undefined) {
    const range = { from, until: ranges.map(({ partition, end }) => ({ partition, offset: end })) };
    const keep = (_: number, { offset, timestamp }: { offset: number; timestamp: number }) => ({ offset, timestamp });
    const matches = await searchNewestFirst(reader, range, { query: requested, countMax: newest, turns, keep });
    for (let count = 0; count < newest && !matches.isOver; count += matches.take(newest - count).length)
      await matches.search();
    const positions = new Map(matches.positions.map(({ partition, offset }) => [partition, offset]));
    for (const each of ranges) each.from = positions.get(each.partition) ?? each.from;
  }
  const total = ranges.reduce((sum, each) => sum + Math.max(0, each.end - each.from), 0);
  const bytesMax = fetchBytesPerPartition(ranges.length);
  if (hasSearchCriteria(query))
    return {
      total,
      sources: ranges.map(
        (range) => new ForwardSearchMatchSource({ ...range, reader, query: requested, bytesMax, turns }),
      ),
    };
  const [begin, end] = [
    ranges.map((range) => ({ partition: range.partition, offset: range.from })),
    ranges.map((range) => ({ partition: range.partition, offset: range.end })),
  ];
  return {
    total,
    sources: await openRecordSources(reader, { from: begin, until: end, direction: "newer", count: total }),
  };
}
