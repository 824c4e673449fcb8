/**
 * If a join's key has only some constant values on one side, the other side needs only these. So a lookup of one user
 * with a list of posts does not build the lists of all users.
 *
 *     LEFT JOIN ON u.id = p.author            LEFT JOIN ON u.id = p.author
 *       FILTER u.id = 5 (users u)      ─▶       FILTER u.id = 5 (users u)
 *       AGGREGATE BY p.author                   AGGREGATE BY p.author
 *         READ posts p                            FILTER p.author IN (5) (READ posts p)
 */

import { booleanType, isSameType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { sortKey } from "../../../storage/stores/sort-keys.ts";
import { textOf } from "../expressions/texts.ts";
import { withFacts } from "../relations/facts.ts";
import { completeSides, type JoinSide, sidesOf } from "../relations/join-facts.ts";
import type { Relation } from "../relations/relation.ts";
import { type Column, columnScalar, computedScalar, isEquality, labelOf } from "../relations/scalar.ts";
import { inputsOf, mapInputs } from "../relations/traverse.ts";
import { filter } from "./push-down-filter.ts";

/** How many values the condition's text lists. The fingerprints of stored plans hash that text, so this must stay. */
const hashedValuesMax = 5;
const shownValuesMax = 5;

export function propagateRestrictions(node: Relation): Relation {
  if (node.type !== "join" || node.kind === "full") return mapInputs(node, propagateRestrictions);
  const left = propagateRestrictions(node.kind === "inner" ? restrictOther(sidesOf(node)[1]) : node.left);
  const right = propagateRestrictions(restrictOther(sidesOf({ ...node, left })[0]));
  return left === node.left && right === node.right ? node : withFacts({ ...node, left, right });
}

function restrictOther({ own, other, comparisons }: JoinSide): Relation {
  return comparisons.filter(isEquality).reduce((input, { left, right }) => {
    const values = valuesOf(own, left);
    return values === undefined || valuesOf(input, right) !== undefined ? input : restrict(input, right, left, values);
  }, other);
}

/** Returns the constants to which the column is restricted; undefined if it can have any value, or NULL. */
function valuesOf(node: Relation, column: Column): Row | undefined {
  if (node.type === "union" || !node.columns.includes(column)) return undefined;
  const own =
    node.type === "filter" ? node.conditions.find(({ restriction }) => restriction?.column === column) : undefined;
  const unpadded = inputsOf(node).slice(0, node.type === "join" ? completeSides[node.kind] : 1);
  return own?.restriction?.values ?? unpadded.map((input) => valuesOf(input, column)).find(Boolean);
}

function restrict(node: Relation, column: Column, origin: Column, values: Row): Relation {
  if (node.type === "rename")
    return mapInputs(node, (input) =>
      restrict(input, input.columns[node.columns.indexOf(column)] as Column, origin, values),
    );
  const keys = new Set(values.map(sortKey));
  const listOf = (countMax: number): string =>
    [
      ...values.slice(0, countMax).map((value) => textOf(value, origin.type)),
      ...(values.length > countMax ? ["…"] : []),
    ].join(", ");
  const text = `${column.name} IN (${listOf(hashedValuesMax)})`;
  return filter(node, {
    ...computedScalar(text, booleanType, [columnScalar(column)], ([value = null]) => keys.has(sortKey(value))),
    label: `${labelOf(column)} IN (${listOf(shownValuesMax)})`,
    // A lookup by key serializes the values, which a narrower type may not hold.
    restriction: isSameType(column.type, origin.type) ? { column, values } : undefined,
  });
}
