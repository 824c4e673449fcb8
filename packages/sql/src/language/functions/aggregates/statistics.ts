/**
 * Standard deviation and correlation. Each is calculated twice: with ksqlDB's rounded sums, and exactly. The rounded
 * result is returned while it is right, so that its last digits equal ksqlDB's.
 */

import { type AggregateFunction, type Aggregator, aggregate } from "../sql-function.ts";
import {
  combineMoments,
  correlationOf,
  type Moments,
  momentsOfPair,
  momentsOfSpread,
  momentsOfSums,
  spreadOf,
  withoutRoundingSpread,
} from "./moments.ts";

/** ksqlDB's calculation of one statistic. */
interface RoundedStatistic<Sums extends readonly number[]> {
  readonly initial: Sums;
  readonly change: (sums: Sums, by: 1 | -1, x: number, y: number) => Sums;
  readonly merge: (one: Sums, other: Sums) => Sums;
  readonly result: (sums: Sums) => number;
  readonly toMoments: (sums: Sums) => Moments;
}

/** The rounded sums, and then the moments. A stored state of format version 1 has no moments. */
type State = readonly (number | Moments)[];

/** A rounded result with a larger relative error is replaced. */
const roundingErrorMax = 1e-12;

function createAggregator<Sums extends readonly number[]>(
  rounded: RoundedStatistic<Sums>,
  exactResult: (moments: Moments) => number,
): Aggregator<State, [x: number | null, y: number | null]> {
  const read = (state: State): readonly [Sums, Moments] => {
    const { length } = rounded.initial;
    const sums = state.slice(0, length) as unknown as Sums;
    return [sums, (state[length] as Moments | undefined) ?? rounded.toMoments(sums)];
  };
  const changing =
    (by: 1 | -1) =>
    (state: State, x: number | null, y: number | null = 0): State => {
      if (x === null || y === null) return state;
      const [sums, moments] = read(state);
      return [...rounded.change(sums, by, x, y), combineMoments(moments, by, momentsOfPair(x, y))];
    };
  return {
    initial: () => rounded.initial,
    add: changing(1),
    subtract: changing(-1),
    merge(one, other) {
      const [[sums, moments], [otherSums, otherMoments]] = [read(one), read(other)];
      return [...rounded.merge(sums, otherSums), combineMoments(moments, 1, otherMoments)];
    },
    result(state) {
      const [sums, moments] = read(state);
      const [result, exact] = [rounded.result(sums), exactResult(moments)];
      return Math.abs(result / exact - 1) <= roundingErrorMax ? result : exact;
    },
  };
}

/** `squares` is the sum of the squared distances from the mean. */
type Spread = readonly [count: number, sum: number, squares: number];

const roundedVariance: RoundedStatistic<Spread> = {
  initial: [0, 0, 0],
  change: ([count, sum, squares], by, value) =>
    by > 0
      ? [count + 1, sum + value, squares + distance(count + 1, sum + value, value)]
      : [count - 1, sum - value, squares - distance(count, sum, value)],
  merge([count, sum, squares], [otherCount, otherSum, otherSquares]) {
    const both = count + otherCount;
    const apart = count === 0 || otherCount === 0 ? 0 : otherSum / otherCount - sum / count;
    const between = both === 0 ? 0 : (apart * apart * count * otherCount) / both;
    return [both, sum + otherSum, squares + otherSquares + between];
  },
  result: ([count, , squares]) => squares / (count - 1),
  toMoments: (spread) => momentsOfSpread(...spread),
};

/** The change of the sum of squares by `value`, which `count` and `sum` already include. */
function distance(count: number, sum: number, value: number): number {
  return count < 2 ? 0 : (count * value - sum) ** 2 / (count * (count - 1));
}

type Pairs = readonly [count: number, x: number, y: number, xx: number, yy: number, xy: number];

const roundedCorrelation: RoundedStatistic<Pairs> = {
  initial: [0, 0, 0, 0, 0, 0],
  change: (pairs, by, x, y) => addPairs(pairs, [by, by * x, by * y, by * x * x, by * y * y, by * x * y]),
  merge: addPairs,
  result: ([count, x, y, xx, yy, xy]) => (count * xy - x * y) / Math.sqrt((count * xx - x * x) * (count * yy - y * y)),
  toMoments: (pairs) => withoutRoundingSpread(momentsOfSums(...pairs)),
};

function addPairs(one: Pairs, other: Pairs): Pairs {
  return one.map((sum, index) => sum + (other[index] ?? 0)) as unknown as Pairs;
}

const variance = createAggregator(roundedVariance, (moments) => spreadOf(moments, 1));
const standardDeviation = createAggregator(
  { ...roundedVariance, result: (spread) => Math.sqrt(roundedVariance.result(spread)) },
  (moments) => spreadOf(moments, 0.5),
);

export const statisticFunctions: readonly AggregateFunction[] = [
  aggregate("STDDEV_SAMP", ["DOUBLE"], "DOUBLE", variance, {
    description: "The sample variance. For the standard deviation use STDDEV_SAMPLE.",
  }),
  aggregate("STDDEV_SAMPLE", ["DOUBLE"], "DOUBLE", standardDeviation, {
    description: "The sample standard deviation.",
  }),
  aggregate("CORRELATION", ["DOUBLE", "DOUBLE"], "DOUBLE", createAggregator(roundedCorrelation, correlationOf), {
    description:
      "Pearson's correlation coefficient of two columns: 1 or -1 for a linear relation, near 0 if they are not correlated.",
  }),
];
