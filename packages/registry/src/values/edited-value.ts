/** Keeps what the JSON of a stored value does not show, when that JSON is edited and encoded again. */
import { bufferOf, isUtf8, printJson } from "@samsa/values";
import protobuf from "protobufjs";
import { messageAt, messageNamed, parseProtobuf } from "../schemas/protobuf/index.ts";
import type { SchemaSource } from "../schemas/schema.ts";
import { avroDecoder, avroEncoder } from "./avro/avro-codec.ts";
import { isBytes } from "./codec.ts";
import { protobufDecoders } from "./protobuf/protobuf-codec.ts";
import { lastReplacedText } from "./replaced-text.ts";
import { Slab } from "./slab.ts";
import { textParser } from "./text-parser.ts";
import { decodeIndexes } from "./wire-format.ts";

const hint = "Edit it as hex, or write a new record.";

/** Throws if the JSON of the value would be encoded as another value. `bytes` begin after the schema's id. */
export function requireLosslessJson(source: SchemaSource, bytes: Buffer): void {
  if (source.schemaType === "AVRO" && !isLosslessAvro(source, bytes))
    throw new Error(
      `editing as JSON would change the original value, for example bytes in a union with a string. ${hint}`,
    );
  if (source.schemaType === "PROTOBUF" && hasUnknownFields(source, bytes))
    throw new Error(`the original value has fields that its schema lacks, which would be lost. ${hint}`);
}

function isLosslessAvro(source: SchemaSource, bytes: Buffer): boolean {
  const decoder = avroDecoder(source, undefined);
  const value = decoder.decode(bytes, 0);
  const encoded = avroEncoder(source).encode(textParser(source)(printJson(value)), Buffer.alloc(0), new Slab());
  // Equal values can have different bytes, such as maps in another order.
  return comparableText(decoder.decode(encoded, 0)) === comparableText(value);
}

/** Unlike `printJson`, it prints neither bytes nor NaN like a string. */
function comparableText(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? String(each) : each));
}

function hasUnknownFields(source: SchemaSource, bytes: Buffer): boolean {
  const { indexes, length } = decodeIndexes(bytes);
  const type = messageAt(parseProtobuf(source), indexes);
  const encodedLength = (discardUnknown: boolean): number => {
    const reader = protobuf.Reader.create(bytes.subarray(length));
    reader.discardUnknown = discardUnknown;
    return type.encode(type.decode(reader)).finish().length;
  };
  return encodedLength(false) > encodedLength(true);
}

/** `value` is the parsed `text`. */
export type EditValidator = (text: string, value: unknown) => void;

/** The function throws if the edit leaves a string or bytes as they are shown, but `target` would store other data. */
export function editValidator(source: SchemaSource, bytes: Buffer, target: SchemaSource): EditValidator {
  const isJson = source.schemaType === "JSON";
  const original = isJson ? undefined : decodedValue(source, bytes);
  const hasInvalidUtf8 = isJson ? !isUtf8(bytes) : lastReplacedText() !== undefined;
  // Avro and Protobuf let a field change between bytes and string. In JSON Schema, bytes are always base64.
  const wasBase64 = new Map<string, boolean>();
  if (target.schemaType !== "JSON")
    forEachText(original, "", (path, text, isBase64) => wasBase64.set(`${path} ${text}`, isBase64));
  return (edited, value) => {
    if (hasInvalidUtf8 && edited.includes("\ufffd"))
      throw new Error(
        "the original value has invalid UTF-8, shown as \ufffd. Replace that character, or edit it as hex.",
      );
    forEachText(value, "", (path, text, isBase64) => {
      if (text === "" || wasBase64.get(`${path} ${text}`) !== !isBase64) return;
      const name = path === "" ? "the value" : `the field ${path.slice(1)}`;
      const change = isBase64 ? "was a string and is bytes" : "was bytes and is a string";
      throw new Error(`${name} ${change} in the latest schema. Bytes are written in base64, so convert its text.`);
    });
  };
}

function decodedValue(source: SchemaSource, bytes: Buffer): unknown {
  if (source.schemaType === "AVRO") return avroDecoder(source, undefined).decode(bytes, 0);
  const { indexes, length } = decodeIndexes(bytes);
  return protobufDecoders(source, undefined)(indexes).decode(bytes, length);
}

/** Visits strings, and bytes as base64. Paths have no array indexes, because an edit can move items. */
function forEachText(
  value: unknown,
  path: string,
  visit: (path: string, text: string, isBase64: boolean) => void,
): void {
  if (typeof value === "string") visit(path, value, false);
  else if (isBytes(value)) visit(path, bufferOf(value).toString("base64"), true);
  else if (typeof value === "object" && value !== null)
    for (const [name, item] of Object.entries(value))
      forEachText(item, Array.isArray(value) ? path : `${path}.${name}`, visit);
}

/**
 * The Protobuf message of `target` for an edited value of `source`; undefined for the first one. The first message of
 * a file stands for its subject, so it may have another name in another subject.
 */
export function editedMessageName(source: SchemaSource, bytes: Buffer, target: SchemaSource): string | undefined {
  if (source.schemaType !== "PROTOBUF" || target.schemaType !== "PROTOBUF") return undefined;
  const schema = parseProtobuf(source);
  const type = messageAt(schema, decodeIndexes(bytes).indexes);
  const name = type.fullName.slice(1);
  if (type !== messageNamed(schema, undefined)) return name;
  return parseProtobuf(target).messages.some((message) => message.name === type.name) ? type.name : undefined;
}
