/**
 * A comparison or a text search with an uncorrelated scalar subquery becomes an inner join, so that the subquery's
 * value can be looked up in an index. Such a subquery is planned as an aggregate that collects its rows in a list, from
 * which the only value is taken. This rule is for one-off SELECTs.
 *
 *     FILTER i.team = v                             JOIN ON i.team = v
 *       EXTEND v = the only one of the list           READ issues i
 *         LEFT JOIN ON TRUE                  ─▶       EXTEND v = the only one of the list
 *           READ issues i                               AGGREGATE list
 *           AGGREGATE list
 */
import { hasExactlyOneRow } from "../relations/build.ts";
import { withFacts } from "../relations/facts.ts";
import type { Relation } from "../relations/relation.ts";
import { isSubset, type Scalar } from "../relations/scalar.ts";
import { mapInputs } from "../relations/traverse.ts";
import { joinSearchedValues } from "./join-searched-values.ts";
import { join } from "./place-join-condition.ts";
import { filter } from "./push-down-filter.ts";

export function joinSingleValues(plan: Relation): Relation {
  const node = mapInputs(plan, joinSingleValues);
  if (node.type !== "filter") return node;
  if (node.input.type !== "extend" || node.input.input.type !== "join") return joinSearchedValues(node) ?? node;
  const [value, { kind, left, right, comparisons, conditions }] = [node.input, node.input.input];
  // A further value from the same subquery is computed beside the value that the join already has.
  if (kind === "inner" && isSingleValue(right, value.definition)) {
    const extended = withFacts({ ...node.input.input, right: withFacts({ ...value, input: right }) });
    return node.conditions.reduce(filter, extended);
  }
  const isCross = kind === "left" && comparisons.length === 0 && conditions.length === 0;
  const hasOneRow = right.type === "aggregate" && right.groupBy.length === 0;
  const isCompared = node.conditions.some(
    ({ comparison, search, inputs }) => (comparison ?? search) && inputs.includes(value.column),
  );
  const { inputs } = value.definition;
  if (!isCross || !hasOneRow || !isCompared || inputs.length === 0 || !isSubset(inputs, right.columns)) return node;
  return node.conditions.reduce(filter, join("inner", left, withFacts({ ...value, input: right }), []));
}

/** Whether the node computes a value of a subquery, and the scalar another one from the same list. */
function isSingleValue(node: Relation, { inputs }: Scalar): boolean {
  const list = node.type === "extend" && hasExactlyOneRow(node) ? node.definition.inputs : [];
  return inputs.length > 0 && isSubset(inputs, list);
}
