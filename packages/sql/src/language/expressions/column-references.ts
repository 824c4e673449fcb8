/**
 * Finds whether an expression uses one of some names as an unqualified column, as the body of a lambda uses its
 * parameter. Unlike `visitExpression`, it also looks into subqueries.
 */
import type { Expression } from "../../common/parser/expression-tree.ts";

export function referencesColumn(expression: Expression, names: ReadonlyMap<string, unknown>): boolean {
  return names.size > 0 && mentionsIn(expression, names);
}

function mentionsIn(part: unknown, names: ReadonlyMap<string, unknown>): boolean {
  if (typeof part !== "object" || part === null) return false;
  const node = part as Partial<Extract<Expression, { type: "column" }>>;
  if (node.type === "column") return node.source === undefined && names.has(node.name?.name ?? "");
  return Object.values(part).some((inner) => mentionsIn(inner, names));
}
