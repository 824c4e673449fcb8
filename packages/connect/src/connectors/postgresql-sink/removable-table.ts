/** Names the rows of a table by PostgreSQL's own text of their primary key. */
import { quoteIdentifier } from "@samsa/env";
import { type RemovableRows, RemovalRefused } from "../../connector/rows/removable-rows.ts";
import { formatTableName, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import type { PostgresSession } from "../postgresql/connections/session.ts";
import { readTexts } from "./compared-table.ts";
import { rowsAsRecordset } from "./row-statements.ts";
import { withTruncatedColumnNames } from "./stored-names.ts";
import { readTableRules } from "./table-rules.ts";
import { readTargetColumns, type TargetColumn } from "./target-columns.ts";

const missingTable: RemovableRows = { namesOf: () => [], async *stored() {}, async remove() {} };

/** Rejects with RemovalRefused. */
export async function openRemovableTable(sql: PostgresSession, name: TableName): Promise<RemovableRows> {
  const columns = await readTargetColumns(sql, name);
  if (columns.size === 0) return missingTable;
  const key = [...columns].flatMap(([column, { isKey }]) => (isKey ? column : []));
  if (key.length === 0) throw new RemovalRefused(`${formatTableName(name)} has no primary key`);
  const rules = await readTableRules(sql, name, { filterWritten: async () => [] }, true);
  if (rules.warning !== undefined)
    throw new RemovalRefused(`its statements may miss rows of ${formatTableName(name)}, as its status explains`);
  const table = `${rules.ownsChildren ? "" : "ONLY "}${quoteTableName(name)} k`;
  const rowName = `ROW(${key.map((column) => `k.${quoteIdentifier(column)}`)})::text`;
  return {
    async namesOf(changes) {
      const keys = withTruncatedColumnNames(changes).flatMap((change) => change.key ?? []);
      if (!keys.every((row) => key.every((column) => row.has(column))))
        throw new RemovalRefused(`the primary key of ${formatTableName(name)} is not the key of the view`);
      const { given, parameter } = rowsAsRecordset(key, keys, (column) => columns.get(column) as TargetColumn);
      const named = await sql.query<{ name: string }>(`SELECT ${rowName} AS name FROM ${given}`, [parameter]);
      return named.map((row) => row.name);
    },
    async *stored() {
      for await (const rows of readTexts(sql, `SELECT ${rowName}, to_json(k.*) FROM ${table}`))
        yield rows.map(([text, json]) => ({ name: String(text), json: String(json) }));
    },
    async remove(rows) {
      await sql.query(`DELETE FROM ${table} WHERE ${rowName} IN (SELECT jsonb_array_elements_text($1::text::jsonb))`, [
        JSON.stringify(rows.map((row) => row.name)),
      ]);
    },
  };
}
