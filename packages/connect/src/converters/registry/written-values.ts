/** Turns Connect's values into those that the registry's codecs take. Throws ConversionError. */
import { type AnnotatedType, withoutDebeziumLogicalType } from "@samsa/registry/types";
import {
  createDecoder,
  createEncoder,
  isRawJsonNumber,
  parseFloatExactly,
  printJson,
  type Type,
  throwIfUnconvertible,
  withoutDoubleRounding,
} from "@samsa/values";
import type { Schema } from "../../connector/index.ts";
import { decimalToJsonNumber } from "../decimals.ts";
import {
  dateValueMapper,
  listMapper,
  mapEntriesOf,
  namedEntriesOf,
  structMapper,
  throwConversionError,
  type ValueMapper,
} from "../value-mappers.ts";
import { endOfDay, typeOfDecodedValues } from "./registry-types.ts";

const text: Schema = { type: "string" };
const lostNull = "is null, which its schema cannot keep. Readers get its default or empty value";

interface WriteOptions {
  /** A field that is null gets its default. */
  readonly replacesNull: boolean;
  /** The values have no schema of their own. */
  readonly isInferred: boolean;
  readonly isJson: boolean;
  /** Called once for each field and kind of loss. `loss` completes the sentence "The field …". */
  readonly onLoss: (path: readonly string[], loss: string) => void;
}

/** `type` is that of the registered schema. */
export function registryValueWriter(schema: Schema, type: AnnotatedType, options: WriteOptions): ValueMapper {
  const change = presentWriterOf(schema, withoutDebeziumLogicalType(type), options);
  return (value) => {
    const given = value === undefined || (value === null && options.replacesNull) ? (schema.default ?? null) : value;
    return given === null ? null : change(given);
  };
}

function reportingNull(write: ValueMapper, report: () => void): ValueMapper {
  let isReported = false;
  return (value) => {
    const written = write(value);
    if (value === null && written === null && !isReported) {
      isReported = true;
      report();
    }
    return written;
  };
}

function encoding(from: Type, to: Type): ValueMapper {
  const [decode, encode] = [createDecoder(from, to), createEncoder(to)];
  return (value) => encode(throwIfUnconvertible(decode(value)));
}

/** A number without a schema is a double. The codec rounds it, and refuses an overflow. */
function roundingFloatWriter({ onLoss }: WriteOptions): ValueMapper {
  const toDouble = encoding({ kind: "float64" }, { kind: "float64" });
  let isReported = false;
  return (value) => {
    const number = typeof value === "bigint" || isRawJsonNumber(value) ? toDouble(value) : value;
    if (typeof number !== "number") return number;
    if (!isReported && parseFloatExactly(String(number), "float32") === undefined) {
      isReported = true;
      onLoss([], "is a float in its schema, so its numbers are rounded");
    }
    return withoutDoubleRounding(number);
  };
}

function presentWriterOf(schema: Schema, type: AnnotatedType, options: WriteOptions): ValueMapper {
  if ("encoding" in type && type.encoding === "wrapper") {
    const fields = [{ name: "value", type: { kind: type.kind } as Type }];
    return presentWriterOf(schema, { kind: "struct", fields }, options);
  }
  switch (type.kind) {
    case "struct":
      return structMapper(
        (schema.fields ?? []).map((field, index) => {
          const written = type.fields[index];
          if (written === undefined) throw new Error(`The schema has no field ${field.field}.`);
          const onLoss: WriteOptions["onLoss"] = (path, loss) => options.onLoss([field.field, ...path], loss);
          const write = registryValueWriter(field, written.type, { ...options, onLoss });
          const change = written.hasPresence === false ? reportingNull(write, () => onLoss([], lostNull)) : write;
          const alias = options.isInferred && written.name !== field.field ? written.name : undefined;
          return { from: field.field, to: written.property ?? written.name, alias, change };
        }),
      );
    case "list":
      return listMapper(registryValueWriter(schema.items ?? text, type.items, options));
    case "map": {
      const change = registryValueWriter(schema.values ?? text, type.values, options);
      if (type.encoding !== "entries")
        return (value) => {
          const entries = namedEntriesOf(value).map(([key, each]) => [key, change(each)]);
          return Object.fromEntries(type.omitsNulls ? entries.filter(([, each]) => each !== null) : entries);
        };
      const keyOf = encoding(type.keys.kind === "decimal" ? { kind: "numeric" } : type.keys, type.keys);
      return (value) => {
        const entries = mapEntriesOf(value).map(([key, each]) => ({ key: keyOf(key), value: change(each) }));
        const isDistinct = new Set(entries.map(({ key }) => printJson(key))).size === entries.length;
        return isDistinct ? entries : throwConversionError(value, "has two properties that are the same key");
      };
    }
    case "decimal":
    case "numeric":
      // A JSON number has its own scale. Padding it would change the bytes of keys.
      return type.encoding === "number" ? decimalToJsonNumber : encoding({ kind: "numeric" }, type);
    case "float32":
    case "float64": {
      // A `number` of JSON Schema can have any digits.
      if (options.isInferred && options.isJson) return (value) => value;
      if (options.isInferred && type.kind === "float32") return roundingFloatWriter(options);
      const exactly = encoding(type, type);
      return (value) => {
        if (typeof value === "number" && type.kind === "float32") return withoutDoubleRounding(value);
        return typeof value === "bigint" || isRawJsonNumber(value) ? exactly(value) : value;
      };
    }
    default: {
      // Readers of JSON would take a text for base64.
      if (options.isInferred && schema.type === "bytes")
        return (value) => (typeof value === "string" ? throwConversionError(value, "is not bytes") : value);
      const ofDate = dateValueMapper(schema);
      if (type.encoding !== "message") return ofDate;
      const encode = encoding(typeOfDecodedValues(type), type);
      return (value) => {
        const number = ofDate(value);
        return type.kind === "time" && number === endOfDay.ms ? endOfDay.message : encode(number);
      };
    }
  }
}
