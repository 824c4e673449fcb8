/**
 * ksqlDB's SELECT is planned clause by clause, and a *stage* is the result so far: the last node of the plan, its
 * columns, and the scope in which the next clause's expressions are compiled.
 */
import type { ColumnIndexAndType, ColumnScope } from "../expressions/scope.ts";
import { canonicalExpressionText } from "./expression-text.ts";
import type { PlanNode } from "./plan-nodes.ts";
import { type Relation, resolveColumnReference } from "./relation.ts";

export interface PlanStage {
  readonly node: PlanNode;
  readonly relation: Relation;
  readonly scope: ColumnScope;
}

/** `known` has the expressions whose value is already in the row, by their canonical text. */
export function scopeOfRelation(
  relation: Pick<Relation, "columns">,
  known: ReadonlyMap<string, ColumnIndexAndType> = new Map(),
): ColumnScope {
  return {
    column: (node) => resolveColumnReference(relation, node),
    known: (expression) => (known.size === 0 ? undefined : known.get(canonicalExpressionText(expression, relation))),
  };
}
