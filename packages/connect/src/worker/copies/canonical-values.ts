/**
 * Gives all notations of a value one text, such as `1.50` and `1.5`. The type of the source's column decides how a
 * notation is read. Nothing here knows the type of the copy's column or a sink's conversions, so their losses show.
 */
import {
  createDecoder,
  createValuePrinter,
  formatDecimal,
  isPlainObject,
  isRawJsonNumber,
  parseDecimal,
  parseExactJson,
  printJson,
  type Type,
  toBufferView,
  UnconvertibleValue,
  withoutTrailingZeros,
} from "@samsa/values";
import type { Schema } from "../../connector/index.ts";
import type { ValueForm } from "../../connector/rows/comparable.ts";
import { valueTypeOfConnectSchema } from "../../connector/values/types.ts";

export type Canonicalizer = (value: unknown) => string | null;

export interface Notation {
  readonly form: ValueForm;
  readonly side: "source" | "copy";
  /** A text in a document is a JSON string, and never the text of a document. */
  readonly isJsonParsed?: boolean;
  /** If it is given, timestamps are cut to milliseconds. It is called for each that loses digits. */
  readonly onCutTime?: (() => void) | undefined;
}

/** For a value that is no notation of its type. */
const foreign = (value: unknown): string => `\0${printJson(value)}`;

export function createCanonicalizer(schema: Schema, notation: Notation): Canonicalizer {
  const textOf = ofSchema(schema, notation);
  return (value) => (value === null || value === undefined ? null : textOf(value));
}

function ofSchema(schema: Schema, notation: Notation): Canonicalizer {
  const type = valueTypeOfConnectSchema(schema);
  const acceptsText = notation.form !== "document" || notation.side === "source";
  switch (type.kind) {
    case "list":
    case "map":
    case "struct":
    case "union": {
      const textOf = ofNested(schema, notation);
      return (value) => textOf(acceptsText ? parseIfJson(value) : value);
    }
    case "json":
      return ofJson(notation);
    case "string":
    case "uuid":
      if (/\.(?:Zoned|Iso)Time$/.test(schema.name ?? "")) return (value) => timeText(String(value));
      return (value) => (typeof value === "string" ? value : foreign(value));
    case "boolean":
      return (value) => (typeof value === "boolean" || acceptsText ? String(value) : foreign(value));
    case "bytes":
      return ofBytes(type, schema.name === "io.debezium.data.Bits");
    case "date":
    case "time":
    case "timestamp":
    case "timestamptz":
      return ofTime(type, notation);
    case "decimal":
    case "numeric":
      return (value) =>
        numberText(value) ??
        decimalText({ ...type, encoding: isPlainObject(value) ? "message" : "bytes" } as Type, value);
    case "float32":
    case "float64":
      return (value) => {
        const number = typeof value === "number" ? value : Number(numberText(value));
        const isText = typeof value === "string" && !acceptsText && Number.isFinite(number);
        if (isText || (Number.isNaN(number) && String(value) !== "NaN")) return foreign(value);
        return String(type.kind === "float32" ? Math.fround(number) : number);
      };
    default:
      return (value) => (typeof value !== "string" || acceptsText ? numberText(value) : undefined) ?? foreign(value);
  }
}

function ofNested({ items, values, fields = [] }: Schema, notation: Notation): Canonicalizer {
  if (items !== undefined) {
    const itemText = createCanonicalizer(items, notation);
    const hasDimensions = items.items === undefined && valueTypeOfConnectSchema(items).kind !== "json";
    // An array of PostgreSQL has one type for all its dimensions.
    const textsOf = (list: readonly unknown[]): unknown[] =>
      list.map((item) => (hasDimensions && Array.isArray(item) ? textsOf(item) : itemText(item)));
    return (value) => (Array.isArray(value) ? JSON.stringify(textsOf(value)) : foreign(value));
  }
  if (values !== undefined) return documentText;
  const members = fields.map((each) => [each.field, createCanonicalizer(each, notation)] as const);
  return (value) =>
    isPlainObject(value) ? JSON.stringify(members.map(([name, textOf]) => textOf(value[name]))) : foreign(value);
}

