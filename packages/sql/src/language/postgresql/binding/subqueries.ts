/**
 * Binds a subquery in an expression: the subquery is joined to the outer plan, and its value becomes a column.
 *
 *     EXISTS, IN        a *mark* join, which returns each outer row once, with whether it has a match
 *     a scalar value    a left join, which collects the rows in a list if there can be several
 *     ARRAY, > ANY      a left join with an aggregate of the subquery's rows
 *
 * The subquery's `correlation` has its conditions on the outer row, which become the conditions of the join.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { SubqueryExpression } from "../../../common/parser/query-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { booleanType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { ascending, descending, orderedKey, sortKey } from "../../../storage/stores/sort-keys.ts";
import { versionOf } from "../../settings/statement-version.ts";
import type { CountedValues } from "../functions/accumulator.ts";
import { integerSumFold } from "../functions/folds.ts";
import { onlyValue } from "../functions/lists.ts";
import { isRow, operatorCall, rowItems } from "../parser/nodes.ts";
import { aggregate, extend, withColumns } from "../relations/build.ts";
import type { AggregateCall, Relation } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  comparisonAcross,
  comparisonScalar,
  computedScalar,
  constantScalar,
  isEquality,
  isSubset,
  type Scalar,
  tupleScalar,
  tupleType,
} from "../relations/scalar.ts";
import { outerColumnsOf, requireFewNodes } from "../relations/traverse.ts";
import { join } from "../rules/place-join-condition.ts";
import { decorrelate, unnestLateralJoin } from "../rules/unnest-lateral-join.ts";
import { bindAggregateCall } from "./aggregate-calls.ts";
import { comparedScalars } from "./comparable.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import type { BoundQuery, Field } from "./scope.ts";
import { scalarValue } from "./version-3-subqueries.ts";

/**
 * `unknown` is the result of IN if only NULL could match. A filter passes "false", as it is cheaper and also drops the
 * row.
 */
export function bindSubquery(node: SubqueryExpression, binder: ExpressionBinder, unknown: "null" | "false"): Column {
  const { context } = binder;
  const values = node.values.map((value) => binder.bind(value));
  const { limit, ...unlimited } = node.query;
  const query = node.kind === "exists" && limit !== 0 ? unlimited : node.query;
  const bound = context.bindQuery(query, binder.contextOfSubquery(query));
  const isUnnested = versionOf(context.plan).unnestsSubqueries;
  if (isUnnested) {
    requireFewNodes(binder.relation, node);
    for (const column of outerColumnsOf(requireFewNodes(bound.relation, node)))
      binder.requireOwn(columnScalar(column), node);
  }
  const inner =
    isUnnested && (node.kind === "exists" || node.kind === "in") ? withCorrelation(bound, binder.relation) : bound;
  const { relation, fields, correlation } = inner;
  for (const condition of correlation.conditions) binder.requireOwn(condition, node, relation.columns);
  const width = node.item?.width ?? Math.max(values.length, 1);
  if (node.kind !== "exists" && fields.length !== width)
    throw new StatementError(
      node,
      `This subquery must return ${width === 1 ? "one column" : `${width} columns`}, not ${fields.length}.`,
      "syntax_error",
    );
  if (node.kind === "scalar" && !isUnnested) return scalarValue(node, inner, binder);
  if (node.kind === "scalar") {
    const columns = lateralValues(node, inner, binder);
    // All items of a row come from one evaluation of its subquery.
    if (node.item !== undefined)
      for (const [index, column] of columns.entries()) binder.remember({ ...node, item: { index, width } }, column);
    return columns[node.item?.index ?? 0] as Column;
  }
  if (node.kind === "array") return arrayOfRows(node, inner, binder);
  if (node.kind === "any") return holdsForAny(node, values[0] as Scalar, inner, binder);
  if (correlation.hasEmptyGroup)
    throw new StatementError(
      node,
      "EXISTS and IN over a correlated aggregate without GROUP BY are not supported. Compare its value instead.",
      "feature_not_supported",
    );
  if (node.kind === "exists") return hasMatch(binder, relation, correlation.conditions);
  const pairs = values.map((value, index) =>
    comparedScalars(node, [value, columnScalar(fields[index]?.column as Column)], "equality"),
  );
  const { input, columns } = withColumns(
    relation,
    pairs.map((pair) => pair[1]),
  );
  const equalities = pairs.map(([left], index) =>
    comparisonScalar({ operator: "=", left, right: columnScalar(columns[index] as Column) }),
  );
  const isIn = hasMatch(binder, input, [...correlation.conditions, ...equalities]);
  if (unknown === "false") return isIn;
  const parts = [columnScalar(isIn), mayMatch(binder, { ...inner, relation: input }, equalities)];
  return binder.add(
    computedScalar(context.textOf(node), booleanType, parts, ([is, may]) => (is || (may ? null : false)) ?? null),
  );
}

/** `a = ANY(ARRAY(SELECT …))` is `a IN (SELECT …)`, which an index serves. Any other condition stays. */
export function asInSubquery(node: Expression): Expression {
  if (node.type !== "call" || node.name.name !== "ANY" || node.arguments === "*") return node;
  const [value, array, operator] = node.arguments;
  const isIn = value !== undefined && !isRow(value) && operator?.type === "text" && operator.value === "=";
  return isIn && array?.type === "subquery" && array.kind === "array"
    ? { ...array, kind: "in", values: [value], at: node.at }
    : node;
}

