/** The name of a result column that has no alias. */
import type { Expression } from "../../../common/parser/expression-tree.ts";

/** Returns undefined if the column gets a numbered name. */
export function defaultColumnName(expression: Expression): string | undefined {
  return expression.type === "column" || expression.type === "field" ? expression.name.name : undefined;
}
