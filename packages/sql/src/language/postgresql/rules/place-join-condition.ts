/**
 * Builds a join, and places each of its conditions. A condition over one input filters that input, if the kind of join
 * allows it. A comparison between the inputs becomes a comparison of two columns, by which the join finds its matches.
 * Any other condition is tested on each pair of rows.
 *
 *     JOIN ON a.x + 1 = b.x AND b.n > 0          JOIN ON k = b.x
 *       READ a                            ─▶       EXTEND k = a.x + 1 (READ a)
 *       READ b                                     FILTER b.n > 0 (READ b)
 */

import { booleanType } from "../../../common/values/sql-type.ts";
import { extend, withColumn } from "../relations/build.ts";
import { withFacts } from "../relations/facts.ts";
import type { Join, JoinKind, Relation } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  comparisonAcross,
  constantScalar,
  isEquality,
  isSubset,
  readsClock,
  type Scalar,
} from "../relations/scalar.ts";
import { filter } from "./push-down-filter.ts";

export function join(
  kind: JoinKind,
  first: Relation,
  right: Relation,
  conditions: readonly Scalar[],
  result?: Column,
): Relation {
  const [left, mark] = kind === "full" ? extend(first, constantScalar(booleanType, true)) : [first, result];
  const cross: Join = { type: "join", kind, left, right, comparisons: [], conditions: [], mark };
  return withFacts(conditions.reduce(placeJoinCondition, cross));
}

export function placeJoinCondition(node: Join, condition: Scalar): Join {
  const { inputs } = condition;
  const isLeft = isSubset(inputs, node.left.columns);
  if (node.kind === "inner" && isLeft) return { ...node, left: filter(node.left, condition) };
  if (node.kind !== "full" && isSubset(inputs, node.right.columns))
    return { ...node, right: filter(node.right, condition) };
  // A side that keeps its unmatched rows cannot be filtered, so it computes a condition on the clock as a column.
  if (readsClock(condition) && (isLeft || isSubset(inputs, node.right.columns))) {
    const side = isLeft ? "left" : "right";
    const [input, column] = extend(node[side], condition);
    return { ...node, [side]: input, conditions: [...node.conditions, columnScalar(column)] };
  }
  const isCorrelated = !isSubset(inputs, [...node.left.columns, ...node.right.columns]);
  const across = isLeft || isCorrelated ? undefined : comparisonAcross(condition, node.left.columns);
  if (across === undefined) return { ...node, conditions: [...node.conditions, condition] };
  const reordered = isEquality(across) ? postponeCrossJoin(node, condition) : undefined;
  if (reordered !== undefined) return reordered;
  const [[left, one], [right, other]] = [withColumn(node.left, across.left), withColumn(node.right, across.right)];
  return {
    ...node,
    left,
    right,
    comparisons: [...node.comparisons, { operator: across.operator, left: one, right: other }],
  };
}

/**
 * Two tables that an equality links are joined first, so that a later condition can spare the product with a third.
 *
 *     JOIN ON a.x = c.x               JOIN ON TRUE
 *       JOIN ON TRUE (a, b)    ─▶       JOIN ON a.x = c.x (a, c)
 *       c                               b
 */
function postponeCrossJoin(node: Join, condition: Scalar): Join | undefined {
  const { left, right } = node;
  const isCross = ({ kind, comparisons }: Join): boolean => kind === "inner" && comparisons.length === 0;
  if (left.type !== "join" || !isCross(node) || !isCross(left)) return undefined;
  const linked = [left.left, left.right].find(({ columns }) =>
    isSubset(condition.inputs, [...columns, ...right.columns]),
  );
  return (
    linked && {
      ...node,
      left: join("inner", linked, right, [condition]),
      right: linked === left.left ? left.right : left.left,
      conditions: [...left.conditions, ...node.conditions],
    }
  );
}
