/**
 * Arithmetic with NULL makes the whole expression NULL, as in ksqlDB. That is reported where standard SQL would have a
 * value: in IFNULL(a + 1, 0), STRUCT(x := a + 1, y := b) or a + 1 > 0 OR b.
 */
import type { Expression } from "../../common/parser/expression-tree.ts";
import { reportValueLoss } from "../../common/values/value-losses.ts";
import { type CompiledExpression, nullOperandError } from "./compiled.ts";

export const nullOperandWarning =
  "Arithmetic or || with NULL makes the whole expression NULL. Use IFNULL on the operand itself.";

const typesThatTakeNull: ReadonlySet<Expression["type"]> = new Set([
  "is null",
  "is distinct",
  "array",
  "map",
  "struct",
] as const);

/** Whether the node can have a value although one of its parts is NULL. Calls, CASE and IN report that themselves. */
export function toleratesNullOperands(node: Expression): boolean {
  return typesThatTakeNull.has(node.type) || (node.type === "infix" && node.operator === "OR");
}

export function withNullOperandReporting(compiled: CompiledExpression): CompiledExpression {
  const { evaluate } = compiled;
  return {
    ...compiled,
    evaluate: (row) => {
      try {
        return evaluate(row);
      } catch (error) {
        if (error === nullOperandError) reportValueLoss(nullOperandWarning);
        throw error;
      }
    },
  };
}
