/**
 * Divides numerics as PostgreSQL does: the values decide the number of decimals, for at least 16 significant digits. A
 * numeric is a bigint of digits, and its type's `scale` says how many of them follow the point. So the quotient is
 * rounded to PostgreSQL's places, and then padded with zeros to the scale of its type.
 */
import { type Decimal, powerOfTen } from "@samsa/values";
import { divideRounded } from "../../../common/values/decimals.ts";
import { numericType } from "../../../common/values/postgresql-types.ts";
import type { DecimalSqlType } from "../../../common/values/sql-type.ts";
import { decimalType } from "./types.ts";

export interface Division {
  readonly type: DecimalSqlType;
  /** The divisor is not zero. */
  readonly divide: (dividend: bigint, divisor: bigint) => bigint;
}

export function numericDivision(top: DecimalSqlType, bottom: DecimalSqlType): Division {
  const scale = Math.max(numericType.scale, top.scale, bottom.scale);
  return {
    type: { ...numericType, ...decimalType(top.precision - top.scale + bottom.scale, scale) },
    divide(dividend, divisor) {
      const [one, other] = [withDisplayScale(dividend, top), withDisplayScale(divisor, bottom)];
      const places = Math.min(scale, placesOf(one, other));
      const digits = divideRounded(one.digits * powerOfTen(places + other.scale - one.scale), other.digits, "half up");
      return digits * powerOfTen(scale - places);
    },
  };
}

function placesOf(one: Decimal, other: Decimal): number {
  const [first, second] = [leadingGroup(one), leadingGroup(other)];
  const weight = first.weight - second.weight - Number(first.value <= second.value);
  return Math.max(16 - 4 * weight, one.scale, other.scale);
}

/** The places that every quotient of these numbers is computed with. */
export const quotientScale = (one: Decimal, other: Decimal): number =>
  Math.min(numericType.scale, placesOf(one, other));

/** A `numeric` without a precision is shown without the zeros that pad it. Any other decimal keeps its scale. */
export function withDisplayScale(digits: bigint, { scale, variant }: DecimalSqlType): Decimal {
  if (variant !== "numeric") return { digits, scale };
  const zeros = Math.min(scale, /0*$/.exec(String(digits))?.[0].length ?? 0);
  return { digits: digits / powerOfTen(zeros), scale: scale - zeros };
}

/** PostgreSQL estimates the size of a quotient from the first digit in base 10,000. */
function leadingGroup({ digits, scale }: Decimal): { readonly weight: number; readonly value: number } {
  const text = String(digits).replace("-", "");
  const weight = Math.floor((text.length - 1 - scale) / 4);
  const length = text.length - scale - 4 * weight;
  return { weight, value: Number(text.slice(0, length).padEnd(length, "0")) };
}
