/** Values of Protobuf schemas. Each record contains the indexes of its message in the file. */
import protobuf from "protobufjs";
import {
  messageTypeAtIndexes,
  messageTypeByName,
  nestedMessageTypesOf,
  type ProtobufSchema,
  parseProtobuf,
} from "../../schemas/protobuf/index.ts";
import type { SchemaSource } from "../../schemas/schema.ts";
import type { LossPolicy, SchemaValueDecoder, SchemaValueEncoder } from "../codec.ts";
import { recordInvalidUtf8Text, resetInvalidUtf8Text } from "../invalid-utf8.ts";
import { createNarrowingCheck, requireExactFloats } from "./changed-numbers.ts";
import { fromProtobufMessage, protobufFieldShapes, toProtobufMessage } from "./protobuf-fields.ts";
import { type SkippedFieldListener, throwOnWireTypeMismatch } from "./skipped-fields.ts";

export interface ProtobufEncoder extends SchemaValueEncoder {
  /** The message's indexes in its file. */
  readonly indexes: readonly number[];
}

/**
 * If `messageName` is undefined, the first message of the file is used. Throws if there is no such message. The indexes
 * are those of `registered`, the text that readers get, which can have its messages in another order.
 */
export function protobufEncoder(
  source: SchemaSource,
  messageName: string | undefined,
  registered: SchemaSource = source,
  losses: LossPolicy = "accept",
): ProtobufEncoder {
  const schema = parseProtobuf(source);
  const type = messageTypeByName(schema, messageName);
  const indexed = registered.schema === source.schema ? schema : parseProtobuf(registered);
  return {
    indexes: indexesOf(messageTypeByName(indexed, type.fullName.slice(1)), indexed),
    encode(value, prefix, slab) {
      const message = toProtobufMessage(type, value, "");
      if (losses === "refuse") requireExactFloats(type, message, "");
      const data = type.encode(message).finish();
      const length = prefix.length + data.length;
      return slab.write((bytes, at) => {
        const missing = at + length - bytes.length;
        if (missing > 0) return -missing;
        prefix.copy(bytes, at);
        bytes.set(data, at + prefix.length);
        return at + length;
      });
    },
  };
}

export interface ProtobufReader {
  readonly source: SchemaSource;
  readonly messageName: string | undefined;
}

/**
 * Returns a decoder for each message of the writer's file. If `reader` is undefined, values are returned as they were
 * written. Without `onSkipped`, a field with another wire type is an error.
 */
export function protobufDecoders(
  writer: SchemaSource,
  reader: ProtobufReader | undefined,
  onSkipped: SkippedFieldListener = throwOnWireTypeMismatch,
): (indexes: readonly number[]) => SchemaValueDecoder {
  const written = parseProtobuf(writer);
  const read = reader === undefined ? undefined : messageTypeByName(parseProtobuf(reader.source), reader.messageName);
  return (indexes) => {
    const type = messageTypeAtIndexes(written, indexes);
    if (read !== undefined && !isSameMessage(read, type))
      throw new Error(`the record is a ${type.fullName.slice(1)}, not a ${read.fullName.slice(1)}`);
    const as = read ?? type;
    prepareDecoding(as);
    const checkNarrowing = read && createNarrowingCheck(read, type);
    if (checkNarrowing !== undefined) prepareDecoding(type);
    return {
      decode(bytes, start) {
        fieldsLeft = fieldsMax;
        resetInvalidUtf8Text();
        const input = new CheckedReader(bytes.subarray(start));
        const message = as.decode(input);
        const number = input.droppedNumber;
        if (number !== undefined) onSkipped(number, mapEntryFieldNames[number - 1]);
        const value = fromProtobufMessage(as, message, onSkipped);
        if (checkNarrowing !== undefined)
          checkNarrowing(
            value,
            fromProtobufMessage(type, type.decode(bytes.subarray(start)), () => {}),
          );
        return value;
      },
    };
  };
}

/** A message can move between versions, but not if one of the files has both messages. */
function isSameMessage(read: protobuf.Type, written: protobuf.Type): boolean {
  return read.name === written.name && !isInFileOf(written, read) && !isInFileOf(read, written);
}

/** Whether the file of `own` has a second message with the path of `other`. Packages may differ. */
function isInFileOf(own: protobuf.Type, other: protobuf.Type): boolean {
  const name = packageOf(own).fullName + other.fullName.slice(packageOf(other).fullName.length);
  // The lookup also finds nested messages with that name.
  return own.fullName !== name && own.root.lookup(name, [protobuf.Type])?.fullName === name;
}

const packageOf = ({ parent, root }: protobuf.Type): protobuf.NamespaceBase =>
  parent instanceof protobuf.Type ? packageOf(parent) : (parent ?? root);

const mapEntryFieldNames = ["key", "value"];

class CheckedReader extends protobuf.BufferReader {
  override discardUnknown = false;
  /** A field that was skipped in the entry of a map. The library keeps all other skipped fields, by calling `raw`. */
  droppedNumber: number | undefined;
  #droppedBefore: number | undefined;
  #skippedEnd = -1;

  override skipType(wireType: number, depth?: number, fieldNumber?: number): protobuf.Reader {
    const before = this.droppedNumber;
    super.skipType(wireType, depth, fieldNumber);
    [this.#droppedBefore, this.#skippedEnd, this.droppedNumber] = [before, this.pos, fieldNumber];
    return this;
  }

  override raw(start: number, end: number): Uint8Array {
    if (end === this.#skippedEnd) this.droppedNumber = this.#droppedBefore;
    return super.raw(start, end);
  }

  /** The library refuses invalid UTF-8 in proto3, and calls this only where it does not. */
  override string(): string {
    const start = this.pos;
    const text = super.string();
    if (!text.includes("\ufffd")) return text;
    this.pos = start;
    recordInvalidUtf8Text(text, Buffer.from(this.bytes()));
    return text;
  }
}

interface EnumInternals {
  readonly _features: { enum_type: string };
}

/** For one record. An empty message takes two bytes, and its value has all fields of its type. */
const fieldsMax = 20_000_000;
let fieldsLeft = 0;
const prepared = new WeakSet<protobuf.Type>();

/**
 * Replaces the constructors that the library calls for a message and all that it can contain. It also opens their
 * enums, because the library would drop unknown numbers in proto2.
 */
function prepareDecoding(message: protobuf.Type): void {
  const types = [message];
  for (const type of types) {
    if (prepared.has(type)) continue;
    prepared.add(type);
    const count = protobufFieldShapes(type).length;
    type.ctor = function Message() {
      fieldsLeft -= count;
      if (fieldsLeft < 0) throw new Error(`the messages of the record have more than ${fieldsMax} fields`);
    } as never;
    for (const { resolvedType } of type.fieldsArray) {
      if (resolvedType instanceof protobuf.Type) types.push(resolvedType);
      else if (resolvedType) (resolvedType as unknown as EnumInternals)._features.enum_type = "OPEN";
    }
  }
}

function indexesOf(type: protobuf.Type, { messages }: ProtobufSchema): readonly number[] {
  const { parent } = type;
  if (!(parent instanceof protobuf.Type)) return [messages.indexOf(type)];
  return [...indexesOf(parent, { messages } as ProtobufSchema), nestedMessageTypesOf(parent).indexOf(type)];
}
