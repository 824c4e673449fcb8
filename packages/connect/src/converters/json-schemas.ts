/** The schemas that JsonConverter writes into records, and the values that it reads with them. */
import { isPlainObject, isRawJsonNumber, printUnquotedJson } from "@samsa/values";
import type { Schema, SchemaField } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { logicalTypeNames } from "../connector/values/logical-names.ts";
import { decimalBytesToText, decimalScaleOf, formatDecimalAtScale } from "./decimals.ts";
import { toJsonValue } from "./json-values.ts";
import {
  listMapper,
  mapEntriesOf,
  structMapper,
  toBytes,
  toPrintedInteger,
  type ValueMapper,
} from "./value-mappers.ts";

const schemaTexts = new WeakMap<Schema, string>();

export const schemaToJsonText = (schema: Schema): string =>
  memoize(schemaTexts, schema, () => JSON.stringify(schemaJson(schema)));

/** The names are in the order in which Connect writes them. */
function schemaJson(schema: Schema, field?: string): Record<string, unknown> {
  const { type, fields, items, keys, values, optional = false, name, version, doc, parameters } = schema;
  return {
    type,
    ...(fields && { fields: fields.map((each) => schemaJson(each, each.field)) }),
    ...(items && { items: schemaJson(items) }),
    ...(keys && { keys: schemaJson(keys) }),
    ...(values && { values: schemaJson(values) }),
    optional,
    name,
    version,
    doc,
    parameters,
    default: schema.default === undefined ? undefined : toJsonValue(schema, schema.default, "BASE64"),
    field,
  };
}

const types: ReadonlySet<unknown> = new Set([
  ...(["int8", "int16", "int32", "int64", "float", "double", "boolean"] satisfies Schema["type"][]),
  ...(["string", "bytes", "struct", "array", "map"] satisfies Schema["type"][]),
]);
const depthMax = 100;

export const isConnectSchema = (json: unknown): boolean => isPlainObject(json) && types.has(json.type);

/** Throws if the schema is invalid. Its defaults are decoded, and a record cannot set `logical`. */
export function connectSchemaFromJson(json: unknown, depth = 0): Schema {
  const { logical: _, fields, items, keys, values, default: given, ...rest } = isPlainObject(json) ? json : {};
  if (!types.has(rest.type))
    throw new Error(`The schema has the unknown type ${printUnquotedJson(rest.type).slice(0, 100)}.`);
  if (depth > depthMax) throw new Error(`The schema is nested more than ${depthMax} levels deep.`);
  if (rest.type === "struct" && !Array.isArray(fields)) throw new Error("The schema has a struct without fields.");
  const member = (each: unknown): Schema => connectSchemaFromJson(each, depth + 1);
  const field = (each: unknown): SchemaField => {
    if (isPlainObject(each) && typeof each.field === "string") return { ...member(each), field: each.field };
    throw new Error("The schema has a field without a name.");
  };
  const schema = {
    ...rest,
    type: rest.type,
    ...(Array.isArray(fields) && { fields: fields.map(field) }),
    ...(items !== undefined && { items: member(items) }),
    ...(keys !== undefined && { keys: member(keys) }),
    ...(values !== undefined && { values: member(values) }),
  } as Schema;
  return given === undefined || given === null
    ? schema
    : { ...schema, default: createJsonDecoder(schema, false)(given) };
}

/** `replacesNull`: a field that is null gets its default, as those that are missing. Throws ConversionError. */
export function createJsonDecoder(schema: Schema | undefined, replacesNull: boolean): ValueMapper {
  if (schema === undefined) return (value) => value ?? null;
  const change = presentDecoder(schema, replacesNull);
  const defaultValue = schema.default ?? null;
  const forNull = replacesNull || schema.optional !== true ? defaultValue : null;
  return (value) => (value === null ? forNull : value === undefined ? defaultValue : change(value));
}

const specialFloats: ReadonlySet<unknown> = new Set(["NaN", "Infinity", "-Infinity"]);

function presentDecoder(schema: Schema, replacesNull: boolean): ValueMapper {
  if (schema.name === logicalTypeNames.decimal) {
    const scale = decimalScaleOf(schema);
    return (value) =>
      typeof value === "string" ? decimalBytesToText(toBytes(value), scale) : formatDecimalAtScale(value, scale);
  }
  switch (schema.type) {
    case "bytes":
      return toBytes;
    case "int64":
      return toPrintedInteger;
    case "float":
    case "double":
      return (value) =>
        specialFloats.has(value) || typeof value === "bigint" || isRawJsonNumber(value)
          ? Number(printUnquotedJson(value))
          : value;
    case "array":
      return listMapper(createJsonDecoder(schema.items, replacesNull));
    case "map": {
      const change = createJsonDecoder(schema.values, replacesNull);
      const keyOf =
        schema.keys?.name === logicalTypeNames.decimal ? createJsonDecoder(schema.keys, false) : printUnquotedJson;
      return (value) => {
        const entries = Array.isArray(value) ? (value as [unknown, unknown][]) : mapEntriesOf(value);
        return Object.fromEntries(entries.map(([key, each]) => [keyOf(key), change(each)]));
      };
    }
    case "struct":
      return structMapper(
        (schema.fields ?? []).map((field) => ({ from: field.field, change: createJsonDecoder(field, replacesNull) })),
      );
    default:
      return (value) => value;
  }
}
