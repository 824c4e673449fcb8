/**
 * COUNT, SUM and AVG. The state has the exact sum of integers and DECIMALs, so no row is lost while it does not fit the
 * result. An integer result then overflows as in ksqlDB, and a DECIMAL is NULL. Both are reported.
 */

import { formatDecimal, normalizeInteger, powerOfTen } from "@samsa/values";
import { type BigintValue, wrapToInt32, wrapToInt64 } from "../../../common/values/bigints.ts";
import { doubleOfDecimal } from "../../../common/values/decimals.ts";
import { type DecimalSqlType, formatSqlType, type SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { type AggregateFunction, type Aggregator, aggregate, typedAggregate } from "../sql-function.ts";

/** Addition and subtraction of one type. */
interface Arithmetic {
  readonly zero: SqlValue;
  plus(one: never, other: never): SqlValue;
  minus(one: never, other: never): SqlValue;
}

function integerSum(one: BigintValue, other: BigintValue): BigintValue {
  const sum = typeof one === "number" && typeof other === "number" ? one + other : Number.NaN;
  return Number.isSafeInteger(sum) ? sum : normalizeInteger(BigInt(one) + BigInt(other));
}

const ofIntegers: Arithmetic = {
  zero: 0,
  plus: integerSum,
  minus: (one: BigintValue, other: BigintValue) => integerSum(one, -other),
};
const ofDecimals: Arithmetic = {
  zero: 0n,
  plus: (one: bigint, other: bigint) => one + other,
  minus: (one: bigint, other: bigint) => one - other,
};
const ofDoubles: Arithmetic = {
  zero: 0,
  plus: (one: number, other: number) => one + other,
  minus(one: number, other: number) {
    reportInexactSubtraction(one, other);
    return one - other;
  },
};

/** A sum of DOUBLEs cannot forget NaN or Infinity, nor the digits that a far larger value has rounded away. */
function reportInexactSubtraction(sum: number, value: number): void {
  if (!Number.isFinite(sum))
    reportValueLoss(`The sum stays ${sum - value}, although the value ${value} was subtracted from it.`);
  else if (Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(sum - value) < Math.abs(value) * 1e-9)
    reportValueLoss(
      `The sum may be inexact: the very large value ${value} was subtracted, but the digits that it had rounded away are lost.`,
    );
}

function arithmeticOf(type: SqlType | undefined): Arithmetic {
  if (type?.kind === "INT" || type?.kind === "BIGINT") return ofIntegers;
  return type?.kind === "DECIMAL" ? ofDecimals : ofDoubles;
}

function resultOf(type: SqlType): Pick<Aggregator, "result" | "misfit"> {
  if (type.kind === "DECIMAL") return { result: decimalResult(type) };
  if (type.kind !== "INT" && type.kind !== "BIGINT") return { result: (sum) => sum };
  const result = (sum: SqlValue): BigintValue => {
    if (type.kind === "INT") return wrapToInt32(sum as BigintValue);
    return typeof sum === "bigint" ? wrapToInt64(sum) : (sum as number);
  };
  const wider = type.kind === "INT" ? "BIGINT" : "DECIMAL(38, 0)";
  const misfit = (sum: SqlValue): string | undefined =>
    result(sum) === sum
      ? undefined
      : `The sum ${sum} does not fit ${type.kind}, so it is ${result(sum)}. CAST the argument to ${wider}.`;
  return { result, misfit };
}

/** The returned function throws if the sum has more digits than the type. */
function decimalResult(type: DecimalSqlType): (sum: SqlValue) => SqlValue {
  const limit = powerOfTen(type.precision);
  return (sum) => {
    const digits = sum as bigint;
    if (digits < limit && digits > -limit) return digits;
    throw new Error(
      `The sum ${formatDecimal(digits, type.scale)} does not fit ${formatSqlType(type)}, so it is NULL. CAST the argument to a DECIMAL with more digits.`,
    );
  };
}

const numberTypes = ["INT", "BIGINT", "DOUBLE", "DECIMAL"];

/** NULL is ignored, and the sum of no values is 0. */
const sums: readonly AggregateFunction[] = numberTypes.map((type) =>
  typedAggregate(
    "SUM",
    [type],
    ([own = { kind: "INT" }]) => own,
    ({ result }) => {
      const { zero, plus, minus } = arithmeticOf(result);
      return {
        initial: () => zero,
        add: (sum, value: SqlValue) => (value === null ? sum : plus(sum as never, value as never)),
        subtract: (sum, value: SqlValue) => (value === null ? sum : minus(sum as never, value as never)),
        merge: (one, other) => plus(one as never, other as never),
        ...resultOf(result),
      };
    },
    { description: "The sum of the values." },
  ),
);

const sumsOfLists: readonly AggregateFunction[] = numberTypes.map((type) =>
  typedAggregate(
    "SUM_LIST",
    [`ARRAY<${type}>`],
    ([list]) => (list?.kind === "ARRAY" ? list.items : { kind: "INT" }),
    ({ result }) => {
      const { zero, plus, minus } = arithmeticOf(result);
      const all = (sum: SqlValue, list: Row | null, change: Arithmetic["plus"]) =>
        (list ?? []).reduce((total, item) => (item === null ? total : change(total as never, item as never)), sum);
      return {
        initial: () => zero,
        add: (sum, list: Row | null) => all(sum, list, plus),
        subtract: (sum, list: Row | null) => all(sum, list, minus),
        merge: (one, other) => plus(one as never, other as never),
        ...resultOf(result),
      };
    },
    { description: "The sum of all items of the arrays." },
  ),
);

/** The sum, and the number of values in it. */
type Average = readonly [sum: SqlValue, count: number];

const averages: readonly AggregateFunction[] = numberTypes.map((type) =>
  typedAggregate(
    "AVG",
    [type],
    "DOUBLE",
    ({ arguments: [own] }) => {
      const { zero, plus, minus } = arithmeticOf(own);
      return {
        initial: (): Average => [zero, 0],
        add: (average, value: SqlValue): Average =>
          value === null ? average : [plus(average[0] as never, value as never), average[1] + 1],
        subtract: (average, value: SqlValue): Average =>
          value === null ? average : [minus(average[0] as never, value as never), average[1] - 1],
        merge: (one, other): Average => [plus(one[0] as never, other[0] as never), one[1] + other[1]],
        result: ([sum, count]) => (count === 0 ? 0 : doubleOf(sum, own) / count),
      };
    },
    { description: "The average of the values." },
  ),
);

function doubleOf(value: SqlValue, type: SqlType | undefined): number {
  return type?.kind === "DECIMAL" ? doubleOfDecimal(value as bigint, type.scale) : Number(value as BigintValue);
}

const countText = "The number of rows; with an argument, the number of rows where it is not NULL.";

export const sumFunctions: readonly AggregateFunction[] = [
  aggregate(
    "COUNT",
    [],
    "BIGINT",
    {
      initial: () => 0,
      add: (count: number) => count + 1,
      subtract: (count: number) => count - 1,
      merge: (one, other) => one + other,
      result: (count) => count,
    },
    { description: countText },
  ),
  aggregate("COUNT", ["T"], "BIGINT", {
    initial: () => 0,
    add: (count: number, value: SqlValue) => (value === null ? count : count + 1),
    subtract: (count: number, value: SqlValue) => (value === null ? count : count - 1),
    merge: (one, other) => one + other,
    result: (count) => count,
  }),
  ...sums,
  ...sumsOfLists,
  ...averages,
];
