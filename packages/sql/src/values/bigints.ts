/** BIGINT values: a number up to 2^53, a bigint beyond. Arithmetic overflows and divides like Java's `long`. */

import { integerOf } from "@samsa/values";
import { overflowed } from "./misfits.ts";

export type BigintValue = number | bigint;

/** The lowest 64 bits, as after an overflow. */
export function wrappedBigint(value: bigint): BigintValue {
  return integerOf(BigInt.asIntN(64, value));
}

/** Like `wrappedBigint`, but an overflow is reported. */
export function fittedBigint(value: bigint): BigintValue {
  const wrapped = BigInt.asIntN(64, value);
  return wrapped === value ? integerOf(value) : overflowed(value, "BIGINT", integerOf(wrapped));
}

/** Like `intOfBigint`, but an overflow is reported. A number must be exact. */
export function fittedInt(value: BigintValue): number {
  const wrapped = intOfBigint(value);
  return wrapped === value ? wrapped : overflowed(value, "INT", wrapped);
}

export const bigintOperators: Readonly<
  Record<"+" | "-" | "*" | "/" | "%", (left: BigintValue, right: BigintValue) => BigintValue>
> = {
  "+": (left, right) => {
    const sum = Number(left) + Number(right);
    return isExact(left, right, sum) ? sum : fittedBigint(BigInt(left) + BigInt(right));
  },
  "-": (left, right) => {
    const difference = Number(left) - Number(right);
    return isExact(left, right, difference) ? difference : fittedBigint(BigInt(left) - BigInt(right));
  },
  "*": (left, right) => {
    // Adding zero turns -0 into 0.
    const product = Number(left) * Number(right) + 0;
    return isExact(left, right, product) ? product : fittedBigint(BigInt(left) * BigInt(right));
  },
  "/": (left, right) => {
    if (typeof left !== "number" || typeof right !== "number") return fittedBigint(BigInt(left) / BigInt(right));
    return (left - (left % right)) / right + 0;
  },
  "%": (left, right) => {
    if (typeof left !== "number" || typeof right !== "number") return integerOf(BigInt(left) % BigInt(right));
    return (left % right) + 0;
  },
};

function isExact(left: BigintValue, right: BigintValue, result: number): boolean {
  return typeof left === "number" && typeof right === "number" && Number.isSafeInteger(result);
}

/** The lowest 32 bits, like Java's cast from `long` to `int`. */
export function intOfBigint(value: BigintValue): number {
  return typeof value === "number" ? value | 0 : Number(BigInt.asIntN(32, value));
}
