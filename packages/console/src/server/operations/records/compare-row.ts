/** Completes an update or a deletion that lacks the old row, by the previous record of its key. */

import type { RawRecord } from "@samsa/client/internals";
import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { findRecord } from "../../records/find-record.ts";
import { RandomAccessReader } from "../../records/random-access-reader.ts";
import { decodeRecordToJson, prefetchRecordSchemas } from "../../records/record-schemas.ts";
import { type RowChangeDto, toRowChangeDto } from "../../records/row-change.ts";
import { partitionPositionSchema } from "../../records/to-record-dto.ts";
import { searchNewestFirst } from "../../search/search-topic.ts";

/** A click on a record must not read a large topic. */
const searchedOffsetsMax = 20_000;

export const compareRow = defineApiOperation({
  access: "read",
  input: Type.Object({ topic: Type.String(), ...partitionPositionSchema.properties }),
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  /** Null if there is no previous record. */
  async handle(context, location): Promise<RowChangeDto | null> {
    const { topic, partition, offset } = location;
    const record = await findRecord(context, location);
    const key = record?.key;
    if (record === undefined || !key) return null;
    const matches = await searchNewestFirst(
      new RandomAccessReader(context, { topic, isolation: "read_committed" }),
      { from: [{ partition, offset: offset - searchedOffsetsMax }], until: [{ partition, offset }] },
      {
        query: { texts: [], context: undefined, matches: (_, other) => other.key?.equals(key) === true },
        countMax: 1,
        turns: new TimeSlice(context.clock, foregroundSliceMs),
        keep: (_, other) => other,
      },
    );
    let previous: RawRecord | undefined;
    while (previous === undefined && !matches.isOver) {
      await matches.search();
      [previous] = matches.take(1);
    }
    if (previous === undefined) return null;
    await prefetchRecordSchemas(context, [record, previous]);
    const { schemas } = context;
    return toRowChangeDto(decodeRecordToJson(record, schemas), decodeRecordToJson(previous, schemas).value) ?? null;
  },
});