function parseIfJson(value: unknown): unknown {
  try {
    return typeof value === "string" ? parseExactJson(value) : value;
  } catch {
    return value;
  }
}

function ofJson({ form, side, isJsonParsed }: Notation): Canonicalizer {
  if (form === "column") return (value) => documentText(parseIfJson(value));
  return (value) => {
    let document = side === "source" ? parseIfJson(value) : value;
    if (form === "hash" || !isJsonParsed)
      for (let outer: unknown; outer !== document && typeof document === "string";)
        [outer, document] = [document, parseIfJson(document)];
    // A document has only one null.
    return document === null ? null : documentText(document);
  };
}

function documentText(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(documentText)}]`;
  if (!isPlainObject(value)) return numberText(value) ?? printJson(value);
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${documentText(value[name])}`)}}`;
}

const plainNumber = /^(?!-0[.0]*$)(?:-?(?:0|[1-9]\d*)(?:\.\d+)?|NaN|-?Infinity)$/;

function numberText(value: unknown): string | undefined {
  if (Number.isSafeInteger(value) || typeof value === "bigint") return String(value);
  const text = typeof value === "number" ? String(value) : isRawJsonNumber(value) ? value.rawJSON : value;
  if (typeof text !== "string") return undefined;
  if (plainNumber.test(text)) return withoutTrailingZeros(text);
  const decimal = parseDecimal(text);
  return decimal && withoutTrailingZeros(formatDecimal(decimal.digits, decimal.scale));
}

function decimalText(type: Type, value: unknown): string {
  const decoded = createDecoder(type)(value);
  return decoded instanceof UnconvertibleValue
    ? foreign(value)
    : withoutTrailingZeros(createValuePrinter(type)(decoded));
}

/** The last bytes of a bit string have its leading zeros. */
function ofBytes(type: Type, isBitString: boolean): Canonicalizer {
  const decode = createDecoder(type);
  return (value) => {
    const bytes = ArrayBuffer.isView(value) ? value : decode(value);
    if (!ArrayBuffer.isView(bytes)) return foreign(value);
    const buffer = toBufferView(bytes as Uint8Array);
    return `\\x${buffer.toString("hex", 0, isBitString ? buffer.findLastIndex(Boolean) + 1 : undefined)}`;
  };
}

function ofTime(type: Type, { onCutTime }: Notation): Canonicalizer {
  const [decode, print] = [createDecoder(type), createValuePrinter(type)];
  const isoTextOf = (value: unknown): string => {
    if (typeof value === "string" && !/^-?\d+$/.test(value)) return value;
    if (type.kind === "time" && Number(value) === 86_400 * 10 ** type.digits) return "24:00:00";
    const units = decode(parseIfJson(value));
    // The original of a reserved number is `infinity`.
    return units instanceof UnconvertibleValue ? String(units.original) : print(units);
  };
  return (value) => {
    const text = timeText(isoTextOf(value));
    if (onCutTime === undefined || !/T.{8}\.\d{4}/.test(text)) return text;
    onCutTime();
    return timeText(text.slice(0, text.indexOf(".") + 4));
  };
}

const timeParts = /^(?:([+-]?\d+)(-\d\d-\d\d)[T ]?)?(\d\d:\d\d:\d\d(?:\.\d+)?)?(?:Z|\+00(?::00)?)?( BC)?$/;

/** Reads ISO 8601 and PostgreSQL's notation in UTC. A day is its midnight. */
function timeText(text: string): string {
  const parts = timeParts.exec(text);
  if (parts === null) return text;
  const { 1: year, 2: day, 3: time = "", 4: era } = parts;
  const clock = withoutTrailingZeros(time);
  if (year === undefined) return clock;
  const date = String(era ? 1 - Number(year) : Number(year)).padStart(4, "0") + day;
  return clock === "" || clock === "00:00:00" ? date : `${date}T${clock}`;
}
