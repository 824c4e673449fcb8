/**
 * Plans the subqueries whose rows are aggregated to one row before they are joined to the outer row: `ARRAY(SELECT …)`
 * and `> ANY (SELECT …)`. For example, `x > ANY (SELECT y …)` becomes `x > min(y)`. A further aggregate tells whether
 * any `y` is NULL, which turns a false result into NULL.
 */

import type { SubqueryExpression } from "../../../common/parser/query-tree.ts";
import { booleanType } from "../../../common/values/sql-type.ts";
import { ascending, descending, orderedKey } from "../../../storage/stores/sort-keys.ts";
import { integerSumFold } from "../functions/folds.ts";
import { operatorCall } from "../parser/nodes.ts";
import { aggregate } from "../relations/build.ts";
import type { AggregateCall } from "../relations/relation.ts";
import { type Column, columnScalar, comparisonScalar, computedScalar, type Scalar } from "../relations/scalar.ts";
import { unnestLateralJoin } from "../rules/unnest-lateral-join.ts";
import { bindAggregateCall } from "./aggregate-calls.ts";
import { comparedScalars } from "./comparable.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import type { BoundQuery, Field } from "./scope.ts";

/** Unlike array_agg, ARRAY(…) gives an empty array if there are no rows. */
export function arrayOfRows({ at }: SubqueryExpression, inner: BoundQuery, binder: ExpressionBinder): Column {
  const { name } = inner.fields[0] as Field;
  const rows = binder.forTable(inner);
  const call = bindAggregateCall(
    operatorCall("ARRAY_AGG", [{ type: "column", name: { name, at }, at }], at),
    rows,
    false,
  );
  binder.relation = unnestLateralJoin("left", binder.relation, aggregate(rows.relation, [], [call]));
  const list = columnScalar(call.column);
  return binder.add(computedScalar(list.text, list.type, [list], ([items]) => items ?? []));
}

/** Only the least or the greatest inner value decides, so no pairs of rows are compared. */
export function holdsForAny(
  node: SubqueryExpression,
  value: Scalar,
  inner: BoundQuery,
  binder: ExpressionBinder,
): Column {
  const [left, right] = comparedScalars(node, [value, columnScalar(inner.fields[0]?.column as Column)], "order");
  const extremes = (node.anyOf ?? []).map((operator) => {
    const [name, order] = operator.startsWith(">") ? ["min", ascending] : ["max", descending];
    const column: Column = { name: `${name}(${right.text})`, type: right.type };
    const call: AggregateCall = {
      column,
      value: right,
      accumulator: { kind: "first", keyOf: (each) => orderedKey(each, order) },
    };
    return { call, test: comparisonScalar({ operator, left, right: columnScalar(column) }) };
  });
  const nulls = anyNullCall(right);
  const summary = aggregate(inner.relation, [], [nulls, ...extremes.map(({ call }) => call)]);
  binder.relation = unnestLateralJoin("left", binder.relation, summary);
  const parts = [columnScalar(nulls.column), ...extremes.map(({ test }) => test)];
  return binder.add(
    computedScalar(binder.context.textOf(node), booleanType, parts, ([hasNull, ...results]) => {
      if (hasNull === null) return false;
      return results.includes(true) || (hasNull || results.includes(null) ? null : false);
    }),
  );
}

/** Whether the value is NULL in any row. The result is NULL without rows. */
export function anyNullCall(of: Scalar): AggregateCall {
  const value = computedScalar(`${of.text} IS NULL`, booleanType, [of], ([each]) => each === null);
  const column: Column = { name: `bool_or(${value.text})`, type: booleanType };
  return { column, value, accumulator: integerSumFold((sum) => sum > 0n) };
}
