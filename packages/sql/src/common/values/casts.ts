/**
 * CAST by ksqlDB's rules: `findCast` returns the function that converts a value from one type to another. That function
 * never gets NULL. An overflow gives Java's result and reports a warning, while an invalid text throws.
 *
 * `variant` and `isExact` mark PostgreSQL's refinements of a type, such as `uuid` for VARCHAR.
 */

import { type Decimal, normalizeInteger, rescaleDecimalExactly } from "@samsa/values";
import { conditionError } from "../parser/sql-state.ts";
import { type BigintValue, toBigintReportingOverflow, toIntReportingOverflow } from "./bigints.ts";
import { decimalOfDouble, doubleOfDecimal, parseDecimal, rescaleDecimal, toDecimalType } from "./decimals.ts";
import { requireFinite } from "./infinite-times.ts";
import { createSqlMap } from "./maps.ts";
import { dayMs } from "./microseconds.ts";
import type { SqlType, StructSqlType } from "./sql-type.ts";
import type { Row, SqlValue } from "./sql-value.ts";
import { parseDate, parseTime, parseTimestamp } from "./time-text.ts";
import { reportOverflow, reportValueLoss } from "./value-losses.ts";
import { formatSqlValue } from "./value-text.ts";
import { variantParser } from "./variant-values.ts";

export type ValueConversion = (value: SqlValue) => SqlValue;

/** For types with the same representation. */
export const identityConversion: ValueConversion = (value) => value;

/** Returns undefined if there is no such cast. `castPlain` converts the scalars within arrays, maps and structs. */
export function findCast(
  from: SqlType,
  to: SqlType,
  castPlain: typeof findScalarCast = findScalarCast,
): ValueConversion | undefined {
  if (from.kind === "ARRAY" && to.kind === "ARRAY") {
    const castItem = findCast(from.items, to.items, castPlain);
    return castItem && unlessUnchanged([castItem], (value) => (value as Row).map((item) => orNull(castItem, item)));
  }
  if (from.kind === "MAP" && to.kind === "MAP") {
    const castKey = findCast(from.keys, to.keys, castPlain);
    const castValue = findCast(from.values, to.values, castPlain);
    if (castKey === undefined || castValue === undefined) return undefined;
    return unlessUnchanged([castKey, castValue], (value) => {
      const entries = [...(value as ReadonlyMap<SqlValue, SqlValue>)];
      return createSqlMap(entries.map(([key, item]) => [orNull(castKey, key), orNull(castValue, item)]));
    });
  }
  if (from.kind === "STRUCT" && to.kind === "STRUCT" && to.variant !== "interval")
    return castOfStruct(from, to, castPlain);
  return castPlain(from, to);
}

/** Fields are matched by name. Missing ones are NULL. */
function castOfStruct(
  from: StructSqlType,
  to: StructSqlType,
  castPlain: typeof findScalarCast,
): ValueConversion | undefined {
  const casts: { readonly index: number; readonly cast: ValueConversion }[] = [];
  for (const field of to.fields) {
    const index = from.fields.findIndex(({ name }) => name === field.name);
    const source = from.fields[index];
    const cast = source === undefined ? identityConversion : findCast(source.type, field.type, castPlain);
    if (cast === undefined) return undefined;
    casts.push({ index, cast });
  }
  const convert: ValueConversion = (value) =>
    casts.map(({ index, cast }) => orNull(cast, (value as Row)[index] ?? null));
  const isInOrder = casts.length === from.fields.length && casts.every(({ index }, position) => index === position);
  const parts = casts.map(({ cast }) => cast);
  return isInOrder ? unlessUnchanged(parts, convert) : convert;
}

function unlessUnchanged(parts: readonly ValueConversion[], convert: ValueConversion): ValueConversion {
  return parts.every((part) => part === identityConversion) ? identityConversion : convert;
}

function orNull(convert: ValueConversion, value: SqlValue): SqlValue {
  return value === null ? null : convert(value);
}

export function findScalarCast(from: SqlType, to: SqlType): ValueConversion | undefined {
  const parse = from.kind === "VARCHAR" && from.variant !== to.variant ? variantParser(to) : undefined;
  if (parse !== undefined) return parse as ValueConversion;
  if (to.kind === "VARCHAR") {
    if (from.kind === "VARCHAR") return identityConversion;
    return from.kind === "BYTES" ? undefined : (value) => formatSqlValue(value, from);
  }
  if (from.kind === "VARCHAR") return castOfText(to) as ValueConversion | undefined;
  if (from.isExact && !to.isExact && from.kind === to.kind && to.kind.startsWith("TIME"))
    return (ms) => Math.floor(requireFinite(ms as number));
  if (from.kind === to.kind && from.kind !== "DECIMAL") return identityConversion;
  if (from.kind === "TIMESTAMP" && to.kind === "DATE") return (value) => Math.floor((value as number) / dayMs);
  if (from.kind === "TIMESTAMP" && to.kind === "TIME") {
    return (value) => ((requireFinite(value as number) % dayMs) + dayMs) % dayMs;
  }
  if (from.kind === "DATE" && to.kind === "TIMESTAMP") return (value) => (value as number) * dayMs;
  return castOfNumber(from, to);
}

