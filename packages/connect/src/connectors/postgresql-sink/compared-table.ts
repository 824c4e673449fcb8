/** Reads a table for a verification. PostgreSQL converts the source's values to the types of its columns, as in a write. */
import type { Sql } from "postgres";
import type { ComparedTable, TargetRow, TargetTableRows } from "../../connector/rows/comparable.ts";
import type { RowChange } from "../../connector/rows/row-change.ts";
import { quoteIdentifier, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import { rowsAsRecordset } from "./row-statements.ts";
import { truncatePostgresIdentifier, withTruncatedColumnNames } from "./stored-names.ts";
import { readTargetColumns, type TargetColumn } from "./target-columns.ts";

const cursorRows = 2000;
const textColumn = { name: "text", typeText: "text", length: undefined } as TargetColumn;

export async function openComparedTable(
  sql: Sql,
  name: TableName,
  table: ComparedTable,
): Promise<TargetTableRows<RowChange>> {
  const key = table.key.map(truncatePostgresIdentifier);
  /** A repair can create the table and its columns, so each comparison reads them again. */
  let existing = await readTargetColumns(sql, name);
  const columnsOf = () => {
    const all = [...new Set([...key, ...table.columns.map(truncatePostgresIdentifier)])];
    return all.filter((each) => key.includes(each) || !existing.get(each)?.isGenerated);
  };
  /** A missing column counts as null, because the sink adds it only with the first row that has it. */
  const selection = (isStored: boolean): string => {
    const valuesOf = (names: readonly string[]): string[] =>
      names.map((each) => (isStored && !existing.has(each) ? "NULL::text" : `k.${quoteIdentifier(each)}`));
    const identity = valuesOf(key.length > 0 ? key : columnsOf()).map((value) => `to_json(${value}) #>> '{}'`);
    return `SELECT to_json(ARRAY[${identity}]::text[])::text AS name, md5(ROW(${valuesOf(columnsOf())})::text) AS content`;
  };
  return {
    async refresh() {
      existing = await readTargetColumns(sql, name);
    },
    async expected(changes) {
      const rows = withTruncatedColumnNames(changes).map(({ row, key }) => row ?? key ?? new Map());
      const { given, parameter } = rowsAsRecordset(columnsOf(), rows, (each) => existing.get(each) ?? textColumn);
      return await sql.unsafe<TargetRow[]>(`${selection(false)} FROM ${given}`, [parameter]);
    },
    async *stored() {
      if (existing.size === 0) return;
      yield* sql.unsafe<TargetRow[]>(`${selection(true)} FROM ${quoteTableName(name)} k`).cursor(cursorRows);
    },
    keyOf: (text) => (JSON.parse(text) as (string | null)[]).map(String),
  };
}
