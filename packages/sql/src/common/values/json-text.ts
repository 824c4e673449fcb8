/**
 * Writes values as JSON: integers and decimals with all their digits, dates and times as text, BYTES in base64.
 * `JSON.stringify` cannot do this: a number does not hold every BIGINT or DECIMAL, and an object not every field name.
 */

import { isJsonType } from "./postgresql-types.ts";
import type { SqlType } from "./sql-type.ts";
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
      return `[${(value as Row).map((item) => valueToJson(item, type.items)).join(",")}]`;
    case "MAP": {
      const entries = Array.from(value as ReadonlyMap<SqlValue, SqlValue>, ([key, item]) => {
        return `${JSON.stringify(formatMapKey(key, type.keys))}:${valueToJson(item, type.values)}`;
      });
      return `{${entries.join(",")}}`;
    }
    case "STRUCT": {
      const fields = type.fields.map(({ name, type: fieldType }, index) => {
        return `${JSON.stringify(name)}:${valueToJson((value as Row)[index] ?? null, fieldType)}`;
      });
      return `{${fields.join(",")}}`;
    }
    default:
      return JSON.stringify(formatSqlValue(value, type));
  }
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
