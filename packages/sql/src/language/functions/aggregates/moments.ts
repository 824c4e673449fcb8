/**
 * Exact sums of pairs of DOUBLEs, of their squares and of their products, from which variance and correlation follow.
 * Each DOUBLE becomes a bigint with a fixed number of binary places, so subtracting a row leaves no rounding error.
 */

/**
 * `x` and `y` have `scale` binary places, and the products twice as many. Pairs with NaN or Infinity are only counted,
 * in `count` and in `nonFinite`.
 */
export type Moments = readonly [
  count: number,
  nonFinite: number,
  scale: number,
  x: bigint,
  y: bigint,
  xx: bigint,
  yy: bigint,
  xy: bigint,
];

const noMoments: Moments = [0, 0, 0, 0n, 0n, 0n, 0n, 0n];

export function momentsOfPair(x: number, y: number): Moments {
  if (!Number.isFinite(x) || !Number.isFinite(y)) return [1, 1, 0, 0n, 0n, 0n, 0n, 0n];
  const scale = Math.max(binaryPlaces(x), binaryPlaces(y));
  const [exactX, exactY] = [toFixedPoint(x, scale), toFixedPoint(y, scale)];
  return [1, 0, scale, exactX, exactY, exactX * exactX, exactY * exactY, exactX * exactY];
}

/** Takes rounded sums as exact. If one is not finite, no subtraction makes it finite again. */
export function momentsOfSums(count: number, ...sums: readonly number[]): Moments {
  if (count === 0) return noMoments;
  if (!sums.every(Number.isFinite)) return [count, Number.POSITIVE_INFINITY, 0, 0n, 0n, 0n, 0n, 0n];
  const scale = Math.max(...sums.map(binaryPlaces));
  const [x = 0n, y = 0n, xx = 0n, yy = 0n, xy = 0n] = sums.map((sum, index) =>
    toFixedPoint(sum, index < 2 ? scale : 2 * scale),
  );
  return [count, 0, scale, x, y, xx, yy, xy];
}

/** Like `momentsOfSums`, for the sum of `x` and the sum of its squared distances from the mean. */
export function momentsOfSpread(count: number, sum: number, squares: number): Moments {
  if (count === 0) return noMoments;
  // The further places keep the remainder of the division below the rounding of `squares`.
  const moments = momentsOfSums(count, sum, 0, squares);
  const [, nonFinite, scale, x, , distances] = rescale(moments, moments[2] + 64);
  return [count, nonFinite, scale, x, 0n, distances + (x * x) / BigInt(count), 0n, 0n];
}

/** A column whose spread is within the rounding of its sums is constant, so it must not get a positive one. */
export function withoutRoundingSpread([count, nonFinite, scale, x, y, xx, yy, xy]: Moments): Moments {
  const lowered = (sum: bigint, squares: bigint): bigint => {
    const spread = BigInt(count) * squares - sum * sum;
    return spread > 0n && spread << 52n <= sum * sum ? squares - (squares >> 51n) - 1n : squares;
  };
  return [count, nonFinite, scale, x, y, lowered(x, xx), lowered(y, yy), xy];
}

/** Adds or subtracts the other moments. */
export function combineMoments(one: Moments, by: 1 | -1, other: Moments): Moments {
  const scale = Math.max(one[2], other[2]);
  const [count, nonFinite, , x, y, xx, yy, xy] = rescale(one, scale);
  const [more, moreNonFinite, , moreX, moreY, moreXx, moreYy, moreXy] = rescale(other, scale);
  if (count + by * more === 0) return noMoments;
  const sign = BigInt(by);
  return [
    count + by * more,
    nonFinite + by * moreNonFinite,
    scale,
    x + sign * moreX,
    y + sign * moreY,
    xx + sign * moreXx,
    yy + sign * moreYy,
    xy + sign * moreXy,
  ];
}

/** The sample variance of `x`, or with the power 0.5 its standard deviation. */
export function spreadOf([count, nonFinite, scale, x, , xx]: Moments, power: 1 | 0.5): number {
  if (count < 2) return 0;
  if (nonFinite > 0) return Number.NaN;
  const n = BigInt(count);
  return powerOfQuotient(n * xx - x * x, (n * (n - 1n)) << BigInt(2 * scale), power);
}

/** Pearson's coefficient. A constant column has none. */
export function correlationOf([count, nonFinite, , x, y, xx, yy, xy]: Moments): number {
  const n = BigInt(count);
  const [spreadX, spreadY, both] = [n * xx - x * x, n * yy - y * y, n * xy - x * y];
  if (count < 2 || nonFinite > 0 || spreadX <= 0n || spreadY <= 0n) return Number.NaN;
  return (both < 0n ? -1 : 1) * powerOfQuotient(both * both, spreadX * spreadY, 0.5);
}

const placesPerYield = 16;

/** Enough places to make the value an integer. */
export function binaryPlaces(value: number): number {
  let places = 0;
  for (let shifted = value; !Number.isInteger(shifted); shifted *= 2 ** placesPerYield) places += placesPerYield;
  return places;
}

export function toFixedPoint(value: number, scale: number): bigint {
  const places = binaryPlaces(value);
  return BigInt(timesPowerOfTwo(value, places)) << BigInt(scale - places);
}

function rescale(moments: Moments, scale: number): Moments {
  const [count, nonFinite, oldScale, x, y, xx, yy, xy] = moments;
  if (scale === oldScale) return moments;
  const more = BigInt(scale - oldScale);
  return [count, nonFinite, scale, x << more, y << more, xx << (2n * more), yy << (2n * more), xy << (2n * more)];
}

/** Either number may be beyond the range of a DOUBLE. Only sums that were rounded give a negative dividend. */
export function powerOfQuotient(dividend: bigint, divisor: bigint, power: 1 | 0.5): number {
  if (dividend <= 0n) return 0;
  const places = 80 + 4 * (divisor.toString(16).length - dividend.toString(16).length);
  return timesPowerOfTwo(Number((dividend << BigInt(places)) / divisor) ** power, -places * power);
}

/** Takes two steps, because the power itself may be beyond the range of a DOUBLE. */
function timesPowerOfTwo(value: number, exponent: number): number {
  return value * 2 ** (exponent / 2) * 2 ** (exponent / 2);
}
