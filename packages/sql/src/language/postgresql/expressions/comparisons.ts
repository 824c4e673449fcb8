/**
 * Compiles PostgreSQL's comparisons of values and rows, IS DISTINCT FROM and IN. The result is NULL where a NULL leaves
 * it open. `unify` converts operands to one type. A `strict` expression is NULL if an operand is, a `lenient` one gets
 * the NULLs, and a `computed` one evaluates its operands itself.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import { collationOf } from "../../../common/values/collations/collated-types.ts";
import { compareValues, isSameValue } from "../../../common/values/comparing.ts";
import type { Interval } from "../../../common/values/intervals.ts";
import { compareTimes, orderOfFarTimes, type Time } from "../../../common/values/microseconds.ts";
import { booleanType, type SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { evaluatingOnce } from "../../expressions/cached-operand.ts";
import { plainTests } from "../../expressions/comparisons.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import { memoizeLast } from "../../functions/collections/memoize-last.ts";
import { comparisonKeyOf } from "./comparison-keys.ts";
import { cast, comparedType, isUntyped, sharedType, type Unified, unify } from "./conversions.ts";
import { computed, constantOf, lenient, strict } from "./evaluation.ts";
import { isCitext, isInterval, typeName } from "./types.ts";

/** Returns a negative number if `one` is smaller. Both have one type. Texts are compared by their code points. */
export function compareStandard(one: SqlValue, other: SqlValue): number {
  if (one === other) return 0;
  if (typeof one === "string" && typeof other === "string")
    return orderOfFarTimes(one, other) ?? compareTexts(one, other);
  if (!Array.isArray(one) || !Array.isArray(other)) return compareValues(one, other);
  for (let index = 0; index < one.length && index < other.length; index++) {
    const order = compareStandard(one[index], other[index]);
    if (order !== 0) return order;
  }
  return one.length - other.length;
}

function compareTexts(one: string, other: string): number {
  const length = Math.min(one.length, other.length);
  let at = 0;
  while (at < length && one.charCodeAt(at) === other.charCodeAt(at)) at++;
  return (one.codePointAt(at) ?? -1) - (other.codePointAt(at) ?? -1);
}

export type Comparison = keyof typeof plainTests;
type Test = (one: SqlValue, other: SqlValue) => boolean;

export const isComparison = (operator: string): operator is Comparison => operator in plainTests;

/** The types that JavaScript's operators compare correctly. A DOUBLE can be NaN. */
const plainKinds: readonly SqlType["kind"][] = ["BOOLEAN", "INT", "BIGINT", "DECIMAL", "DATE", "TIME"];

/** The test for values that are not NULL. */
export function testOf(operator: Comparison, type: SqlType): Test {
  const test = plainTests[operator];
  const isEquality = operator === "=" || operator === "<>";
  const keyOf = comparisonKeyOf(type, isEquality ? "equality" : "order");
  if (keyOf !== undefined) {
    // One side is mostly a constant.
    const [ofOne, ofOther] = [memoizeLast(keyOf), memoizeLast(keyOf)];
    const quick = isCitext(type) ? undefined : collationOf(type)?.compareLetters;
    return (one, other) =>
      test(quick?.(one as string, other as string) || compareStandard(ofOne(one), ofOther(other)), 0);
  }
  if (plainKinds.includes(type.kind) || (isEquality && type.kind === "VARCHAR")) return test as Test;
  const testTimes: Test = (one, other) =>
    typeof one === "number" && typeof other === "number"
      ? test(one, other)
      : test(compareTimes(one as Time, other as Time), 0);
  if (type.kind === "TIMESTAMP") return testTimes;
  if (isInterval(type)) return (one, other) => testTimes((one as Interval)[0], (other as Interval)[0]);
  if (isEquality) return (one, other) => isSameValue(one, other) === (operator === "=");
  if (typeName(type) === "json")
    throw conditionError("feature_not_supported", `${operator} is not supported for JSON. Use ->> and a CAST.`);
  return (one, other) => test(compareStandard(one, other), 0);
}

export function compare(operator: Comparison, left: CompiledExpression, right: CompiledExpression): CompiledExpression {
  const { type, values } = unify([left, right], comparedType);
  return strict(booleanType, values, testOf(operator, type));
}

