/**
 * A text search can get its pattern from a subquery or a function that reads no column of the searched table. That
 * subquery then becomes an input of an inner join, so it can be read first, and give its values to a search index. This
 * rule is for one-off SELECTs.
 *
 *     FILTER p.body LIKE s.pattern               JOIN ON p.body LIKE s.pattern
 *       LEFT JOIN ON TRUE                          READ posts p
 *         READ posts p                  ─▶         LEFT JOIN ON TRUE
 *         TOP 1 (READ saved s)                       one row
 *                                                    TOP 1 (READ saved s)
 */
import { singleRow } from "../relations/build.ts";
import { withFacts } from "../relations/facts.ts";
import type { Filter, Relation } from "../relations/relation.ts";
import { overlap } from "../relations/scalar.ts";
import { join } from "./place-join-condition.ts";
import { filter } from "./push-down-filter.ts";

/** Returns undefined for any other filter. */
export function joinSearchedValues({ input, conditions }: Filter): Relation | undefined {
  const searches = conditions.filter(({ search }) => search !== undefined);
  const [table, values] = (searches.length > 0 && factorsOf(input)) || [];
  if (table === undefined || values === undefined) return undefined;
  const isLinked = searches.some(({ inputs }) => overlap(inputs, table.columns) && overlap(inputs, values.columns));
  return isLinked ? conditions.reduce(filter, join("inner", table, values, [])) : undefined;
}

/** Splits the node into two relations whose cross product it is, if it has that form. */
function factorsOf(node: Relation): readonly [Relation, Relation] | undefined {
  if (node.type === "expand" && node.tuples.inputs.length === 0)
    return [node.input, withFacts({ ...node, input: singleRow() })];
  if (node.type === "join" && node.kind === "left" && node.comparisons.length === 0 && node.conditions.length === 0)
    return [node.left, join("left", singleRow(), node.right, [])];
  return undefined;
}
