/**
 * COUNT, SUM and AVG. The state has the exact sum of integers and DECIMALs, so no row is lost while it does not fit the
 * result. An integer result then overflows as in ksqlDB, and a DECIMAL is NULL. Both are reported.
 */

import { formatDecimal, powerOfTen } from "@samsa/values";
import { addTimes, type BigintValue, wrapToInt32, wrapToInt64 } from "../../../common/values/bigints.ts";
import { doubleOfDecimal } from "../../../common/values/decimals.ts";
import { type DecimalSqlType, formatSqlType, intType, type SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { type AggregateFunction, type Aggregator, aggregate, typedAggregate } from "../sql-function.ts";

/** The sum of one type. `change` adds a value, or subtracts it for the sign -1, and ignores NULL. */
interface Arithmetic {
  readonly zero: SqlValue;
  change(sum: SqlValue, value: SqlValue, sign: 1 | -1): SqlValue;
}

const ofIntegers: Arithmetic = {
  zero: 0,
  change: (sum: BigintValue, value: BigintValue | null, sign) => (value === null ? sum : addTimes(sum, value, sign)),
};
const ofDecimals: Arithmetic = {
  zero: 0n,
  change: (sum: bigint, value: bigint | null, sign) => (value === null ? sum : sum + (sign > 0 ? value : -value)),
};
const ofDoubles: Arithmetic = {
  zero: 0,
  change(sum: number, value: number | null, sign) {
    if (value === null) return sum;
    if (sign < 0) reportInexactSubtraction(sum, value);
    return sum + sign * value;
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

/** The sum of no values is 0. With `takesLists`, each row has an array, all of whose items are added. */
function summing(type: SqlType, takesLists: boolean): Aggregator<SqlValue, [SqlValue]> {
  const { zero, change } = arithmeticOf(type);
  const changeByList: Arithmetic["change"] = (sum, list, sign) =>
    ((list ?? []) as Row).reduce((total, item) => change(total, item, sign), sum);
  const changeByRow = takesLists ? changeByList : change;
  return {
    initial: () => zero,
    add: (sum, value) => changeByRow(sum, value, 1),
    subtract: (sum, value) => changeByRow(sum, value, -1),
    merge: (one, other) => change(one, other, 1),
    ...resultOf(type),
  };
}

const sums: readonly AggregateFunction[] = numberTypes.flatMap((type) => [
  typedAggregate("SUM", [type], typeOfSum, ({ result }) => summing(result, false), {
    description: "The sum of the values.",
  }),
  typedAggregate("SUM_LIST", [`ARRAY<${type}>`], typeOfSum, ({ result }) => summing(result, true), {
    description: "The sum of all items of the arrays.",
  }),
]);

function typeOfSum([own = intType]: readonly SqlType[]): SqlType {
  return own.kind === "ARRAY" ? own.items : own;
}

/** The sum, and the number of values in it. */
type Average = readonly [sum: SqlValue, count: number];

const averages: readonly AggregateFunction[] = numberTypes.map((type) =>
  typedAggregate(
    "AVG",
    [type],
    "DOUBLE",
    ({ arguments: [own] }) => {
      const { zero, change } = arithmeticOf(own);
      const changing =
        (sign: 1 | -1) =>
        (average: Average, value: SqlValue): Average =>
          value === null ? average : [change(average[0], value, sign), average[1] + sign];
      return {
        initial: (): Average => [zero, 0],
        add: changing(1),
        subtract: changing(-1),
        merge: (one, other): Average => [change(one[0], other[0], 1), one[1] + other[1]],
        result: ([sum, count]) => (count === 0 ? 0 : doubleOf(sum, own) / count),
      };
    },
    { description: "The average of the values." },
  ),
);

function doubleOf(value: SqlValue, type: SqlType | undefined): number {
  return type?.kind === "DECIMAL" ? doubleOfDecimal(value as bigint, type.scale) : Number(value as BigintValue);
}

/** Without an argument, `value` is undefined, so each row counts. */
const counting: Aggregator<number, [SqlValue]> = {
  initial: () => 0,
  add: (count, value) => (value === null ? count : count + 1),
  subtract: (count, value) => (value === null ? count : count - 1),
  merge: (one, other) => one + other,
  result: (count) => count,
};

export const sumFunctions: readonly AggregateFunction[] = [
  aggregate("COUNT", [], "BIGINT", counting, {
    description: "The number of rows; with an argument, the number of rows where it is not NULL.",
  }),
  aggregate("COUNT", ["T"], "BIGINT", counting),
  ...sums,
  ...averages,
];
