/**
 * The plan of a scalar subquery in statements up to version 3, which lack `unnestsSubqueries`. The stores of existing
 * views have the rows of exactly this plan, so the plan must not change.
 */

import type { SubqueryExpression } from "../../../common/parser/query-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { booleanType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { sortKey } from "../../../storage/stores/sort-keys.ts";
import { tryEvaluate } from "../expressions/evaluation.ts";
import { emptyResult } from "../functions/accumulator.ts";
import { onlyValue } from "../functions/lists.ts";
import { aggregate, extend } from "../relations/build.ts";
import type { Relation } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  computedScalar,
  constantScalar,
  isSubset,
  type Scalar,
  tupleScalar,
} from "../relations/scalar.ts";
import { join } from "../rules/place-join-condition.ts";
import { type BindContext, type BoundQuery, correlationKeys } from "./scope.ts";

/** The members of an `ExpressionBinder` that this plan uses. */
interface OuterQuery {
  relation: Relation;
  readonly context: BindContext;
  add(scalar: Scalar): Column;
}

/** Joins the subquery by the keys of its correlation, and returns the column with its value. */
export function scalarValue(node: SubqueryExpression, inner: BoundQuery, binder: OuterQuery): Column {
  const { relation, correlation } = inner;
  const given = inner.fields[0]?.column as Column;
  const keys = correlationKeys(correlation, node);
  const joinWith = (right: Relation): void => {
    binder.relation = join("left", binder.relation, right, correlation.conditions);
  };
  if (!relation.keys.some((key) => isSubset(key, keys))) {
    const column: Column = { name: binder.context.textOf(node), type: given.type };
    const accumulator = { kind: "list", keyOf: sortKey, result: onlyValue } as const;
    joinWith(aggregate(relation, keys, [{ column, value: tupleScalar([columnScalar(given)]), accumulator }]));
    return column;
  }
  const ofEmpty = correlation.hasEmptyGroup
    ? (emptyGroupRow(relation, node)[relation.columns.indexOf(given)] ?? null)
    : null;
  const [marked, mark] = extend(relation, constantScalar(booleanType, true));
  joinWith(marked);
  if (ofEmpty === null) return given;
  const parts = [given, mark].map(columnScalar);
  return binder.add(
    computedScalar(given.name, given.type, parts, ([value = null, exists]) => (exists ? value : ofEmpty)),
  );
}

/** The row of an aggregate query over no rows, in which COUNT is 0. */
function emptyGroupRow(relation: Relation, node: SubqueryExpression): Row {
  if (relation.type === "aggregate")
    return [...relation.groupBy.map(() => null), ...relation.calls.map(({ accumulator }) => emptyResult(accumulator))];
  if (relation.type !== "extend" || relation.definition.clock !== undefined)
    throw new StatementError(
      node,
      "A correlated aggregate without GROUP BY is not supported with HAVING, LIMIT, OVER, the clock or a further subquery.",
      "feature_not_supported",
    );
  const row = emptyGroupRow(relation.input, node);
  const { evaluate } = relation.definition.compile((column) => relation.columns.indexOf(column));
  // An error, such as a division by the count, is NULL as in any other row.
  return [...row, tryEvaluate(evaluate, row) ?? null];
}
