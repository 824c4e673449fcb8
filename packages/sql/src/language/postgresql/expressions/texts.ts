/**
 * Writes values as PostgreSQL does, as text and as JSON. Also reads the text of an array, and changes the case of
 * texts.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import { infinityText, isInfinite } from "../../../common/values/infinite-times.ts";
import { intervalText } from "../../../common/values/intervals.ts";
import { collectionToJson } from "../../../common/values/json-text.ts";
import { checkValueSize } from "../../../common/values/limits.ts";
import { clockText, padded } from "../../../common/values/microseconds.ts";
import { openScale } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { formatSqlValue } from "../../../common/values/value-text.ts";
import { valuesOfSetting } from "../../settings/database-settings.ts";
import { instantText, timestampText } from "./times.ts";
import { isInterval, typeName } from "./types.ts";

/** The value is not NULL. */
export function textOf(value: SqlValue, type: SqlType): string {
  if (!type.isPrinted) return plainTextOf(value, type);
  return type.databaseType === undefined ? withEra(plainTextOf(value, type)) : databaseTextOf(value, type);
}

const isoFarYear = /^(\+\d{5,}|-\d{4,}|0000)(-.*)/;

/** Turns ISO's years `-0043` and `+20240` in the text of a date or timestamp into `0044 … BC` and `20240`. */
export function withEra(text: string): string {
  const [, year, rest] = isoFarYear.exec(text) ?? [];
  if (year === undefined) return text;
  return Number(year) > 0 ? `${Number(year)}${rest}` : `${padded(1 - Number(year), 4)}${rest} BC`;
}

/** Undoes the conversion of the connector. Its settings can have given the value another kind, which is printed as it is. */
function databaseTextOf(value: SqlValue, type: SqlType): string {
  const { databaseType = "" } = type;
  if (type.kind === "BOOLEAN") return value ? "1" : "0";
  if (type.kind === "BYTES") {
    // The last bit is the lowest one of the first byte.
    const bits = Array.from(value as Uint8Array, (byte) => byte.toString(2).padStart(8, "0")).reverse();
    return bits.join("").slice(-Number(/\d+/.exec(databaseType)?.[0]));
  }
  if (type.kind === "STRUCT") return `(${(value as number[]).slice(0, 2).map((each) => doubleText(each, 1e15))})`;
  const text = plainTextOf(value, type);
  if (databaseType === "timetz") return text.replace(/Z$/, "+00");
  return type.kind === "DECIMAL" ? text.replace(/\d/, "$$$&").replaceAll(/(?<=\d)(?=(?:\d{3})+\.)/g, ",") : text;
}

function plainTextOf(value: SqlValue, type: SqlType): string {
  switch (type.kind) {
    case "BOOLEAN":
      return value ? "t" : "f";
    case "DOUBLE":
      return doubleText(value as number, type.variant === "float4" ? 1e6 : 1e15);
    case "DECIMAL":
      return type.scale < openScale || type.isExact
        ? formatSqlValue(value, type)
        : formatSqlValue(value, type).replace(/\.?0+$/, "");
    case "TIME":
      return clockText(value as number);
    case "TIMESTAMP":
      if (isInfinite(value)) return infinityText(value as number);
      return type.variant === "timestamptz" ? instantText(value as number, type.zone) : timestampText(value as number);
    case "BYTES":
      return `\\x${Buffer.from(value as Uint8Array).toString("hex")}`;
    case "ARRAY":
      return checkValueSize(`{${(value as Row).map((item) => itemText(item, type.items)).join(",")}}`);
    case "MAP":
    case "STRUCT":
      return isInterval(type) ? intervalText(value) : jsonOf(value, type);
    default:
      return formatSqlValue(value, type);
  }
}

function doubleText(value: number, exponentFrom: number): string {
  if (value === 0) return Object.is(value, -0) ? "-0" : "0";
  return Math.abs(value) >= 1e-4 && Math.abs(value) < exponentFrom
    ? String(value)
    : value.toExponential().replace(/(?<=e[+-])\d$/, "0$&");
}

function itemText(item: SqlValue, type: SqlType): string {
  if (item === null) return "NULL";
  const text = textOf(item, type);
  return type.kind !== "ARRAY" && /^(?:null)?$|[\s{},"\\]/i.test(text)
    ? `"${text.replaceAll(/["\\]/g, "\\$&")}"`
    : text;
}

/** Splits the text of an array with one dimension, such as `{a,"b c",NULL}`. */
export function itemsOfText(text: string): (string | null)[] {
  const inner = /^\{(.*)\}$/s.exec(text.trim())?.[1]?.trim();
  if (inner === "") return [];
  const items: (string | null)[] = [];
  let length = -1;
  for (const [all, quoted, bare = ""] of `${inner},`.matchAll(
    /\s*(?:"((?:[^"\\]|\\.)*)"\s*|([^\s{}",\\][^{}",\\]*)),/gsy,
  )) {
    length += all.length;
    if (quoted === undefined) items.push(/^null\s*$/i.test(bare) ? null : bare.trim());
    else items.push(quoted.includes("\\") ? quoted.replaceAll(/\\(.)/gs, "$1") : quoted);
  }
  if (length !== inner?.length)
    throw conditionError("invalid_text_representation", `'${text}' is not an array. Expected for example '{a,b}'.`);
  return items;
}

export function jsonOf(value: SqlValue, type: SqlType): string {
  if (value !== null && type.isPrinted && type.databaseType !== undefined) return JSON.stringify(textOf(value, type));
  if (value === null || type.kind === "BOOLEAN" || type.kind === "INT" || typeName(type) === "json")
    return String(value);
  if (type.kind === "ARRAY" || type.kind === "MAP" || (type.kind === "STRUCT" && !isInterval(type)))
    return collectionToJson(value, type, jsonOf);
  const text = textOf(value, type);
  if (type.kind === "TIMESTAMP") return `"${text.replace(" ", "T").replace(/[+-]\d\d(?=$| BC)/, "$&:00")}"`;
  return type.kind !== "VARCHAR" && Number.isFinite(Number(text)) ? text : JSON.stringify(text);
}

const beyondAscii = /[\u0080-\uffff]/;

/** Each character changes alone and stays one, so ß has no upper case. */
export function lower(text: string): string {
  return beyondAscii.test(text) ? Array.from(text, (each) => [...each.toLowerCase()][0]).join("") : text.toLowerCase();
}

function upper(text: string): string {
  const all = text.toUpperCase();
  if (all.length === text.length) return all;
  return Array.from(text, (each) => (each.toUpperCase().length === each.length ? each.toUpperCase() : each)).join("");
}

interface CaseRules {
  readonly lower: (text: string) => string;
  readonly upper: (text: string) => string;
}

/** The locale C changes only ASCII, glibc each character alone, and ICU also ß and a final Σ. */
export function caseRulesOf(name = "simple"): CaseRules {
  if (name === "simple") return { lower, upper };
  if (name === "full") return { lower: (text) => text.toLowerCase(), upper: (text) => text.toUpperCase() };
  if (name === "ascii")
    return { lower: (text) => text.replace(/[A-Z]+/g, lower), upper: (text) => text.replace(/[a-z]+/g, upper) };
  const all = valuesOfSetting(name)
    .filter((each) => each !== name)
    .map(caseRulesOf);
  const agreed = (change: keyof CaseRules) => (text: string) => {
    const results = all.map((rules) => rules[change](text));
    if (new Set(results).size === 1) return results[0] as string;
    throw conditionError(
      "feature_not_supported",
      "The databases of this query change the case of this text differently.",
    );
  };
  return { lower: agreed("lower"), upper: agreed("upper") };
}
