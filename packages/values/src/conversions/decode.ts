/** Decodes plain values, as parsers and codecs return them, into values of their type. */
import { getOwnField, isMap, isPlainObject, type PlainObject } from "../json/exact-number.ts";
import { printJson, printUnquotedJson } from "../json/print-json.ts";
import { decodeTextToBytes } from "../scalars/bytes.ts";
import { isIntegerKind } from "../scalars/integers.ts";
import { type BytesType, isNestedType, type MapType, type StructType, type Type, type UnionType } from "../type.ts";
import { UnconvertibleValue } from "../unconvertible-value.ts";
import {
  convertItemsUntilFailure,
  convertMapEntries,
  memoizeByType,
  type ScalarType,
  type ValueDecoder,
} from "./compiled.ts";
import { decimalDecoder, decodeFloat, decodeInteger, numericDecoder } from "./decode-number.ts";
import { timeDecoder } from "./decode-time.ts";

/** Fields that the type does not have are ignored. */
export const decoderOfType: (type: Type) => ValueDecoder = memoizeByType((type) => compile(type, decoderOfType, false));
/** A field that the type does not have is unconvertible, unless it is null. */
export const strictDecoderOfType: (type: Type) => ValueDecoder = memoizeByType((type) =>
  compile(type, strictDecoderOfType, true),
);

type Decoders = (type: Type) => ValueDecoder;

function compile(type: Type, decoders: Decoders, isStrict: boolean): ValueDecoder {
  const decode = nonNullDecoder(type, decoders, isStrict);
  return (plain) => (plain === null || plain === undefined ? null : decode(plain));
}

function nonNullDecoder(type: Type, decoders: Decoders, isStrict: boolean): ValueDecoder {
  switch (type.kind) {
    case "list": {
      const decodeItem = decoders(type.items);
      return (plain) =>
        Array.isArray(plain)
          ? convertItemsUntilFailure(plain, decodeItem)
          : new UnconvertibleValue(plain, "is not a list");
    }
    case "map":
      return mapDecoder(type, decoders);
    case "struct":
      return structDecoder(type, decoders, isStrict);
    case "union":
      return unionDecoder(type, decoders);
    default: {
      const decode = scalarDecoder(type);
      if (type.encoding !== "wrapper") return decode;
      const zero = type.kind === "boolean" ? false : type.kind === "string" || type.kind === "bytes" ? "" : 0;
      return (plain) => decode(isPlainObject(plain) ? (plain.value ?? zero) : plain);
    }
  }
}

const uuidPattern = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

function scalarDecoder(type: ScalarType): ValueDecoder {
  const { kind } = type;
  if (isIntegerKind(kind)) return (plain) => decodeInteger(plain, kind);
  switch (type.kind) {
    case "boolean":
      return (plain) => {
        const text = typeof plain === "string" ? plain.toLowerCase() : plain;
        if (text === true || text === "true") return true;
        return text === false || text === "false" ? false : new UnconvertibleValue(plain, "is not a boolean");
      };
    case "float32":
      return (plain) => decodeFloat(plain, "float32");
    case "float64":
      return (plain) => decodeFloat(plain, "float64");
    case "decimal":
      return decimalDecoder(type);
    case "numeric":
      return numericDecoder(type);
    case "uuid":
      return (plain) => decodeUuid(plain, type.encoding === "bytes");
    case "bytes":
      return bytesDecoder(type);
    case "date":
    case "time":
    case "timestamp":
    case "timestamptz":
      return timeDecoder(type);
    default:
      return type.encoding === "inline" ? printJson : printUnquotedJson;
  }
}

function decodeUuid(plain: unknown, mayBeBase64: boolean): string | UnconvertibleValue {
  // In JSON, the 16 bytes are 24 characters of base64.
  const bytes = typeof plain === "string" && mayBeBase64 ? decodeTextToBytes(plain, "base64") : plain;
  const isBytes = ArrayBuffer.isView(bytes) && bytes.byteLength === 16;
  const hex = isBytes ? Buffer.from(bytes as Uint8Array).toString("hex") : undefined;
  const text = hex?.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-") ?? plain;
  return typeof text === "string" && uuidPattern.test(text)
    ? text.toLowerCase()
    : new UnconvertibleValue(plain, "is not a UUID");
}

function bytesDecoder({ encoding }: BytesType): ValueDecoder {
  const alphabet = encoding === "hex" ? "hex" : "base64";
  return (plain) => {
    if (ArrayBuffer.isView(plain)) return plain as Uint8Array;
    return (
      (typeof plain === "string" && decodeTextToBytes(plain, alphabet)) ||
      new UnconvertibleValue(plain, `is not ${alphabet}`)
    );
  };
}

function mapDecoder(type: MapType, decoders: Decoders): ValueDecoder {
  const [decodeKey, decodeValue] = [decoders(type.keys), decoders(type.values)];
  // The names of an object are text, also where the keys are numbers of days.
  const isCounted = type.keys.kind === "date" || "digits" in type.keys;
  const decodeName: ValueDecoder = (name) =>
    decodeKey(isCounted && /^-?\d+$/.test(`${name}`) ? BigInt(`${name}`) : name);
  return (plain) => {
    if (isPlainObject(plain)) return convertMapEntries<unknown>(Object.entries(plain), decodeName, decodeValue);
    const entries = isMap(plain) ? plain : entriesOf(plain);
    return entries === undefined
      ? new UnconvertibleValue(plain, "is not a map")
      : convertMapEntries(entries, decodeKey, decodeValue);
  };
}

