/**
 * Writes values so that PostgreSQL reads them into a column's type. Rows go as JSON into jsonb_to_recordset, which
 * takes most types as text.
 */
import {
  createDecoder,
  isPlainObject,
  isRawJsonNumber,
  isUtf8,
  parseExactJson,
  printJson,
  printUnquotedJson,
  shortestFloat32,
  UnconvertibleValue,
} from "@samsa/values";
import type { TypedColumnValue } from "../../connector/rows/row-change.ts";
import {
  convertOrRejectRecord,
  formatTypedValue,
  logicalTypeOfSchemaName,
  resolveAmbiguousDecimals,
  toPostgresEraNotation,
} from "../row-changes/typed-text.ts";

export interface ColumnType {
  /** `udt_name`, such as `int4`; arrays have an underscore in front. */
  readonly name: string;
  /** Of bit strings. */
  readonly length: number | undefined;
  /** Above 1 for an array of a domain over an array. The dimensions of one array do not count. */
  readonly arrayDepth?: number;
}

type GivenValue = Omit<TypedColumnValue, "sourceType"> & Partial<Pick<TypedColumnValue, "sourceType">>;

export const numberColumns = /^(?:int[248]|float[48]|numeric)$/;
const timeColumns = /^(?:date|time|timetz|timestamp|timestamptz)$/;
/** PostgreSQL's first and last years in ISO 8601. */
const years = { first: -4713, lastOfDate: 5_874_897, lastOfTimestamp: 294_276 } as const;

/** Returns what `JSON.stringify` writes. Throws RecordRefused if the column cannot have the value. */
export function toPostgresValue(given: GivenValue, column: ColumnType, path: string): unknown {
  const { value, schema, type } = given;
  if (value === null || value === undefined) return null;
  if (column.name.startsWith("_") && Array.isArray(value)) {
    const inner = { ...given, schema: schema?.items, type: type?.kind === "list" ? type.items : undefined };
    const { arrayDepth = 1 } = column;
    // An inner list is a document, unless the documents are texts.
    const hasDimensions = !column.name.startsWith("_json") || (inner.type?.kind === "json" && !inner.type.encoding);
    return value.map((item, index) => {
      const place = `${path}[${index}]`;
      if (arrayDepth > 1)
        return toPostgresValue({ ...inner, value: item }, { ...column, arrayDepth: arrayDepth - 1 }, place);
      // An array has one type for all its dimensions.
      if (Array.isArray(item) && hasDimensions)
        return toPostgresValue({ ...(inner.type?.kind === "list" ? inner : given), value: item }, column, place);
      return toPostgresValue({ ...inner, value: item }, { ...column, name: column.name.slice(1) }, place);
    });
  }
  switch (column.name) {
    case "json":
    case "jsonb":
      return type?.kind === "json" && type.encoding === "inline" && type.sqlType
        ? printJson(value)
        : jsonDocument(value);
    case "bytea": {
      const bytes = bytesOf(given, path);
      return bytes === undefined ? hexText(value) : `\\x${bytes.toString("hex")}`;
    }
    case "bit":
    case "varbit":
      return convertOrRejectRecord(bitText(bytesOf(given, path) ?? value, column.length), path);
    case "point":
      return isPoint(value)
        ? `(${[value.x, value.y].map((each) => scalarValue({ value: each, schema: undefined, type: undefined }, column, path))})`
        : value;
    case "hstore":
      return hstoreText(
        typeof value === "string" && value.startsWith("{") ? parseExactJson(jsonDocument(value)) : value,
      );
  }
  const resolved = resolveAmbiguousDecimals(given, numberColumns.test(column.name));
  const plain = scalarValue(unwrapped({ ...given, value: resolved }, path), column, path);
  if (typeof plain !== "string") return plain;
  if (plain.includes("\0"))
    convertOrRejectRecord(
      new UnconvertibleValue(
        plain,
        "has the character U+0000, which PostgreSQL cannot store. The setting null.character.replacement of the sink replaces it",
      ),
      path,
    );
  if (!timeColumns.test(column.name)) return plain;
  // PostgreSQL would round nanoseconds, up to the next day.
  return dayText(plain.replace(/(?<=\.\d{6})\d+/, ""), column, path);
}

/**
 * Returns the value with the inner arrays of an array of arrays as literals, because jsonb_to_recordset takes inner lists
 * for dimensions. `written`: the result of `toPostgresValue`.
 */
export function withInnerArrayLiterals(written: unknown, arrayDepth = 1): unknown {
  if (arrayDepth < 2 || !Array.isArray(written)) return written;
  return written.map((item) => (Array.isArray(item) ? arrayLiteral(item, arrayDepth - 1) : item));
}

function arrayLiteral(items: readonly unknown[], arrayDepth: number): string {
  const elements = withInnerArrayLiterals(items, arrayDepth) as readonly unknown[];
  return `{${elements.map((item) => (Array.isArray(item) ? arrayLiteral(item, 1) : quoted(item)))}}`;
}