/** `(a, b) < (SELECT x, y)` implies `a <= x`, which a join passes to an index. Returns it before the condition. */
export function withLeadingComparison(node: Expression): Expression[] {
  if (node.type !== "infix" || !/^[<>]=?$/.test(node.operator) || !isRow(node.left)) return [node];
  const [[left], [right]] = [rowItems(node.left), rowItems(node.right)];
  if (!left || !right || [left.type, right.type].sort().join() !== "column,subquery") return [node];
  return [{ ...node, operator: node.operator.startsWith("<") ? "<=" : ">=", left, right }, node];
}

function withCorrelation(bound: BoundQuery, outer: Relation): BoundQuery {
  const { relation, conditions } = decorrelate(bound.relation, outer);
  const keys = conditions.flatMap((condition) => {
    const across = comparisonAcross(condition, relation.columns);
    return across !== undefined && isEquality(across) ? (across.left.column ?? []) : [];
  });
  return { ...bound, relation, correlation: { conditions, keys } };
}

function hasMatch(binder: ExpressionBinder, inner: Relation, conditions: readonly Scalar[]): Column {
  const mark: Column = { name: "EXISTS", type: booleanType };
  const used = inner.columns.filter((column) => conditions.some(({ inputs }) => inputs.includes(column)));
  // Equal inner rows are grouped before the join, because only the first to arrive and the last to leave matter.
  const [input, constant] = extend(inner, constantScalar(booleanType, true));
  // Rows with an event time are not grouped. The join can forget them as time passes, but their groups would stay.
  const isTimed = used.some((column) => inner.times.get(column)?.isWindow === false);
  const distinct =
    isTimed || inner.keys.some((key) => isSubset(key, used))
      ? inner
      : aggregate(input, used.length > 0 ? used : [constant]);
  binder.relation = join("mark", binder.relation, distinct, conditions, mark);
  return mark;
}

/** True if an inner row would match with other values in place of NULL. */
function mayMatch(
  binder: ExpressionBinder,
  { relation, correlation: { conditions, keys } }: BoundQuery,
  equalities: readonly Scalar[],
): Scalar {
  const single = equalities.length === 1 && conditions.length === keys.length ? equalities[0]?.comparison : undefined;
  if (single === undefined) {
    const isNotFalse = computedScalar("IS NOT FALSE", booleanType, equalities, (results) => !results.includes(false));
    return columnScalar(hasMatch(binder, relation, [...conditions, isNotFalse]));
  }
  const nulls = anyNullCall(single.right);
  const { column } = nulls;
  const summary = aggregate(relation, keys, [nulls]);
  binder.relation = join("left", binder.relation, summary, conditions);
  const parts = [single.left, columnScalar(column)];
  return computedScalar(
    column.name,
    booleanType,
    parts,
    ([own, hasNull]) => hasNull === true || (hasNull === false && own === null),
  );
}

/** Joins a scalar subquery. A second row is an error only for the outer rows that it belongs to. */
function lateralValues(node: SubqueryExpression, { relation, fields }: BoundQuery, binder: ExpressionBinder): Column[] {
  const outer = binder.relation;
  const given = fields.map(({ column }) => column);
  binder.relation = unnestLateralJoin("left", outer, relation);
  if (binder.relation.keys.some((key) => isSubset(key, outer.columns))) return given;
  const column: Column = { name: binder.context.textOf(node), type: tupleType };
  const firstTwo = ([first, second]: CountedValues): Row => [first, second].filter((each) => each !== undefined);
  const accumulator = { kind: "list", keyOf: sortKey, result: firstTwo } as const;
  const { scales } = binder.context;
  const parts = [...given, ...given.flatMap((each) => scales.get(each) ?? [])];
  const rows = aggregate(relation, [], [{ column, value: tupleScalar(parts.map(columnScalar)), accumulator }]);
  binder.relation = unnestLateralJoin("left", outer, rows);
  const columnOf = (part: Column): Column => {
    const at = parts.indexOf(part);
    return binder.add(
      computedScalar(column.name, part.type, [columnScalar(column)], ([values]) =>
        onlyValue((values ?? []) as CountedValues, at),
      ),
    );
  };
  return given.map((part) => {
    const [value, scale] = [columnOf(part), scales.get(part)];
    if (scale !== undefined) scales.set(value, columnOf(scale));
    return value;
  });
}

/** Unlike array_agg, ARRAY(…) gives an empty array if there are no rows. */
function arrayOfRows({ at }: SubqueryExpression, inner: BoundQuery, binder: ExpressionBinder): Column {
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

/**
 * Only the least or the greatest inner value decides, so no pairs of rows are compared. For example,
 * `x > ANY (SELECT y …)` becomes `x > min(y)`. A further aggregate tells whether any `y` is NULL, which turns a false
 * result into NULL.
 */
function holdsForAny(node: SubqueryExpression, value: Scalar, inner: BoundQuery, binder: ExpressionBinder): Column {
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
function anyNullCall(of: Scalar): AggregateCall {
  const value = computedScalar(`${of.text} IS NULL`, booleanType, [of], ([each]) => each === null);
  const column: Column = { name: `bool_or(${value.text})`, type: booleanType };
  return { column, value, accumulator: integerSumFold((sum) => sum > 0n) };
}
