/** Keeps what the JSON of a stored value does not show, when that JSON is edited and encoded again. */
import { printJson } from "@samsa/values";
import protobuf from "protobufjs";
import { messageAt, messageNamed, parseProtobuf } from "../schemas/protobuf/index.ts";
import type { SchemaSource } from "../schemas/schema.ts";
import { avroDecoder, avroEncoder } from "./avro/avro-codec.ts";
import { Slab } from "./slab.ts";
import { textParser } from "./text-parser.ts";
import { decodeIndexes } from "./wire-format.ts";

const hint = "Edit it as hex, or write a new record.";

/** Throws if the JSON of the value would be encoded as another value. `bytes` begin after the schema's id. */
export function requireLosslessJson(source: SchemaSource, bytes: Buffer): void {
  if (source.schemaType === "AVRO" && !isLosslessAvro(source, bytes))
    throw new Error(`JSON would change the original value, such as bytes in a union with a string. ${hint}`);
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
