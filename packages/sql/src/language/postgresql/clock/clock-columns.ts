/**
 * A view with `now()` changes without new input. Its clock operator appends the time to a row as three hidden columns,
 * and asks the expression when its value changes next. So it can evaluate the row again at exactly that time.
 */
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { dayOf } from "../expressions/times.ts";
import { types } from "../expressions/types.ts";
import type { Column, IndexOf } from "../relations/scalar.ts";

/** Its last values are those of `clockColumns`. */
export type ClockRow = SqlValue[];

/**
 * Returns the first later time at which a value may differ; infinite if there is none. It returns the same for each
 * time before that, so a retraction finds its row.
 */
export type NextChange = (row: ClockRow, nowMs: number) => number;

/** How an expression depends on the clock. */
export interface ClockUse extends SyntaxNode {
  readonly compile: (indexOf: IndexOf) => NextChange;
}

export const clockColumns: readonly Column[] = [
  { name: "now()", type: types.timestamptz },
  { name: "LOCALTIMESTAMP", type: types.local },
  { name: "CURRENT_DATE", type: types.date },
];

/** Writes the time into the row's clock columns, and returns the same row. */
export function atTime(row: ClockRow, timeMs: number): ClockRow {
  row[row.length - 3] = timeMs;
  row[row.length - 2] = timeMs;
  row[row.length - 1] = dayOf(timeMs);
  return row;
}
