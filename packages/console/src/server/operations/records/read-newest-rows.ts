/** The rows that the newest records of a topic give its table. */
import { isPlainObject, TypesHeaderReader, typesHeaderName } from "@samsa/values";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { readNewestRecords } from "../../records/newest-records.ts";
import { parseJsonWithBigints } from "../../records/record-value.ts";
import { type RowCellDto, toRowCells } from "../../records/row-cells.ts";
import { parseChangeEvent } from "../../records/row-change.ts";

const rowsMax = 20;

export const readNewestRows = defineApiOperation({
  access: "read",
  /** `isLatest`: only the last record of each key counts. */
  input: Type.Object({ topic: Type.String(), isLatest: Type.Boolean() }),
  needs: ({ topic }) => ({ topic: ["Read", topic] }),
  async handle(context, { topic, isLatest }): Promise<readonly (readonly RowCellDto[])[]> {
    const rows: (readonly RowCellDto[])[] = [];
    const keys = new Set<string | undefined>();
    const types = new TypesHeaderReader();
    for (const record of await readNewestRecords(context, topic)) {
      const { value } = record;
      const change = parseChangeEvent(value);
      if (rows.length === rowsMax || (isLatest && change?.operation === "truncate")) break;
      const key = record.key?.toString("latin1");
      const isReplaced = isLatest && ((key !== undefined && keys.has(key)) || change?.operation === "delete");
      keys.add(key);
      if (isReplaced || value === null) continue;
      const row = change === undefined ? parseJsonWithBigints(value.toString()) : (change.after ?? change.before ?? {});
      const header = record.headers?.headers.findLast(({ key }) => key === typesHeaderName)?.value;
      rows.push(toRowCells(isPlainObject(row) ? row : { value: value.toString() }, types.read(header, topic)?.value));
    }
    return rows;
  },
});
