/**
 * PostgreSQL's arithmetic and functions of numbers. Overflow and division by zero are errors. A `bigint` is a number
 * while that is exact, and a `numeric` is a bigint of digits whose type says how many follow the point.
 *
 * `simple(names, parameters, result, code)` defines a function of values that is NULL if an argument is. `prepared`
 * defines one that gets its compiled arguments once, and builds a `strict` (NULL for NULL) or `lenient` expression.
 */

import { powerOfTen } from "@samsa/values";
import { conditionError, type SqlCondition } from "../../../../common/parser/sql-state.ts";
import type { BigintValue } from "../../../../common/values/bigints.ts";
import { divideRounded, type RoundingMode, rescaleDecimal } from "../../../../common/values/decimals.ts";
import { decimalPrecisionMax } from "../../../../common/values/limits.ts";
import { roundHalfEven } from "../../../../common/values/microseconds.ts";
import { openScale, postgresqlTypes } from "../../../../common/values/postgresql-types.ts";
import type { DecimalSqlType } from "../../../../common/values/sql-type.ts";
import { realOf } from "../../../../common/values/variant-values.ts";
import type { Overload } from "../../../expressions/calls/overload.ts";
import type { CompiledExpression } from "../../../expressions/compiled.ts";
import { checkedBigint, checkedInt } from "../casts.ts";
import { cast, numericTypeOf, unify } from "../conversions.ts";
import { constantOf, strict } from "../evaluation.ts";
import { onlyPostgresql, prepared, simple, unlessUserDefined } from "../overloads.ts";
import { numericDivision } from "../quotients.ts";
import { decimalType, types } from "../types.ts";

export function divisor<Value extends BigintValue>(value: Value): Value {
  if (value === 0 || value === 0n) throw conditionError("division_by_zero", "Division by zero.");
  return value;
}

type Operation<Value> = (one: Value, other: Value) => Value;

const plus: Operation<number> = (one, other) => one + other;
const minus: Operation<number> = (one, other) => one - other;
const times: Operation<number> = (one, other) => one * other;
const quotient: Operation<number> = (one, other) => one / divisor(other);
const remainder: Operation<number> = (one, other) => one % divisor(other);

/** `exact` is for the results that a number cannot hold. */
function onIntegers(names: string, fast: Operation<number>, exact: Operation<bigint>): Overload[] {
  return [
    simple(names, "integer integer", "integer", (one: number, other: number) => checkedInt(fast(one, other))),
    simple(names, "bigint bigint", "bigint", (one: BigintValue, other: BigintValue) => {
      const result = typeof one === "number" && typeof other === "number" ? fast(one, other) : Number.NaN;
      return Number.isSafeInteger(result) ? result + 0 : checkedBigint(exact(BigInt(one), BigInt(other)));
    }),
  ];
}

/** Finite arguments must have a finite result. */
function onDoubles(names: string, count: 1 | 2, operation: Operation<number>): Overload {
  return simple(names, count === 1 ? "double" : "double double", "double", (one: number, other = 0) => {
    const result = operation(one, other);
    if (Number.isFinite(result) || !Number.isFinite(one) || !Number.isFinite(other)) return result;
    throw conditionError(
      conditionOfDouble(names, one, result),
      `The result of ${names.split(",")[0]} is undefined or out of range for ${[one, other].slice(0, count).join(" and ")}.`,
    );
  });
}

function conditionOfDouble(names: string, first: number, result: number): SqlCondition {
  if (/^(?:log|ln)/.test(names)) return "invalid_argument_for_logarithm";
  const isUndefinedPower = /^(?:power|sqrt)/.test(names) && (Number.isNaN(result) || first === 0);
  return isUndefinedPower ? "invalid_argument_for_power_function" : "numeric_value_out_of_range";
}

function digitsOf({ type }: Pick<CompiledExpression, "type">): { readonly whole: number; readonly scale: number } {
  const { precision, scale } = type as DecimalSqlType;
  return { whole: precision - scale, scale };
}

/** For operations whose operands need the same scale. */
function onAligned(names: string, fast: Operation<number>, exact: Operation<bigint>): Overload[] {
  const onDecimals = prepared(names, "numeric numeric", (...given) => {
    const aligned = unify(given);
    const { whole, scale } = digitsOf(aligned);
    return strict(decimalType(whole + 1, scale), aligned.values, exact);
  });
  return [...onIntegers(names, fast, exact), onDecimals];
}

function divide(
  left: CompiledExpression,
  right: CompiledExpression,
  scale: number,
  mode: RoundingMode,
): CompiledExpression {
  const [top, bottom] = [digitsOf(left), digitsOf(right)];
  const shift = scale + bottom.scale - top.scale;
  const [up, down] = [powerOfTen(Math.max(0, shift)), powerOfTen(Math.max(0, -shift))];
  return strict(decimalType(top.whole + bottom.scale, scale), [left, right], (one: bigint, other: bigint) =>
    divideRounded(one * up, divisor(other) * down, mode),
  );
}

/** Unless `places` is a constant, the result keeps the scale of the value. */
function round(mode: RoundingMode, value: CompiledExpression, places?: CompiledExpression): CompiledExpression {
  const { whole, scale } = digitsOf(value);
  const type = decimalType(whole + 1, places === undefined ? 0 : Math.max(0, Number(constantOf(places) ?? scale)));
  return strict(type, places === undefined ? [value] : [value, places], (digits: bigint, count = 0) => {
    const kept = Math.max(-decimalPrecisionMax, Math.min(count, scale));
    return rescaleDecimal(rescaleDecimal(digits, scale, kept, mode), kept, type.scale);
  });
}

