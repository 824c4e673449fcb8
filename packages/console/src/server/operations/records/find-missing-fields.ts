/** Explains an empty search: the fields of its filter that the newest records lack. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { readNewestRecords } from "../../records/newest-records.ts";
import { findFieldsMissingIn } from "../../search/record-filter.ts";

export const findMissingFields = defineApiOperation({
  access: "read",
  input: Type.Object({ topic: Type.String(), filter: Type.String({ minLength: 1, maxLength: 10_000 }) }),
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle(context, { topic, filter }): Promise<readonly string[]> {
    const records = await readNewestRecords(context, topic);
    return records.length === 0 ? [] : findFieldsMissingIn(filter, records);
  },
});
