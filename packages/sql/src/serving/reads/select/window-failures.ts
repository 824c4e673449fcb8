/**
 * Wraps window functions for a SELECT that carries errors as values (`carry-failures.ts`). A *tainted* row is a row
 * whose condition has failed, so the row may not exist.
 */

import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { RowAt, WindowFunction } from "../../../language/postgresql/functions/window-function.ts";
import { firstFailureIn, orFailure } from "./failures.ts";

const failureAt = (row: Row | undefined, positions: readonly number[]): string | null =>
  firstFailureIn(positions.map((at) => row?.[at] ?? null));

/** The result is the failure of any row that the function has read so far, because each state builds on the last. */
export function withFailures(
  inner: WindowFunction,
  taints: readonly number[],
  failing: readonly number[],
): WindowFunction<readonly [own: SqlValue, failure: string | null]> {
  const resultOf = orFailure((state: SqlValue) => inner.result(state));
  return {
    ...inner,
    stateOf(rowAt, previous) {
      let failure = previous?.[1] ?? failureAt(rowAt(0), taints);
      const watched: RowAt = (distance) => {
        const row = rowAt(distance);
        failure ??= failureAt(row, failing);
        return row;
      };
      const own = inner.stateOf(watched, previous?.[0]);
      return [own, failure];
    },
    result: ([own, failure]) => failure ?? resultOf(own),
  };
}

/** The rank that a row has at least, if none of the tainted rows before it exists. */
export function leastRank(
  inner: WindowFunction,
  taints: readonly number[],
): WindowFunction<readonly [own: SqlValue, taintedBefore: number]> {
  return {
    stateOf: (rowAt, previous) => [
      inner.stateOf(rowAt, previous?.[0]),
      (previous?.[1] ?? 0) + Number(failureAt(rowAt(-1), taints) !== null),
    ],
    result: ([own, taintedBefore]) => (inner.result(own) as number) - taintedBefore,
    seesEarlier: (_row, _earlier, distance) => distance >= -1,
  };
}
