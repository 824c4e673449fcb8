/** The rows that the newest records of a topic give its table. */
import { isPlainObject } from "@samsa/values";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { openRecordSources } from "../../records/open-record-sources.ts";
import { fetchPartitionIds } from "../../records/partitions-of.ts";
import { readRecordPage } from "../../records/read-page.ts";
import { decodeRecordToJson, prefetchRecordSchemas } from "../../records/record-schemas.ts";
import { parseJsonOrNull } from "../../records/record-value.ts";
import { formatRowFields, type RowFieldDto, toRowChangeDto } from "../../records/row-change.ts";
import { TopicReader } from "../../records/topic-reader.ts";

const recordsMax = 200;
const rowsMax = 20;

export const readNewestRows = defineApiOperation({
  access: "read",
  /** `isLatest`: only the last record of each key counts. */
  input: Type.Object({ topic: Type.String(), isLatest: Type.Boolean() }),
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle(context, { topic, isLatest }): Promise<readonly (readonly RowFieldDto[])[]> {
    const reader = new TopicReader(context, { topic, isolation: "read_committed" });
    const bounds = await reader.bounds(await fetchPartitionIds(context, topic));
    const from = Array.from(bounds, ([partition, { end }]) => ({ partition, offset: end }));
    const sources = await openRecordSources(reader, { from, direction: "older", count: recordsMax });
    const records = (await readRecordPage(sources, "older", recordsMax)).records.map(({ record }) => record);
    await prefetchRecordSchemas(context, records);
    const rows: (readonly RowFieldDto[])[] = [];
    const keys = new Set<string | undefined>();
    for (const record of records.toReversed()) {
      const { value } = decodeRecordToJson(record, context.schemas);
      const change = toRowChangeDto(value);
      if (rows.length === rowsMax || (isLatest && change?.operation === "truncate")) break;
      const key = record.key?.toString("latin1");
      const isReplaced = isLatest && ((key !== undefined && keys.has(key)) || change?.operation === "delete");
      keys.add(key);
      if (isReplaced || value === null) continue;
      const json = change === undefined ? parseJsonOrNull(value) : undefined;
      rows.push(change?.fields ?? formatRowFields(isPlainObject(json) ? json : { value: value.toString() }));
    }
    return rows;
  },
});
