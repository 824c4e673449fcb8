/**
 * Keeps the trailing zeros of a `numeric` without a precision, because PostgreSQL shows 1.50 as it was written. Within
 * a statement, such a value is a bigint at a fixed scale, so 1.5 and 1.50 are identical. Where it enters or leaves a
 * statement, a value with trailing zeros is its text instead: as a parameter, as a written value, and in a result.
 */

import { type Decimal, formatDecimal, powerOfTen } from "@samsa/values";
import { parseDecimal, toDecimalType } from "./decimals.ts";
import type { SqlType } from "./sql-type.ts";
import type { SqlValue } from "./sql-value.ts";

/** Returns the text with `scale` decimal places if that ends with a zero. Returns any other value as it is. */
export function withTrailingZeros(value: SqlValue, type: SqlType, scale: SqlValue | undefined): SqlValue {
  if (type.kind !== "DECIMAL" || type.variant !== "numeric" || typeof value !== "bigint" || !scale) return value;
  const places = Math.min(Number(scale), type.scale);
  const unit = powerOfTen(type.scale - places);
  return value % (10n * unit) === 0n ? formatDecimal(value / unit, places) : value;
}

export function withoutTrailingZeros(value: SqlValue, type: SqlType | null): SqlValue {
  return typeof value === "string" && type?.kind === "DECIMAL"
    ? toDecimalType(parseDecimal(value) as Decimal, type)
    : value;
}

/** The number of decimal places of a text such as `1.50`. Null for anything else. */
export function scaleOfText(text: unknown): number | null {
  return typeof text === "string" ? (/\.(\d+)\s*$/.exec(text)?.[1]?.length ?? null) : null;
}
