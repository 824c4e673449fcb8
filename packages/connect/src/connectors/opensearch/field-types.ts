/** The type of a field in an index, by the type of its column, and the form of the values that it can search. */
import { isPlainObject, type Type } from "@samsa/values";
import type { TypedColumnValue } from "../../connector/rows/row-change.ts";
import { formatTypedValue, isUnnamedDecimalType } from "../row-changes/typed-text.ts";
import type { DocumentFields } from "../row-names/row-writes.ts";

/** The server adds this to each text that it maps itself, so queries for FIELD.keyword work for all of them. */
const keyword = { keyword: { type: "keyword", ignore_above: 256 } } as const;

const text = { type: "text", fields: keyword } as const;
/** NaN, infinity and years before 1 stay in the document, but cannot be searched. */
const double = { type: "double", ignore_malformed: true } as const;
const date = { type: "date", ignore_malformed: true } as const;

const decimal = { ...double, fields: keyword } as const;

/** `value`: as in the document. Returns undefined if the server's guess is right, or if nothing better is known. */
export function inferIndexFieldMapping(
  name: string,
  { type, sourceType }: TypedColumnValue,
  value: unknown,
): DocumentFields | undefined {
  // The server gives dots and some names with an underscore a meaning.
  if (/^_|^$|\./.test(name)) return undefined;
  if (type !== undefined) return mappingOf(type, value, sourceType);
  // The server refuses a new field whose list has both integers and fractions.
  if (Array.isArray(value) && value.some(Number.isInteger) && value.some(isFraction)) return double;
  return sourceType !== undefined && !sourceType.startsWith("json") && typeof firstOf(value) === "string"
    ? text
    : undefined;
}

function mappingOf(type: Type, value: unknown, sourceType: string | undefined): DocumentFields | undefined {
  // The document has the object `{ value }`.
  if ("encoding" in type && type.encoding === "wrapper") return undefined;
  if (isUnnamedDecimalType(type)) return typeof value === "string" ? decimal : undefined;
  switch (type.kind) {
    case "list":
      return mappingOf(type.items, firstOf(value), sourceType);
    case "struct": {
      const fields = isPlainObject(value) ? value : {};
      const known = type.fields.flatMap(({ name, type }) => {
        const mapping = inferIndexFieldMapping(
          name,
          { type, value, schema: undefined, sourceType: undefined },
          fields[name],
        );
        return mapping === undefined ? [] : [[name, mapping]];
      });
      return known.length === 0 ? undefined : { properties: Object.fromEntries(known) };
    }
    case "float32":
    case "float64":
      return double;
    case "decimal":
    case "numeric":
    case "uint64":
      return decimal;
    case "date":
    case "timestamp":
    case "timestamptz":
      return date;
    case "time":
    case "string":
    case "uuid":
    case "bytes":
      return text;
    case "json":
      // A parsed document can have any type.
      return typeof value === "string" && sourceType === undefined && type.encoding !== "inline" ? text : undefined;
    default:
      return undefined;
  }
}

const isFraction = (value: unknown): boolean => typeof value === "number" && !Number.isInteger(value);

const firstOf = (value: unknown): unknown =>
  Array.isArray(value) ? value.flat(Number.POSITIVE_INFINITY).find((item) => item !== null) : value;

/**
 * Returns the value in the form that the field's mapping reads. A field that an earlier record has made a number or text
 * keeps getting what it got. Throws RecordRefused.
 */
export function toSearchableValue(value: unknown, type: Type | undefined, mapping: unknown, path: string): unknown {
  if (type === undefined || !isPlainObject(mapping)) return value;
  if (Array.isArray(value)) {
    // An array of PostgreSQL has one type for all its dimensions.
    const items = type.kind === "list" ? type.items : type;
    return value.map((item, index) => toSearchableValue(item, items, mapping, `${path}[${index}]`));
  }
  if (type.kind === "struct" && isPlainObject(value) && isPlainObject(mapping.properties)) {
    const { properties } = mapping;
    const typeOf = (name: string): Type | undefined => type.fields.find((field) => field.name === name)?.type;
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [
        name,
        toSearchableValue(each, typeOf(name), properties[name], `${path}.${name}`),
      ]),
    );
  }
  const isDecimal = type.kind === "decimal" || type.kind === "numeric";
  if (mapping.type !== (isDecimal ? "double" : type.kind === "time" ? "text" : "date")) return value;
  const format = String(mapping.format ?? "");
  if (type.kind === "date" && typeof value === "string")
    return /dd(?:X|Z|'Z')/.test(format) ? value : value.replace(/Z$/, "");
  const isMilliseconds = typeof value === "number" && "digits" in type && type.digits === 3;
  if (isMilliseconds && format.includes("epoch_millis")) return value;
  return formatTypedValue(value, type, path) ?? value;
}
