/**
 * Queries values that a change lacks: large values that it did not change, and generated columns.
 *
 * The values are those of now, so they can be newer than the change. A later change of the row follows in that case, and
 * also if the row is gone.
 */
import { quoteIdentifier } from "@samsa/env";
import { findRootTable, listColumns, quoteTableName } from "../catalog/table-catalog.ts";
import { prepareTextComparison } from "../catalog/type-catalog.ts";
import type { Queries } from "../connections/statements.ts";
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
  /** The query ends with the row whose values reach this size. */
  readonly bytesMax: number;
}

/** For the first rows, at least one: the completed tuple, or undefined if the row was not found. */
export type ReselectedRows = readonly (PgoutputTuple | undefined)[];

/** Returns undefined if the table or its columns have changed. `filter`: an SQL condition. */
export async function reselectMissingColumns(
  database: Queries,
  { shape, missing, tuples, isByKey, bytesMax }: RowsToReselect,
  { user, filter }: { readonly user: string; readonly filter: string },
): Promise<ReselectedRows | undefined> {
  const identity = isByKey ? shape.columns.flatMap(({ isKey }, index) => (isKey ? [index] : [])) : shape.identity;
  const [table, catalog, ...comparisons] = await Promise.all([
    findRootTable(database, shape.tableId),
    listColumns(database, [shape.tableId]),
    ...identity.map((index) => prepareTextComparison(database, shape.columns[index]?.typeId ?? 0)),
  ]);
  if (table === undefined) return undefined;
  if (table.hidesRows) throw new Error(rowLevelSecurityProblem(table, user));
  const currentOf = (index: number) =>
    catalog.find(({ position }) => position === shape.columns[index]?.current?.position);
  const hasSameType = (index: number): boolean => currentOf(index)?.typeId === shape.columns[index]?.typeId;
  const columnOf = (index: number): string => `t.${quoteIdentifier(currentOf(index)?.name ?? "")}`;
  // The codec could not read a value of another type.
  const requested = missing.filter(hasSameType);
  if (requested.length === 0 || identity.some((index) => currentOf(index) === undefined)) return undefined;
  const conditions = identity.map((index, at) => {
    const [equals, given] = [hasSameType(index) ? comparisons[at] : undefined, `(k.key->>${at})`];
    return equals?.(columnOf(index), given) ?? `${columnOf(index)}::text = ${given}`;
  });
  const from = `${table.isPartitioned ? "" : "ONLY "}${quoteTableName(table)} t WHERE ${[filter, ...conditions].join(" AND ")}`;
  const rows = await database.query<FoundRow>(limitedLookups(requested.map(columnOf), from), [
    JSON.stringify(tuples.map((tuple) => identity.map((index) => tuple[index]))),
    tuples.length,
    bytesMax,
  ]);
  const completed: (PgoutputTuple | undefined)[] = [];
  for (const row of rows) {
    const tuple = [...(tuples[row.number - 1] ?? [])];
    for (const [at, index] of requested.entries()) tuple[index] = row[`value${at}`];
    completed[row.number - 1] = row.found ? tuple : undefined;
  }
  return completed;
}

interface FoundRow {
  /** That of its key, from 1. */
  readonly number: number;
  readonly found: boolean | null;
  readonly [value: `value${number}`]: string | null;
}

/**
 * Looks up the $2 keys `k.key` of the JSON array $1 one after the other, until their values have $3 bytes. A window function
 * would read the values of all rows. Unlike a cast, concat returns the text that the stream has.
 */
function limitedLookups(columns: readonly string[], from: string): string {
  const names = columns.map((_, at) => `value${at}`);
  const texts = columns.map(
    (each, at) => `CASE WHEN num_nulls(${each}) = 0 THEN concat(${each}) COLLATE "C" END AS ${names[at]}`,
  );
  const size = names.map((name) => `coalesce(octet_length(v.${name}), 0)`).join(" + ");
  return `WITH RECURSIVE lookups (number, bytes, found, ${names}) AS (
      SELECT 0, 0::int8, false, ${names.map(() => 'NULL::text COLLATE "C"')}
      UNION ALL SELECT l.number + 1, l.bytes + ${size}, v.* FROM lookups l
        CROSS JOIN LATERAL (SELECT (SELECT $1::text::jsonb) -> l.number AS key) k
        LEFT JOIN LATERAL (SELECT true, ${texts} FROM ${from} LIMIT 1) v ON true
       WHERE l.number < $2 AND l.bytes < $3)
    SELECT number, found, ${names} FROM lookups WHERE number > 0`;
}
