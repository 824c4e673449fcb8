/**
 * The interface of the generated message codecs, and functions for whole messages.
 *
 * Invariants: `decode` throws only ProtocolError; for every version from `lowestVersion` to `highestVersion`,
 * decode(encode(message)) returns an equal message, in which fields that the version lacks have their defaults.
 */
import type { Encodable } from "./encodable.ts";
import { addFieldToErrorPath, ProtocolError, unsupportedVersionError } from "./protocol-error.ts";
import { Reader } from "./reader.ts";
import type { StructReader, StructWriter } from "./structs.ts";
import { Writer } from "./writer.ts";

export interface MessageCodec<T> {
  /** Kafka's name of the message, e.g. "FetchRequest". */
  readonly name: string;
  /** The API key of a request or response, or the type of a record; -1 if the message has neither. */
  readonly apiKey: number;
  readonly type: "request" | "response" | "header" | "metadata" | "coordinator-key" | "coordinator-value" | "data";
  /** The supported versions. If `highestVersion` is lower, all versions were removed. */
  readonly lowestVersion: number;
  readonly highestVersion: number;
  /** The first flexible version (KIP-482); Infinity if there is none. */
  readonly flexibleFrom: number;
  /** Reads the message at the reader's position. Throws ProtocolError. */
  decode(reader: Reader, version: number): T;
  /** Appends the message. Throws ProtocolError if a value cannot be encoded in this version. */
  encode(writer: Writer, version: number, message: Encodable<T>): void;
}

/**
 * The properties of a message, and the functions that read and write it. `read` and `write` are undefined if all
 * versions were removed.
 */
type MessageParts<T> = Omit<MessageCodec<T>, "decode" | "encode"> & {
  readonly read?: StructReader<T>;
  readonly write?: StructWriter<Encodable<T>>;
};

/**
 * Creates the codec of a generated message. It rejects unsupported versions, and adds the message's name to every
 * error.
 */
export function messageCodec<T>({ read, write, ...facts }: MessageParts<T>): MessageCodec<T> {
  const { name, lowestVersion, highestVersion } = facts;
  return {
    ...facts,
    decode(reader, version) {
      if (read === undefined || !(version >= lowestVersion && version <= highestVersion))
        throw unsupportedVersionError(name, version);
      try {
        return read(reader, version);
      } catch (error) {
        throw addFieldToErrorPath(error, name);
      }
    },
    encode(writer, version, message) {
      if (write === undefined || !(version >= lowestVersion && version <= highestVersion))
        throw unsupportedVersionError(name, version);
      try {
        write(writer, version, message);
      } catch (error) {
        throw addFieldToErrorPath(error, name);
      }
    },
  };
}

/** Returns the encoded message without header or length. */
export function encodeMessage<T>(codec: MessageCodec<T>, version: number, message: Encodable<T>): Buffer {
  const writer = new Writer();
  codec.encode(writer, version, message);
  return writer.toBuffer();
}

/**
 * Decodes the message at the start of `bytes`. As in Kafka, trailing bytes are ignored unless `refuseTrailing` is set.
 */
export function decodeMessage<T>(
  codec: MessageCodec<T>,
  version: number,
  bytes: Buffer,
  options?: { readonly refuseTrailing?: boolean },
): T {
  const reader = new Reader(bytes);
  const message = codec.decode(reader, version);
  if (options?.refuseTrailing && reader.remaining > 0) {
    throw new ProtocolError(codec.name, `${reader.remaining} unexpected bytes follow the message`);
  }
  return message;
}
