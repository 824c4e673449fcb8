/**
 * Finds the aggregate calls in a subquery that belong to the outer query. A call belongs there if it reads only columns
 * of the outer query, like `max` in `SELECT (SELECT name FROM users WHERE id = max(o.buyer)) FROM orders o`.
 */
import type { FunctionCall } from "../../../common/parser/expression-tree.ts";
import { withoutSchema } from "../../../common/parser/qualified-names.ts";
import type { Query } from "../../../common/parser/query-tree.ts";
import { visitExpression } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { allNodes } from "../parser/nodes.ts";
import { isAggregateCall } from "./aggregate-calls.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import { fieldsOfTable } from "./scope.ts";

/** The subquery is not bound yet, so only the name of a column's table tells whose column it is. */
export function findOuterAggregates(subquery: Query, { fields, context }: ExpressionBinder): FunctionCall[] {
  const nodes = allNodes(subquery);
  const innerTables = nodes
    .flatMap((node) => {
      if (node.type === "named") return node.alias?.name ?? [node.name, withoutSchema(node.name)];
      const isTable = node.type === "derived" || node.type === "window" || node.type === "function";
      return (isTable && node.alias?.name) || [];
    })
    .map(({ name }) => name.toUpperCase());
  return nodes.filter((node): node is FunctionCall => {
    if (node.type !== "call" || node.over !== undefined || !isAggregateCall(node, context.plan)) return false;
    const tables = allNodes(node).flatMap((part) => (part.type === "column" ? [part.source] : []));
    return (
      tables.length > 0 &&
      tables.every(
        (table) => table && !innerTables.includes(table.name.toUpperCase()) && fieldsOfTable(fields, table).length > 0,
      )
    );
  });
}

/** Refuses a call of the outer query that `findOuterAggregates` has not found. */
export function requireOwnAggregate(call: FunctionCall, binder: ExpressionBinder): void {
  const areOwn: boolean[] = [];
  visitExpression(binder.resolveNames(call), (part) => {
    const field = part.type === "column" ? binder.fieldOf(part) : undefined;
    if (field !== undefined || part.type === "subquery")
      areOwn.push(field === undefined || !binder.isOuter(field.column));
    return true;
  });
  if (areOwn.length > 0 && !areOwn.includes(true))
    throw new StatementError(
      call,
      "An aggregate of the outer query must be in its SELECT, HAVING or ORDER BY, and each column needs the name of a table that the subquery does not have.",
      "feature_not_supported",
    );
}
