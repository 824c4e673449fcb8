/**
 * Evaluates a value that is compared several times only once for each row: RANDOM() BETWEEN 0.2 AND 0.4 draws one
 * number.
 */
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { CompiledExpression } from "./compiled.ts";

export interface CachedOperand {
  /** Returns the value of the last `take`. */
  readonly value: CompiledExpression;
  readonly take: (row: Row) => void;
}

export function createCachedOperand(value: CompiledExpression): CachedOperand {
  if (value.isLiteral) return { value, take: () => {} };
  let current: SqlValue = null;
  return {
    value: { type: value.type, evaluate: () => current },
    take: (row) => {
      current = value.evaluate(row);
    },
  };
}
