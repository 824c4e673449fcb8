/**
 * PostgreSQL's casts of single values. Unlike in ksqlDB, numbers are rounded, and what does not fit is an error.
 *
 * A type has a `kind`, which is its form in JavaScript, and may have a `variant` of that kind, such as `char` or
 * `float4`, a `modifier` (its length or its decimals), and a time zone. A cast is a chain of steps: leave the source's
 * zone and variant, convert the kind, and enter the target's zone and variant. `isExact` marks the types of the dialect
 * `postgresql`. `objectName` marks `regclass` and its like.
 */

import { normalizeInteger } from "@samsa/values";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { BigintValue } from "../../../common/values/bigints.ts";
import {
  decimalOfText,
  findCast,
  findScalarCast,
  identityConversion,
  type ValueConversion,
} from "../../../common/values/casts.ts";
import { cutTimes } from "../../../common/values/cut-times.ts";
import { rescaleDecimal, toDecimalType } from "../../../common/values/decimals.ts";
import { canBeInfinite, isInfinite, requireFinite } from "../../../common/values/infinite-times.ts";
import { parseIntervalText } from "../../../common/values/interval-text.ts";
import { type Interval, intervalOf, partsOf } from "../../../common/values/intervals.ts";
import { checkedJson, jsonbOf } from "../../../common/values/jsonb.ts";
import { addMs, roundHalfEven, type Time, withMicros } from "../../../common/values/microseconds.ts";
import { plainType } from "../../../common/values/plain-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { invalidText, realOf, uuidOfText, withoutPadding, withPadding } from "../../../common/values/variant-values.ts";
import { itemsOfText, jsonOf, textOf } from "./texts.ts";
import { dayMs, dayOf, floorTo, instantOf, localTimeOf, modulo, timeOfText, timestampOfText } from "./times.ts";
import { isInterval, isLocal, secondDigitsOf, typeName, types } from "./types.ts";

/** All items of a long list ask for the same cast. */
let last: { readonly from: SqlType; readonly to: SqlType; readonly convert: ValueConversion | undefined } | undefined;

export function findStandardCast(from: SqlType, to: SqlType): ValueConversion | undefined {
  if (last?.from !== from || last.to !== to) last = { from, to, convert: findCast(from, to, castOfScalar) };
  return last.convert;
}

function castOfScalar(from: SqlType, to: SqlType): ValueConversion | undefined {
  if (to.objectName !== undefined) return to.objectName.normalize as ValueConversion;
  if (from.objectName !== undefined && to.kind.endsWith("INT"))
    return from.objectName.oidOf as ValueConversion | undefined;
  const convert = castOfPlain(from, to);
  if (convert === undefined) return undefined;
  const [fromZone, toZone] = [from.zone, to.zone];
  const steps = [
    fromZone && isLocal(to) ? (ms: Time) => localTimeOf(ms, fromZone) : undefined,
    leavingVariant(from, to),
    convert,
    toZone && isLocal(from) ? (ms: Time) => instantOf(ms, toZone) : undefined,
    enteringVariant(from, to),
  ] as (ValueConversion | undefined)[];
  const [first = identityConversion, ...others] = steps.flatMap((step) =>
    step === identityConversion ? [] : (step ?? []),
  );
  // The plan of a view depends on which casts change nothing, so `cast` cuts the times of those.
  if (to.isCut && first !== identityConversion) others.push(cutTimes);
  return others.reduce((before, step) => (value) => step(before(value)), first);
}

type Step = (value: never) => SqlValue;

function leavingVariant(from: SqlType, to: SqlType): Step | undefined {
  if (from.variant === to.variant) return undefined;
  if (from.variant === "char") return withoutPadding;
  if (from.variant === "float4" && to.kind === "DECIMAL")
    return (real: number) => Number(Math.fround(real).toPrecision(6));
  if (from.variant === "float4" && to.kind !== "VARCHAR") return Math.fround;
  if (to.isExact || to.kind === "VARCHAR") return undefined;
  if (canBeInfinite(from)) return (time: number) => Math.floor(requireFinite(time));
  return from.isExact && from.kind === "TIME" ? Math.floor : undefined;
}

/** PostgreSQL counts timestamps from here, and rounds away from it. */
const year2000Ms = 946_684_800_000;

function enteringVariant(from: SqlType, { variant, modifier }: SqlType): Step | undefined {
  if (from.variant === variant && from.modifier === modifier) return undefined;
  if (variant === "float4") return realOf;
  if (modifier === undefined) return undefined;
  const cut = (text: string): string => (text.length <= modifier ? text : [...text].slice(0, modifier).join(""));
  if (variant === "varchar") return cut;
  if (variant === "char") return (text: string) => withPadding(cut(text), modifier);
  const step = 10 ** (6 - modifier);
  const round = (ms: Time, zeroMs = 0): Time => {
    if (isInfinite(ms)) return ms;
    const secondMs = floorTo(ms, 1000);
    const steps = Math.round(addMs(ms, -secondMs) * 1000) / step;
    return withMicros(secondMs, (Number(ms) < zeroMs ? -Math.round(-steps) : Math.round(steps)) * step);
  };
  if (variant === "interval")
    return (value: Interval) => intervalOf({ ...partsOf(value), ms: round(partsOf(value).ms) });
  return variant === "time" ? (ms: number) => Number(round(ms)) % dayMs : (ms: Time) => round(ms, year2000Ms);
}

