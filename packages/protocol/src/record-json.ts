/**
 * Formats records of the metadata log and of the quorum like Kafka's tools: JSON with the fields of the record's
 * version in the order of the schema, without tagged fields that equal their defaults; bytes in base64.
 */
import { type RecordField, recordFields, type TaggedDefault } from "./generated/record-fields.ts";

/** `name` is the message's name (PartitionRecord); `message` is the decoded record. */
export function formatRecordAsJson(name: string, version: number, message: object): string {
  return structJson(recordFields[name] ?? [], version, message);
}

/** Returns a JSON string like Kafka's library: with upper-case hexadecimal digits in escapes. */
export function quoteJsonString(text: string): string {
  return JSON.stringify(text).replace(/\\u[0-9a-f]{4}/g, (digits) => `\\u${digits.slice(2).toUpperCase()}`);
}

function structJson(fields: readonly RecordField[], version: number, struct: object): string {
  const values = new Map<string, unknown>(Object.entries(struct));
  const parts: string[] = [];
  for (const field of fields) {
    if (version < (field.lowest ?? 0) || version > (field.highest ?? version)) continue;
    const value = values.get(field.name);
    if (!isLeftOut(field, value)) parts.push(`${quoteJsonString(field.name)}:${valueJson(field, version, value)}`);
  }
  return `{${parts.join(",")}}`;
}

function isLeftOut({ taggedDefault }: RecordField, value: unknown): boolean {
  return taggedDefault !== undefined && isDefault(taggedDefault, value);
}

function isDefault(taggedDefault: TaggedDefault, value: unknown): boolean {
  if (Array.isArray(taggedDefault)) return Array.isArray(value) && value.length === 0;
  if (typeof taggedDefault !== "object" || taggedDefault === null || typeof value !== "object" || value === null)
    return value === taggedDefault;
  const values = new Map<string, unknown>(Object.entries(value));
  return Object.entries(taggedDefault).every(([name, each]) => isDefault(each, values.get(name)));
}

function valueJson(field: RecordField, version: number, value: unknown): string {
  if (value === null || value === undefined) return "null";
  if (Array.isArray(value)) return `[${value.map((each) => valueJson(field, version, each)).join(",")}]`;
  if (Buffer.isBuffer(value)) return quoteJsonString(value.toString("base64"));
  if (typeof value === "object") return structJson(field.fields ?? [], version, value);
  if (typeof value === "string") return quoteJsonString(value);
  return field.isDouble === true && typeof value === "number" ? javaDouble(value) : String(value);
}

/** Java always prints a double with a decimal point, and with an exponent from 10^7 on and below 10^-3. */
function javaDouble(value: number): string {
  if (Number.isNaN(value)) return '"NaN"';
  if (!Number.isFinite(value)) return value > 0 ? '"Infinity"' : '"-Infinity"';
  const size = Math.abs(value);
  if (size === 0) return Object.is(value, -0) ? "-0.0" : "0.0";
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value);
  const [digits = "", exponent = ""] = value.toExponential().split("e");
  return `${digits.includes(".") ? digits : `${digits}.0`}E${Number(exponent)}`;
}
