/** Writes column values as JSON. DECIMAL keeps trailing zeros, and DOUBLE is formatted as in Java. */

import { valueToJson } from "../../common/values/json-text.ts";
import type { SqlType, StructField } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { formatDouble } from "../../common/values/value-text.ts";
import { textValuePrinter } from "./text-values.ts";

export type JsonWriter = (value: SqlValue) => string;

export function jsonValueWriter(type: SqlType): JsonWriter {
  const write = writerOf(type);
  return (value) => (value === null ? "null" : write(value as never));
}

export function jsonFieldsWriter(fields: readonly StructField[]): (row: Row, from: number) => string {
  const writers = fields.map(({ type }) => jsonValueWriter(type));
  const names = fields.map(({ name }, index) => `${index === 0 ? "{" : ","}${JSON.stringify(name)}:`);
  if (fields.length === 0) return () => "{}";
  return (row, from) => {
    let text = "";
    for (let index = 0; index < names.length; index++) {
      text += names[index];
      text += writers[index]?.(row[from + index] ?? null);
    }
    return `${text}}`;
  };
}

/** The writer is never called with null. */
function writerOf(type: SqlType): (value: never) => string {
  if (type.isExact) return (value) => valueToJson(value, type);
  switch (type.kind) {
    case "VARCHAR":
      return JSON.stringify;
    case "DOUBLE":
      return (value: number) => (Number.isFinite(value) ? formatDouble(value) : `"${value}"`);
    case "BYTES": {
      const write = textValuePrinter(type);
      return (value: Uint8Array) => `"${write(value)}"`;
    }
    case "ARRAY": {
      const write = jsonValueWriter(type.items);
      return (value: Row) => `[${value.map(write).join(",")}]`;
    }
    case "MAP": {
      const write = jsonValueWriter(type.values);
      return (value: ReadonlyMap<SqlValue, SqlValue>) => {
        const entries = Array.from(value, ([key, item]) => `${JSON.stringify(String(key))}:${write(item)}`);
        return `{${entries.join(",")}}`;
      };
    }
    case "STRUCT": {
      const write = jsonFieldsWriter(type.fields);
      return (value: Row) => write(value, 0);
    }
    default:
      return textValuePrinter(type);
  }
}