/** Returns an element of the literal of an array or an hstore. */
const quoted = (value: unknown): string =>
  value === null ? "NULL" : `"${printUnquotedJson(value).replaceAll(/["\\]/g, (letter) => `\\${letter}`)}"`;

function bytesOf({ value, type }: Pick<TypedColumnValue, "value" | "type">, path: string): Buffer | undefined {
  if (type?.kind !== "bytes") return Buffer.isBuffer(value) ? value : undefined;
  return Buffer.from(convertOrRejectRecord(createDecoder(type)(value), path) as Uint8Array);
}

/** Protobuf's wrappers and Avro's binary UUIDs get the column of the value that they contain. */
function unwrapped(given: GivenValue, path: string): GivenValue {
  const { value, type } = given;
  if (type === undefined || !("encoding" in type)) return given;
  if (type.encoding !== "wrapper" && !(type.kind === "uuid" && type.encoding === "bytes")) return given;
  const decoded = convertOrRejectRecord(createDecoder(type)(value), path);
  return { ...given, value: type.kind === "float32" ? shortestFloat32(Number(decoded)) : decoded };
}

function scalarValue({ value, schema, type, sourceType }: GivenValue, column: ColumnType, path: string): unknown {
  if (schema?.name === "io.debezium.time.MicroDuration" && column.name === "interval") return `${value} microseconds`;
  const known = logicalTypeOfSchemaName(schema) ?? type;
  const isTime = known?.kind === "date" || (known !== undefined && "digits" in known);
  // Without its type, an earlier record has made the column a number.
  const text = isTime && numberColumns.test(column.name) ? undefined : formatTypedValue(value, known, path);
  if (text !== undefined) return text;
  if (typeof value !== "string" && sourceType?.startsWith("time") && timeColumns.test(column.name))
    convertOrRejectRecord(
      new UnconvertibleValue(value, "is a time without a unit, so the source needs types.header=true or a schema"),
      path,
    );
  if (isRawJsonNumber(value)) return value.rawJSON;
  if (typeof value === "bigint") return String(value);
  // JSON has no NaN and Infinity, and jsonb has no -0.
  if (typeof value === "number") return Object.is(value, -0) ? "-0" : Number.isFinite(value) ? value : String(value);
  if (!Buffer.isBuffer(value)) return value;
  return isUtf8(value)
    ? value.toString()
    : convertOrRejectRecord(
        new UnconvertibleValue(value, `is not UTF-8, so it needs a column of the type bytea`),
        path,
      );
}

function dayText(text: string, column: ColumnType, path: string): string {
  const year = Number(/^[+-]\d+/.exec(text)?.[0] ?? 0);
  if (year < years.first || year > (column.name === "date" ? years.lastOfDate : years.lastOfTimestamp))
    convertOrRejectRecord(new UnconvertibleValue(text, `is outside the range of PostgreSQL's ${column.name}`), path);
  return toPostgresEraNotation(text);
}

/** `binary.handling.mode=hex` leaves out the \x. */
const hexText = (value: unknown): unknown =>
  typeof value === "string" && /^(?:[0-9a-f]{2})*$/i.test(value) ? `\\x${value}` : value;

/** Returns JSON text. A text that is JSON is the document; any other text is a string in it. */
function jsonDocument(value: unknown): string {
  if (typeof value !== "string") return printJson(value);
  try {
    JSON.parse(value);
    return value;
  } catch {
    return JSON.stringify(value);
  }
}

/** Debezium writes bit strings as bytes, the lowest first, and JSON has them as base64. */
function bitText(value: unknown, length: number | undefined): string | UnconvertibleValue {
  if (typeof value === "boolean") return value ? "1" : "0";
  if (typeof value === "string" && /^[01]*$/.test(value)) return value;
  const little = typeof value === "string" ? Buffer.from(value, "base64") : value;
  if (!Buffer.isBuffer(little) || (typeof value === "string" && !isBase64Of(value, little)))
    return new UnconvertibleValue(value, "is neither a bit string nor base64");
  const digits = [...little].toReversed().map((byte) => byte.toString(2).padStart(8, "0"));
  const text = digits.join("").replace(/^0+/, "");
  return length === undefined ? text : text.padStart(length, "0");
}

/** `Buffer.from` skips what is not base64. */
const isBase64Of = (text: string, bytes: Buffer): boolean =>
  bytes.toString("base64").startsWith(text) || bytes.toString("base64url") === text.replace(/=+$/, "");

/** PostgreSQL refuses an object with other fields, which would be lost. */
const pointFields = ["x", "y", "wkb", "srid"];

const isPoint = (value: unknown): value is { readonly x: number; readonly y: number } =>
  isPlainObject(value) &&
  "x" in value &&
  "y" in value &&
  Object.keys(value).every((name) => pointFields.includes(name));

/** PostgreSQL reads or refuses a value that is no object. */
function hstoreText(value: unknown): string {
  if (!isPlainObject(value)) return printUnquotedJson(value);
  return Object.entries(value)
    .map(([key, item]) => `${quoted(key)}=>${quoted(item)}`)
    .join(",");
}
