/**
 * Decorrelates a subquery: the conditions that refer to the outer query move to the subquery's top, and become the
 * conditions of its join with the outer rows. An equality can move above an aggregate or a window function if that node
 * is also partitioned by the compared column.
 *
 *     TOP 3 ORDER BY p.day                  … ON p.author = u.id
 *       FILTER p.author = u.id      ─▶        TOP 3 PARTITION BY p.author ORDER BY p.day
 *         READ posts p                          READ posts p
 */
import { withColumn } from "../relations/build.ts";
import type { Decorrelated } from "../relations/domain.ts";
import { withFacts } from "../relations/facts.ts";
import type { Aggregate, Join, Ordered, Relation } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  comparisonAcross,
  comparisonScalar,
  distinctColumns,
  isEquality,
  overlap,
  readsClock,
  type Scalar,
} from "../relations/scalar.ts";
import { columnsReadBy, dependsOn } from "../relations/traverse.ts";
import { filter } from "./push-down-filter.ts";
import { removeSingleRowRanking } from "./remove-single-row-ranking.ts";

/** Returns undefined if the subquery needs the outer values themselves. */
export function pullUpCorrelation(node: Relation, outer: Relation): Decorrelated | undefined {
  if (!dependsOn(node, outer)) return { relation: node, conditions: [] };
  // Only an inner join can have a condition that reads the clock and columns of both sides.
  if ("conditions" in node && node.conditions.some((each) => readsClock(each) && overlap(each.inputs, outer.columns)))
    return undefined;
  if (node.type === "join") return throughJoin(node, outer);
  if (node.type === "scan" || node.type === "union" || node.type === "rename") return undefined;
  const below = pullUpCorrelation(node.input, outer);
  if (below === undefined) return undefined;
  if (node.type === "filter") return withConditions(below, node.conditions, outer);
  if (overlap(columnsReadBy(node), outer.columns)) return undefined;
  if (node.type === "aggregate" || node.type === "ordered") return throughGroups(node, below);
  return { ...below, relation: withFacts({ ...node, input: below.relation }) };
}

function withConditions(below: Decorrelated, conditions: readonly Scalar[], outer: Relation): Decorrelated {
  const correlated = conditions.filter(({ inputs }) => overlap(inputs, outer.columns));
  return {
    relation: conditions.filter((each) => !correlated.includes(each)).reduce(filter, below.relation),
    conditions: [...below.conditions, ...correlated],
  };
}

function throughJoin(node: Join, outer: Relation): Decorrelated | undefined {
  const side = dependsOn(node.right, outer) ? "right" : "left";
  if (node.kind === "full" || (side === "right" && (node.kind !== "inner" || dependsOn(node.left, outer))))
    return undefined;
  const correlated = node.conditions.filter(({ inputs }) => overlap(inputs, outer.columns));
  const below = pullUpCorrelation(node[side], outer);
  if (below === undefined || (node.kind !== "inner" && correlated.length > 0)) return undefined;
  const conditions = node.conditions.filter((each) => !correlated.includes(each));
  return {
    relation: withFacts({ ...node, [side]: below.relation, conditions }),
    conditions: [...below.conditions, ...correlated],
  };
}

function throughGroups(node: Aggregate | Ordered, below: Decorrelated): Decorrelated | undefined {
  // Without GROUP BY there is a row also for an outer value that matches nothing.
  if (node.type === "aggregate" && node.groupBy.length === 0) return undefined;
  let input = below.relation;
  const keys: Column[] = [];
  const conditions = below.conditions.filter(({ inputs }) => !overlap(inputs, input.columns));
  for (const condition of below.conditions.filter((each) => !conditions.includes(each))) {
    const across = comparisonAcross(condition, input.columns);
    if (across === undefined || !isEquality(across)) return undefined;
    const [extended, key] = withColumn(input, across.left);
    input = extended;
    keys.push(key);
    conditions.push(comparisonScalar({ ...across, left: columnScalar(key) }));
  }
  const relation =
    node.type === "aggregate"
      ? withFacts({ ...node, input, groupBy: distinctColumns(keys, node.groupBy) })
      : removeSingleRowRanking({ ...node, input, partitionBy: distinctColumns(keys, node.partitionBy) });
  return { relation, conditions };
}
