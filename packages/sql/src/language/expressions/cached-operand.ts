/**
 * Evaluates a value that is compared several times only once for each row: RANDOM() BETWEEN 0.2 AND 0.4 draws one
 * number.
 */
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { CompiledExpression } from "./compiled.ts";

/** `use` builds an expression that may refer to the operands any number of times. */
export function evaluatingOnce(
  operands: readonly CompiledExpression[],
  use: (operands: readonly CompiledExpression[]) => CompiledExpression,
): CompiledExpression {
  const takes: ((row: Row) => unknown)[] = [];
  const cached = operands.map((operand): CompiledExpression => {
    if (operand.isLiteral) return operand;
    let current: SqlValue = null;
    takes.push((row) => (current = operand.evaluate(row)));
    return { type: operand.type, evaluate: () => current };
  });
  const result = use(cached);
  if (result.isLiteral || takes.length === 0) return result;
  return {
    type: result.type,
    evaluate: (row) => {
      for (const take of takes) take(row);
      return result.evaluate(row);
    },
  };
}
