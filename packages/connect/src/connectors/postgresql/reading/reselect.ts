/**
 * Queries values that a change lacks: large values that it did not change, and generated columns.
 *
 * The values are those of now, so they can be newer than the change. A later change of the row follows in that case, and
 * also if the row is gone.
 */
import { findRootTable, listColumns, quoteIdentifier, quoteTableName } from "../catalog/table-catalog.ts";
import { prepareTextComparison } from "../catalog/type-catalog.ts";
import type { PostgresDatabase } from "../connections/database.ts";
import type { PgoutputTuple } from "../pgoutput.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";
import { rowLevelSecurityProblem } from "../table-problems.ts";

export interface RowsToReselect {
  readonly shape: PostgresTableMapping;
  /** The indexes of the columns to query. */
  readonly missing: readonly number[];
  readonly tuples: readonly PgoutputTuple[];
  /** Whether rows are found by the record's key instead of the replica identity. */
  readonly isByKey: boolean;
}

/**
 * Returns the completed tuples in their order, and undefined for rows that were not found. The whole result is undefined
 * if the table or its columns have changed. `filter`: an SQL condition.
 */
export async function reselectMissingColumns(
  database: PostgresDatabase,
  { shape, missing, tuples, isByKey }: RowsToReselect,
  { user, lockTimeoutMs, filter }: { readonly user: string; readonly lockTimeoutMs: number; readonly filter: string },
): Promise<readonly (PgoutputTuple | undefined)[] | undefined> {
  const table = await findRootTable(database, shape.tableId);
  if (table === undefined) return undefined;
  if (table.hidesRows) throw new Error(rowLevelSecurityProblem(table, user));
  const catalog = await listColumns(database, [shape.tableId]);
  const currentOf = (index: number) =>
    catalog.find(({ position }) => position === shape.columns[index]?.current?.position);
  const identity = isByKey ? shape.columns.flatMap(({ isKey }, index) => (isKey ? [index] : [])) : shape.identity;
  const conditions = [filter];
  for (const [at, index] of identity.entries()) {
    const current = currentOf(index);
    if (current === undefined) return undefined;
    const [column, given] = [`t.${quoteIdentifier(current.name)}`, `(k.key->>${at})`];
    const isSameType = current.typeId === shape.columns[index]?.typeId;
    const equals = isSameType ? await prepareTextComparison(database, current.typeId) : undefined;
    conditions.push(equals?.(column, given) ?? `${column}::text = ${given}`);
  }
  // The codec could not read a value of another type.
  const requested = missing.filter((index) => currentOf(index)?.typeId === shape.columns[index]?.typeId);
  if (requested.length === 0) return undefined;
  const rows = await database.textRows(
    `SELECT k.position, ${requested.map((index) => `t.${quoteIdentifier(currentOf(index)?.name ?? "")}`).join(", ")}
       FROM jsonb_array_elements($1::text::jsonb) WITH ORDINALITY AS k (key, position),
            LATERAL (SELECT * FROM ${table.isPartitioned ? "" : "ONLY "}${quoteTableName(table)} t
                      WHERE ${conditions.join(" AND ")} LIMIT 1) t`,
    [JSON.stringify(tuples.map((tuple) => identity.map((index) => tuple[index])))],
    lockTimeoutMs,
  );
  const completed: PgoutputTuple[] = [];
  for (const [position, ...values] of rows) {
    const tuple = [...(tuples[Number(position) - 1] ?? [])];
    for (const [at, index] of requested.entries()) tuple[index] = values[at];
    completed[Number(position) - 1] = tuple;
  }
  return completed;
}
