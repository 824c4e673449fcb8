/**
 * COUNT, SUM and AVG. Integers and DECIMAL are summed exactly. Integers overflow as in expressions. The state of a
 * DECIMAL sum has more digits than its result, so a sum that does not fit fails without losing a row.
 */

import { decimalText, powerOfTen } from "@samsa/values";
import { type BigintValue, bigintOperators } from "../../values/bigints.ts";
import { doubleOfDecimal } from "../../values/decimals.ts";
import { type SqlType, typeText } from "../../values/sql-type.ts";
import type { Row, SqlValue } from "../../values/sql-value.ts";
import { type AggregateFunction, aggregate, typedAggregate } from "../sql-function.ts";

/** Addition and subtraction of one type. */
interface Arithmetic {
  readonly zero: SqlValue;
  plus(one: never, other: never): SqlValue;
  minus(one: never, other: never): SqlValue;
}

const ofInts: Arithmetic = {
  zero: 0,
  plus: (one: number, other: number) => (one + other) | 0,
  minus: (one: number, other: number) => (one - other) | 0,
};
const ofBigints: Arithmetic = { zero: 0, plus: bigintOperators["+"], minus: bigintOperators["-"] };
const ofDecimals: Arithmetic = {
  zero: 0n,
  plus: (one: bigint, other: bigint) => one + other,
  minus: (one: bigint, other: bigint) => one - other,
};
const ofDoubles: Arithmetic = {
  zero: 0,
  plus: (one: number, other: number) => one + other,
  minus: (one: number, other: number) => one - other,
};

function arithmeticOf(type: SqlType | undefined): Arithmetic {
  if (type?.kind === "INT") return ofInts;
  if (type?.kind === "BIGINT") return ofBigints;
  return type?.kind === "DECIMAL" ? ofDecimals : ofDoubles;
}

/** The returned function throws if the sum has more digits than the type. */
function resultOf(type: SqlType): (sum: SqlValue) => SqlValue {
  if (type.kind !== "DECIMAL") return (sum) => sum;
  const limit = powerOfTen(type.precision);
  return (sum) => {
    const digits = sum as bigint;
    if (digits < limit && digits > -limit) return digits;
    throw new Error(
      `The sum ${decimalText(digits, type.scale)} does not fit ${typeText(type)}, so it is NULL. CAST the argument to a DECIMAL with more digits.`,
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
        result: resultOf(result),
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
        result: resultOf(result),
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
      // The sum needs a wider type than the values.
      const { zero, plus, minus } = arithmeticOf(own?.kind === "INT" ? { kind: "BIGINT" } : own);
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
