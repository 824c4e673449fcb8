/**
 * Makes the format JSON_SR write a DOUBLE as Java prints it, as the format JSON does: `1.0` and not `1`. A reader may
 * declare the key as VARCHAR, and would then take the two texts for different keys.
 */
import type { AnnotatedType } from "@samsa/registry/types";
import { isPlainObject, setOwnField, toRawJsonNumber } from "@samsa/values";
import type { SqlType } from "../../../common/values/sql-type.ts";
import { formatDouble } from "../../../common/values/value-text.ts";
import { matchFieldsToColumns } from "./aligned-types.ts";

type Formatter = (plain: unknown) => unknown;

/** The returned function may change the plain value of `type` that it gets. Undefined if the column has no DOUBLE. */
export function createJsonDoubleFormatter(column: SqlType, type: AnnotatedType): Formatter | undefined {
  if (column.kind === "DOUBLE") return type.kind.includes("int") ? undefined : withJavaText;
  if (column.kind === "ARRAY" && type.kind === "list") {
    const format = createJsonDoubleFormatter(column.items, type.items);
    return format && ((plain) => (Array.isArray(plain) ? plain.map(format) : plain));
  }
  if (column.kind === "MAP" && type.kind === "map") {
    const format = createJsonDoubleFormatter(column.values, type.values);
    return format && objectFormatter(() => format);
  }
  if (column.kind !== "STRUCT" || type.kind !== "struct") return undefined;
  const fields = matchFieldsToColumns(type.fields, column.fields);
  const formatters = new Map<string, Formatter>();
  for (const [index, own] of column.fields.entries()) {
    const field = fields[index];
    const format = field && createJsonDoubleFormatter(own.type, field.type);
    if (field !== undefined && format !== undefined) formatters.set(field.name, format);
  }
  return formatters.size === 0 ? undefined : objectFormatter((name) => formatters.get(name));
}

function objectFormatter(formatterOf: (name: string) => Formatter | undefined): Formatter {
  return (plain) => {
    if (!isPlainObject(plain)) return plain;
    for (const name in plain) {
      const format = formatterOf(name);
      if (format !== undefined) setOwnField(plain, name, format(plain[name]));
    }
    return plain;
  };
}

function withJavaText(plain: unknown): unknown {
  if (typeof plain !== "number" || !Number.isFinite(plain)) return plain;
  const text = formatDouble(plain);
  // A value with a raw number is parsed again for its validation.
  return text === String(plain) ? plain : toRawJsonNumber(text);
}
