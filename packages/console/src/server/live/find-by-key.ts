/** Finds the newest record with a key. The last state has the result. */
import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { Type } from "typebox";
import { defineLiveFeed } from "../operation.ts";
import { isolationSchema } from "../operations/records/read-records.ts";
import { findNewestRecordByKey } from "../records/newest-with-key.ts";
import { fetchPartitionIds } from "../records/partitions-of.ts";
import { RandomAccessReader } from "../records/random-access-reader.ts";
import { prefetchRecordSchemas } from "../records/record-schemas.ts";
import { type RecordDto, toRecordDto } from "../records/to-record-dto.ts";
import { loadKeyWindows } from "../records/windowed-keys.ts";

export interface KeySearchState {
  /** The number of offsets that were searched, and of all offsets. */
  readonly searched: number;
  readonly total: number;
  /** Null while the search is running, and if no record has the key. */
  readonly found: RecordDto | null;
  readonly isDone: boolean;
}

export const findByKey = defineLiveFeed({
  input: Type.Object({
    topic: Type.String(),
    /** The key in base64. */
    key: Type.String(),
    isolation: isolationSchema,
  }),
  async run(context, { topic, key, isolation }, push: (state: KeySearchState) => void, signal) {
    let state: KeySearchState = { searched: 0, total: 0, found: null, isDone: false };
    const found = await findNewestRecordByKey({
      reader: new RandomAccessReader(context, { topic, isolation, signal }),
      key: Buffer.from(key, "base64"),
      partitions: await fetchPartitionIds(context, topic),
      turns: new TimeSlice(context.clock, foregroundSliceMs),
      progress: (searched, total) => {
        state = { ...state, searched, total };
        push(state);
      },
    });
    if (found !== undefined) await prefetchRecordSchemas(context, [found.record]);
    const windowOf = await loadKeyWindows(context, topic, found ? [found] : []);
    const shown = found === undefined ? null : toRecordDto(found.partition, found.record, context.schemas, windowOf);
    push({ ...state, found: shown, isDone: true });
  },
});
