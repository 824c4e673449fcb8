/**
 * Writes values so that PostgreSQL reads them into a column's type. Rows go as JSON into jsonb_to_recordset, which
 * takes most types as text.
 */
import type { Schema } from "../../connector/index.ts";
import { exactNumber } from "../row-changes/exact-json.ts";
import { isoTime } from "../row-changes/iso-time.ts";
import type { Value } from "../row-changes/row-change.ts";
import { decimalText, isVariableDecimal } from "../row-changes/variable-decimal.ts";

export interface ColumnType {
  /** `udt_name`, such as `int4`; arrays have an underscore in front. */
  readonly name: string;
  /** Of bit strings. */
  readonly length: number | undefined;
}

/** Returns what `JSON.stringify` writes. */
export function sqlValue({ value, schema }: Value, type: ColumnType): unknown {
  if (value === null || value === undefined) return null;
  if (type.name.startsWith("_") && Array.isArray(value)) {
    const element = { ...type, name: type.name.slice(1) };
    return value.map((item) => sqlValue({ value: item, schema: schema?.items, sourceType: undefined }, element));
  }
  const bytes = bytesIn(value);
  switch (type.name) {
    case "json":
    case "jsonb":
      return jsonDocument(value);
    case "bytea":
      return bytes === undefined ? hexText(value) : `\\x${bytes.toString("hex")}`;
    case "bit":
    case "varbit":
      return bitText(value, bytes, type.length);
    case "date":
    case "timestamp":
    case "timestamptz":
      if (typeof value === "string") return withEra(value);
      break;
    case "point":
      return isPoint(value) ? `(${value.x},${value.y})` : value;
    case "hstore":
      return typeof value === "string" && value.startsWith("{") ? hstoreText(JSON.parse(value)) : hstoreText(value);
  }
  if (typeof value === "bigint") return timeText(value, schema) ?? String(value);
  // JSON has no NaN and Infinity.
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (typeof value === "number") return timeText(BigInt(Math.trunc(value)), schema) ?? value;
  if (bytes !== undefined) return bytes.toString("utf8");
  return isVariableDecimal(value) ? decimalText(value) : value;
}

const bytesIn = (value: unknown): Buffer | undefined => (Buffer.isBuffer(value) ? value : undefined);

/** `binary.handling.mode=hex` leaves out the \x. */
const hexText = (value: unknown): unknown =>
  typeof value === "string" && /^(?:[0-9a-f]{2})*$/i.test(value) ? `\\x${value}` : value;

/** Returns JSON text. A text that is JSON is the document; any other text is a string in it. */
function jsonDocument(value: unknown): string {
  if (typeof value !== "string") {
    return JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? exactNumber(String(each)) : each));
  }
  try {
    JSON.parse(value);
    return value;
  } catch {
    return JSON.stringify(value);
  }
}

/** ISO 8601 has the year 0 for 1 BC, and a sign before other years outside 1 to 9999. PostgreSQL reads neither. */
function withEra(text: string): string {
  const [, year, rest] = /^([+-]\d{4,}|0000)(-\d\d-\d\d.*)$/.exec(text) ?? [];
  if (year === undefined) return text;
  return Number(year) > 0 ? `${Number(year)}${rest}` : `${String(1 - Number(year)).padStart(4, "0")}${rest} BC`;
}

/** Debezium writes bit strings as bytes, the lowest first, and JSON has them as base64. */
function bitText(value: unknown, bytes: Buffer | undefined, length: number | undefined): unknown {
  if (typeof value === "boolean") return value ? "1" : "0";
  if (bytes === undefined && typeof value === "string" && /^[01]*$/.test(value)) return value;
  const little = bytes ?? Buffer.from(String(value), "base64");
  const digits = [...little].toReversed().map((byte) => byte.toString(2).padStart(8, "0"));
  const text = digits.join("").replace(/^0+/, "");
  return length === undefined ? text : text.padStart(length, "0");
}

const isPoint = (value: unknown): value is { readonly x: number; readonly y: number } =>
  typeof value === "object" && value !== null && "x" in value && "y" in value;

function hstoreText(value: unknown): string {
  const quoted = (text: unknown): string =>
    text === null ? "NULL" : `"${String(text).replaceAll(/["\\]/g, (letter) => `\\${letter}`)}"`;
  return Object.entries(value as Readonly<Record<string, unknown>>)
    .map(([key, item]) => `${quoted(key)}=>${quoted(item)}`)
    .join(",");
}

/** Numbers that stand for dates, times and intervals by their schema; undefined for all others. */
const timeText = (value: bigint, schema: Schema | undefined): string | undefined =>
  schema?.name === "io.debezium.time.MicroDuration" ? `${value} microseconds` : isoTime(value, schema);
