/**
 * Converts between JSON and the values of a live query's rows, inputs and parameters. *Exact* JSON has the values that
 * JSON lacks, such as dates and bigints, as tagged strings. A column's *form* says how its values are encoded.
 */
import { bytesOfBase64, hasExactTags, isDateObject, parseExact, stringifyExact } from "./exact-json.ts";
import type { NamedText, ResultColumn, ValueForm } from "./protocol.ts";

/** While its application is updated, a page can reach a handler that lacks exact values and sends these forms. */
const decoders: Partial<Record<ValueForm, (value: never) => unknown>> = {
  float: Number,
  instant: (ms: number) => new Date(ms),
  local: (ms: number) => new Date(new Date(ms).toJSON()?.slice(0, -1)),
  bytes: bytesOfBase64,
};

function decodeValue(value: unknown, form: ValueForm): unknown {
  const decode = decoders[form];
  if (decode === undefined || value === null) return value;
  return Array.isArray(value) ? value.map((item) => decodeValue(item, form)) : decode(value as never);
}

export function decodeRow<Row>(text: string, columns: readonly ResultColumn[]): Row {
  const form = columns[0]?.[1];
  const values = (form === "exact" || form === "row" ? parseExact : JSON.parse)(text) as unknown[];
  if (form === "row") return values[0] as Row;
  return Object.fromEntries(columns.map(([name, form], index) => [name, decodeValue(values[index], form)])) as Row;
}

/** A handler takes `exact` if that is a text. A handler that lacks exact values may take `input` instead. */
export function namedText(name: string, given: unknown): NamedText {
  const exact = stringifyExact(given);
  if (!hasExactTags(exact)) return { name, input: given, exact: true };
  const input = JSON.stringify(given, (_, value) => (typeof value === "bigint" ? String(value) : value));
  return { name, input: JSON.parse(input), exact };
}

/** A text takes the type that its place in the query needs. */
export function encodeParameter(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(encodeParameter);
  if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value))) return String(value);
  if (ArrayBuffer.isView(value))
    return `\\x${Array.from(value as Uint8Array, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
  return isDateObject(value) ? value.toISOString() : (value ?? null);
}

export function requireValuesOption(values: unknown): void {
  if (values !== undefined && values !== "exact") throw new TypeError('The option "values" must be "exact".');
}
