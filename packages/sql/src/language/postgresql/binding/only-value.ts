/**
 * Takes the value of a scalar subquery from the rows that the subquery has for one outer row. Each of these rows comes
 * with the number of its copies.
 */
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { CountedValues } from "../functions/accumulator.ts";

/** `at` is the position of the value in a row. Throws if there are several rows. */
export function onlyValue([first, second]: CountedValues, at = 0): SqlValue {
  if (first === undefined) return null;
  if (second !== undefined || first[1] > 1)
    throw conditionError("cardinality_violation", "The subquery returns more than one row.");
  return (first[0] as Row)[at] ?? null;
}
