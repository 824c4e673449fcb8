/** Single values as text, for JSON and DELIMITED: dates and times are written as numbers, and BYTES are Base64. */

import { decodeTextToBytes, parseIsoDate, parseIsoTime, parseIsoTimestamp } from "@samsa/values";
import { findCast } from "../../common/values/casts.ts";
import { parseDecimal, rescaleDecimal, toDecimalType } from "../../common/values/decimals.ts";
import { canBeInfinite, infinityOfText } from "../../common/values/infinite-times.ts";
import { type DecimalSqlType, isMoment, type SqlType, varcharType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { isTimeOfDay } from "../../common/values/time-text.ts";
import { formatSqlValue } from "../../common/values/value-text.ts";
import { variantParser } from "../../common/values/variant-values.ts";

/** The returned function throws if the text is invalid. ARRAY, MAP and STRUCT have no text form here. */
export function textValueParser(type: SqlType): (text: string) => SqlValue {
  const parseVariant = variantParser(type);
  if (parseVariant !== undefined) return parseVariant;
  if (type.kind === "BYTES") return readBase64;
  if (type.kind === "BOOLEAN") return readBoolean;
  if (isMoment(type)) return (text) => readMoment(text, type);
  if (type.kind === "DECIMAL") return (text) => exactDecimal(text, type);
  const cast = findCast(varcharType, type);
  if (cast === undefined) throw new Error(`${type.kind} cannot be represented as text.`);
  if (type.kind !== "INT" && type.kind !== "BIGINT") return cast;
  return (text) => {
    // Fast path for common numbers.
    const number = Number(text);
    return Math.abs(number) < 2 ** 31 && String(number) === text && Number.isInteger(number) ? number : cast(text);
  };
}

export function textValuePrinter(type: SqlType): (value: NonNullable<SqlValue>) => string {
  return isMoment(type) && !type.isExact ? String : (value) => formatSqlValue(value, type);
}

/** Throws if the type has too few digits, instead of rounding silently. */
function exactDecimal(text: string, type: DecimalSqlType): bigint {
  const decimal = parseDecimal(text.trim());
  if (decimal === undefined) throw new Error(`'${text}' is not a number.`);
  const digits = toDecimalType(decimal, type);
  if (rescaleDecimal(digits, type.scale, decimal.scale) !== decimal.digits)
    throw new Error(`'${text}' has more than ${type.scale} decimal places.`);
  return digits;
}

/** A number of days or milliseconds, or ISO 8601. Digits beyond milliseconds are cut. */
function readMoment(text: string, type: SqlType): number {
  const { kind } = type;
  const parse = kind === "DATE" ? parseIsoDate : kind === "TIME" ? parseIsoTime : parseIsoTimestamp;
  const moment = /^-?\d+$/.test(text) ? Number(text) + 0 : parse(text, 3);
  if (Number.isSafeInteger(moment) && (kind !== "TIME" || isTimeOfDay(moment as number))) return moment as number;
  const infinity = canBeInfinite(type) ? infinityOfText(text) : undefined;
  if (infinity !== undefined) return infinity;
  throw new Error(`'${text}' is neither a number of days or milliseconds nor ISO 8601.`);
}

function readBoolean(text: string): boolean {
  const written = text.toLowerCase();
  if (written !== "true" && written !== "false") throw new Error(`'${text}' is neither true nor false.`);
  return written === "true";
}

function readBase64(text: string): Uint8Array {
  const bytes = decodeTextToBytes(text, "base64");
  if (bytes === undefined || /[_-]/.test(text)) throw new Error(`'${text}' is not valid Base64.`);
  return bytes;
}
