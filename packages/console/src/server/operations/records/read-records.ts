/** A page of records from a position, in either direction. Several partitions are merged by time. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { openRecordSources } from "../../records/open-record-sources.ts";
import { RandomAccessReader } from "../../records/random-access-reader.ts";
import { readRecordPage } from "../../records/read-page.ts";
import { prefetchRecordSchemas } from "../../records/record-schemas.ts";
import {
  type PartitionPosition,
  partitionPositionSchema,
  type RecordDto,
  toRecordDto,
} from "../../records/to-record-dto.ts";
import { loadKeyWindows } from "../../records/windowed-keys.ts";

export interface RecordPage {
  /** In log order, the oldest first, in both directions. */
  readonly records: readonly RecordDto[];
  /** The positions of the next page in the same direction. */
  readonly next: readonly PartitionPosition[];
  /** Whether there were no more records in this direction. */
  readonly isAtEnd: boolean;
}

export const isolationSchema = Type.Optional(Type.Enum(["read_committed", "read_uncommitted"]));

export const readRecords = defineApiOperation({
  access: "read",
  input: Type.Object({
    topic: Type.String(),
    from: Type.Array(partitionPositionSchema),
    direction: Type.Enum(["newer", "older"]),
    limit: Type.Integer({ minimum: 1, maximum: 1000 }),
    /** `read_committed` by default, which omits records of open and aborted transactions. */
    isolation: isolationSchema,
  }),
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle(context, { topic, from, direction, limit, isolation }): Promise<RecordPage> {
    const reader = new RandomAccessReader(context, { topic, isolation });
    const sources = await openRecordSources(reader, { from, direction, count: limit });
    const { records, next, isAtEnd } = await readRecordPage(sources, direction, limit);
    await prefetchRecordSchemas(
      context,
      records.map(({ record }) => record),
    );
    const windowOf = await loadKeyWindows(context, topic, records);
    return {
      records: records.map(({ partition, record }) => toRecordDto(partition, record, context.schemas, windowOf)),
      next,
      isAtEnd,
    };
  },
});
