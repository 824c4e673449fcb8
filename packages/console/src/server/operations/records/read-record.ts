/** One record by its position, for links to records. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { findRecord } from "../../records/find-record.ts";
import { prefetchRecordSchemas } from "../../records/record-schemas.ts";
import { partitionPositionSchema, type RecordDto, toRecordDto } from "../../records/to-record-dto.ts";
import { loadKeyWindows } from "../../records/windowed-keys.ts";

export const readRecord = defineApiOperation({
  access: "read",
  input: Type.Object({ topic: Type.String(), ...partitionPositionSchema.properties }),
  /** Null if the record does not exist, or no longer exists. */
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle(context, location): Promise<RecordDto | null> {
    const record = await findRecord(context, location);
    if (record === undefined) return null;
    await prefetchRecordSchemas(context, [record]);
    const windowOf = await loadKeyWindows(context, location.topic, [{ record }]);
    return toRecordDto(location.partition, record, context.schemas, windowOf);
  },
});
