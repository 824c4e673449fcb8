/**
 * Carries the *scales* of `numeric` columns without a precision through a query. The scale is the number of decimals:
 * 1.5 and 1.50 are equal, but must be printed as they were written. So a value is kept without trailing zeros, and its
 * scale is a hidden integer column beside it. No condition, key or order reads that column, so the query keeps its
 * indexes and joins. A value that has lost its scale column is printed without trailing zeros.
 */

import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { argumentsOf } from "../../../common/parser/visit.ts";
import { exactType } from "../../../common/values/postgresql-types.ts";
import { intType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { withTrailingZeros } from "../../../common/values/trailing-zeros.ts";
import { decimalOf, pairCall, scaleCall } from "../expressions/scales.ts";
import { extremeAccumulator } from "../functions/aggregates.ts";
import { operatorCall } from "../parser/nodes.ts";
import type { AggregateCall, Relation } from "../relations/relation.ts";
import { type Column, columnScalar, computedScalar, type Scalar } from "../relations/scalar.ts";
import type { BindContext } from "./scope.ts";

type KeptScales = BindContext["scales"];

export const newScaleColumn = ({ name }: Pick<Column, "name">): Column => ({ name: `scale(${name})`, type: intType });

/** Returns a value's scale. Without a kept scale, that is the type's scale, or the least that the value needs. */
export function scaleScalar(value: Scalar, scales: KeptScales): Scalar {
  const kept = value.column && scales.get(value.column);
  if (kept !== undefined) return columnScalar(kept);
  const { name } = newScaleColumn({ name: value.text });
  return computedScalar(name, intType, [value], ([own = null]) => decimalOf(own, value.type)?.scale ?? null);
}

/** Returns the column's value with its trailing zeros; undefined unless the column has a kept scale. */
export function printedResult(column: Column, scales: KeptScales): Scalar | undefined {
  const scale = scales.get(column);
  if (scale === undefined) return undefined;
  const type = exactType(column.type);
  return computedScalar(column.name, type, [column, scale].map(columnScalar), ([value = null, places]) =>
    withTrailingZeros(value, type, places),
  );
}

/** For DISTINCT and set operations. Of equal values, the one with the most zeros remains. */
export function greatestScales(columns: readonly Column[], scales: KeptScales): AggregateCall[] {
  return [...new Set(columns)].flatMap((key) => {
    const scale = scales.get(key);
    if (scale === undefined) return [];
    const column = newScaleColumn(key);
    scales.set(key, column);
    return { column, value: columnScalar(scale), accumulator: extremeAccumulator("MAX", intType, false) };
  });
}

/**
 * Whether groups without aggregates lose the scales of their keys. A later row with more zeros would change the group
 * of a stream, which then could not be the input of a window.
 */
export const dropsScalesOfGroups = ({ isAppendOnly }: Relation, { kind }: Pick<BindContext, "kind">): boolean =>
  isAppendOnly && kind !== "pull";

/** Forgets the scales of the values that an aggregate has passed on without their scale columns. */
export function forgetLostScales({ columns }: Relation, scales: KeptScales): void {
  for (const [column, scale] of scales) if (columns.includes(column) && !columns.includes(scale)) scales.delete(column);
}

/** The scale of a value in GROUP BY. */
export const groupScaleCall = (value: Expression): FunctionCall => operatorCall("MAX", [scaleCall(value)], value.at);

/** What is bound in place of an aggregate or window function. */
interface ScaledCall {
  readonly calls: readonly FunctionCall[];
  /** Adds the columns of the result and its scale, once the calls are bound. */
  readonly finish?: () => void;
}

/** The members of `ExpressionBinder` that this file uses. */
interface CallBinder {
  readonly context: BindContext;
  bind(expression: Expression): Scalar;
  scaleOf(expression: Expression): Scalar | undefined;
  column(expression: Expression): Column;
  add(scalar: Scalar): Column;
  remember(expression: Expression, column: Column): void;
}

/** The functions that return the argument of one row. */
const selections = /^(?:MIN|MAX|ANY_VALUE|LAG|LEAD|(?:FIRST|LAST|NTH)_VALUE)$/;

export function withScales(call: FunctionCall, binder: CallBinder): ScaledCall {
  const { name } = call.name;
  const { scales } = binder.context;
  const [value, ...others] = argumentsOf(call);
  const isSelection = selections.test(name) && others.length < 2;
  const isList = /^JSONB?_AGG$/.test(name) && !call.isDistinct;
  const isSum = name === "SUM" || name === "AVG";
  if (scales.size === 0 || value === undefined || !(isSelection || isList || isSum) || !binder.scaleOf(value))
    return { calls: [call] };
  const { type } = binder.bind(value);
  const sibling = (own: string, argument: Expression): FunctionCall => ({
    ...call,
    name: { name: own, at: call.name.at },
    arguments: [argument, ...others],
  });
  if (isList) {
    const list = sibling(name, operatorCall("TO_JSON", [value], value.at));
    return { calls: [list], finish: () => binder.remember(call, binder.column(list)) };
  }
  if (isSelection) {
    const pair = sibling(name, pairCall(value));
    const finish = (): void => {
      const [column, scale] = [type, intType].map((own, at) => {
        const given = binder.bind(pair);
        return binder.add(computedScalar(given.text, own, [given], ([both]) => (both as Row | null)?.[at] ?? null));
      }) as [Column, Column];
      binder.remember(call, column);
      scales.set(column, scale);
    };
    return { calls: [pair], finish };
  }
  const [greatest, left, right] = [sibling("MAX", scaleCall(value)), sibling("SUM", value), sibling("COUNT", value)];
  const scale = name === "SUM" ? greatest : scaleCall({ type: "infix", operator: "/", left, right, at: call.at });
  return {
    calls: name === "SUM" ? [call, greatest] : [call, left, right],
    finish: () => void scales.set(binder.column(call), binder.add(binder.bind(scale))),
  };
}
