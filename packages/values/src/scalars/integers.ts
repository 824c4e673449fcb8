/** Integers: a number if it is safe, else a bigint. So equal integers are `===`. */
import type { IntegerKind } from "../type.ts";

export type Integer = number | bigint;

export function normalizeInteger(value: bigint): Integer {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

export const integerRanges: Readonly<Record<IntegerKind, readonly [min: Integer, max: Integer]>> = {
  int8: [-128, 127],
  int16: [-32_768, 32_767],
  int32: [-(2 ** 31), 2 ** 31 - 1],
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  uint32: [0, 2 ** 32 - 1],
  uint64: [0, 2n ** 64n - 1n],
};

export const isIntegerKind = (kind: string): kind is IntegerKind => Object.hasOwn(integerRanges, kind);

export function isInIntegerRange(value: Integer, kind: IntegerKind): boolean {
  // Comparing a number with a bigint is slow.
  if (kind === "int64" && typeof value === "number") return true;
  const [min, max] = integerRanges[kind];
  return value >= min && value <= max;
}

/** `value * factor + addend`, without rounding. */
export function multiplyAdd(value: Integer, factor: number, addend: number): Integer {
  const product = Number(value) * factor;
  if (Number.isSafeInteger(product) && Number.isSafeInteger(product + addend)) return product + addend;
  return normalizeInteger(BigInt(value) * BigInt(factor) + BigInt(addend));
}

/** The quotient is rounded down, so the remainder is never negative. */
export function floorDivide(value: Integer, divisor: number): [quotient: Integer, remainder: number] {
  const signed = typeof value === "number" ? value % divisor : Number(value % BigInt(divisor));
  const whole = typeof value === "number" ? (value - signed) / divisor : normalizeInteger(value / BigInt(divisor));
  return signed < 0 ? [multiplyAdd(whole, 1, -1), signed + divisor] : [whole, signed + 0];
}
