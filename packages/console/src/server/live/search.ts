/**
 * Searches a topic for a text or with a filter, the newest records first, and reports its progress. It ends when
 * everything was searched, when enough was found, or when the page closes the feed.
 */

import type { RawRecord } from "@samsa/client/internals";
import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { Type } from "typebox";
import { defineLiveFeed } from "../operation.ts";
import { isolationSchema } from "../operations/records/read-records.ts";
import { RandomAccessReader } from "../records/random-access-reader.ts";
import {
  type PartitionPosition,
  partitionPositionSchema,
  type RecordDto,
  toRecordDto,
} from "../records/to-record-dto.ts";
import { knownKeyWindows } from "../records/windowed-keys.ts";
import { compileSearchQuery, searchQuerySchema, withKeyIndex } from "../search/query.ts";
import { searchNewestFirst } from "../search/search-topic.ts";

/** Records that one search returns. A following search continues from `next`. */
const foundMax = 500;

export interface RecordSearchState {
  /** The number of offsets that were searched, and of all offsets in the range. */
  readonly searched: number;
  readonly total: number;
  /** The time back to which everything was searched; null before the first results. */
  readonly time: number | null;
  /** The records that were found since the last state, the newest first. Those of one partition are in order. */
  readonly found: readonly RecordDto[];
  readonly isDone: boolean;
  /** Whether the search has ended because it found 500 records. There may be more. */
  readonly isFull: boolean;
  /** Whether keys or values of 8 bytes were searched without their schemas, because the registry has failed. */
  readonly lacksSchemas: boolean;
  /** The end of the range in each partition. */
  readonly ends: readonly PartitionPosition[];
  /** The positions up to which a following search continues, as its `until`. */
  readonly next: readonly PartitionPosition[];
}

export const search = defineLiveFeed({
  input: Type.Object({
    topic: Type.String(),
    from: Type.Array(partitionPositionSchema),
    /** By default the end of the log when the search starts. */
    until: Type.Optional(Type.Array(partitionPositionSchema)),
    ...searchQuerySchema,
    isolation: isolationSchema,
  }),
  async run(context, input, push: (state: RecordSearchState) => void, signal) {
    const numberFallback = { isUsed: false };
    const turns = new TimeSlice(context.clock, foregroundSliceMs);
    const reader = new RandomAccessReader(context, { ...input, signal });
    const query = await withKeyIndex({ ...compileSearchQuery(input, context), numberFallback }, reader);
    const windowOf = knownKeyWindows(context, input.topic);
    const keep = (partition: number, record: RawRecord) => toRecordDto(partition, record, context.schemas, windowOf);
    const matches = await searchNewestFirst(reader, input, { query, countMax: foundMax, turns, keep });
    const { left: total, positions: ends } = matches;
    let count = 0;
    for (let isDone = false; !isDone && !signal.aborted;) {
      await matches.search();
      const found = matches.take(foundMax - count);
      count += found.length;
      const isFull = count === foundMax && !matches.isOver;
      isDone = isFull || matches.isOver;
      const { left, positions } = matches;
      const time = (isFull ? found.at(-1)?.timestamp : matches.time) ?? null;
      push({
        searched: total - left,
        total,
        time,
        found,
        isDone,
        isFull,
        ends,
        next: positions,
        lacksSchemas: numberFallback.isUsed,
      });
    }
  },
  join: (older, newer) => ({ ...newer, found: [...older.found, ...newer.found] }),
});