const textParsers: Partial<Record<SqlType["kind"], (text: string) => SqlValue>> = {
  BOOLEAN: booleanOfText,
  DATE: parseDate,
  TIME: parseTime,
  TIMESTAMP: parseTimestamp,
  INT: (text) => wholeNumber(text, 32),
  BIGINT: (text) => wholeNumber(text, 64),
  DOUBLE: doubleOfText,
};

function castOfText(to: SqlType): ((text: string) => SqlValue) | undefined {
  return to.kind === "DECIMAL" ? (text) => toDecimalType(decimalOfText(text), to) : textParsers[to.kind];
}

/** Any text but `true` is false, as in ksqlDB. */
function booleanOfText(text: string): boolean {
  const word = text.toLowerCase();
  if (word !== "true" && word !== "false") reportValueLoss(`'${text}' is neither true nor false, so it is false.`);
  return word === "true";
}

export function decimalOfText(text: string): Decimal {
  const decimal = parseDecimal(text.trim());
  if (decimal === undefined) throw conditionError("invalid_text_representation", `'${text}' is not a number.`);
  return decimal;
}

function wholeNumber(text: string, bits: 32 | 64): BigintValue {
  const whole = rescaleDecimalExactly(decimalOfText(text), 0);
  if (whole === undefined) throw conditionError("invalid_text_representation", `'${text}' is not a whole number.`);
  if (BigInt.asIntN(bits, whole) !== whole)
    throw conditionError("numeric_value_out_of_range", `'${text}' does not fit into ${bits} bits.`);
  return normalizeInteger(whole);
}

function doubleOfText(text: string): number {
  const trimmed = text.trim();
  const number = trimmed === "" ? Number.NaN : Number(trimmed);
  if (Number.isNaN(number) && trimmed !== "NaN")
    throw conditionError("invalid_text_representation", `'${text}' is not a number.`);
  return number;
}

function castOfNumber(from: SqlType, to: SqlType): ValueConversion | undefined {
  switch (from.kind) {
    case "INT":
    case "BIGINT":
      if (to.kind === "INT") return (value) => toIntReportingOverflow(value as BigintValue);
      if (to.kind === "BIGINT") return identityConversion;
      if (to.kind === "DOUBLE") return from.kind === "INT" ? identityConversion : Number;
      if (to.kind !== "DECIMAL") return undefined;
      return (value) => toDecimalType({ digits: BigInt(value as BigintValue), scale: 0 }, to);
    case "DOUBLE":
      if (to.kind === "INT") return (value) => castDoubleToInteger(value as number, 32) as number;
      if (to.kind === "BIGINT") return (value) => castDoubleToInteger(value as number, 64);
      return to.kind === "DECIMAL" ? (value) => toDecimalType(decimalOfDouble(value as number), to) : undefined;
    case "DECIMAL": {
      const { scale } = from;
      if (to.kind === "INT")
        return (value) => toIntReportingOverflow(normalizeInteger(rescaleDecimal(value as bigint, scale, 0, "down")));
      if (to.kind === "BIGINT")
        return (value) => toBigintReportingOverflow(rescaleDecimal(value as bigint, scale, 0, "down"));
      if (to.kind === "DOUBLE") return (value) => doubleOfDecimal(value as bigint, scale);
      if (to.kind !== "DECIMAL") return undefined;
      const isWider = to.scale === scale && to.precision >= from.precision;
      return isWider ? identityConversion : (value) => toDecimalType({ digits: value as bigint, scale }, to);
    }
    default:
      return undefined;
  }
}

/** Like Java's cast: drops the fraction, clamps to the range, and returns 0 for NaN. The last two are reported. */
export function castDoubleToInteger(value: number, bits: 32 | 64): BigintValue {
  const type = bits === 32 ? "INT" : "BIGINT";
  if (Number.isNaN(value)) return reportOverflow(value, type, 0);
  const limit = 2 ** (bits - 1);
  if (value >= limit) return reportOverflow(value, type, normalizeInteger(2n ** BigInt(bits - 1) - 1n));
  if (Math.trunc(value) < -limit) return reportOverflow(value, type, normalizeInteger(BigInt(-limit)));
  return normalizeInteger(BigInt(Math.trunc(value)));
}
