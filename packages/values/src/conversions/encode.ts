/** Encodes values of a type into plain values, for printers and codecs. */
import { setOwnField, toRawJsonNumber } from "../json/exact-number.ts";
import { parseExactJson } from "../json/parse-json.ts";
import { printUnquotedJson } from "../json/print-json.ts";
import { toBufferView, toTwosComplement } from "../scalars/bytes.ts";
import { dateOfEpochDay } from "../scalars/calendar.ts";
import { type Decimal, formatDecimal, parseDecimal } from "../scalars/decimals.ts";
import { shortestFloat32 } from "../scalars/floats.ts";
import { floorDivide, type Integer } from "../scalars/integers.ts";
import { formatIsoDate, formatIsoTime, formatIsoTimestamp, unitsPerSecond } from "../scalars/iso-times.ts";
import {
  type DateType,
  isNestedType,
  type MapType,
  type StructType,
  type TimeType,
  type Type,
  type Value,
} from "../type.ts";
import { mapTypeMembers } from "../types/limit-type-size.ts";
import { throwIfUnconvertible, UnconvertibleValue } from "../unconvertible-value.ts";
import { convertItemsUntilFailure, memoizeByType, type ScalarType } from "./compiled.ts";

type Encode = (value: Value) => unknown;

/** The value must be valid for the type, as results of decoders and converters are. Throws ConversionError. */
export function createEncoder(type: Type): (value: Value) => unknown {
  const encode = encoderOf(type);
  return (value) => throwIfUnconvertible(encode(value));
}

/** Prints values for users: decimals and times as such, bytes in base64, nested values as JSON. Strings stay. */
export function createValuePrinter(type: Type): (value: Value) => string {
  if (type.kind === "json") return String;
  const encode = encoderOf(withReadableEncodings(type));
  return (value) => {
    const plain = encode(value);
    return printUnquotedJson(plain instanceof UnconvertibleValue ? plain.original : plain);
  };
}

/** The type with the encodings that JSON is best read in: exact numbers, ISO text, base64, and no wrappers. */
export const withReadableEncodings: (type: Type) => Type = memoizeByType((type): Type => {
  if (type.kind === "struct") {
    return {
      kind: "struct",
      fields: type.fields.map(({ name, type }) => ({ name, type: withReadableEncodings(type) })),
      ignoresCase: true,
    };
  }
  if (type.kind === "map") {
    const encoding = isNestedType(type.keys) ? "entries" : undefined;
    return {
      kind: "map",
      keys: withReadableEncodings(type.keys),
      values: withReadableEncodings(type.values),
      encoding,
    };
  }
  if (type.kind === "union") return mapTypeMembers({ kind: "union", branches: type.branches }, withReadableEncodings);
  if (type.kind === "list") return mapTypeMembers(type, withReadableEncodings);
  if (type.kind === "decimal" || type.kind === "numeric") return { ...type, encoding: "number" };
  if (type.kind === "date" || "digits" in type) return { ...type, encoding: "text" };
  return type.kind === "json" ? type : { kind: type.kind };
});

const encoderOf: (type: Type) => Encode = memoizeByType((type) => {
  const encode = nonNullEncoder(type);
  return (value) => (value === null ? null : encode(value));
});

function nonNullEncoder(type: Type): Encode {
  switch (type.kind) {
    case "list": {
      const encodeItem = encoderOf(type.items);
      return (value) => convertItemsUntilFailure(value as Value[], encodeItem);
    }
    case "map":
      return mapEncoder(type);
    case "struct":
      return structEncoder(type);
    case "union":
      return (value) => {
        const [index, item] = value as [number, Value];
        const branch = type.branches[index];
        if (branch === undefined) return new UnconvertibleValue(index, "is not the index of a branch of the union");
        const plain = encoderOf(branch.type)(item);
        if (plain instanceof UnconvertibleValue) return plain.within(branch.name);
        return type.encoding === "named" ? { [branch.property ?? branch.name]: plain } : plain;
      };
    default: {
      const encode = scalarEncoder(type);
      return type.encoding === "wrapper" ? (value) => ({ value: encode(value) }) : encode;
    }
  }
}

