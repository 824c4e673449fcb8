/** Values of Protobuf schemas. Each record contains the indexes of its message in the file. */
import protobuf from "protobufjs";
import { messageAt, messageNamed, nestedIn, type ProtobufSchema, parseProtobuf } from "../../schemas/protobuf/index.ts";
import type { SchemaSource } from "../../schemas/schema.ts";
import type { Decoder, Encoder } from "../codec.ts";
import { messageOf, objectOf } from "./protobuf-fields.ts";

export interface ProtobufEncoder extends Encoder {
  /** The message's indexes in its file. */
  readonly indexes: readonly number[];
}

/** If `messageName` is undefined, the first message of the file is used. Throws if there is no such message. */
export function protobufEncoder(source: SchemaSource, messageName: string | undefined): ProtobufEncoder {
  const schema = parseProtobuf(source);
  const type = messageNamed(schema, messageName);
  return {
    indexes: indexesOf(type, schema),
    encode(value, prefix, slab) {
      const data = type.encode(messageOf(type, value, "") as { [name: string]: unknown }).finish();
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
 * written.
 */
export function protobufDecoders(
  writer: SchemaSource,
  reader: ProtobufReader | undefined,
): (indexes: readonly number[]) => Decoder {
  const written = parseProtobuf(writer);
  const read = reader === undefined ? undefined : messageNamed(parseProtobuf(reader.source), reader.messageName);
  return (indexes) => {
    const type = messageAt(written, indexes);
    if (read !== undefined && read.name !== type.name)
      throw new Error(`the record is a ${type.fullName.slice(1)}, not a ${read.fullName.slice(1)}`);
    const as = read ?? type;
    return { decode: (bytes, start) => objectOf(as, as.decode(bytes.subarray(start))) };
  };
}

function indexesOf(type: protobuf.Type, { messages }: ProtobufSchema): readonly number[] {
  const { parent } = type;
  if (!(parent instanceof protobuf.Type)) return [messages.indexOf(type)];
  return [...indexesOf(parent, { messages } as ProtobufSchema), nestedIn(parent).indexOf(type)];
}
