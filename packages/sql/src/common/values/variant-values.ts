/**
 * Parses and prints the values of *variants*: PostgreSQL's types that refine one of ksqlDB's, as `uuid` and `char(n)`
 * refine VARCHAR. `local` is a timestamp without a zone. Only a type with `isExact` follows these rules.
 */

import { floorDivide, formatDecimal, parseIsoTime, parseIsoTimestamp, shortestFloat32 } from "@samsa/values";
import { conditionError } from "../parser/sql-state.ts";
import { cutTimes } from "./cut-times.ts";
import { parseDecimal, toDecimalType } from "./decimals.ts";
import { infinityOfText } from "./infinite-times.ts";
import { parseIntervalText } from "./interval-text.ts";
import { intervalOf, intervalText } from "./intervals.ts";
import { checkedJson, jsonbOf } from "./jsonb.ts";
import { clockText, floorMs, isoTimestampText, type Time, withMicros } from "./microseconds.ts";
import type { DecimalSqlType, SqlType, Variant } from "./sql-type.ts";
import type { SqlValue } from "./sql-value.ts";
import { isTimeOfDay } from "./time-text.ts";

export function invalidText(text: string, what: string): never {
  throw conditionError("invalid_text_representation", `'${text.slice(0, 100)}' is not ${what}.`);
}

export function uuidOfText(text: string): string {
  if (/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(text)) return text;
  const digits = text.replaceAll(/^\{|-|\}$/g, "").toLowerCase();
  return /^[\da-f]{32}$/.test(digits)
    ? digits.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")
    : invalidText(text, "a UUID");
}

/** A real is the double with its shortest text, such as 0.1. `Math.fround` gives its exact value. */
export function realOf(value: number): number {
  if (!Number.isFinite(value) || value === 0) return value;
  const real = Math.fround(value);
  if (!Number.isFinite(real) || real === 0)
    throw conditionError("numeric_value_out_of_range", `${value} is out of range for a real.`);
  return shortestFloat32(real);
}

export const withPadding = (text: string, length = 0): string =>
  text + " ".repeat(Math.max(0, length - [...text].length));

export function withoutPadding(text: string): string {
  let end = text.length;
  while (text[end - 1] === " ") end--;
  return text.slice(0, end);
}

function msOfMicros(micros: number | bigint | undefined): Time {
  const [ms, rest] = micros === undefined ? [Number.NaN, 0] : floorDivide(micros, 1000);
  return withMicros(Number(ms), rest);
}

/** ISO 8601, or a number of milliseconds. */
function momentOf(text: string, { kind }: SqlType): Time {
  const parse = kind === "TIME" ? parseIsoTime : parseIsoTimestamp;
  const ms = /^-?\d+$/.test(text) ? Number(text) + 0 : msOfMicros(parse(text, 6));
  const isValid = kind === "TIME" ? isTimeOfDay(floorMs(ms)) : Number.isSafeInteger(floorMs(ms));
  if (isValid) return ms;
  return (
    (kind === "TIME" ? undefined : infinityOfText(text)) ?? invalidText(text, `a ${kind.toLowerCase()} in ISO 8601`)
  );
}

const parsers: Partial<Record<Variant, (text: string, type: SqlType) => SqlValue>> = {
  float4: (text) =>
    /^\s*$/.test(text) || (Number.isNaN(Number(text)) && text !== "NaN")
      ? invalidText(text, "a number")
      : realOf(Number(text)),
  numeric: (text, type) =>
    toDecimalType(parseDecimal(text.trim()) ?? invalidText(text, "a number"), type as DecimalSqlType),
  char: (text, { modifier }) => (modifier === undefined ? text : withPadding(withoutPadding(text), modifier)),
  json: checkedJson,
  jsonb: (text) => jsonbOf(checkedJson(text)),
  uuid: uuidOfText,
  time: momentOf,
  local: momentOf,
  timestamptz: momentOf,
  // Debezium writes a number of microseconds by default.
  interval: (text) =>
    intervalOf(
      /^-?\d{1,19}$/.test(text)
        ? { ms: msOfMicros(BigInt(text)) }
        : (parseIntervalText(text, 6) ?? invalidText(text, "an interval")),
    ),
};

/** Undefined if the type is read like any other of its kind. The returned function throws for an invalid text. */
export function variantParser(type: SqlType): ((text: string) => SqlValue) | undefined {
  const parse = type.isExact && type.variant && parsers[type.variant];
  if (parse && type.isCut) return (text) => cutTimes(parse(text, type));
  return parse && ((text) => parse(text, type));
}

/** Undefined if the value has the text of its kind. */
export function variantText(value: SqlValue, type: SqlType): string | undefined {
  switch (type.isExact && type.variant) {
    case "numeric":
      // A number with trailing zeros is its text already.
      if (typeof value === "string") return value;
      return formatDecimal(value as bigint, (type as DecimalSqlType).scale).replace(/\.?0+$/, "");
    case "time":
      return clockText(value as number);
    case "local":
      return isoTimestampText(value as Time);
    case "timestamptz":
      return `${isoTimestampText(value as Time)}Z`;
    case "interval":
      return intervalText(value);
    default:
      return undefined;
  }
}
