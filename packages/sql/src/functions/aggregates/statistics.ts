/** Standard deviation and correlation. */

import { type AggregateFunction, aggregate } from "../sql-function.ts";
import { reportInexactSubtraction } from "./sums.ts";

/**
 * The count, the sum, and the sum of the squared distances from the mean. `peak` is the largest such sum before a
 * subtraction; the rounding error is in proportion to it.
 */
type Spread = readonly [count: number, sum: number, squares: number, ...peak: number[]];

/** After a subtraction that leaves one value, only the rounding error of that value remains, which is far smaller. */
const singleValuePeakFactor = Number.EPSILON;

function spread(name: string, resultOf: (variance: number) => number, description: string): AggregateFunction {
  return aggregate(
    name,
    ["DOUBLE"],
    "DOUBLE",
    {
      initial: (): Spread => [0, 0, 0],
      add: ([count, sum, squares, ...peak]: Spread, value: number | null): Spread =>
        value === null
          ? [count, sum, squares, ...peak]
          : [count + 1, sum + value, squares + distance(count + 1, sum + value, value), ...peak],
      subtract: ([count, sum, squares, peak = 0]: Spread, value: number | null): Spread => {
        if (value === null) return [count, sum, squares, peak];
        if (count === 1) return [0, 0, 0];
        reportInexactSubtraction(sum, value);
        if (count === 2) return [1, sum - value, 0, Math.max(peak, squares * singleValuePeakFactor)];
        // Rounding can make the difference negative.
        return [count - 1, sum - value, Math.max(squares - distance(count, sum, value), 0), Math.max(peak, squares)];
      },
      merge: ([count, sum, squares], [otherCount, otherSum, otherSquares]): Spread => {
        const both = count + otherCount;
        const apart = count === 0 || otherCount === 0 ? 0 : otherSum / otherCount - sum / count;
        const between = both === 0 ? 0 : (apart * apart * count * otherCount) / both;
        return [both, sum + otherSum, squares + otherSquares + between];
      },
      result: ([count, , squares]) => (count < 2 ? 0 : resultOf(squares / (count - 1))),
      misfit: ([count, sum, squares, peak = 0]) => {
        // The values may just be equal, so only an error that matters beside their mean is reported. A smaller mean is
        // what rounding leaves of 0.
        const meanSquare = (sum / count) ** 2;
        const relevantSquare = meanSquare > peak * 1e-26 ? Math.min(meanSquare, 1) : 1;
        return count > 1 && peak > relevantSquare * 1e12 ? describeInexactSquares(peak, squares) : undefined;
      },
    },
    { description },
  );
}

/** The change of the sum of squares by `value`, which `count` and `sum` already include. */
function distance(count: number, sum: number, value: number): number {
  return count < 2 ? 0 : (count * value - sum) ** 2 / (count * (count - 1));
}

/** Squares lose the digits of small values much earlier than sums do. */
function describeInexactSquares(peak: number, squares: number): string | undefined {
  if (peak === 0 || squares >= peak * 1e-9) return undefined;
  return "The result may be inexact: a value far from the others was subtracted, but the digits that it had rounded away are lost.";
}

/**
 * The sums are of the distances from the first pair, because squares of large values round their differences away.
 * A stored state without that pair has distances from 0. The peaks are those of `xx` and `yy`, as in `Spread`.
 */
type Pairs = readonly [
  count: number,
  x: number,
  y: number,
  xx: number,
  yy: number,
  xy: number,
  ...firstPairAndPeaks: number[],
];

const noPairs: Pairs = [0, 0, 0, 0, 0, 0];

/** Adds or subtracts the other pairs. */
function combinePairs(pairs: Pairs, by: 1 | -1, other: Pairs): Pairs {
  const [count, x, y, xx, yy, xy, fromX = 0, fromY = 0, ...peaks] = pairs;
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
    ...peaks,
  ];
}

function changedPairs(pairs: Pairs, by: 1 | -1, oneX: number | null, oneY: number | null): Pairs {
  if (oneX === null || oneY === null) return pairs;
  const changed = combinePairs(pairs, by, [1, 0, 0, 0, 0, 0, oneX, oneY]);
  const [count, x, y, xx, yy, xy, fromX = 0, fromY = 0, oldPeakX = 0, oldPeakY = 0] = changed;
  if (by > 0 || count === 0) return changed;
  reportInexactSubtraction(pairs[1] + pairs[0] * fromX, oneX);
  reportInexactSubtraction(pairs[2] + pairs[0] * fromY, oneY);
  const factor = count === 1 ? singleValuePeakFactor : 1;
  const peaks = [
    Math.max(oldPeakX, factor * roundedSquares(pairs[0], pairs[3], pairs[1], fromX)),
    Math.max(oldPeakY, factor * roundedSquares(pairs[0], pairs[4], pairs[2], fromY)),
  ];
  return count === 1
    ? [1, 0, 0, 0, 0, 0, fromX + x, fromY + y, ...peaks]
    : [count, x, y, xx, yy, xy, fromX, fromY, ...peaks];
}

/** Returns the sum of squares, or 0 if it is exact, as that of small integers is. */
function roundedSquares(count: number, squares: number, sum: number, origin: number): number {
  return [squares, count * squares, sum, origin].every(Number.isSafeInteger) ? 0 : squares;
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
      result: ([count, x, y, xx, yy, xy]) => {
        const spreads = (count * xx - x * x) * (count * yy - y * y);
        // A constant column has no correlation, even if rounding has left a dividend.
        return spreads === 0 ? Number.NaN : (count * xy - x * y) / Math.sqrt(spreads);
      },
      // The result divides by the squares, so each error matters.
      misfit: ([count, x, y, xx, yy, , fromX = 0, fromY = 0, peakX, peakY]) => {
        if (count < 2 || peakX === undefined || peakY === undefined) return undefined;
        // If the first pair was subtracted, the squares can still grow beyond their peak.
        const describe = (peak: number, squares: number, sum: number, origin: number) =>
          describeInexactSquares(
            Math.max(peak, roundedSquares(count, squares, sum, origin)),
            squares - sum ** 2 / count,
          );
        return describe(peakX, xx, x, fromX) ?? describe(peakY, yy, y, fromY);
      },
    },
    {
      description:
        "Pearson's correlation coefficient of two columns: 1 or -1 for a linear relation, near 0 if they are not correlated.",
    },
  ),
];
