/**
 * Decodes numbers in keys, values and headers: of a given type, or guessed if the bytes can hardly be anything else.
 */

import { isUtf8 } from "node:buffer";
import { bigint64, float32, float64, int16, int32 } from "@samsa/client";
import { messageOf } from "@samsa/env";
import { formatFloat } from "@samsa/values";
import { StartError } from "../calling/start-error.ts";

/** `text` and `bytes` are for data that would wrongly be recognized as a number. */
export const valueTypeNames = ["text", "bytes", "int16", "int32", "int64", "float32", "float64"] as const;

export type ValueTypeName = (typeof valueTypeNames)[number];

/** The deserializer classes of Java, which Kafka's tool accepts by their full names. */
const ofClasses: ReadonlyMap<string, ValueTypeName> = new Map([
  ["StringDeserializer", "text"],
  ["UUIDDeserializer", "text"],
  ["ByteArrayDeserializer", "bytes"],
  ["BytesDeserializer", "bytes"],
  ["ByteBufferDeserializer", "bytes"],
  ["ShortDeserializer", "int16"],
  ["IntegerDeserializer", "int32"],
  ["LongDeserializer", "int64"],
  ["FloatDeserializer", "float32"],
  ["DoubleDeserializer", "float64"],
]);

const kafkasClasses = "org.apache.kafka.common.serialization.";

/** Undefined for all classes but Kafka's own. */
export function findValueTypeOfClass(name: string): ValueTypeName | undefined {
  return name.startsWith(kafkasClasses) ? ofClasses.get(name.slice(kafkasClasses.length)) : undefined;
}

/** Undefined for all classes but Kafka's deserializers of numbers. */
export function numberTypeForDeserializerClass(name: string): ValueTypeName | undefined {
  const type = findValueTypeOfClass(name);
  return type === "text" || type === "bytes" ? undefined : type;
}

/** Throws `StartError` if the class is not one of Kafka's own. */
export function valueTypeForDeserializerClass(name: string): ValueTypeName {
  const type = findValueTypeOfClass(name);
  if (type === undefined)
    throw new StartError(
      `${name} cannot be loaded because it is a Java class: use --key and --value to set the types.`,
    );
  return type;
}

/**
 * Returns the number in decimal; undefined if the bytes are not a number. Without a type it is guessed. Throws
 * `StartError` if the length does not match the type.
 */
export function decodeNumber(bytes: Buffer, type: ValueTypeName | undefined): string | undefined {
  if (type === undefined) return guessed(bytes);
  if (type === "text" || type === "bytes") return undefined;
  try {
    return read[type](bytes);
  } catch (error) {
    throw new StartError(messageOf(error));
  }
}

const read = {
  int16: (bytes: Buffer) => String(int16.decode(bytes)),
  int32: (bytes: Buffer) => String(int32.decode(bytes)),
  int64: (bytes: Buffer) => String(bigint64.decode(bytes)),
  float32: (bytes: Buffer) => formatFloat(float32.decode(bytes), "float32"),
  float64: (bytes: Buffer) => formatFloat(float64.decode(bytes), "float64"),
};

/** Control characters that also occur in texts: BEL to CR, and ESC, which begins colour sequences. */
const isTextControl = (byte: number) => (byte >= 0x07 && byte <= 0x0d) || byte === 0x1b;
const isControl = (byte: number) => (byte < firstPrintable || byte === 0x7f) && !isTextControl(byte);

const firstPrintable = 0x20;
/** Small negative numbers begin with these bytes, while texts in old encodings hardly do. */
const smallNegative = 0xffff;
/** The range of most amounts, measurements and ratios. */
const plausibleDouble = { min: 1e-6, max: 1e15 };

/** Recognizes the formats of Java's serializers: an integer or a double of eight bytes, or an integer of four. */
function guessed(bytes: Buffer): string | undefined {
  if (bytes.length !== 8 && bytes.length !== 4) return undefined;
  const hasControls = bytes.some(isControl);
  if (!hasControls && isUtf8(bytes)) return undefined;
  const isSmall = (bytes[0] ?? 0) < firstPrintable || bytes.readUInt16BE() === smallNegative;
  if (bytes.length === 4) return isSmall || hasControls ? read.int32(bytes) : undefined;
  if (isSmall) return read.int64(bytes);
  const size = Math.abs(bytes.readDoubleBE());
  return size >= plausibleDouble.min && size < plausibleDouble.max ? read.float64(bytes) : undefined;
}

/** `--key` names the type of the keys, or else the only key to print. If it is given twice, the type comes first. */
export function parseKeyOption(given: readonly string[]): {
  readonly type: ValueTypeName | undefined;
  readonly text: string | undefined;
} {
  const type = valueTypeNames.find((name) => name === given[0]);
  const [text, another] = given.slice(type === undefined ? 0 : 1);
  if (another !== undefined)
    throw new StartError("--key selects only one key. Its type comes first, as in --key int64 --key 5.");
  return { type, text };
}

/** Throws `StartError` unless the text is a value of the type. Bytes are in base64, as `--json` prints them. */
export function encodeKey(text: string, type: ValueTypeName = "text"): Buffer {
  if (type === "text") return Buffer.from(text);
  try {
    if (type === "bytes") return Buffer.from(Uint8Array.fromBase64(text));
    if (text.trim() === "" || Number.isNaN(Number(text))) throw new Error("it is not a number");
    const bytes = type === "int64" ? bigint64.encode(BigInt(text)) : numberTypes[type].encode(Number(text));
    return Buffer.from(bytes as Uint8Array);
  } catch (error) {
    throw new StartError(`--key ${text} is not of the type ${type}: ${messageOf(error)}`);
  }
}

const numberTypes = { int16, int32, float32, float64 };