/** The items of a row, or a single value. */
type Operand = readonly CompiledExpression[];

function pairsOf(left: Operand, right: Operand): Unified<readonly [CompiledExpression, CompiledExpression]>[] {
  if (left.length !== right.length)
    throw conditionError("syntax_error", `A row of ${left.length} cannot be compared with one of ${right.length}.`);
  return left.map((item, index) => unify([item, right[index] ?? item], comparedType));
}

export function compareRows(operator: Comparison, left: Operand, right: Operand): CompiledExpression {
  const pairs = pairsOf(left, right);
  if (pairs.length === 1 || operator === "=" || operator === "<>")
    return combine(
      operator === "=" ? "ALL" : "ANY",
      pairs.map(({ values }) => compare(operator, ...values)),
    );
  const steps = pairs.map(({ type, values }) => ({
    values,
    differs: testOf("<>", type),
    test: testOf(operator, type),
  }));
  return computed(booleanType, [...left, ...right], (row) => {
    for (const { values, differs, test } of steps) {
      const [one, other] = [values[0].evaluate(row), values[1].evaluate(row)];
      if (one === null || other === null) return null;
      if (differs(one, other)) return test(one, other);
    }
    return operator.endsWith("=");
  });
}

export function isDistinct(left: Operand, right: Operand): CompiledExpression {
  const conditions = pairsOf(left, right).map(({ type, values }) => {
    const differs = testOf("<>", type);
    return lenient(booleanType, values, ([one = null, other = null]) =>
      one === null || other === null ? one !== other : differs(one, other),
    );
  });
  return combine("ANY", conditions);
}

/** OR or AND of the tests of all items. */
export function quantify<Item>(
  quantifier: "ANY" | "ALL",
  items: readonly Item[],
  test: (item: Item, row: Row) => SqlValue,
  row: Row,
): SqlValue {
  const deciding = quantifier === "ANY";
  let result: SqlValue = !deciding;
  for (const item of items) {
    const value = test(item, row);
    if (value === deciding) return deciding;
    if (value === null) result = null;
  }
  return result;
}

const evaluateCondition = (condition: CompiledExpression, row: Row): SqlValue => condition.evaluate(row);

export function combine(quantifier: "ANY" | "ALL", conditions: readonly CompiledExpression[]): CompiledExpression {
  return (
    (conditions.length === 1 && conditions[0]) ||
    computed(booleanType, conditions, (row) => quantify(quantifier, conditions, evaluateCondition, row))
  );
}

/** The items have one type, as thousands of parameters do, so they share their comparison. */
function isAnyOf(operand: CompiledExpression, items: readonly CompiledExpression[]): CompiledExpression {
  const type = comparedType([operand, items[0] as CompiledExpression]);
  const [subject, values, test] = [cast(operand, type), items.map((item) => cast(item, type)), testOf("=", type)];
  return computed(booleanType, [subject, ...values], (row) => {
    const one = subject.evaluate(row);
    const isEqual = ({ evaluate }: CompiledExpression): SqlValue => {
      const other = evaluate(row);
      return one === null || other === null ? null : test(one, other);
    };
    return quantify("ANY", values, isEqual, row);
  });
}

export function isIn(operand: Operand, list: readonly Operand[]): CompiledExpression {
  if ([operand, ...list].every(({ length }) => length === 1)) {
    const { type, values } = unify([...operand, ...list.flat()], list.length === 1 ? comparedType : sharedType);
    const constants = new Set(values.slice(1).map(constantOf));
    const otherwise = constants.delete(null) ? null : false;
    if (
      comparisonKeyOf(type, "equality") === undefined &&
      [...constants].every((item) => item !== undefined && typeof item !== "object")
    )
      return strict(booleanType, values.slice(0, 1), (value: SqlValue) => constants.has(value) || otherwise);
    const items = list.flat();
    const first = items[0] as CompiledExpression;
    const isLikeFirst = (item: CompiledExpression): boolean => item.type === first.type && !isUntyped(item);
    if (items.length > 1 && items.every(isLikeFirst)) return isAnyOf(operand[0] as CompiledExpression, items);
  }
  return evaluatingOnce(operand, (operands) =>
    combine(
      "ANY",
      list.map((item) => compareRows("=", operands, item)),
    ),
  );
}
