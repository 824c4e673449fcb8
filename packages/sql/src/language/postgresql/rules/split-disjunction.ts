/**
 * Avoids a cross product for a join on an OR in which each branch has an equality. Each row is copied once for each
 * branch, with that branch's key, and the copies are joined by their keys. A pair of rows that matches in several
 * branches counts only for the first. A left join does this for the distinct values that its left rows compare (their
 * *domain*), and is then joined with the matches.
 *
 *     JOIN ON a.x = b.x OR a.y = b.y          JOIN ON a.keys = b.keys AND no earlier key matches
 *       a                              ─▶       EXPAND keys = (x, NULL), (NULL, y) (a)
 *       b                                       EXPAND keys = (x, NULL), (NULL, y) (b)
 */

import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { booleanType } from "../../../common/values/sql-type.ts";
import type { Selection } from "../relations/build.ts";
import { isCrossProduct } from "../relations/cross-products.ts";
import { detachDomain, domainOf } from "../relations/domain.ts";
import { withFacts } from "../relations/facts.ts";
import type { Relation } from "../relations/relation.ts";
import {
  type Column,
  type Comparison,
  columnComparison,
  columnScalar,
  comparisonAcross,
  comparisonScalar,
  computedScalar,
  type Scalar,
  tupleType,
} from "../relations/scalar.ts";
import { columnsReadBy, mapInputs, requireFewNodes } from "../relations/traverse.ts";
import { join } from "./place-join-condition.ts";

/** The most branches of such an OR. A row is stored once for each branch. */
export const branchesMax = 8;

export function splitDisjunctions(plan: Relation, query: SyntaxNode): Relation {
  const node = mapInputs(plan, (input) => splitDisjunctions(input, query));
  if (node.type !== "join" || node.kind === "full" || !isCrossProduct(node)) return node;
  const { kind, left, right, conditions, mark } = node;
  const equalities = conditions
    .map(({ branches }) => branches?.map((branch) => equalityOf(branch, left)))
    .find((each): each is Comparison<Scalar>[] => each?.includes(undefined) === false);
  if (equalities === undefined) return node;
  if (kind === "inner") return joinByAny(left, right, equalities, conditions);
  const domain = domainOf(left, columnsReadBy(node));
  const matches = detachDomain(joinByAny(domain, right, equalities, conditions), domain);
  return requireFewNodes(join(kind, left, matches.relation, matches.conditions, mark), query);
}

/** Returns the branch's equality between the join's sides, turned so that its left operand reads `left`. */
export function equalityOf(branch: readonly Scalar[], left: Relation): Comparison<Scalar> | undefined {
  return branch
    .map((condition) => comparisonAcross(condition, left.columns))
    .find((across) => across?.operator === "=" && across.right.inputs.length > 0);
}

function joinByAny(
  first: Relation,
  second: Relation,
  equalities: readonly Comparison<Scalar>[],
  conditions: readonly Scalar[],
): Relation {
  const one = withEachKey(first, equalities, "left");
  const other = withEachKey(second, equalities, "right");
  const sameKey = one.columns.map((left, index) =>
    columnComparison({ operator: "IS NOT DISTINCT FROM", left, right: other.columns[index] as Column }),
  );
  const isFirstMatch = computedScalar(
    "no earlier key matches",
    booleanType,
    [...equalities.map(comparisonScalar), ...one.columns.map(columnScalar)],
    (values) => values[equalities.length + values.indexOf(true)] !== null,
  );
  return join("inner", one.input, other.input, [...sameKey, isFirstMatch, ...conditions]);
}

/** The keys are one side's operands of the equalities. Each copy of a row has one key, and NULL for the others. */
function withEachKey(input: Relation, equalities: readonly Comparison<Scalar>[], side: "left" | "right"): Selection {
  const keys = equalities.map((equality) => equality[side]);
  const columns = keys.map(({ text, type }): Column => ({ name: text, type }));
  const tuples = computedScalar(`EACH KEY OF ${keys.map(({ text }) => text).join(", ")}`, tupleType, keys, (values) =>
    values.flatMap((value, own) => (value === null ? [] : [values.map((_, index) => (index === own ? value : null))])),
  );
  return {
    input: withFacts({ type: "expand", input, tuples, added: columns, addedKey: columns, eachOf: keys }),
    columns,
  };
}
