/** Standard deviation and correlation. */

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
        reportInexactSubtraction(sum, value);
        return [count - 1, sum - value, squares - distance(count, sum, value)];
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

type Pairs = readonly [count: number, x: number, y: number, xx: number, yy: number, xy: number];

function changedPairs([count, x, y, xx, yy, xy]: Pairs, by: 1 | -1, oneX: number | null, oneY: number | null): Pairs {
  if (oneX === null || oneY === null) return [count, x, y, xx, yy, xy];
  if (by < 0) reportInexactSubtraction(x, oneX);
  if (by < 0) reportInexactSubtraction(y, oneY);
  return [
    count + by,
    x + by * oneX,
    y + by * oneY,
    xx + by * oneX * oneX,
    yy + by * oneY * oneY,
    xy + by * oneX * oneY,
  ];
}

export const statisticFunctions: readonly AggregateFunction[] = [
  spread("STDDEV_SAMP", (variance) => variance, "The sample variance. For the standard deviation use STDDEV_SAMPLE."),
  spread("STDDEV_SAMPLE", Math.sqrt, "The sample standard deviation."),
  aggregate(
    "CORRELATION",
    ["DOUBLE", "DOUBLE"],
    "DOUBLE",
    {
      initial: (): Pairs => [0, 0, 0, 0, 0, 0],
      add: (pairs: Pairs, x: number | null, y: number | null) => changedPairs(pairs, 1, x, y),
      subtract: (pairs: Pairs, x: number | null, y: number | null) => changedPairs(pairs, -1, x, y),
      merge: (one, other) => one.map((sum, index) => sum + (other[index] ?? 0)) as unknown as Pairs,
      result: ([count, x, y, xx, yy, xy]) =>
        (count * xy - x * y) / Math.sqrt((count * xx - x * x) * (count * yy - y * y)),
    },
    {
      description:
        "Pearson's correlation coefficient of two columns: 1 or -1 for a linear relation, near 0 if they are not correlated.",
    },
  ),
];