function rounding(names: string, mode: RoundingMode, ofDouble: (value: number) => number): Overload[] {
  const toWhole = [
    simple(names, "double", "double", ofDouble),
    prepared(names, "numeric", (value) => round(mode, value)),
  ];
  if (mode === "floor" || mode === "ceiling") return toWhole;
  const toPlaces = ["integer", "bigint", "numeric", "double"].map((type) =>
    prepared(names, `${type} integer`, (value, places) => round(mode, cast(value, numericTypeOf(value)), places)),
  );
  return [...toWhole, ...toPlaces];
}

function onEachNumber(names: string, operation: (value: BigintValue) => BigintValue): Overload[] {
  return [
    simple(names, "double", 0, operation),
    simple(names, "numeric", 0, operation),
    simple(names, "integer", 0, (value: number) => checkedInt(operation(value))),
    simple(names, "bigint", 0, (value: BigintValue) => checkedBigint(operation(value))),
  ];
}

function widthBucket(value: number, low: number, high: number, count: number): number {
  if (count <= 0 || low === high)
    throw conditionError(
      "invalid_argument_for_width_bucket_function",
      "width_bucket needs different bounds and a positive count.",
    );
  return checkedInt(Math.max(0, Math.min(count, Math.floor((count * (value - low)) / (high - low))) + 1));
}

/** An operation on smallints or reals alone has their type. */
function narrowed(name: string, count: 1 | 2, operation: Operation<number>): Overload[] {
  const { smallint, real } = postgresqlTypes;
  const parametersOf = (variant: string): string => Array(count).fill(variant).join(" ");
  return [
    prepared(name, parametersOf("int2"), (...values) =>
      cast(
        strict(types.integer, values, (one: number, other: number) => operation(one, other) | 0),
        smallint,
      ),
    ),
    prepared(name, parametersOf("float4"), (...values) =>
      strict(real, values, (one: number, other: number) => realOf(operation(Math.fround(one), Math.fround(other)))),
    ),
  ];
}

function gcd(one: bigint, other: bigint): bigint {
  return other === 0n ? (one < 0n ? -one : one) : gcd(other, one % other);
}

const lcm = (one: bigint, other: bigint): bigint =>
  one * other === 0n ? 0n : gcd((one * other) / gcd(one, other), 0n);

export const numberFunctions: readonly Overload[] = [
  ...unlessUserDefined(
    Object.entries({ gcd, lcm }).flatMap(([name, exact]) =>
      onIntegers(name, (one, other) => Number(exact(BigInt(one), BigInt(other))), exact),
    ),
  ),
  ...onlyPostgresql([
    ...narrowed("+", 2, plus),
    ...narrowed("-", 2, minus),
    ...narrowed("*", 2, times),
    ...narrowed("/", 2, quotient),
    ...narrowed("%,mod", 2, remainder),
    ...narrowed("-", 1, (one) => -one),
    ...narrowed("abs", 1, Math.abs),
    prepared("/", "numeric numeric", (left, right) => {
      const division = numericDivision(left.type as DecimalSqlType, right.type as DecimalSqlType);
      return strict(division.type, [left, right], (one: bigint, other: bigint) => division.divide(one, divisor(other)));
    }),
  ]),
  ...onAligned("+", plus, (one, other) => one + other),
  ...onAligned("-", minus, (one, other) => one - other),
  ...onAligned("%,mod", remainder, (one, other) => one % divisor(other)),
  ...onIntegers("*", times, (one, other) => one * other),
  ...onIntegers(
    "/",
    (one, other) => (one - (one % divisor(other))) / other,
    (one, other) => one / divisor(other),
  ),
  prepared("*", "numeric numeric", (left, right) => {
    const [first, second] = [digitsOf(left), digitsOf(right)];
    return strict(
      decimalType(first.whole + second.whole, first.scale + second.scale),
      [left, right],
      (one: bigint, other: bigint) => one * other,
    );
  }),
  prepared("/", "numeric numeric", (left, right) =>
    divide(left, right, Math.max(openScale, digitsOf(left).scale, digitsOf(right).scale), "half up"),
  ),
  prepared("div", "numeric numeric", (left, right) => divide(left, right, 0, "down")),
  onDoubles("+", 2, plus),
  onDoubles("-", 2, minus),
  onDoubles("*", 2, times),
  onDoubles("/", 2, quotient),
  onDoubles("power,pow,^", 2, Math.pow),
  onDoubles("log", 2, (base, value) =>
    base > 0 ? Number((Math.log(value) / Math.log(base)).toPrecision(15)) : Number.NaN,
  ),
  onDoubles("log,log10", 1, Math.log10),
  onDoubles("ln", 1, Math.log),
  ...(["sqrt", "exp", "asin", "acos", "sign"] as const).map((name) => onDoubles(name, 1, Math[name])),
  prepared("sign", "numeric", (value) =>
    strict(decimalType(1, 0), [value], (digits: bigint) => BigInt(Math.sign(Number(digits)))),
  ),
  ...onEachNumber("+", (value) => value),
  ...onEachNumber("-", (value) => -value),
  ...onEachNumber("abs", (value) => (value < 0 || Object.is(value, -0) ? -value : value)),
  ...rounding("round", "half up", roundHalfEven),
  ...rounding("trunc", "down", Math.trunc),
  ...rounding("floor", "floor", Math.floor),
  ...rounding("ceil,ceiling", "ceiling", Math.ceil),
  simple("width_bucket", "double double double integer", "integer", widthBucket),
  prepared("width_bucket", "numeric numeric numeric integer", (value, low, high, count) =>
    strict(
      types.integer,
      [...unify([value, low, high]).values, count],
      (one: bigint, from: bigint, to: bigint, buckets: number) =>
        widthBucket(Number(one - from), 0, Number(to - from), buckets),
    ),
  ),
];