function entriesOf(plain: unknown): (readonly [unknown, unknown])[] | undefined {
  if (!Array.isArray(plain)) return undefined;
  const isEntry = (item: unknown): boolean =>
    isPlainObject(item) && Object.keys(item).every((name) => name === "key" || name === "value");
  if (plain.every(isEntry)) return plain.map(({ key, value }) => [key, value]);
  return plain.every((item) => Array.isArray(item) && item.length === 2) ? plain : undefined;
}

function structDecoder(type: StructType, decoders: Decoders, isStrict: boolean): ValueDecoder {
  const fields = type.fields.map(({ name, property = name, type }) => ({ name, property, decode: decoders(type) }));
  const properties = new Set(fields.map(({ property }) => property));
  const spellingIn = (plain: PlainObject, property: string): string => {
    const isSimilar = (name: string) => !properties.has(name) && name.toUpperCase() === property.toUpperCase();
    return Object.hasOwn(plain, property) ? property : (Object.keys(plain).find(isSimilar) ?? property);
  };
  return (plain) => {
    if (!isPlainObject(plain)) return new UnconvertibleValue(plain, "is not an object");
    const unknown = isStrict
      ? Object.keys(plain).find((name) => !properties.has(name) && (plain[name] ?? null) !== null)
      : undefined;
    if (unknown !== undefined)
      return new UnconvertibleValue(plain[unknown], "is in a field that the struct does not have", unknown);
    return convertItemsUntilFailure(
      fields,
      ({ property, decode }) => decode(getOwnField(plain, type.ignoresCase ? spellingIn(plain, property) : property)),
      ({ name }) => name,
    );
  };
}

function unionDecoder(type: UnionType, decoders: Decoders): ValueDecoder {
  const branches = type.branches.map(({ name, property = name, type: branchType }, index) => {
    // A bare object belongs to the struct that has all its fields.
    const decode = (type.encoding === "named" ? decoders : strictDecoderOfType)(branchType);
    return { index, name, property, type: branchType, decode };
  });
  branches.sort((one, other) => leniency(one.type) - leniency(other.type));
  const hasForm = type.hasDistinctForms ? hasDistinctFormOf : hasFormOf;
  return (plain) => {
    if (type.encoding === "named" && isPlainObject(plain)) {
      const set = branches.filter(({ property }) => (getOwnField(plain, property) ?? null) !== null);
      const [branch] = set;
      if (branch === undefined && Object.values(plain).every((each) => (each ?? null) === null)) return null;
      if (branch === undefined || set.length > 1)
        return new UnconvertibleValue(plain, "does not name one branch of the union");
      const value = branch.decode(plain[branch.property]);
      return value instanceof UnconvertibleValue ? value.within(branch.name) : [branch.index, value];
    }
    for (const branch of branches) {
      const value = hasForm(branch.type, plain) ? branch.decode(plain) : undefined;
      if (value !== undefined && !(value instanceof UnconvertibleValue)) return [branch.index, value];
      // A more lenient branch would change the value. An invalid UUID may be valid base64.
      if (value !== undefined && (type.hasDistinctForms || (branch.type.kind === "uuid" && !branch.type.encoding)))
        break;
    }
    return new UnconvertibleValue(plain, "fits no branch of the union");
  };
}

/** Bytes also accept text, a map also an empty list, and inline JSON everything. Such branches are tried last. */
function leniency(type: Type): number {
  const encoding = "encoding" in type ? type.encoding : undefined;
  return encoding === "inline" ? 2 : type.kind === "bytes" || type.kind === "map" || encoding === "bytes" ? 1 : 0;
}

/** Like `hasFormOf`, but true for only one branch of an Avro union, apart from inline JSON. */
function hasDistinctFormOf(type: Type, plain: unknown): boolean {
  if (type.kind === "list" || (type.kind === "map" && type.encoding === "entries")) return Array.isArray(plain);
  if (isNestedType(type) || type.encoding === "message") return isPlainObject(plain);
  if (type.kind === "bytes" || type.encoding === "bytes") return ArrayBuffer.isView(plain);
  if (type.encoding === "inline") return true;
  return (
    typeof plain !== "object" && (typeof plain === "boolean") === (type.kind === "boolean") && hasFormOf(type, plain)
  );
}

/** Decoders accept "12" as a number and 12 as a string, but a union must distinguish them. */
function hasFormOf(type: Type, plain: unknown): boolean {
  if (isNestedType(type) || type.encoding === "inline") return true;
  if (type.encoding === "message" || type.encoding === "wrapper") return isPlainObject(plain);
  if (type.kind === "boolean") return typeof plain === "boolean";
  if (type.kind === "bytes" || type.encoding === "bytes") return typeof plain === "string" || ArrayBuffer.isView(plain);
  const isDecimal = type.kind === "decimal" || type.kind === "numeric";
  const isText = isDecimal ? type.encoding !== "number" : ["string", "uuid", "json"].includes(type.kind);
  return (isText || type.encoding === "text") === (typeof plain === "string");
}
