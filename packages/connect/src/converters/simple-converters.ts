/** Text, bytes and single numbers, in the bytes that Kafka's own serializers write. */
import {
  createDecoder,
  normalizeInteger,
  shortestFloat32,
  throwIfUnconvertible,
  toBufferView,
  toFloat32,
} from "@samsa/values";
import type { SchemaType } from "../connector/index.ts";
import { type Converter, type ConverterContext, type ConverterPlugin, defineConverterPlugin } from "./converter.ts";
import { throwConversionError, toPrintedInteger } from "./value-mappers.ts";
import { valueToTextBytes } from "./value-text.ts";

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export const textConverterPlugin = defineConverterPlugin({
  names: ["text", "org.apache.kafka.connect.storage.StringConverter"],
  doc: "Text in UTF-8.",
  config: {
    "converter.encoding": {
      type: "string",
      default: "UTF-8",
      values: ["UTF-8", "UTF8"],
      importance: "high",
      doc: "The encoding.",
    },
  },
  create: () => ({
    structs: { hasSchema: false, decimals: "number" },
    toBytes: (_, { schema, value }) => ((value ?? null) === null ? null : valueToTextBytes(schema, value)),
    fromBytes: (_, bytes) => ({
      schema: { type: "string", optional: true },
      value: bytes === null ? null : utf8.decode(bytes),
    }),
  }),
});

export const bytesConverterPlugin = defineConverterPlugin({
  names: ["bytes", "org.apache.kafka.connect.converters.ByteArrayConverter"],
  doc: "Bytes, unchanged.",
  config: {},
  create: () => ({
    toBytes(_, { value }) {
      if (value === null) return null;
      if (ArrayBuffer.isView(value)) return toBufferView(value);
      throw new Error("ByteArrayConverter can only write bytes. Choose another converter for this value.");
    },
    fromBytes: (_, value) => ({ schema: { type: "bytes", optional: true }, value }),
  }),
});

interface NumberFormat {
  readonly size: number;
  write(bytes: Buffer, value: unknown): void;
  read(bytes: Buffer): unknown;
}

const numbers: Readonly<Record<string, NumberFormat & { readonly type: SchemaType }>> = {
  Short: {
    type: "int16",
    size: 2,
    write: (to, value) => to.writeInt16BE(Number(value)),
    read: (from) => from.readInt16BE(),
  },
  Integer: {
    type: "int32",
    size: 4,
    write: (to, value) => to.writeInt32BE(Number(value)),
    read: (from) => from.readInt32BE(),
  },
  Long: {
    type: "int64",
    size: 8,
    write: (to, value) => to.writeBigInt64BE(BigInt(value as number | bigint)),
    read: (from) => normalizeInteger(from.readBigInt64BE()),
  },
  Float: {
    type: "float",
    size: 4,
    write: (to, value) => to.writeFloatBE(toFloat32(Number(value))),
    read: (from) => shortestFloat32(from.readFloatBE()),
  },
  Double: {
    type: "double",
    size: 8,
    write: (to, value) => to.writeDoubleBE(Number(value)),
    read: (from) => from.readDoubleBE(),
  },
  Boolean: {
    type: "boolean",
    size: 1,
    write: (to, value) => to.writeUInt8(value === true ? 1 : 0),
    read: (from) => from.readUInt8() !== 0,
  },
};

export const numberConverters: readonly ConverterPlugin[] = Object.entries(numbers).map(([name, format]) =>
  defineConverterPlugin({
    names: [name.toLowerCase(), `org.apache.kafka.connect.converters.${name}Converter`],
    doc: `A single ${format.type} in the binary format of Kafka's serializer.`,
    config: {},
    create: (_, context) => numberConverter(format, context),
  }),
);

function isOfType(value: unknown, type: SchemaType): boolean {
  if (type === "boolean") return typeof value === "boolean";
  if (typeof value === "bigint") return true;
  return typeof value === "number" && (type === "float" || type === "double" || Number.isInteger(value));
}

const printsItsInteger = (value: number): boolean => BigInt(toPrintedInteger(value) as number) === BigInt(value);

const floatKinds: Partial<Record<SchemaType, "float32" | "float64">> = { float: "float32", double: "float64" };

function numberConverter(
  { type, size, write, read }: NumberFormat & { readonly type: SchemaType },
  { hasCustomCode, world }: ConverterContext,
): Converter {
  let hasWarned = false;
  const kind = floatKinds[type];
  // They refuse a number that the type would round.
  const [ofNumber, ofInteger] =
    kind === undefined ? [] : [createDecoder({ kind }), createDecoder({ kind: "int64" }, { kind })];
  return {
    toBytes(_, { schema, value }) {
      if (value === null) return null;
      if (!isOfType(value, type))
        throw new Error(
          `The converter can only write values of the type ${type}. Cast the value, or choose another converter.`,
        );
      if (type === "int64" && schema === undefined && !hasWarned && !printsItsInteger(value as number)) {
        if (!hasCustomCode)
          throwConversionError(value, "is a double, which may be rounded. Write it without a point or an exponent");
        world.logger.warn(`The number ${value} is written as ${BigInt(value as number)}. Above 2^53, use bigints.`);
        hasWarned = true;
      }
      const decodeFloat = schema?.type.startsWith("int") ? ofInteger : ofNumber;
      if (decodeFloat !== undefined && schema?.type !== type) throwIfUnconvertible(decodeFloat(value));
      const bytes = Buffer.alloc(size);
      write(bytes, value);
      return bytes;
    },
    fromBytes(_, bytes) {
      if (bytes !== null && bytes.length !== size)
        throw new Error(`The record has ${bytes.length} bytes, but ${type} needs exactly ${size}.`);
      return { schema: { type, optional: true }, value: bytes === null ? null : read(bytes) };
    },
  };
}
