/**
 * PostgreSQL's aggregate functions over one value. For the type of that value, each gives the type of its result and an
 * *accumulator*, which computes the result from a group's values. A *fold* is an accumulator with a running state, and
 * `first` one that keeps all values sorted. `isAppendOnly` says that no row is ever removed from a group.
 */

import { normalizeInteger, powerOfTen } from "@samsa/values";
import { withCollationOf } from "../../../common/values/collations/collated-types.ts";
import { decimalOfDouble, divideRounded, toDecimalType } from "../../../common/values/decimals.ts";
import { plainType } from "../../../common/values/plain-types.ts";
import {
  bigintType,
  type DecimalSqlType,
  doubleType,
  type SqlType,
  varcharType,
} from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { realOf } from "../../../common/values/variant-values.ts";
import { ascending, descending, orderedKey, type SortOrder } from "../../../storage/stores/sort-keys.ts";
import { powerOfQuotient } from "../../functions/aggregates/moments.ts";
import { comparisonKeyOf } from "../expressions/comparison-keys.ts";
import { addIntervals, divideInterval } from "../expressions/intervals.ts";
import { numericDivision } from "../expressions/quotients.ts";
import { decimalType, isInterval, secondDigitsOf } from "../expressions/types.ts";
import type { Accumulator, Fold } from "./accumulator.ts";
import { countFold, doubleOfQuotient, extremeFold, integerSumFold, statisticFold } from "./folds.ts";

export interface TypedAccumulator {
  readonly type: SqlType;
  readonly accumulator: Accumulator;
}

/** Returns undefined if the function does not take that type. `isExact`: by the rules of the dialect `postgresql`. */
type Definition = (argument: SqlType, isAppendOnly: boolean, isExact: boolean) => TypedAccumulator | undefined;
type Interval = Parameters<typeof addIntervals>[0];

/** The most digits that Iceberg, Parquet and many databases support. */
const usualPrecision = 38;
/** As in PostgreSQL for ordinary values. */
const averageScale = 16;

export const unaryAggregates: ReadonlyMap<string, Definition> = new Map<string, Definition>([
  ["COUNT", () => ({ type: bigintType, accumulator: countFold })],
  ["SUM", sum],
  ["AVG", average],
  ["MIN", extreme("MIN")],
  ["MAX", extreme("MAX")],
  [
    "ANY_VALUE",
    (type, isAppendOnly) => ({ type, accumulator: extremeAccumulator("MIN", plainType(type), isAppendOnly) }),
  ],
  ["BOOL_AND", ofBooleans((trues, count) => trues === count)],
  ["EVERY", ofBooleans((trues, count) => trues === count)],
  ["BOOL_OR", ofBooleans((trues) => trues > 0n)],
  ["VARIANCE", spread(1n, 1)],
  ["VAR_SAMP", spread(1n, 1)],
  ["VAR_POP", spread(0n, 1)],
  ["STDDEV", spread(1n, 0.5)],
  ["STDDEV_SAMP", spread(1n, 0.5)],
  ["STDDEV_POP", spread(0n, 0.5)],
]);

function asDecimal(type: SqlType): DecimalSqlType | undefined {
  if (type.kind === "DECIMAL") return type;
  return type.kind === "INT" || type.kind === "BIGINT" ? { kind: "DECIMAL", precision: 19, scale: 0 } : undefined;
}

/** Has room for any BIGINT, and for more if the argument does. */
function resultDecimal({ precision }: DecimalSqlType, scale: number): DecimalSqlType {
  return { kind: "DECIMAL", precision: Math.max(usualPrecision, precision, scale + 18), scale };
}

function sum(argument: SqlType): TypedAccumulator | undefined {
  if (isInterval(argument)) return { type: argument, accumulator: intervalFold((total) => total) };
  if (argument.kind === "INT") return { type: bigintType, accumulator: integerSumFold(normalizeInteger) };
  if (argument.variant === "float4")
    return { type: argument, accumulator: statisticFold((sums) => realOf(doubleOfQuotient(sums.sum, sums.unit))) };
  if (argument.kind === "DOUBLE")
    return { type: doubleType, accumulator: statisticFold((sums) => doubleOfQuotient(sums.sum, sums.unit)) };
  const decimal = asDecimal(argument);
  if (decimal === undefined) return undefined;
  const { databaseType } = argument;
  const type = { ...resultDecimal(decimal, decimal.scale), ...(databaseType && { databaseType }) };
  return { type, accumulator: integerSumFold((digits) => toDecimalType({ digits, scale: type.scale }, type)) };
}

