/**
 * Writes values as JSON: integers and decimals with all their digits, dates and times as text, BYTES in base64.
 * `JSON.stringify` cannot do this: a number does not hold every BIGINT or DECIMAL, and an object not every field name.
 */

import { isJsonType } from "./postgresql-types.ts";
import type { ArraySqlType, MapSqlType, SqlType, StructSqlType } from "./sql-type.ts";
import type { Row, SqlValue } from "./sql-value.ts";
import { formatSqlValue } from "./value-text.ts";

/** Writes a row as an array; `types` are those of its columns. */
export function rowToJson(row: Row, types: readonly SqlType[]): string {
  return `[${types.map((type, column) => valueToJson(row[column] ?? null, type)).join(",")}]`;
}

export function valueToJson(value: SqlValue, type: SqlType): string {
  if (value === null) return "null";
  // Valid JSON has line breaks only between its tokens. Results and files have a row on each line.
  if (type.isExact && isJsonType(type)) return (value as string).replaceAll(/[\n\r]/g, " ");
  if (type.variant === "interval") return `"${formatSqlValue(value, type)}"`;
  switch (type.kind) {
    case "BOOLEAN":
    case "INT":
    case "BIGINT":
    case "DECIMAL":
      return formatSqlValue(value, type);
    case "DOUBLE":
      // JSON has no Infinity and no NaN, so they are strings.
      return Number.isFinite(value) ? formatSqlValue(value, type) : JSON.stringify(String(value));
    case "ARRAY":
    case "MAP":
    case "STRUCT":
      return collectionToJson(value, type, valueToJson);
    default:
      return JSON.stringify(formatSqlValue(value, type));
  }
}

/** Writes the brackets and the names. `toJson` writes each member, by the rules of its dialect. */
export function collectionToJson(
  value: SqlValue,
  type: ArraySqlType | MapSqlType | StructSqlType,
  toJson: typeof valueToJson,
): string {
  if (type.kind === "ARRAY") return `[${(value as Row).map((item) => toJson(item, type.items)).join(",")}]`;
  const member = (name: string, item: SqlValue, of: SqlType): string => `${JSON.stringify(name)}:${toJson(item, of)}`;
  if (type.kind === "STRUCT")
    return `{${type.fields.map((field, at) => member(field.name, (value as Row)[at] ?? null, field.type)).join(",")}}`;
  const entries = [...(value as ReadonlyMap<SqlValue, SqlValue>)];
  return `{${entries.map(([key, item]) => member(formatMapKey(key, type.keys), item, type.values)).join(",")}}`;
}

/** The name of an entry in an object. A nested key is JSON if its text could be that of another one. */
export function formatMapKey(key: SqlValue, type: SqlType): string {
  return ["ARRAY", "MAP", "STRUCT"].includes(type.kind) && hasAmbiguousText(key)
    ? valueToJson(key, type)
    : formatSqlValue(key, type);
}

/** Whether the value has a VARCHAR or BYTES that looks like NULL, like no item, or like the punctuation around it. */
function hasAmbiguousText(value: unknown): boolean {
  if (typeof value === "string") return /^(?:null)?$|[",=[\]{}]/.test(value);
  if (ArrayBuffer.isView(value)) return /^(?:null)?$/.test(Buffer.from(value as Uint8Array).toString("base64"));
  return (Array.isArray(value) || value instanceof Map) && [...value].some(hasAmbiguousText);
}
