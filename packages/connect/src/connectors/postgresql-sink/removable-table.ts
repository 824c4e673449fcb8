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

/** `isReplica`: the sink's deletions fire no triggers and do not cascade. Rejects with RemovalRefused. */
export async function openRemovableTable(
  sql: PostgresSession,
  name: TableName,
  { isReplica }: { readonly isReplica: boolean },
): Promise<RemovableRows> {
  const columns = await readTargetColumns(sql, name);
  if (columns.size === 0) return missingTable;
  const key = [...columns].flatMap(([column, { isKey }]) => (isKey ? column : []));
  if (key.length === 0) throw new RemovalRefused(`${formatTableName(name)} has no primary key`);
  const rules = await readTableRules(sql, name, { filterWritten: async () => [] }, true);
  if (rules.warning !== undefined)
    throw new RemovalRefused(`its statements may miss rows of ${formatTableName(name)}, as its status explains`);
  const table = `${rules.ownsChildren ? "" : "ONLY "}${quoteTableName(name)} k`;
  const rowName = `ROW(${key.map((column) => `k.${quoteIdentifier(column)}`)})::text`;
  const isNamed = `${rowName} IN (SELECT jsonb_array_elements_text($1::text::jsonb))`;
  /** The columns that no record of the view has had so far. A generated column gets its value again. */
  const unwritten = new Set([...columns].flatMap(([column, each]) => (each.isKey || each.isGenerated ? [] : column)));
  return {
    async namesOf(changes) {
      const truncated = withTruncatedColumnNames(changes);
      for (const column of unwritten) if (truncated.some(({ row }) => row?.has(column))) unwritten.delete(column);
      const keys = truncated.flatMap((change) => change.key ?? []);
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
      await sql.transaction({}, async (transaction) => {
        if (isReplica) transaction.send("SET LOCAL session_replication_role = replica");
        await transaction.query(`DELETE FROM ${table} WHERE ${isNamed}`, [JSON.stringify(rows.map((row) => row.name))]);
      });
    },
    async requireLossless({ repeated, hasStale }) {
      const referrer = isReplica ? undefined : await findReferringTable(sql, name);
      if (referrer !== undefined && (repeated.length > 0 || (await hasStale())))
        throw new RemovalRefused(`it would delete rows of ${formatTableName(name)}, to which ${referrer} refers`);
      for (const column of repeated.length > 0 ? unwritten : []) {
        const filled = `SELECT FROM ${table} WHERE num_nonnulls(k.${quoteIdentifier(column)}) = 1 AND ${isNamed} LIMIT 1`;
        if ((await sql.query(filled, [JSON.stringify(repeated)])).length > 0)
          throw new RemovalRefused(
            `it would repeat old deletions, and so lose values of the column ${column} of ${formatTableName(name)}, which the view lacks`,
          );
      }
    },
  };
}

/** A foreign key either takes a deletion to its own table, or fails the sink. */
async function findReferringTable(sql: PostgresSession, name: TableName): Promise<string | undefined> {
  const query = "SELECT conrelid::regclass::text AS table FROM pg_constraint WHERE confrelid = to_regclass($1) LIMIT 1";
  return (await sql.query<{ table: string }>(query, [quoteTableName(name)]))[0]?.table;
}
