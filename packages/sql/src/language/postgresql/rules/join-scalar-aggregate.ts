/**
 * A correlated aggregate without GROUP BY has one row for each outer row, also if nothing matches. So it is a left
 * join with groups, and a missing group has the results of no rows.
 *
 *     JOIN LATERAL                           EXTEND n = 0 if there is no group
 *       READ users u                           LEFT JOIN ON p.author = u.id
 *       AGGREGATE n = count(*)        ─▶         READ users u
 *         FILTER p.author = u.id                 AGGREGATE count(*) BY p.author
 */
import { booleanType } from "../../../common/values/sql-type.ts";
import { emptyResult } from "../functions/accumulator.ts";
import { extend } from "../relations/build.ts";
import { withFacts } from "../relations/facts.ts";
import type { Aggregate, Relation } from "../relations/relation.ts";
import { type Column, columnScalar, computedScalar, constantScalar } from "../relations/scalar.ts";
import { join } from "./place-join-condition.ts";
import { decorrelate } from "./unnest-lateral-join.ts";

export function joinScalarAggregate(outer: Relation, node: Aggregate): Relation {
  const [input, exists] = extend(node.input, constantScalar(booleanType, true));
  const calls = node.calls.map((call) =>
    emptyResult(call.accumulator) === null ? call : { ...call, column: { ...call.column } },
  );
  const groups = decorrelate(withFacts({ ...node, input, groupBy: [exists], dependent: [exists], calls }), outer);
  let joined = join("left", outer, groups.relation, groups.conditions);
  for (const [index, { column, accumulator, nulls }] of node.calls.entries()) {
    const empty = emptyResult(accumulator);
    if (empty === null) continue;
    const parts = [exists, calls[index]?.column as Column].map(columnScalar);
    const definition = computedScalar(column.name, column.type, parts, ([has, value = null]) => (has ? value : empty));
    joined = withFacts({
      type: "extend",
      input: joined,
      column,
      definition: { ...definition, isNotNull: () => nulls === "never" },
    });
  }
  return joined;
}
