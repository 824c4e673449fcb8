/** One record by its position, for links to records. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { findRecord } from "../records/find-record.ts";
import { prepareSchemas } from "../records/record-schemas.ts";
import { positionSchema, type RecordDto, toRecordDto } from "../records/to-record-dto.ts";

export const readRecord = operation({
  access: "read",
  input: Type.Object({ topic: Type.String(), ...positionSchema.properties }),
  /** Null if the record does not exist, or no longer exists. */
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle(context, place): Promise<RecordDto | null> {
    const record = await findRecord(context, place);
    if (record === undefined) return null;
    await prepareSchemas(context, [record]);
    return toRecordDto(place.partition, record, context.schemas);
  },
});
