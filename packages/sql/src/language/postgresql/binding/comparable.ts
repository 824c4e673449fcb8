/**
 * Checks that values can be grouped or sorted, and adds key columns where a value cannot be compared as it is stored.
 * For example, the `citext` values `Ann` and `ANN` are two *spellings* of one value. They are grouped by a *key* that
 * is equal for both, and the result shows one of the spellings.
 */

import type { SyntaxNode } from "../../../common/parser/tree.ts";
import type { ValueConversion } from "../../../common/values/casts.ts";
import {
  collatedPartOf,
  collationOf,
  isCollatable,
  jsonbCollationOf,
} from "../../../common/values/collations/collated-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import { versionOf } from "../../settings/statement-version.ts";
import { type ComparisonUse, comparisonKeyOf, isCaseless } from "../expressions/comparison-keys.ts";
import { comparedType } from "../expressions/conversions.ts";
import { refusingAt } from "../expressions/evaluation.ts";
import { isCitext } from "../expressions/types.ts";
import { aggregate, firstRows, withColumn } from "../relations/build.ts";
import type { Relation } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  computedScalar,
  convertScalar,
  labelOf,
  type Scalar,
  tupleType,
  withoutRow,
} from "../relations/scalar.ts";
import { dropsScalesOfGroups, forgetLostScales, greatestScales } from "./kept-scales.ts";
import type { BindContext } from "./scope.ts";

/** Throws StatementError if the type cannot be compared. */
export function keyFunctionOf(node: SyntaxNode, type: SqlType, use: ComparisonUse): ValueConversion | undefined {
  return refusingAt(node, () => comparisonKeyOf(type, use));
}

/** For the columns of GROUP BY, DISTINCT, PARTITION BY and set operations. */
export function requireComparable(node: SyntaxNode, values: readonly { readonly type: SqlType }[]): void {
  for (const { type } of values) keyFunctionOf(node, type, "grouping");
}

/** Whether equal values can be spelled in several ways, such as `1 day` and `24 hours`, or `1` and `1.0` in `jsonb`. */
export function hasSpellings(type: SqlType, { plan }: Pick<BindContext, "plan">): boolean {
  return (
    isCaseless(type) || (versionOf(plan).groupsEqualValues && (type.variant === "interval" || type.variant === "jsonb"))
  );
}

/** A value with several spellings is grouped by its key. Other columns are their own keys. */
export function withGroupingKeys(
  node: SyntaxNode,
  input: Relation,
  columns: readonly Column[],
  context: Pick<BindContext, "plan">,
  exact: readonly Column[] = [],
): [Relation, Column[]] {
  let relation = input;
  const keys = columns.map((column) => {
    if (exact.includes(column) || !hasSpellings(column.type, context)) return column;
    const [next, key] = withColumn(relation, keyScalar(node, columnScalar(column), "distinctness"));
    relation = next;
    return key;
  });
  return [relation, keys];
}

/** Keeps one row of each set of equal rows. Of the spellings of a `citext`, the first by code points remains. */
export function distinctRows(
  node: SyntaxNode,
  input: Relation,
  columns: readonly Column[],
  context: Pick<BindContext, "scales" | "plan" | "kind">,
  outerKeys: readonly Column[] = [],
): Relation {
  const [relation, keys] = withGroupingKeys(node, input, columns, context);
  const order = columns
    .filter((column) => !keys.includes(column))
    .map((column) => ({ column, isDescending: false, areNullsFirst: false }));
  const all = [...outerKeys, ...keys];
  if (order.length > 0) return firstRows(relation, all, order, 1)[0];
  const groups = aggregate(
    relation,
    all,
    dropsScalesOfGroups(relation, context) ? [] : greatestScales(keys, context.scales),
  );
  forgetLostScales(groups, context.scales);
  return groups;
}

/** Returns the value itself if it is its own key. */
export function keyScalar(node: SyntaxNode, value: Scalar, use: ComparisonUse): Scalar {
  const keyOf = keyFunctionOf(node, value.type, use);
  if (keyOf === undefined) return value;
  const key = computedScalar(value.text, tupleType, [value], ([own = null]) => keyOf(own));
  const { column, strictIn } = value;
  const part = collatedPartOf(value.type);
  const collation = collationOf(part) ?? (use === "order" ? jsonbCollationOf(part) : undefined);
  if (collation?.version === undefined) return { ...key, strictIn };
  // A view stores these keys, so its fingerprint has their version.
  const text = `${value.text} COLLATE ${collation.version}`;
  const isOfText = isCollatable(value.type) && !isCitext(value.type) && (use === "order" || collation.isLoose);
  return {
    ...key,
    text,
    label: labelOf(value),
    strictIn,
    keyOf: column && isOfText ? { column, collation } : undefined,
  };
}

/** The key of an item of ORDER BY. MySQL stores an invalid value of an ENUM as an empty text, and sorts that first. */
export function sortingScalar(node: SyntaxNode, value: Scalar): Scalar {
  const { name, labels } = value.column ?? {};
  if (name === undefined || labels === undefined) return keyScalar(node, value, "order");
  const type: SqlType = { kind: "VARCHAR", variant: "enum", isExact: true, name, labels: ["", ...labels] };
  // A view stores the positions, so its fingerprint has the labels.
  const text = `${value.text} ENUM ${JSON.stringify(labels)}`;
  return { ...keyScalar(node, { ...value, type }, "order"), text, label: labelOf(value) };
}

/** The keys of both sides of a comparison. */
export function comparedScalars(
  node: SyntaxNode,
  sides: readonly [Scalar, Scalar],
  use: ComparisonUse,
): [Scalar, Scalar] {
  const type = refusingAt(node, () => comparedType(sides.map(withoutRow)));
  return sides.map((side) => keyScalar(node, convertScalar(node, side, type), use)) as [Scalar, Scalar];
}

/** Makes a value without a sort key fail here, where that costs only its row, and not later in an aggregate. */
export function sortableScalar(node: SyntaxNode, value: Scalar): Scalar {
  const key = keyScalar(node, value, "order");
  return key === value || key.keyOf
    ? value
    : computedScalar(value.text, value.type, [value, key], ([own = null]) => own);
}
