/**
 * Applies a function to its arguments, for each row. Functions with one or two arguments have their own path without an
 * array: 15 ns a call instead of 150.
 */

import { checkValueSize } from "../../../common/values/limits.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { CallTypes, ScalarFunction } from "../../functions/sql-function.ts";
import type { CompiledExpression } from "../compiled.ts";

/** `fail` gets the error if the function throws; the result is NULL then. Errors in arguments are not caught. */
export function applyFunction(
  definition: ScalarFunction,
  types: CallTypes,
  operands: readonly CompiledExpression[],
  fail: (error: unknown) => void,
): CompiledExpression["evaluate"] {
  const { takesNull } = definition;
  const call = definition.create(types) as (...values: SqlValue[]) => SqlValue;
  const evaluators = operands.map(({ evaluate }) => evaluate);
  const [first, second] = evaluators;
  if (first !== undefined && evaluators.length === 1)
    return (row) => {
      const one = first(row);
      if (one === null && !takesNull) return null;
      try {
        return checkValueSize(call(one));
      } catch (error) {
        fail(error);
        return null;
      }
    };
  if (first !== undefined && second !== undefined && evaluators.length === 2)
    return (row) => {
      const one = first(row);
      const other = second(row);
      if ((one === null || other === null) && !takesNull) return null;
      try {
        return checkValueSize(call(one, other));
      } catch (error) {
        fail(error);
        return null;
      }
    };
  return (row) => {
    const values = evaluators.map((evaluate) => evaluate(row));
    if (!takesNull && values.includes(null)) return null;
    try {
      return checkValueSize(call(...values));
    } catch (error) {
      fail(error);
      return null;
    }
  };
}
