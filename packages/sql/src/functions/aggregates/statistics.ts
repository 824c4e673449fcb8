/** Standard deviation and correlation. */

import { reportValueLoss } from "../../values/value-losses.ts";
import { type AggregateFunction, aggregate } from "../sql-function.ts";
import { reportInexactSubtraction } from "./sums.ts";

/** The count, the sum, and the sum of the squared distances from the mean. */
type Spread = readonly [count: number, sum: number, squares: number];

function spread(name: string, resultOf: (variance: number) => number, description: string): AggregateFunction {
  return aggregate(
    name,
    ["DOUBLE"],
    "DOUBLE",
    {
      initial: (): Spread => [0, 0, 0],
      add: ([count, sum, squares]: Spread, value: number | null): Spread =>
        value === null
          ? [count, sum, squares]
          : [count + 1, sum + value, squares + distance(count + 1, sum + value, value)],
      subtract: ([count, sum, squares]: Spread, value: number | null): Spread => {
        if (value === null) return [count, sum, squares];
        if (count === 1) return [0, 0, 0];
        reportInexactSubtraction(sum, value);
        if (count === 2) return [1, sum - value, 0];
        // Rounding can make the difference negative.
        const rest = Math.max(squares - distance(count, sum, value), 0);
        const mean = (sum - value) / (count - 1);
        // A smaller mean is what rounding leaves of 0.
        reportInexactSquares(squares, rest, mean ** 2 > squares * 1e-26 ? Math.min(mean ** 2, 1) : 1);
        return [count - 1, sum - value, rest];
      },
      merge: ([count, sum, squares], [otherCount, otherSum, otherSquares]): Spread => {
        const both = count + otherCount;
        const apart = count === 0 || otherCount === 0 ? 0 : otherSum / otherCount - sum / count;
        const between = both === 0 ? 0 : (apart * apart * count * otherCount) / both;
        return [both, sum + otherSum, squares + otherSquares + between];
      },
      result: ([count, , squares]) => (count < 2 ? 0 : resultOf(squares / (count - 1))),
    },
    { description },
  );
}

/** The change of the sum of squares by `value`, which `count` and `sum` already include. */
function distance(count: number, sum: number, value: number): number {
  return count < 2 ? 0 : (count * value - sum) ** 2 / (count * (count - 1));
}

/**
 * Squares lose the digits of small values much earlier than sums do. The remaining values may just be equal, so only a
 * loss that matters beside `relevantSquare` is reported.
 */
function reportInexactSquares(before: number, after: number, relevantSquare: number): void {
  if (before > relevantSquare * 1e12 && !(after >= before * 1e-9))
    reportValueLoss(
      "The result may be inexact: a value far from the others was subtracted, but the digits that it had rounded away are lost.",
    );
}

/**
 * The sums are of the distances from the first pair, because squares of large values round their differences away.
 * A stored state without that pair has distances from 0.
 */
type Pairs = readonly [count: number, x: number, y: number, xx: number, yy: number, xy: number, ...firstPair: number[]];

const noPairs: Pairs = [0, 0, 0, 0, 0, 0];

/** Adds or subtracts the other pairs. */
function combinePairs(pairs: Pairs, by: 1 | -1, other: Pairs): Pairs {
  const [count, x, y, xx, yy, xy, fromX = 0, fromY = 0] = pairs;
  const [more, moreX, moreY, moreXx, moreYy, moreXy, otherFromX = 0, otherFromY = 0] = other;
  if (more === 0) return pairs;
  if (count + by * more <= 0) return noPairs;
  if (count === 0) return other;
  const [apartX, apartY] = [otherFromX - fromX, otherFromY - fromY];
  return [
    count + by * more,
    x + by * (moreX + more * apartX),
    y + by * (moreY + more * apartY),
    xx + by * (moreXx + apartX * (2 * moreX + more * apartX)),
    yy + by * (moreYy + apartY * (2 * moreY + more * apartY)),
    xy + by * (moreXy + apartX * moreY + apartY * (moreX + more * apartX)),
    fromX,
    fromY,
  ];
}

function changedPairs(pairs: Pairs, by: 1 | -1, oneX: number | null, oneY: number | null): Pairs {
  if (oneX === null || oneY === null) return pairs;
  const changed = combinePairs(pairs, by, [1, 0, 0, 0, 0, 0, oneX, oneY]);
  const [count, x, y, xx, yy, , fromX = 0, fromY = 0] = changed;
  if (by > 0 || count === 0) return changed;
  reportInexactSubtraction(pairs[1] + pairs[0] * fromX, oneX);
  reportInexactSubtraction(pairs[2] + pairs[0] * fromY, oneY);
  if (count === 1) return [1, 0, 0, 0, 0, 0, fromX + x, fromY + y];
  // The result divides by the squares, so each loss matters. Those of small integers are exact.
  reportInexactSquares(pairs[3], xx - (x * x) / count, Number.isInteger(pairs[3]) ? 1 : 0);
  reportInexactSquares(pairs[4], yy - (y * y) / count, Number.isInteger(pairs[4]) ? 1 : 0);
  return changed;
}

export const statisticFunctions: readonly AggregateFunction[] = [
  spread("STDDEV_SAMP", (variance) => variance, "The sample variance. For the standard deviation use STDDEV_SAMPLE."),
  spread("STDDEV_SAMPLE", Math.sqrt, "The sample standard deviation."),
  aggregate(
    "CORRELATION",
    ["DOUBLE", "DOUBLE"],
    "DOUBLE",
    {
      initial: () => noPairs,
      add: (pairs: Pairs, x: number | null, y: number | null) => changedPairs(pairs, 1, x, y),
      subtract: (pairs: Pairs, x: number | null, y: number | null) => changedPairs(pairs, -1, x, y),
      merge: (one, other) => combinePairs(one, 1, other),
      result: ([count, x, y, xx, yy, xy]) =>
        (count * xy - x * y) / Math.sqrt((count * xx - x * x) * (count * yy - y * y)),
    },
    {
      description:
        "Pearson's correlation coefficient of two columns: 1 or -1 for a linear relation, near 0 if they are not correlated.",
    },
  ),
];
