/**
 * Parses, rounds and converts DECIMAL values. A value is all its digits as a bigint, and its type has the *scale*,
 * which is the number of decimal places. So 1.10 in DECIMAL(4, 2) is `110n`.
 */

import { type Decimal, formatDecimal, parseDecimal as parseAnyDecimal, powerOfTen } from "@samsa/values";
import { conditionError } from "../parser/sql-state.ts";
import { decimalPrecisionMax } from "./limits.ts";
import type { DecimalSqlType } from "./sql-type.ts";
import { reportValueLoss } from "./value-losses.ts";

/** Rounding modes. Half up rounds away from zero, half towards positive to the next higher number. */
export type RoundingMode = "half up" | "half towards positive" | "down" | "floor" | "ceiling";

/** Parses `-12.50` and `1.25e3`, with a scale of at least 0; returns undefined if the text is not a number. */
export function parseDecimal(text: string): Decimal | undefined {
  const decimal = text.length > decimalPrecisionMax + "-0.".length ? undefined : parseAnyDecimal(text);
  if (decimal === undefined || Math.abs(decimal.scale) > 2 * decimalPrecisionMax) return undefined;
  return decimal.scale >= 0 ? decimal : { digits: decimal.digits * powerOfTen(-decimal.scale), scale: 0 };
}

/** The digits that JavaScript prints for the number. Throws for Infinity and NaN. */
export function decimalOfDouble(value: number): Decimal {
  const decimal = parseDecimal(String(value));
  if (decimal === undefined)
    throw conditionError("numeric_value_out_of_range", `${value} cannot be converted to a DECIMAL.`);
  return decimal;
}

export function doubleOfDecimal(digits: bigint, scale: number): number {
  return Number(formatDecimal(digits, scale));
}

/** Changes the number of decimal places to `to`. */
export function rescaleDecimal(digits: bigint, from: number, to: number, rounding: RoundingMode = "half up"): bigint {
  if (to === from) return digits;
  if (to > from) return digits * powerOfTen(to - from);
  return divideRounded(digits, powerOfTen(from - to), rounding);
}

export function divideRounded(dividend: bigint, divisor: bigint, rounding: RoundingMode): bigint {
  const quotient = dividend / divisor;
  const rest = dividend % divisor;
  if (rest === 0n) return quotient;
  const isNegative = dividend < 0n !== divisor < 0n;
  const away = isNegative ? -1n : 1n;
  if (rounding === "down") return quotient;
  if (rounding === "floor") return isNegative ? quotient - 1n : quotient;
  if (rounding === "ceiling") return isNegative ? quotient : quotient + 1n;
  const twice = 2n * absolute(rest);
  const isHalf = twice === absolute(divisor);
  const isAway = isHalf ? rounding === "half up" || !isNegative : twice > absolute(divisor);
  return isAway ? quotient + away : quotient;
}

function absolute(value: bigint): bigint {
  return value < 0n ? -value : value;
}

/** Converts to the type's scale. Throws if the number has too many digits before the decimal point. */
export function toDecimalType({ digits, scale }: Decimal, type: DecimalSqlType): bigint {
  const fitted = rescaleDecimal(digits, scale, type.scale);
  if (absolute(fitted) >= powerOfTen(type.precision)) {
    throw conditionError(
      "numeric_value_out_of_range",
      `${formatDecimal(digits, scale)} has too many digits for DECIMAL(${type.precision}, ${type.scale}).`,
    );
  }
  return fitted;
}

/** Like `toDecimalType`, for conversions that nobody has requested: rounding is reported. */
export function toDecimalReportingRounding(decimal: Decimal, type: DecimalSqlType): bigint {
  const fitted = toDecimalType(decimal, type);
  if (decimal.scale > type.scale && rescaleDecimal(fitted, type.scale, decimal.scale) !== decimal.digits)
    reportValueLoss(
      `${formatDecimal(decimal.digits, decimal.scale)} is rounded to ${formatDecimal(fitted, type.scale)}.`,
    );
  return fitted;
}

/** The smallest type that holds the number. */
export function typeOfDecimal({ digits, scale }: Decimal): DecimalSqlType {
  const length = String(absolute(digits)).length;
  return { kind: "DECIMAL", precision: Math.max(length, scale, 1), scale };
}
