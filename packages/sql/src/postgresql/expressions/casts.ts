/** PostgreSQL's casts, where they differ from ksqlDB's: numbers are rounded, and what does not fit is an error. */
import { normalizeInteger } from "@samsa/values";
import type { BigintValue } from "../../values/bigints.ts";
import {
  decimalOfText,
  findCast,
  findScalarCast,
  identityConversion,
  type ValueConversion,
} from "../../values/casts.ts";
import { rescaleDecimal, toDecimalType } from "../../values/decimals.ts";
import type { SqlType } from "../../values/sql-type.ts";
import { parseIntervalText } from "../parser/interval-text.ts";
import { intervalOf } from "./intervals.ts";
import { checkedJson, itemsOfText, jsonbOf, jsonOf, textOf } from "./texts.ts";
import { dayOf, timeOfText, timestampOfText } from "./times.ts";
import { isInterval, typeName, types, variantOf } from "./types.ts";

export function findStandardCast(from: SqlType, to: SqlType): ValueConversion | undefined {
  return findCast(from, to, castOfPlain);
}

function castOfPlain(from: SqlType, to: SqlType): ValueConversion | undefined {
  if (from.kind === "VARCHAR")
    return typeName(from) === "json" && variantOf(from) === variantOf(to)
      ? identityConversion
      : (parserOf(to) as ValueConversion | undefined);
  if (to.kind === "VARCHAR") return castToText(from, to);
  if (to.kind === "INT" || to.kind === "BIGINT") return castToInteger(from, to);
  if (from.kind === "INT" && to.kind === "BOOLEAN") return (value) => value !== 0;
  if (from.kind === "TIME" && isInterval(to)) return (ms) => intervalOf({ ms: ms as number });
  if (from.kind === "DOUBLE" && to.kind === "DECIMAL")
    return (value) => toDecimalType(decimalOfText((value as number).toPrecision(15)), to);
  return findScalarCast(from, to);
}

function castToText(from: SqlType, to: SqlType): ValueConversion | undefined {
  if (variantOf(to) === "json") return (value) => jsonOf(value, from);
  if (variantOf(to) === "jsonb") return (value) => jsonbOf(jsonOf(value, from));
  if (variantOf(to) === "uuid") return undefined;
  return from.kind === "BOOLEAN" ? String : (value) => textOf(value, from);
}

export function checkedInt(value: BigintValue): number {
  if (value >= -0x8000_0000 && value <= 0x7fff_ffff) return Number(value) | 0;
  throw new Error(`${value} is out of range for an integer.`);
}

export function checkedBigint(value: BigintValue): BigintValue {
  if (Number.isSafeInteger(value)) return (value as number) + 0;
  if (value >= -(2 ** 63) && value < 2 ** 63) return normalizeInteger(BigInt(value));
  throw new Error(`${value} is out of range for a bigint.`);
}

function rangeCheckOf(type: SqlType): (value: BigintValue) => BigintValue {
  if (variantOf(type) !== "int2") return type.kind === "INT" ? checkedInt : checkedBigint;
  return (value) => (value >= -0x8000 && value <= 0x7fff ? checkedInt(value) : invalid(String(value), "a smallint"));
}

export function roundHalfEven(value: number): number {
  return Math.abs(value % 1) === 0.5 ? 2 * Math.round(value / 2) : Math.round(value);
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

function invalid(text: string, what: string): never {
  throw new Error(`'${text.slice(0, 100)}' is not ${what}.`);
}

type TextParser = (text: string) => ReturnType<ValueConversion>;

const parsers: Readonly<Record<string, TextParser>> = {
  boolean: (text) =>
    /^(?:t|true|y|yes|on|1)$/i.test(text.trim()) ||
    (!/^(?:f|false|n|no|off|0)$/i.test(text.trim()) && invalid(text, "a boolean")),
  double: (text) => {
    const [, sign, word] = /^([+-]?)(nan|inf)(?:inity)?$/.exec(text.trim().toLowerCase()) ?? [];
    if (word !== undefined) return word === "nan" ? Number.NaN : Number(`${sign}Infinity`);
    return text.trim() !== "" && Number.isFinite(Number(text)) ? Number(text) : invalid(text, "a number");
  },
  date: (text) => dayOf(timestampOfText(text, "ignored")),
  time: timeOfText,
  local: (text) => timestampOfText(text, "ignored"),
  timestamp: (text) => timestampOfText(text, "applied"),
  interval: (text) => intervalOf(parseIntervalText(text) ?? invalid(text, "an interval such as '1 day 2 hours'")),
  json: checkedJson,
  jsonb: (text) => jsonbOf(checkedJson(text)),
  uuid: (text) => {
    const digits = text.replaceAll(/^\{|-|\}$/g, "").toLowerCase();
    return /^[\da-f]{32}$/.test(digits)
      ? digits.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")
      : invalid(text, "a UUID");
  },
  bytea: (text) => {
    if (!text.includes("\\")) return Buffer.from(text);
    return /^\\x[\da-f]*$/i.test(text) && text.length % 2 === 0
      ? Buffer.from(text.slice(2), "hex")
      : invalid(text, "a bytea such as '\\x01ff'");
  },
};

function parserOf(to: SqlType): TextParser | undefined {
  if (to.kind === "ARRAY") {
    const parseItem = parserOf(to.items);
    return parseItem && ((text) => itemsOfText(text).map((item) => (item === null ? null : parseItem(item))));
  }
  if (to.kind === "INT" || to.kind === "BIGINT") {
    const check = rangeCheckOf(to);
    return (text) =>
      /^\s*[+-]?\d{1,40}\s*$/.test(text)
        ? check(text.length < 16 ? Number(text) : BigInt(text))
        : invalid(text, "a whole number");
  }
  return parsers[variantOf(to) ?? ""] ?? parsers[typeName(to)] ?? findScalarCast(types.text, to);
}
