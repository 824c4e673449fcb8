/**
 * Rows as JSON documents that programs read without a schema: dates and times are ISO texts, decimals are numbers' texts.
 *
 * Programs rely on these forms, so they depend only on the schema and the SQL type, not on the header `samsa.types`.
 */
import { isPlainObject, type PlainObject, parseExactJson, printJson, UnconvertibleValue } from "@samsa/values";
import type { Schema } from "../../connector/index.ts";
import type { Row, TypedColumnValue } from "../../connector/rows/row-change.ts";
import { hasRepeatedName } from "./repeated-names.ts";
import {
  convertOrRejectRecord,
  formatTypedValue,
  isAmbiguousDecimal,
  logicalTypeOfSchemaName,
  resolveAmbiguousDecimals,
  toPostgresEraNotation,
  typeOfDecimalMessage,
} from "./typed-text.ts";

export interface RowDocument {
  /** What `printJson` writes. */
  readonly fields: PlainObject;
  /** Columns whose values are those of the document before. */
  readonly unchanged: readonly string[];
  /** Columns with objects that may or may not be decimals. */
  readonly ambiguous: readonly string[];
  /** Columns with JSON in which an object has a name twice. */
  readonly withRepeatedNames: readonly string[];
}

/** Adds the current column to a list of the document. */
type Note = (list: "ambiguous" | "withRepeatedNames") => void;

/** `isPlaceholder`: whether a value stands for a large one that did not change. Throws RecordRefused. */
export function rowToDocument(row: Row, isPlaceholder?: (value: unknown) => boolean): RowDocument {
  const unchanged: string[] = [];
  const noted = { ambiguous: [] as string[], withRepeatedNames: [] as string[] };
  const fields: [string, unknown][] = [];
  for (const [name, column] of row) {
    if (isPlaceholder?.(column.value)) unchanged.push(name);
    else fields.push([name, fieldValue(column, name, (list) => noted[list].push(name))]);
  }
  return { fields: Object.fromEntries(fields), unchanged, ...noted };
}

/** Documents stay documents, and days have no time zone. */
function fieldValue(column: TypedColumnValue, name: string, note: Note): unknown {
  const { value, schema, sourceType } = column;
  if (typeof value === "string" && sourceType !== undefined) {
    if (sourceType === "jsonb") return parseJsonOrRejectRecord(value, name);
    if (sourceType === "json") return parseDocument(value, name, note);
    if (sourceType === "date" || /^time\b.*without/.test(sourceType)) return value.replace(/Z$/, "");
  }
  return jsonValue(resolveAmbiguousDecimals(column), schema, name, note);
}

function jsonValue(value: unknown, schema: Schema | undefined, path: string, note: Note): unknown {
  if (value === null || value === undefined) return null;
  const type = schema === undefined ? typeOfDecimalMessage(value) : logicalTypeOfSchemaName(schema);
  if ((schema === undefined || schema.type === "map") && isAmbiguousDecimal(value)) note("ambiguous");
  const hasTextValue =
    type === undefined && schema?.fields?.some((each) => each.field === "value" && each.type === "string");
  const text = hasTextValue ? undefined : formatTypedValue(value, type, path);
  if (text !== undefined) return toPostgresEraNotation(text);
  // MaskField keeps the name of a schema whose values are no longer JSON.
  if (type?.kind === "json" && typeof value === "string" && schema?.logical?.kind !== "string")
    return parseDocument(value, path, note);
  if (Buffer.isBuffer(value)) return value.toString("base64");
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (Array.isArray(value))
    return value.map((item, index) => jsonValue(item, schema?.items, `${path}[${index}]`, note));
  if (!isPlainObject(value)) return value;
  const fieldSchema = (name: string): Schema | undefined =>
    schema?.fields?.find(({ field }) => field === name) ?? schema?.values;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, jsonValue(item, fieldSchema(name), `${path}.${name}`, note)]),
  );
}

function parseDocument(text: string, path: string, note: Note): unknown {
  const document = parseJsonOrRejectRecord(text, path);
  if (hasRepeatedName(text)) note("withRepeatedNames");
  return document;
}

export function parseJsonOrRejectRecord(text: string, path: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return convertOrRejectRecord(new UnconvertibleValue(text, "is not valid JSON"), path);
  }
}

/** The values of the key, joined, such as `7` or `7:Oslo`. Bytes keep the form that stored names have. */
export function formatRowKey(key: Row): string {
  const textOf = ({ value }: TypedColumnValue): string =>
    typeof value !== "object" ? String(value) : printJson(withBufferObjects(value));
  return Array.from(key.values(), textOf).join(":");
}

function withBufferObjects(value: unknown): unknown {
  if (Buffer.isBuffer(value)) return value.toJSON();
  if (Array.isArray(value)) return value.map(withBufferObjects);
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, withBufferObjects(item)]));
}
