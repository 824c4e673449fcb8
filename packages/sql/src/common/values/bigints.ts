/** BIGINT values: a number up to 2^53, a bigint beyond. Arithmetic overflows and divides like Java's `long`. */

import { normalizeInteger } from "@samsa/values";
import { reportOverflow } from "./value-losses.ts";

export type BigintValue = number | bigint;

/** The lowest 64 bits, as after an overflow. */
export function wrapToInt64(value: bigint): BigintValue {
  return normalizeInteger(BigInt.asIntN(64, value));
}

/** Like `wrapToInt64`, but an overflow is reported. */
export function toBigintReportingOverflow(value: bigint): BigintValue {
  const wrapped = BigInt.asIntN(64, value);
  return wrapped === value ? normalizeInteger(value) : reportOverflow(value, "BIGINT", normalizeInteger(wrapped));
}

/** Like `wrapToInt32`, but an overflow is reported. A number must be exact. */
export function toIntReportingOverflow(value: BigintValue): number {
  const wrapped = wrapToInt32(value);
  return wrapped === value ? wrapped : reportOverflow(value, "INT", wrapped);
}

export const bigintOperators: Readonly<
  Record<"+" | "-" | "*" | "/" | "%", (left: BigintValue, right: BigintValue) => BigintValue>
> = {
  "+": (left, right) => {
    const sum = Number(left) + Number(right);
    return isExact(left, right, sum) ? sum : toBigintReportingOverflow(BigInt(left) + BigInt(right));
  },
  "-": (left, right) => {
    const difference = Number(left) - Number(right);
    return isExact(left, right, difference) ? difference : toBigintReportingOverflow(BigInt(left) - BigInt(right));
  },
  "*": (left, right) => {
    // Adding zero turns -0 into 0.
    const product = Number(left) * Number(right) + 0;
    return isExact(left, right, product) ? product : toBigintReportingOverflow(BigInt(left) * BigInt(right));
  },
  "/": (left, right) => {
    if (typeof left !== "number" || typeof right !== "number")
      return toBigintReportingOverflow(BigInt(left) / BigInt(right));
    return (left - (left % right)) / right + 0;
  },
  "%": (left, right) => {
    if (typeof left !== "number" || typeof right !== "number") return normalizeInteger(BigInt(left) % BigInt(right));
    return (left % right) + 0;
  },
};

function isExact(left: BigintValue, right: BigintValue, result: number): boolean {
  return typeof left === "number" && typeof right === "number" && Number.isSafeInteger(result);
}

/** Returns `sum + value * times` without an overflow. `times` is a whole number. */
export function addTimes(sum: BigintValue, value: BigintValue, times: number): BigintValue {
  const product = Number(value) * times;
  if (typeof sum === "number" && Number.isSafeInteger(product) && Number.isSafeInteger(sum + product))
    return sum + product;
  return normalizeInteger(BigInt(sum) + BigInt(value) * BigInt(times));
}

/** The lowest 32 bits, like Java's cast from `long` to `int`. */
export function wrapToInt32(value: BigintValue): number {
  return typeof value === "number" ? value | 0 : Number(BigInt.asIntN(32, value));
}
