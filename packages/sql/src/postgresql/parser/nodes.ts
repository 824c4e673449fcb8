/** The nodes for syntax that has none of its own. */
import type { Expression, FunctionCall } from "../../parser/expression-tree.ts";
import type { TextRange } from "../../parser/tree.ts";

/** An operator as a call. Its name has no spelling, so it does not name a column. */
export function operatorCall(name: string, operands: readonly Expression[], at: TextRange): FunctionCall {
  return { type: "call", name: { name, at }, arguments: operands, at };
}

export function negatedIf(isNegated: boolean, operand: Expression): Expression {
  return isNegated ? { type: "prefix", operator: "NOT", operand, at: operand.at } : operand;
}

/** The items of `(a, b)`, which is a call of ROW. Any other value is its own only item. */
export function rowItems(value: Expression): readonly Expression[] {
  const isRow = value.type === "call" && value.name.name === "ROW";
  return isRow && value.arguments !== "*" && value.arguments.length > 0 ? value.arguments : [value];
}