function mapEncoder({ keys, values, encoding }: MapType): Encode {
  const [encodeKey, encodeValue] = [encoderOf(keys), encoderOf(values)];
  return (map) => {
    const pairs: [unknown, unknown][] = [];
    for (const [original, item] of map as Map<Value, Value>) {
      const [key, value] = [encodeKey(original), encodeValue(item)];
      if (key instanceof UnconvertibleValue) return key;
      if (value instanceof UnconvertibleValue) return value.within(printUnquotedJson(key));
      pairs.push([key, value]);
    }
    if (encoding === "entries") return pairs.map(({ 0: key, 1: value }) => ({ key, value }));
    if (encoding === "pairs") return pairs;
    if (pairs.some(([key]) => key === null))
      return new UnconvertibleValue(pairs, "has the key null, which an object cannot have");
    const object = Object.fromEntries(pairs.map(([key, value]) => [printUnquotedJson(key), value]));
    return Object.keys(object).length === pairs.length ? object : new UnconvertibleValue(pairs, "has a key twice");
  };
}

function structEncoder(type: StructType): Encode {
  const fields = type.fields.map((field, index) => ({ ...field, index, encode: encoderOf(field.type) }));
  return (struct) => {
    const object: Record<string, unknown> = {};
    for (const { name, property = name, isRequired, index, encode } of fields) {
      const value = (struct as Value[])[index] ?? null;
      const plain =
        value === null && isRequired === true
          ? new UnconvertibleValue(null, "is not allowed in a required field")
          : encode(value);
      if (plain instanceof UnconvertibleValue) return plain.within(name);
      setOwnField(object, property, plain);
    }
    return object;
  };
}

function scalarEncoder(type: ScalarType): Encode {
  switch (type.kind) {
    case "float32":
      return (value) => shortestFloat32(value as number);
    case "uuid":
      return (value) => (type.encoding === "bytes" ? Buffer.from((value as string).replaceAll("-", ""), "hex") : value);
    case "decimal":
      if (type.encoding === "bytes" && type.size !== undefined) return fixedDecimalEncoder(type.scale, type.size);
      return (value) => plainDecimal({ digits: value as bigint, scale: type.scale }, type.encoding, type.precision);
    case "numeric":
      return (value) => {
        const decimal = parseDecimal(value as string);
        return decimal === undefined
          ? new UnconvertibleValue(value, "is not a decimal")
          : plainDecimal(decimal, type.encoding === "ambiguous" ? "number" : type.encoding);
      };
    case "bytes": {
      const { encoding } = type;
      const isText = encoding !== undefined && encoding !== "wrapper";
      return (value) =>
        isText ? toBufferView(value as Uint8Array).toString(encoding) : toBufferView(value as Uint8Array);
    }
    case "json":
      return type.encoding === "inline" ? parsedJson : (value) => value;
    case "date":
    case "time":
    case "timestamp":
    case "timestamptz":
      if (type.encoding === "text" || type.encoding === "ambiguous") return (value) => isoText(value as Integer, type);
      return type.encoding === "message" ? (value) => timeMessage(value as Integer, type) : (value) => value;
    default:
      return (value) => value;
  }
}

function parsedJson(value: Value): unknown {
  try {
    return parseExactJson(value as string);
  } catch {
    return new UnconvertibleValue(value, "is not valid JSON");
  }
}

function fixedDecimalEncoder(scale: number, size: number): Encode {
  return (value) => {
    const digits = value as bigint;
    const bytes = toTwosComplement(digits);
    if (bytes.length > size)
      return new UnconvertibleValue(formatDecimal(digits, scale), `needs more than ${size} bytes`);
    return Buffer.concat([Buffer.alloc(size - bytes.length, digits < 0n ? 255 : 0), bytes]);
  };
}

function plainDecimal({ digits, scale }: Decimal, encoding: string | undefined, precision?: number): unknown {
  if (encoding === "bytes") return toTwosComplement(digits);
  if (encoding === "message") return { scale, value: toTwosComplement(digits), ...(precision && { precision }) };
  return encoding === "number" ? toRawJsonNumber(formatDecimal(digits, scale)) : formatDecimal(digits, scale);
}

function isoText(value: Integer, type: DateType | TimeType): string {
  if (type.kind === "date") return formatIsoDate(Number(value));
  if (type.kind === "time") return formatIsoTime(Number(value), type.digits);
  return formatIsoTimestamp(value, type.digits) + (type.kind === "timestamptz" ? "Z" : "");
}

function timeMessage(value: Integer, type: DateType | TimeType): unknown {
  if (type.kind === "date") return dateOfEpochDay(Number(value));
  const [seconds, fraction] = floorDivide(value, unitsPerSecond[type.digits]);
  const nanos = fraction * 10 ** (9 - type.digits);
  if (type.kind !== "time") return { seconds, nanos };
  const minutes = Math.floor(Number(seconds) / 60);
  return { hours: Math.floor(minutes / 60), minutes: minutes % 60, seconds: Number(seconds) % 60, nanos };
}
