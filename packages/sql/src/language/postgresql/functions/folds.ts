/**
 * The *folds* of PostgreSQL's aggregate functions. A fold keeps a running state for a group, and adds each value with a
 * weight, which is negative for a removed row. Sums are exact, so their order and removals leave no rounding error.
 */
import { addTimes, type BigintValue } from "../../../common/values/bigints.ts";
import { identityConversion, type ValueConversion } from "../../../common/values/casts.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { binaryPlaces, powerOfQuotient, toFixedPoint } from "../../functions/aggregates/moments.ts";
import { compareStandard } from "../expressions/comparisons.ts";
import type { Fold } from "./accumulator.ts";

export const countFold: Fold<number> = {
  kind: "fold",
  initial: 0,
  add: (count, _value, weight) => count + weight,
  merge: (one, other) => one + other,
  result: (count) => count,
};

/** Sums integers, the digits of DECIMALs, or booleans as 0 and 1. */
export function integerSumFold(result: (sum: bigint, count: bigint) => SqlValue): Fold<readonly [number, BigintValue]> {
  return {
    kind: "fold",
    initial: [0, 0],
    add: (state, value, weight) => [state[0] + weight, addTimes(state[1], value as BigintValue, weight)],
    merge: (one, other) => [one[0] + other[0], addTimes(one[1], other[1], 1)],
    result: ([count, sum]) => (count === 0 ? null : result(BigInt(sum), BigInt(count))),
  };
}

/** `sum` has `places` binary places, and `squares` twice as many. NaN counts as both infinities. */
type Sums = readonly [count: number, places: number, sum: bigint, squares: bigint, above: number, below: number];

/** `statistic` gets the sums of values that are all finite. `ofInfinite` gets the sum of any others. */
export function statisticFold(
  statistic: (sums: { count: bigint; sum: bigint; squares: bigint; unit: bigint }) => SqlValue,
  ofInfinite: (sum: number) => number = (sum) => sum,
): Fold<Sums> {
  return {
    kind: "fold",
    initial: [0, 0, 0n, 0n, 0, 0],
    add: (state, value, weight) => mergeSums(state, sumsOf(value as BigintValue, weight)),
    merge: mergeSums,
    result([count, places, sum, squares, above, below]) {
      if (count === 0) return null;
      if (above + below > 0) return ofInfinite((Math.sign(above) - Math.sign(below)) * Number.POSITIVE_INFINITY);
      return statistic({ count: BigInt(count), sum, squares, unit: 1n << BigInt(places) });
    },
  };
}

function sumsOf(value: BigintValue, weight: number): Sums {
  if (typeof value === "number" && !Number.isFinite(value))
    return [weight, 0, 0n, 0n, value < 0 ? 0 : weight, value > 0 ? 0 : weight];
  const places = typeof value === "bigint" ? 0 : binaryPlaces(value);
  const exact = typeof value === "bigint" ? value : toFixedPoint(value, places);
  const sum = exact * BigInt(weight);
  return [weight, places, sum, sum * exact, 0, 0];
}

function mergeSums(one: Sums, other: Sums): Sums {
  if (one[1] < other[1]) return mergeSums(other, one);
  const shift = BigInt(one[1] - other[1]);
  const [sum, squares] = [one[2] + (other[2] << shift), one[3] + (other[3] << (2n * shift))];
  return [one[0] + other[0], one[1], sum, squares, one[4] + other[4], one[5] + other[5]];
}

export function doubleOfQuotient(dividend: bigint, divisor: bigint): number {
  return dividend < 0n ? -powerOfQuotient(-dividend, divisor, 1) : powerOfQuotient(dividend, divisor, 1);
}

/** MIN for the sign 1, and MAX for -1. It takes no retractions. */
export function extremeFold(sign: 1 | -1, keyOf: ValueConversion = identityConversion): Fold {
  const merge = (one: SqlValue, other: SqlValue): SqlValue =>
    one === null || (other !== null && sign * compareStandard(keyOf(other), keyOf(one)) < 0) ? other : one;
  return { kind: "fold", initial: null, add: merge, merge, result: (state) => state };
}
