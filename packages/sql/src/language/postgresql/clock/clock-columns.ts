/** The three hidden columns in which the clock operator of a view passes `now()` to an expression. */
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

/** Changes the row. */
export function atTime(row: ClockRow, timeMs: number): ClockRow {
  row[row.length - 3] = timeMs;
  row[row.length - 2] = timeMs;
  row[row.length - 1] = dayOf(timeMs);
  return row;
}
