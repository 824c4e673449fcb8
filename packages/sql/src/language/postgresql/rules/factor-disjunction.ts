/**
 * A comparison that occurs in every branch of an OR is added as a condition of its own. It can then be a join's key, or
 * filter a source.
 *
 *     JOIN ON (a.x = b.x AND p) OR (b.x = a.x AND q)      ─▶      JOIN ON a.x = b.x AND (… OR …)
 */
import type { Expression, InfixExpression } from "../../../common/parser/expression-tree.ts";
import { conjunctsOf, disjunctsOf } from "../parser/nodes.ts";
import { isComparisonOperator } from "../relations/scalar.ts";

type IdOf = (node: Expression) => string;

/** Returns the common comparisons, and then the condition itself. */
export function factorDisjunction(condition: Expression, idOf: IdOf): Expression[] {
  const isOr = condition.type === "infix" && condition.operator === "OR";
  return [...(isOr ? impliedComparisons(condition, idOf).values() : []), condition];
}

function impliedComparisons(node: Expression, idOf: IdOf): Map<string, Expression> {
  if (node.type === "prefix" && node.operand.type === "is distinct") return new Map([[idOf(node), node]]);
  if (node.type !== "infix") return new Map();
  if (node.operator !== "OR")
    return new Map(isComparisonOperator(node.operator) ? [[comparisonId(node, idOf), node]] : []);
  const [first = [], ...others] = disjunctsOf(node).map(
    (branch) => new Map(conjunctsOf(branch).flatMap((part) => [...impliedComparisons(part, idOf)])),
  );
  return new Map([...first].filter(([id]) => others.every((other) => other.has(id))));
}

function comparisonId(node: InfixExpression, idOf: IdOf): string {
  return node.operator === "=" ? [idOf(node.left), idOf(node.right)].sort().join("=") : idOf(node);
}
