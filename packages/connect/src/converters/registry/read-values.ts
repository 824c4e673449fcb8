/** Turns the values of the registry's codecs into Connect's. Throws ConversionError. */
import { type AnnotatedField, type AnnotatedType, withoutDebeziumLogicalType } from "@samsa/registry/types";
import {
  createDecoder,
  getOwnField,
  isPlainObject,
  isRawJsonNumber,
  type PlainObject,
  printUnquotedJson,
  roundTripsAsDouble,
  shortestFloat32,
  throwIfUnconvertible,
} from "@samsa/values";
import { decimalBytesToText, formatDecimalAtScale } from "../decimals.ts";
import {
  listMapper,
  mapEntriesOf,
  structMapper,
  toBytes,
  toPrintedInteger,
  type ValueMapper,
} from "../value-mappers.ts";
import { endOfDay, typeOfDecodedValues } from "./registry-types.ts";

/** `keepsProperties`: objects keep exactly their own properties, instead of getting the fields of their type. */
export function registryValueReader(type: AnnotatedType, keepsProperties = false): ValueMapper {
  const change = presentReaderOf(withoutDebeziumLogicalType(type), keepsProperties);
  return (value) => (value === null || value === undefined ? null : change(value));
}

const same: ValueMapper = (value) => value;

function presentReaderOf(type: AnnotatedType, keepsProperties = false): ValueMapper {
  const inner = (member: AnnotatedType): ValueMapper => registryValueReader(member, keepsProperties);
  switch (type.kind) {
    case "struct": {
      const read = structMapper(
        type.fields.map(({ name, property = name, type }) => ({ from: property, to: name, change: inner(type) })),
      );
      if (!keepsProperties) return read;
      return (value) => {
        const fields = read(value) as PlainObject;
        return Object.fromEntries(
          Object.entries(value as PlainObject).map(([name, each]) => [name, getOwnField(fields, name) ?? each]),
        );
      };
    }
    case "list":
      return listMapper(inner(type.items));
    case "map": {
      const readKey = type.keys.kind === "decimal" ? registryValueReader(type.keys) : same;
      const read = inner(type.values);
      const entriesOf = (value: unknown): (readonly [unknown, unknown])[] =>
        Array.isArray(value) ? value.map((entry) => [entry.key, entry.value]) : mapEntriesOf(value);
      return (value) =>
        Object.fromEntries(entriesOf(value).map(([key, item]) => [printUnquotedJson(readKey(key)), read(item)]));
    }
    case "union":
      return type.encoding === "named" || type.hasDistinctForms ? avroUnionReader(type) : jsonBranchReader(type);
    case "decimal": {
      // The declared precision is not checked, because the text has room for all digits.
      const { scale, encoding } = type;
      if (encoding === "message") return presentReaderOf({ kind: "numeric", encoding });
      // Confluent's JSON Schema converter declares a number, also if it writes base64.
      return (value) =>
        typeof value === "string" || ArrayBuffer.isView(value)
          ? decimalBytesToText(toBytes(value), scale)
          : formatDecimalAtScale(value, scale);
    }
    case "bytes":
      return type.encoding === "wrapper" ? same : toBytes;
    case "float32":
    case "float64":
      return (value) => {
        if (typeof value === "bigint" || isRawJsonNumber(value)) return floatOrExact(value);
        return type.kind === "float32" && typeof value === "number" ? shortestFloat32(value) : value;
      };
    default: {
      if (type.encoding !== "message") return type.kind.endsWith("int64") || "digits" in type ? toPrintedInteger : same;
      const decode = createDecoder(type, typeOfDecodedValues(type));
      return (value) =>
        type.kind === "time" && isEndOfDay(value as PlainObject) ? endOfDay.ms : throwIfUnconvertible(decode(value));
    }
  }
}

const isEndOfDay = (time: PlainObject): boolean =>
  time.hours === 24 && time.minutes === 0 && time.seconds === 0 && time.nanos === 0;

function avroUnionReader({ branches, encoding }: Extract<AnnotatedType, { kind: "union" }>): ValueMapper {
  if (encoding === "named") {
    const readers = new Map(branches.map(({ name, property = name, type }) => [property, registryValueReader(type)]));
    return (value) =>
      Object.fromEntries(mapEntriesOf(value).map(([name, each]) => [name, (readers.get(String(name)) ?? same)(each)]));
  }
  const readerOf = selectByForm(branches, registryValueReader);
  return (value) => (readerOf(value) ?? same)(value);
}

/** A union whose values do not name their branch has at most one branch of each form. Primitive values select none. */
export function selectByForm<Result>(
  branches: readonly AnnotatedField[],
  create: (type: AnnotatedType) => Result,
): (value: unknown) => Result | undefined {
  const results = new Map(branches.map(({ type }) => [formOfType(withoutDebeziumLogicalType(type)), create(type)]));
  return (value) => {
    if (typeof value !== "object") return undefined;
    if (ArrayBuffer.isView(value)) return results.get("bytes");
    const form = Array.isArray(value) ? "list" : "object";
    return results.get(results.has(form) ? form : "untyped");
  };
}

/** Within a union of JSON Schema, a value keeps its form and all properties. Only base64 decimals and integers are read. */
function jsonBranchReader(given: AnnotatedType): ValueMapper {
  const type = withoutDebeziumLogicalType(given);
  switch (type.kind) {
    case "union": {
      // The branches have the names of JSON's types.
      const readers = new Map(type.branches.map(({ name, type }) => [name, jsonBranchReader(type)]));
      return (value) =>
        (readers.get(Array.isArray(value) ? "array" : typeof value === "number" ? "integer" : typeof value) ?? same)(
          value,
        );
    }
    case "struct":
      return propertiesReader(new Map(type.fields.map(({ name, type }) => [name, jsonBranchReader(type)])), same);
    case "map":
      return propertiesReader(new Map(), jsonBranchReader(type.values));
    case "list":
      return itemsReader(jsonBranchReader(type.items));
    default:
      return type.kind === "int64" || "digits" in type || (type.kind === "decimal" && type.encoding === "bytes")
        ? registryValueReader(type)
        : same;
  }
}

const itemsReader =
  (read: ValueMapper): ValueMapper =>
  (value) =>
    Array.isArray(value) ? value.map(read) : value;

const propertiesReader =
  (readers: ReadonlyMap<string, ValueMapper>, other: ValueMapper): ValueMapper =>
  (value) =>
    isPlainObject(value)
      ? Object.fromEntries(Object.entries(value).map(([name, each]) => [name, (readers.get(name) ?? other)(each)]))
      : value;

function formOfType(type: AnnotatedType): "bytes" | "list" | "object" | "untyped" | undefined {
  if (type.kind === "json") return "untyped";
  if (type.kind === "list") return "list";
  if (type.kind === "struct" || type.kind === "map") return "object";
  return type.kind === "decimal" ? "bytes" : undefined;
}

const decodeFloat = createDecoder({ kind: "float64" });

/** A `number` of JSON Schema can have more digits than a double. Even an integer that a double holds can print as another one. */
function floatOrExact(value: unknown): unknown {
  const float = decodeFloat(value);
  if (typeof float !== "number") return value;
  return Math.abs(float) < 2 ** 53 || roundTripsAsDouble(float, printUnquotedJson(value)) ? float : value;
}
