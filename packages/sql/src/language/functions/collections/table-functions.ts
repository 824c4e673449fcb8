/** Table functions: one row in, several rows out. */
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { type SqlFunction, tableFunction } from "../sql-function.ts";

/** Columns that CUBE_EXPLODE combines; each further one would double the rows. */
const cubedColumnsMax = 12;

export const tableFunctions: readonly SqlFunction[] = [
  tableFunction("EXPLODE", ["ARRAY<T>"], "T", () => (list: Row | null) => list ?? [], {
    description: "Returns a row for each item of the array.",
  }),
  tableFunction("CUBE_EXPLODE", ["ARRAY<T>"], "ARRAY<T>", () => cube, {
    description: "Returns a row for each way to replace some items of the array by NULL.",
  }),
];

/** All combinations of the items and NULL. An item that is NULL has only one variant. */
function cube(list: Row | null): Row[] {
  if (list === null) return [];
  if (list.length > cubedColumnsMax) {
    throw new Error(`CUBE_EXPLODE supports arrays of up to ${cubedColumnsMax} items, but this one has ${list.length}.`);
  }
  return list.reduce<SqlValue[][]>(
    (rows, item) => rows.flatMap((row) => (item === null ? [null] : [null, item]).map((value) => [...row, value])),
    [[]],
  );
}
