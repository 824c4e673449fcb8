/**
 * Applies a function to its arguments, for each row. Functions with one or two arguments have their own path without an
 * array: 15 ns a call instead of 150.
 */
import { checkValueSize } from "../../../common/values/limits.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { CompiledExpression } from "../compiled.ts";

type Evaluate = CompiledExpression["evaluate"];

export interface ScalarFunctionInvocation {
  readonly call: (...values: SqlValue[]) => SqlValue;
  /** If false, a NULL argument makes the result NULL without a call. */
  readonly takesNull: boolean;
  /** Called with the error if the function throws; the result is NULL then. Errors in arguments are not caught. */
  readonly fail: (error: unknown) => void;
}

export function applyFunction(
  { call, takesNull, fail }: ScalarFunctionInvocation,
  operands: readonly CompiledExpression[],
): Evaluate {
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
