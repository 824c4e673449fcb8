/** An intermediate result of the planner: the last step, its columns, and the scope of expressions. */
import type { ColumnSlot, Scope } from "../expressions/scope.ts";
import { expressionText } from "./expression-text.ts";
import { columnSlotOf, type Relation } from "./relation.ts";
import type { Step } from "./steps.ts";

export interface PlanStage {
  readonly step: Step;
  readonly relation: Relation;
  readonly scope: Scope;
}

/** `known` has the expressions whose value is already in the row, by their canonical text. */
export function scopeOf(relation: Relation, known: ReadonlyMap<string, ColumnSlot> = new Map()): Scope {
  return {
    column: (node) => columnSlotOf(relation, node),
    known: (expression) => (known.size === 0 ? undefined : known.get(expressionText(expression, relation))),
  };
}
