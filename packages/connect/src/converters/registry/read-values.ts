/** Turns the values of the registry's codecs into Connect's. Throws ConversionError. */
import type { AnnotatedType } from "@samsa/registry/types";
import {
  createDecoder,
  isRawJsonNumber,
  printUnquotedJson,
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
import { typeOfDecodedValues, withoutDebeziumLogicalType } from "./registry-types.ts";

/** `isAvro`: the form of a value determines the branch of its union. Other unions are left as they are. */
export function registryValueReader(type: AnnotatedType, isAvro: boolean): ValueMapper {
  const change = presentReaderOf(withoutDebeziumLogicalType(type), isAvro);
  return (value) => (value === null || value === undefined ? null : change(value));
}

const same: ValueMapper = (value) => value;

function presentReaderOf(type: AnnotatedType, isAvro: boolean): ValueMapper {
  switch (type.kind) {
    case "struct":
      return structMapper(
        type.fields.map(({ name, property = name, type }) => ({
          from: property,
          to: name,
          change: registryValueReader(type, isAvro),
        })),
      );
    case "list":
      return listMapper(registryValueReader(type.items, isAvro));
    case "map": {
      const read = registryValueReader(type.values, isAvro);
      const entriesOf = (value: unknown): (readonly [unknown, unknown])[] =>
        Array.isArray(value) ? value.map((entry) => [entry.key, entry.value]) : mapEntriesOf(value);
      return (value) => Object.fromEntries(entriesOf(value).map(([key, item]) => [printUnquotedJson(key), read(item)]));
    }
    case "union":
      return isAvro ? avroUnionReader(type) : same;
    case "decimal": {
      // The declared precision is not checked, because the text has room for all digits.
      const { scale, encoding } = type;
      if (encoding === "message") return presentReaderOf({ kind: "numeric", encoding }, isAvro);
      return (value) =>
        encoding === "bytes" ? decimalBytesToText(toBytes(value), scale) : formatDecimalAtScale(value, scale);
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
      return (value) => throwIfUnconvertible(decode(value));
    }
  }
}

function avroUnionReader({ branches, encoding }: Extract<AnnotatedType, { kind: "union" }>): ValueMapper {
  if (encoding === "named") {
    const readers = new Map(
      branches.map(({ name, property = name, type }) => [property, registryValueReader(type, true)]),
    );
    return (value) =>
      Object.fromEntries(mapEntriesOf(value).map(([name, each]) => [name, (readers.get(String(name)) ?? same)(each)]));
  }
  const readers = new Map(
    branches.map(({ type }) => [formOfType(withoutDebeziumLogicalType(type)), registryValueReader(type, true)]),
  );
  return (value) => {
    if (typeof value !== "object") return value;
    return (readers.get(ArrayBuffer.isView(value) ? "bytes" : Array.isArray(value) ? "list" : "object") ?? same)(value);
  };
}

/** A union whose values do not name their branch has at most one branch of each form. */
function formOfType(type: AnnotatedType): "bytes" | "list" | "object" | undefined {
  if (type.kind === "list" || (type.kind === "map" && type.encoding === "entries")) return "list";
  if (type.kind === "struct" || type.kind === "map") return "object";
  return type.kind === "decimal" ? "bytes" : undefined;
}

const decodeFloat = createDecoder({ kind: "float64" });

/** A `number` of JSON Schema can have more digits than a double. */
function floatOrExact(value: unknown): unknown {
  const float = decodeFloat(value);
  return typeof float === "number" ? float : value;
}
