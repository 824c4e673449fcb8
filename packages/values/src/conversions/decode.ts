/** Decodes plain values, as parsers and codecs return them, into values of their type. */
import { fieldOf, isMap, isPlainObject } from "../json/exact-number.ts";
import { printJson, printUnquoted } from "../json/print-json.ts";
import { Misfit } from "../misfit.ts";
import { bytesOfText } from "../scalars/bytes.ts";
import { isIntegerKind } from "../scalars/integers.ts";
import { type BytesType, isNested, type MapType, type StructType, type Type, type UnionType } from "../type.ts";
import { convertEach, convertEntries, type Decode, oncePerType, type ScalarType } from "./compiled.ts";
import { decimalDecoder, decodeFloat, decodeInteger, numericDecoder } from "./decode-number.ts";
import { timeDecoder } from "./decode-time.ts";

/** Fields that the type does not have are ignored. */
export const decoderOf: (type: Type) => Decode = oncePerType((type) => compile(type, decoderOf, false));
/** A field that the type does not have is a misfit, unless it is null. */
export const strictDecoderOf: (type: Type) => Decode = oncePerType((type) => compile(type, strictDecoderOf, true));

type Decoders = (type: Type) => Decode;

function compile(type: Type, decoders: Decoders, isStrict: boolean): Decode {
  const decode = nonNullDecoder(type, decoders, isStrict);
  return (plain) => (plain === null || plain === undefined ? null : decode(plain));
}

function nonNullDecoder(type: Type, decoders: Decoders, isStrict: boolean): Decode {
  switch (type.kind) {
    case "list": {
      const decodeItem = decoders(type.items);
      return (plain) => (Array.isArray(plain) ? convertEach(plain, decodeItem) : new Misfit(plain, "is not a list"));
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

function scalarDecoder(type: ScalarType): Decode {
  const { kind } = type;
  if (isIntegerKind(kind)) return (plain) => decodeInteger(plain, kind);
  switch (type.kind) {
    case "boolean":
      return (plain) => {
        const text = typeof plain === "string" ? plain.toLowerCase() : plain;
        if (text === true || text === "true") return true;
        return text === false || text === "false" ? false : new Misfit(plain, "is not a boolean");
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
      return type.encoding === "inline" ? printJson : printUnquoted;
  }
}

function decodeUuid(plain: unknown, mayBeBase64: boolean): string | Misfit {
  // In JSON, the 16 bytes are 24 characters of base64.
  const bytes = typeof plain === "string" && mayBeBase64 ? bytesOfText(plain, "base64") : plain;
  const isBytes = ArrayBuffer.isView(bytes) && bytes.byteLength === 16;
  const hex = isBytes ? Buffer.from(bytes as Uint8Array).toString("hex") : undefined;
  const text = hex?.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-") ?? plain;
  return typeof text === "string" && uuidPattern.test(text) ? text.toLowerCase() : new Misfit(plain, "is not a UUID");
}

function bytesDecoder({ encoding }: BytesType): Decode {
  const alphabet = encoding === "hex" ? "hex" : "base64";
  return (plain) => {
    if (ArrayBuffer.isView(plain)) return plain as Uint8Array;
    return (typeof plain === "string" && bytesOfText(plain, alphabet)) || new Misfit(plain, `is not ${alphabet}`);
  };
}

function mapDecoder(type: MapType, decoders: Decoders): Decode {
  const [decodeKey, decodeValue] = [decoders(type.keys), decoders(type.values)];
  // The names of an object are text, also where the keys are numbers of days.
  const isCounted = type.keys.kind === "date" || "digits" in type.keys;
  const decodeName: Decode = (name) => decodeKey(isCounted && /^-?\d+$/.test(`${name}`) ? BigInt(`${name}`) : name);
  return (plain) => {
    if (isPlainObject(plain)) return convertEntries<unknown>(Object.entries(plain), decodeName, decodeValue);
    const entries = isMap(plain) ? plain : entriesOf(plain);
    return entries === undefined ? new Misfit(plain, "is not a map") : convertEntries(entries, decodeKey, decodeValue);
  };
}

function entriesOf(plain: unknown): (readonly [unknown, unknown])[] | undefined {
  if (!Array.isArray(plain)) return undefined;
  const isEntry = (item: unknown): boolean =>
    isPlainObject(item) && Object.keys(item).every((name) => name === "key" || name === "value");
  if (plain.every(isEntry)) return plain.map(({ key, value }) => [key, value]);
  return plain.every((item) => Array.isArray(item) && item.length === 2) ? plain : undefined;
}

function structDecoder(type: StructType, decoders: Decoders, isStrict: boolean): Decode {
  const fields = type.fields.map(({ name, property = name, type }) => ({ name, property, decode: decoders(type) }));
  const properties = new Set(fields.map(({ property }) => property));
  return (plain) => {
    if (!isPlainObject(plain)) return new Misfit(plain, "is not an object");
    const unknown = isStrict
      ? Object.keys(plain).find((name) => !properties.has(name) && (plain[name] ?? null) !== null)
      : undefined;
    if (unknown !== undefined)
      return new Misfit(plain[unknown], "is in a field that the struct does not have", unknown);
    return convertEach(
      fields,
      ({ property, decode }) => decode(fieldOf(plain, property)),
      ({ name }) => name,
    );
  };
}

function unionDecoder(type: UnionType, decoders: Decoders): Decode {
  const branches = type.branches.map(({ name, property = name, type: branchType }, index) => {
    // A bare object belongs to the struct that has all its fields.
    const decode = (type.encoding === "named" ? decoders : strictDecoderOf)(branchType);
    return { index, name, property, type: branchType, decode };
  });
  branches.sort((one, other) => leniency(one.type) - leniency(other.type));
  return (plain) => {
    if (type.encoding === "named" && isPlainObject(plain)) {
      const set = branches.filter(({ property }) => (fieldOf(plain, property) ?? null) !== null);
      const [branch] = set;
      if (branch === undefined && Object.values(plain).every((each) => (each ?? null) === null)) return null;
      if (branch === undefined || set.length > 1) return new Misfit(plain, "does not name one branch of the union");
      const value = branch.decode(plain[branch.property]);
      return value instanceof Misfit ? value.within(branch.name) : [branch.index, value];
    }
    for (const branch of branches) {
      const value = hasFormOf(branch.type, plain) ? branch.decode(plain) : undefined;
      if (value !== undefined && !(value instanceof Misfit)) return [branch.index, value];
    }
    return new Misfit(plain, "fits no branch of the union");
  };
}

/** Bytes also accept text, a map also an empty list, and inline JSON everything. Such branches are tried last. */
function leniency(type: Type): number {
  const encoding = "encoding" in type ? type.encoding : undefined;
  return encoding === "inline" ? 2 : type.kind === "bytes" || type.kind === "map" || encoding === "bytes" ? 1 : 0;
}

/** Decoders accept "12" as a number and 12 as a string, but a union must tell them apart. */
function hasFormOf(type: Type, plain: unknown): boolean {
  if (isNested(type) || type.encoding === "inline") return true;
  if (type.encoding === "message" || type.encoding === "wrapper") return isPlainObject(plain);
  if (type.kind === "boolean") return typeof plain === "boolean";
  if (type.kind === "bytes" || type.encoding === "bytes") return typeof plain === "string" || ArrayBuffer.isView(plain);
  const isDecimal = type.kind === "decimal" || type.kind === "numeric";
  const isText = isDecimal ? type.encoding !== "number" : ["string", "uuid", "json"].includes(type.kind);
  return (isText || type.encoding === "text") === (typeof plain === "string");
}