function castOfPlain(from: SqlType, to: SqlType): ValueConversion | undefined {
  if (from.isExact && from.kind !== "DECIMAL" && from.variant === to.variant && from.name === to.name)
    return identityConversion;
  if (isInterval(from) && isInterval(to)) return identityConversion;
  if (from.kind === "TIMESTAMP" && to.kind === "TIME") return (ms) => modulo(requireFinite(ms as number), dayMs);
  if (from.isPrinted && to.kind === "VARCHAR") return castToText(from, to);
  if (from.kind === "VARCHAR")
    return typeName(from) === "json" && from.variant === to.variant
      ? identityConversion
      : (parserOf(to) as ValueConversion | undefined);
  if (to.kind === "VARCHAR") return castToText(from, to);
  if (to.kind === "INT" || to.kind === "BIGINT") return castToInteger(from, to);
  if (from.kind === "INT" && to.kind === "BOOLEAN") return (value) => value !== 0;
  if (from.kind === "TIME" && isInterval(to)) return (ms) => intervalOf({ ms: ms as number });
  if (from.kind === "DOUBLE" && to.kind === "DECIMAL")
    return (value) => toDecimalType(decimalOfText((value as number).toPrecision(15)), to);
  return isInterval(from) || isInterval(to) ? undefined : findScalarCast(plainType(from), plainType(to));
}

function castToText(from: SqlType, to: SqlType): ValueConversion | undefined {
  if (to.variant === "json") return (value) => jsonOf(value, from);
  if (to.variant === "jsonb") return (value) => jsonbOf(jsonOf(value, from));
  if (to.variant === "uuid" || to.variant === "enum") return undefined;
  return from.kind === "BOOLEAN" && !from.isPrinted ? String : (value) => textOf(value, from);
}

export function checkedInt(value: BigintValue): number {
  if (value >= -0x8000_0000 && value <= 0x7fff_ffff) return Number(value) | 0;
  throw conditionError("numeric_value_out_of_range", `${value} is out of range for an integer.`);
}

export function checkedBigint(value: BigintValue): BigintValue {
  if (Number.isSafeInteger(value)) return (value as number) + 0;
  if (value >= -(2 ** 63) && value < 2 ** 63) return normalizeInteger(BigInt(value));
  throw conditionError("numeric_value_out_of_range", `${value} is out of range for a bigint.`);
}

function rangeCheckOf(type: SqlType): (value: BigintValue) => BigintValue {
  if (type.variant !== "int2") return type.kind === "INT" ? checkedInt : checkedBigint;
  return (value) => {
    if (value >= -0x8000 && value <= 0x7fff) return checkedInt(value);
    throw conditionError("numeric_value_out_of_range", `'${value}' is not a smallint.`);
  };
}

function castToInteger(from: SqlType, to: SqlType): ValueConversion | undefined {
  const check = rangeCheckOf(to);
  if (from.kind === "BOOLEAN") return Number;
  if (from.kind === "DOUBLE") return (value) => check(roundHalfEven(value as number));
  if (from.kind === "DECIMAL") return (value) => check(rescaleDecimal(value as bigint, from.scale, 0));
  if (from.kind !== "INT" && from.kind !== "BIGINT") return undefined;
  return to.kind === "BIGINT" || (from.kind === "INT" && check === checkedInt)
    ? identityConversion
    : (check as ValueConversion);
}

type TextParser = (text: string) => ReturnType<ValueConversion>;

const parsers: Readonly<Record<string, (text: string, to: SqlType) => SqlValue>> = {
  boolean: (text) =>
    /^(?:t|true|y|yes|on|1)$/i.test(text.trim()) ||
    (!/^(?:f|false|n|no|off|0)$/i.test(text.trim()) && invalidText(text, "a boolean")),
  double: (text) => {
    const [, sign, word] = /^([+-]?)(nan|inf)(?:inity)?$/.exec(text.trim().toLowerCase()) ?? [];
    if (word !== undefined) return word === "nan" ? Number.NaN : Number(`${sign}Infinity`);
    return text.trim() !== "" && Number.isFinite(Number(text)) ? Number(text) : invalidText(text, "a number");
  },
  date: (text) => dayOf(timestampOfText(text, "ignored", 3)),
  time: (text, to) => timeOfText(text, secondDigitsOf(to)),
  local: (text, to) => timestampOfText(text, "ignored", secondDigitsOf(to)),
  timestamp: (text, to) => timestampOfText(text, "applied", secondDigitsOf(to), to.zone),
  interval: (text, to) =>
    intervalOf(parseIntervalText(text, secondDigitsOf(to)) ?? invalidText(text, "an interval such as '1 day 2 hours'")),
  json: checkedJson,
  jsonb: (text) => jsonbOf(checkedJson(text)),
  uuid: uuidOfText,
  enum: (text, { name, labels = [] }) =>
    labels.length === 0 || labels.includes(text) ? text : invalidText(text, `a label of the enum ${name}`.trim()),
  bytea: (text) => {
    if (!text.includes("\\")) return Buffer.from(text);
    return /^\\x[\da-f]*$/i.test(text) && text.length % 2 === 0
      ? Buffer.from(text.slice(2), "hex")
      : invalidText(text, "a bytea such as '\\x01ff'");
  },
};

function parserOf(to: SqlType): TextParser | undefined {
  if (to.kind === "ARRAY") {
    const parseItem = findStandardCast(types.text, to.items);
    return parseItem && ((text) => itemsOfText(text).map((item) => (item === null ? null : parseItem(item))));
  }
  if (to.kind === "INT" || to.kind === "BIGINT") {
    const check = rangeCheckOf(to);
    return (text) =>
      /^\s*[+-]?\d{1,40}\s*$/.test(text)
        ? check(text.length < 16 ? Number(text) : BigInt(text))
        : invalidText(text, "a whole number");
  }
  const parse = parsers[to.variant ?? ""] ?? parsers[typeName(to)];
  return parse === undefined ? findScalarCast(types.text, plainType(to)) : (text) => parse(text, to);
}
