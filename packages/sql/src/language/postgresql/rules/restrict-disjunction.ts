/**
 * If each branch of an OR over several tables restricts one of them, the OR of those restrictions is a condition of its
 * own, which can use that table's indexes. This rule is for one-off SELECTs.
 *
 *     WHERE (a.x = 1 AND b.y = 2) OR (a.x = 3 AND b.y = 4)      ─▶      WHERE (a.x = 1 OR a.x = 3)
 *                                                                         AND (b.y = 2 OR b.y = 4) AND (… OR …)
 */
import type { ColumnReference, Expression } from "../../../common/parser/expression-tree.ts";
import { subexpressionsOf } from "../../../common/parser/visit.ts";
import { chainOf, operandsOf } from "../parser/nodes.ts";

export interface Restrictions {
  /** Undefined for a column that belongs to no single table of the query itself. */
  readonly tableOf: (column: ColumnReference) => string | undefined;
  /** Whether it compares a column with constants. Anything else may fail for a row that its branch would not reach. */
  readonly isRestriction: (condition: Expression) => boolean;
}

/** Returns the conditions that the given one implies. */
export function restrictDisjunction(condition: Expression, { tableOf, isRestriction }: Restrictions): Expression[] {
  if (condition.type !== "infix" || condition.operator !== "OR") return [];
  const tablesOf = (node: Expression): (string | undefined)[] => {
    const columns = subexpressionsOf(node).filter((part) => part.type === "column");
    return [...new Set(columns.map(tableOf))];
  };
  const restrict = (node: Expression, table: string): Expression | undefined => {
    if (node.type !== "infix" || (node.operator !== "AND" && node.operator !== "OR"))
      return tablesOf(node).every((each) => each === table) && isRestriction(node) ? node : undefined;
    const parts = operandsOf(node, node.operator).map((operand) => restrict(operand, table));
    const known = parts.filter((part) => part !== undefined);
    return node.operator === "OR" && known.length < parts.length ? undefined : chainOf(node.operator, known, node.at);
  };
  const tables = tablesOf(condition);
  return tables.length < 2 ? [] : tables.flatMap((table) => (table && restrict(condition, table)) || []);
}
