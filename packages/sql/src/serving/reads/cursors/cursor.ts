/**
 * A one-off SELECT usually runs as a tree of cursors. A cursor computes the rows of one node of the plan, such as a
 * scan, a filter or a join, in batches and only when its caller pulls them. The operators of a view must be able to
 * retract each row later. A cursor need not, so it has no store and keeps only the rows that its result needs.
 *
 * Join keys travel down the tree, and rows travel up. Take `orders o JOIN customers c ON c.id = o.customer`. The join
 * pulls rows from its outer input, `orders`, and finds the customers 7 and 9 in them. It then calls `read([[7], [9]])`
 * on its inner input, `customers`, whose scan reads only these two entries.
 *
 * docs/internals/selects.md#two-executors explains why there are both cursors and operators.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { Evaluate } from "../../../engine/dataflow/operators/operator.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { mapKeyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { OrderedBatches } from "../select/range-reader.ts";
import type { CursorRun } from "./cursor-run.ts";

/**
 * A synchronous generator with three kinds of items. A cursor that needs only the rows passes promises on to its
 * caller.
 * - An array is a batch of rows, and may be empty.
 * - A promise must be awaited before the next item is pulled. The outermost caller awaits it.
 * - The marker `inOrder` says that all rows so far sort before all later rows, so a LIMIT may stop here.
 */
export type Batches = OrderedBatches;

export interface Cursor {
  /**
   * Yields all rows that match one of the join keys, and possibly other rows. An empty key matches every row. The
   * caller must not pass two keys with the same values at `usedKeys`, even in different calls.
   *
   * `count` is a hint that the caller may stop after `count` rows. The caller stops only at an `inOrder` marker.
   */
  read(keys: readonly Row[], count: number | undefined): Batches;
  /** Announces one `read` for each key, so that a store on another server can send their rows in one response. */
  prefetch?(keys: readonly Row[], count: number): Promise<void> | undefined;
}

/** The compiled form of a cursor. A plan has no state, so all runs of a prepared query share it. */
export interface CursorPlan {
  /** The columns of the cursor's rows, by position. */
  readonly layout: readonly Column[];
  /** The positions within a join key whose values narrow the read. If there are none, the cursor is read only once. */
  readonly usedKeys: readonly number[];
  readonly open: (run: CursorRun) => Cursor;
}

/**
 * Returns a plan that passes join keys to its input unchanged, and transforms the batches that come back. `wrapperOf`
 * is called once for each opened cursor, so its result can keep state between reads.
 */
export function wrapped(
  input: CursorPlan,
  layout: readonly Column[],
  wrapperOf: (run: CursorRun) => (batches: Batches, keys: readonly Row[]) => Batches,
): CursorPlan {
  return {
    layout,
    usedKeys: input.usedKeys,
    open(run) {
      const [cursor, wrap] = [input.open(run), wrapperOf(run)];
      return {
        read: (keys, count) => wrap(cursor.read(keys, count), keys),
        prefetch: (keys, count) => cursor.prefetch?.(keys, count),
      };
    },
  };
}

/** The argument of `read` that asks for all rows. */
export const noKeys: readonly Row[] = [[]];
/**
 * Also asks for all rows, but comes from a join that has switched from lookups to one scan. Cursors recognize this
 * array by its identity, and the joins below may then switch too.
 */
export const allKeys: readonly Row[] = [[]];

/** A cursor checks whether to pause after it has produced this many rows, or tested this many pairs of rows. */
export const batchLength = 500;

/** Returns a `Map` key that is equal for rows with equal values in these columns. */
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
