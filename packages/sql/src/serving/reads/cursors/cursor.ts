/**
 * A cursor computes the rows of one relation when its caller pulls them, in batches. Unlike the operator of a view it
 * never retracts a row, so it has no weights and no store, and it keeps only what its own result needs.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { Evaluate } from "../../../engine/dataflow/operators/operator.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { mapKeyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { OrderedBatches } from "../select/range-reader.ts";
import type { CursorRun } from "./cursor-run.ts";

export type Batches = OrderedBatches;

export interface Cursor {
  /**
   * Yields all rows with the keys of a join, and maybe others. A key without values stands for all keys. No two keys,
   * also of different calls, are equal in `usedKeys`. `count` is set if the caller may stop after so many rows, which it
   * does only after `inOrder`.
   */
  read(keys: readonly Row[], count: number | undefined): Batches;
  /** Prepares `read` for each of these keys alone, in one request to another server. */
  prefetch(keys: readonly Row[], count: number): Promise<void> | undefined;
}

/** It has no state, so all runs of a plan share it. */
export interface CursorPlan {
  readonly layout: readonly Column[];
  /** The positions of the keys that narrow what it reads. Without any, it is read only once. */
  readonly usedKeys: readonly number[];
  readonly open: (run: CursorRun) => Cursor;
}

export const noKeys: readonly Row[] = [[]];
/** Like `noKeys`, from a join that has given up its lookups. So may the joins below. */
export const allKeys: readonly Row[] = [[]];

/** The rows that a cursor makes, or the pairs that it tests, between two checks of the clock. */
export const batchLength = 500;

/** For a `Map`: equal if the values of these columns are. */
export function idOf(row: Row, columns: readonly number[]): unknown {
  const only = columns.length === 1 ? row[columns[0] as number] : undefined;
  return only === null || typeof only === "string" || typeof only === "number" ? only : mapKeyOfColumns(row, columns);
}

export function holdsAll(conditions: readonly Evaluate[], row: Row): boolean {
  for (let at = 0; at < conditions.length; at++) if ((conditions[at] as Evaluate)(row, 1) !== true) return false;
  return true;
}

export function hasNullIn(row: Row, columns: readonly number[]): boolean {
  for (let at = 0; at < columns.length; at++) if (row[columns[at] as number] === null) return true;
  return false;
}
