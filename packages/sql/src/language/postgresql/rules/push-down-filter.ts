/**
 * A condition moves as close to the sources as it can, so that fewer rows are repartitioned and stored.
 *
 *     FILTER city = 'Oslo'            AGGREGATE BY city
 *       AGGREGATE BY city      ─▶       FILTER city = 'Oslo'
 *         READ users                      READ users
 */

import { withFacts } from "../relations/facts.ts";
import { releaseOf, sidesOf } from "../relations/join-facts.ts";
import type { Join, Relation } from "../relations/relation.ts";
import { type Column, isSubset, readsClock, type Scalar } from "../relations/scalar.ts";
import { mapInputs } from "../relations/traverse.ts";
import { placeJoinCondition } from "./place-join-condition.ts";
import { rankFilterToTopN } from "./rank-filter-to-top-n.ts";

export function filter(input: Relation, condition: Scalar): Relation {
  // A condition over an outer query waits for the rules that decorrelate.
  const pushed = isSubset(condition.inputs, input.columns) ? pushDown(input, condition) : undefined;
  if (pushed !== undefined) return pushed;
  if (input.type === "filter") return withFacts({ ...input, conditions: [...input.conditions, condition] });
  return withFacts({ type: "filter", input, conditions: [condition] });
}

/** Returns undefined if the condition must stay above the node. */
function pushDown(node: Relation, condition: Scalar): Relation | undefined {
  const below = (current: Relation & { readonly input: Relation }, allowed: readonly Column[]): Relation | undefined =>
    allowed.length > 0 && isSubset(condition.inputs, allowed)
      ? withFacts({ ...current, input: filter(current.input, condition) } as Relation)
      : undefined;
  if (readsClock(condition) && !takesClock(node)) return undefined;
  switch (node.type) {
    case "filter": {
      // An earlier condition may guard this one, as in `b <> 0 AND a / b > 1`. So only a condition that cannot fail
      // moves below a filter.
      const { comparison } = condition;
      const isSafe =
        comparison && [comparison.left, comparison.right].every((each) => each.shift ?? each.inputs.length === 0);
      const input = isSafe ? pushDown(node.input, condition) : undefined;
      return input && withFacts({ ...node, input });
    }
    case "extend":
    case "rename":
    case "expand":
      return below(node, node.input.columns);
    case "aggregate":
      return node.mergesSessions ? undefined : below(node, node.groupBy);
    case "ordered":
      return below(node, node.partitionBy) ?? rankFilterToTopN(node, condition);
    case "join":
      return intoJoin(filterDomain(reduceOuterJoin(node, condition), condition), condition);
    default:
      return undefined;
  }
}

/**
 * Whether a condition that reads the clock, and so retracts rows, may move into the node. Aggregates and windows may
 * have been planned for rows that are never retracted, and a join for rows that become final.
 */
function takesClock(node: Relation): boolean {
  if (node.type === "join") return !sidesOf(node).some(releaseOf);
  return node.type !== "aggregate" && node.type !== "ordered";
}

function intoJoin(node: Join, condition: Scalar): Relation | undefined {
  const { kind, left } = node;
  if (kind === "inner") return withFacts(placeJoinCondition(node, condition));
  if (kind === "full" || !isSubset(condition.inputs, left.columns)) return undefined;
  return withFacts({ ...node, left: filter(left, condition) });
}

/**
 * A left join becomes an inner join if a filter drops all rows that the join pads with NULLs. A condition does that if
 * it is *strict* in a right column: NULL in that column makes the condition NULL.
 *
 *     FILTER b.n > 0                       FILTER b.n > 0
 *       LEFT JOIN ON a.x = b.x      ─▶       JOIN ON a.x = b.x
 */
function reduceOuterJoin(node: Join, { strictIn = [] }: Scalar): Join {
  const rejectsPadding = node.kind === "left" && strictIn.some((column) => node.right.columns.includes(column));
  return rejectsPadding ? { ...node, kind: "inner" } : node;
}

/**
 * A LATERAL subquery is computed for its *domain*: the distinct values of the outer columns that it reads. A condition
 * over these columns also filters the domain. So `o.n <> 0` can guard a division by `o.n` in the subquery.
 *
 *     FILTER o.n <> 0                           FILTER o.n <> 0
 *       JOIN                                      JOIN
 *         READ orders o                  ─▶         READ orders o
 *         subquery (DISTINCT o.n)                   subquery (FILTER o.n <> 0 (DISTINCT o.n))
 */
function filterDomain(node: Join, condition: Scalar): Join {
  const { right } = node;
  const { inputs } = condition;
  // Only `detachDomain` renames columns that the other input has too.
  const hasDomain = right.type === "rename" && inputs.length > 0 && inputs.every((column) => right.renamed.has(column));
  return hasDomain ? { ...node, right: mapInputs(right, (input) => filter(input, condition)) } : node;
}
