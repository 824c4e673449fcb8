/**
 * Queries values that a change lacks: large values that it did not change, and generated columns.
 *
 * The values are those of now, so they can be newer than the change. A later change of the row follows in that case, and
 * also if the row is gone.
 */
import { findRoot, listColumns, quotedName, quotedTable } from "../catalog/table-catalog.ts";
import type { Database } from "../connections/database.ts";
import type { Tuple } from "../pgoutput.ts";
import type { TableShape } from "../records/table-shape.ts";
import { hiddenRows } from "../table-problems.ts";

export interface IncompleteRows {
  readonly shape: TableShape;
  /** The indexes of the columns to query. */
  readonly missing: readonly number[];
  readonly tuples: readonly Tuple[];
}

/** Returns the tuples in their order, with the values that were found. */
export async function reselect(
  database: Database,
  { shape, missing, tuples }: IncompleteRows,
  { user, lockTimeoutMs }: { readonly user: string; readonly lockTimeoutMs: number },
): Promise<readonly Tuple[]> {
  const table = await findRoot(database, shape.tableId);
  if (table === undefined) return tuples;
  if (table.hidesRows) throw new Error(hiddenRows(table, user));
  const catalog = await listColumns(database, [shape.tableId]);
  const currentOf = (index: number) =>
    catalog.find(({ position }) => position === shape.columns[index]?.current?.position);
  const conditions: string[] = [];
  for (const [at, index] of shape.identity.entries()) {
    const current = currentOf(index);
    if (current === undefined) return tuples;
    const [column, given] = [`t.${quotedName(current.name)}`, `(k.key->>${at})`];
    const isSameType = current.typeId === shape.columns[index]?.typeId;
    conditions.push(isSameType ? `${column} = ${given}::${current.typeName}` : `${column}::text = ${given}`);
  }
  // The codec could not read a value of another type.
  const wanted = missing.filter((index) => currentOf(index)?.typeId === shape.columns[index]?.typeId);
  if (wanted.length === 0) return tuples;
  const rows = await database.textRows(
    `SELECT k.position, ${wanted.map((index) => `t.${quotedName(currentOf(index)?.name ?? "")}`).join(", ")}
       FROM jsonb_array_elements($1::text::jsonb) WITH ORDINALITY AS k (key, position),
            LATERAL (SELECT * FROM ${table.isPartitioned ? "" : "ONLY "}${quotedTable(table)} t
                      WHERE ${conditions.join(" AND ")} LIMIT 1) t`,
    [JSON.stringify(tuples.map((tuple) => shape.identity.map((index) => tuple[index])))],
    lockTimeoutMs,
  );
  const completed = tuples.map((tuple) => [...tuple]);
  for (const [position, ...values] of rows) {
    const tuple = completed[Number(position) - 1] ?? [];
    for (const [at, index] of wanted.entries()) tuple[index] = values[at];
  }
  return completed;
}
