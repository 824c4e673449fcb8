/**
 * Values in JSON as Connect's JsonConverter writes them: bytes and decimals in Base64, 64-bit integers digit for digit.
 * Each schema is compiled once. Errors are ConversionErrors, with the path of the value.
 */
import {
  isMap,
  isPlainObject,
  parseLosslessJson,
  setOwnField,
  shortestFloat32,
  toBufferView,
  toRawJsonNumber,
} from "@samsa/values";
import type { Schema } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { logicalTypeNames } from "../connector/values/logical-names.ts";
import { decimalScaleOf, decimalToBytes, decimalToJsonNumber } from "./decimals.ts";
import { isDate, toPlainForm } from "./plain-forms.ts";
import {
  dateValueMapper,
  listMapper,
  mapEntriesOf,
  namedEntriesOf,
  structMapper,
  throwConversionError,
  type ValueMapper,
} from "./value-mappers.ts";

export type DecimalFormat = "BASE64" | "NUMERIC";

const depthMax = 100;

export interface JsonWritingRules {
  readonly decimals: DecimalFormat;
  readonly replacesNull: boolean;
}

/** Without and with `replacesNull`. */
const encoders: Readonly<Record<DecimalFormat, readonly [WeakMap<Schema, ValueMapper>, WeakMap<Schema, ValueMapper>]>> =
  {
    BASE64: [new WeakMap(), new WeakMap()],
    NUMERIC: [new WeakMap(), new WeakMap()],
  };

/**
 * Returns what JSON.stringify takes. `replacesNull`: a field that is null gets its default, as those that are missing.
 */
export function toJsonValue(
  schema: Schema | undefined,
  value: unknown,
  decimals: DecimalFormat,
  replacesNull = false,
): unknown {
  if (schema === undefined) return withoutSchema(value);
  const compiled = encoders[decimals][replacesNull ? 1 : 0];
  return memoize(compiled, schema, () => createJsonEncoder(schema, { decimals, replacesNull }))(value);
}

/** JSON has no NaN and Infinity. Kafka Connect writes them as strings, too. */
function jsonNumber(value: number): unknown {
  if (!Number.isFinite(value)) return String(value);
  return Object.is(value, -0) ? toRawJsonNumber("-0.0") : value;
}

/** A Date becomes ISO text, and a Map a list of pairs. */
function withoutSchema(given: unknown, depth = 0): unknown {
  const value = toPlainForm(given);
  if (typeof value === "bigint") return toRawJsonNumber(String(value));
  if (typeof value === "number") return jsonNumber(value);
  if (typeof value !== "object" || value === null) return value;
  if (depth > depthMax) throw new Error(`The value is nested more than ${depthMax} levels deep.`);
  if (ArrayBuffer.isView(value)) return toBufferView(value).toString("base64");
  const inner = (member: unknown): unknown => withoutSchema(member, depth + 1);
  if (Array.isArray(value)) return value.map(inner);
  if (isPlainObject(value)) {
    const object: Record<string, unknown> = {};
    for (const [name, member] of Object.entries(value))
      if (typeof member !== "function") setOwnField(object, name, inner(member));
    return object;
  }
  if (isDate(value)) return value.toJSON() ?? throwConversionError(String(value), "cannot be written as JSON");
  return isMap(value) ? Array.from(value, inner) : value;
}

export function createJsonEncoder(schema: Schema | undefined, rules: JsonWritingRules): ValueMapper {
  if (schema === undefined) return (value) => withoutSchema(value);
  const change = presentEncoderOf(schema, rules);
  const defaultValue = schema.default ?? null;
  return (value) => {
    if (value !== null && value !== undefined) return change(value);
    const isReplaced = value === undefined || rules.replacesNull || schema.optional !== true;
    if (defaultValue !== null && isReplaced) return change(defaultValue);
    return schema.optional === true
      ? null
      : throwConversionError(null, `is not allowed for a required ${schema.name ?? schema.type}`);
  };
}

function presentEncoderOf(schema: Schema, rules: JsonWritingRules): ValueMapper {
  if (schema.name === logicalTypeNames.decimal) {
    const scale = decimalScaleOf(schema);
    return rules.decimals === "NUMERIC"
      ? decimalToJsonNumber
      : (value) => decimalToBytes(value, scale).toString("base64");
  }
  switch (schema.type) {
    case "bytes":
      return encodeBytes;
    case "float":
      return (value) =>
        withoutSchema(typeof value === "number" && Math.fround(value) === value ? shortestFloat32(value) : value);
    case "array":
      return listMapper(createJsonEncoder(schema.items, rules));
    case "map":
      return mapEncoderOf(schema, rules);
    case "struct":
      return structMapper(
        (schema.fields ?? []).map((field) => ({ from: field.field, change: createJsonEncoder(field, rules) })),
      );
    default: {
      const ofObject = dateValueMapper(schema);
      return (value) => (typeof value === "string" ? value : withoutSchema(ofObject(value)));
    }
  }
}

const isByte = (item: unknown): boolean => Number.isInteger(item) && Number(item) >= -128 && Number(item) <= 255;

/** A database's array can have more dimensions than its schema. */
function encodeBytes(value: unknown): unknown {
  if (ArrayBuffer.isView(value)) return toBufferView(value).toString("base64");
  if (!Array.isArray(value) || value.every(isByte)) return Buffer.from(value as Uint8Array).toString("base64");
  if (value.some((item) => typeof item !== "object")) return throwConversionError(value, "is not a list of bytes");
  return value.map((item) => item && encodeBytes(item));
}

/** In an object, a key that is not a string is its text, or its JSON if it is a struct or a list. */
function mapEncoderOf({ keys = { type: "string" }, values }: Schema, rules: JsonWritingRules): ValueMapper {
  const change = createJsonEncoder(values, rules);
  if (keys.type === "string")
    return (value) => Object.fromEntries(namedEntriesOf(value).map(([name, each]) => [name, change(each)]));
  const encodeKey = createJsonEncoder(keys, rules);
  const keyOf = (key: unknown): unknown => {
    if (typeof key !== "string" || keys.name === logicalTypeNames.decimal) return encodeKey(key);
    return keys.type === "bytes" ? key : withoutSchema(parseLosslessJson(key));
  };
  return (value) => mapEntriesOf(value).map(([key, each]) => [keyOf(key), change(each)]);
}
