/** The rows that the newest records of a topic give its table. */
import { isPlainObject } from "@samsa/values";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { readNewestRecords } from "../../records/newest-records.ts";
import { parseJsonOrNull } from "../../records/record-value.ts";
import { formatRowFields, type RowFieldDto, toRowChangeDto } from "../../records/row-change.ts";

const rowsMax = 20;

export const readNewestRows = defineApiOperation({
  access: "read",
  /** `isLatest`: only the last record of each key counts. */
  input: Type.Object({ topic: Type.String(), isLatest: Type.Boolean() }),
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle(context, { topic, isLatest }): Promise<readonly (readonly RowFieldDto[])[]> {
    const rows: (readonly RowFieldDto[])[] = [];
    const keys = new Set<string | undefined>();
    for (const record of await readNewestRecords(context, topic)) {
      const { value } = record;
      const change = toRowChangeDto(record);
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
