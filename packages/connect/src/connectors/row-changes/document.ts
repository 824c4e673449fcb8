/** Rows as JSON documents that programs read without a schema: dates and times are ISO texts, decimals are numbers' texts. */
import type { Schema } from "../../connector/index.ts";
import { exactNumber, parseExactly } from "./exact-json.ts";
import { isoTime } from "./iso-time.ts";
import type { Row, Value } from "./row-change.ts";
import { decimalText, isVariableDecimal } from "./variable-decimal.ts";

export const defaultPlaceholder = "__debezium_unavailable_value";

/** Whether the value stands for a large one that did not change, which the source left out. */
export function isPlaceholder(value: unknown, placeholder: string): boolean {
  if (typeof value !== "object" && (typeof value !== "string" || value.length < placeholder.length)) return false;
  const bytes = Buffer.from(placeholder);
  if (Buffer.isBuffer(value)) return value.equals(bytes);
  // Bytes in JSON without a schema are Base64.
  if (typeof value === "string") return value === placeholder || value === bytes.toString("base64");
  if (value === null) return false;
  if (!Array.isArray(value)) return (value as Readonly<Record<string, unknown>>)[placeholder] === placeholder;
  return value[0] === placeholder || (value.length === bytes.length && bytes.every((byte, at) => value[at] === byte));
}

export interface Document {
  /** What `JSON.stringify` writes. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** Columns whose values are those of the document before. */
  readonly unchanged: readonly string[];
}

export function documentOf(row: Row, placeholder: string): Document {
  const unchanged: string[] = [];
  const fields: [string, unknown][] = [];
  for (const [name, value] of row) {
    if (isPlaceholder(value.value, placeholder)) unchanged.push(name);
    else fields.push([name, textOfType(value) ?? jsonValue(value)]);
  }
  return { fields: Object.fromEntries(fields), unchanged };
}

/** Texts whose SQL type the record names: documents stay documents, and days have no time zone. */
function textOfType({ value, sourceType }: Value): unknown {
  if (typeof value !== "string" || sourceType === undefined) return undefined;
  if (/^jsonb?$/.test(sourceType)) return parseExactly(value);
  return sourceType === "date" || /^time\b.*without/.test(sourceType) ? value.replace(/Z$/, "") : undefined;
}

function jsonValue({ value, schema }: Pick<Value, "value" | "schema">): unknown {
  if (value === null || value === undefined) return null;
  if (typeof value === "bigint") return isoTime(value, schema) ?? exactNumber(String(value));
  // JSON.stringify would write null.
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (typeof value === "number" && Number.isInteger(value)) return isoTime(BigInt(value), schema) ?? value;
  if (Buffer.isBuffer(value)) return value.toString("base64");
  if (schema?.name === "io.debezium.data.Json" && typeof value === "string") return parseExactly(value);
  if (Array.isArray(value)) return value.map((item) => jsonValue({ value: item, schema: schema?.items }));
  if (typeof value !== "object") return value;
  if (isVariableDecimal(value)) return decimalText(value);
  const fieldSchema = (name: string): Schema | undefined =>
    schema?.fields?.find(({ field }) => field === name) ?? schema?.values;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, jsonValue({ value: item, schema: fieldSchema(name) })]),
  );
}

/** The values of the key, joined, such as `7` or `7:Oslo`. */
export function keyText(key: Row): string {
  return [...key.values()]
    .map(({ value }) => (typeof value === "object" ? JSON.stringify(value) : String(value)))
    .join(":");
}