function average(argument: SqlType, _: boolean, isExact: boolean): TypedAccumulator | undefined {
  if (isInterval(argument))
    return {
      type: argument,
      accumulator: intervalFold((total, count) => divideInterval(total, count, secondDigitsOf(argument))),
    };
  if (argument.kind === "DOUBLE")
    return {
      type: doubleType,
      accumulator: statisticFold((sums) => doubleOfQuotient(sums.sum, sums.unit) / Number(sums.count)),
    };
  const decimal = asDecimal(argument);
  if (decimal === undefined) return undefined;
  if (isExact) {
    const division = numericDivision(decimal, decimalType(19, 0));
    return { type: division.type, accumulator: integerSumFold(division.divide) };
  }
  const scale = Math.max(decimal.scale, averageScale);
  const [type, factor] = [resultDecimal(decimal, scale), powerOfTen(scale - decimal.scale)];
  const result = (total: bigint, count: bigint): bigint =>
    toDecimalType({ digits: divideRounded(total * factor, count, "half up"), scale }, type);
  return { type, accumulator: integerSumFold(result) };
}

function intervalFold(result: (total: Interval, count: number) => SqlValue): Fold<readonly [number, Interval]> {
  return {
    kind: "fold",
    initial: [0, [0, 0, 0]],
    add: ([count, total], value, weight) => [count + weight, addIntervals(total, value as Interval, weight)],
    merge: (one, other) => [one[0] + other[0], addIntervals(one[1], other[1])],
    result: ([count, total]) => (count === 0 ? null : result(total, count)),
  };
}

function extreme(name: "MIN" | "MAX"): Definition {
  return (type, isAppendOnly) => ({
    type: type.variant === "varchar" ? withCollationOf([{ type }], varcharType) : type,
    accumulator: extremeAccumulator(name, type, isAppendOnly),
  });
}

/** Without retractions, only the best value so far is kept. Otherwise all values are kept in order. */
export function extremeAccumulator(name: "MIN" | "MAX", type: SqlType, isAppendOnly: boolean): Accumulator {
  if (isAppendOnly) return extremeFold(name === "MIN" ? 1 : -1, comparisonKeyOf(type, "order"));
  return { kind: "first", keyOf: orderedKeyOfType(type, name === "MIN" ? ascending : descending) };
}

/** Values that are equal without being identical get different keys. */
export function orderedKeyOfType(type: SqlType, order: SortOrder): (value: SqlValue) => string {
  const keyOf = comparisonKeyOf(type, "order");
  return (value) => orderedKey(keyOf === undefined ? value : [keyOf(value), value], order);
}

function ofBooleans(result: (trues: bigint, count: bigint) => boolean): Definition {
  return (type) => (type.kind === "BOOLEAN" ? { type, accumulator: integerSumFold(result) } : undefined);
}

/** The variance, or with the power 0.5 the standard deviation. A sample has one degree of freedom less. */
function spread(lostDegrees: bigint, power: 1 | 0.5): Definition {
  return (argument) => {
    const decimal = asDecimal(argument);
    if (decimal === undefined && argument.kind !== "DOUBLE") return undefined;
    const type = decimal && resultDecimal(decimal, averageScale);
    const accumulator = statisticFold(
      ({ count, sum: total, squares, unit }) => {
        if (count === lostDegrees) return null;
        const divisor = count * (count - lostDegrees) * (unit * powerOfTen(decimal?.scale ?? 0)) ** 2n;
        const result = powerOfQuotient(count * squares - total * total, divisor, power);
        return type === undefined ? result : toDecimalType(decimalOfDouble(result), type);
      },
      () => Number.NaN,
    );
    return { type: type ?? doubleType, accumulator };
  };
}
