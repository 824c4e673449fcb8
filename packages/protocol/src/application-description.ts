/**
 * Samsa's streams describe their steps in a client tag, which any broker shows while the member runs. Samsa's
 * coordinator keeps the last one in a tagged field, which Apache Kafka skips.
 */
import { encodeMessage, type MessageCodec } from "./codec.ts";
import type { Encodable } from "./encodable.ts";
import { Reader } from "./reader.ts";

export const descriptionTagKey = "samsa.description";

export type WithDescription<Message> = Message & { readonly description?: string | undefined };

/** Kafka numbers its own tags from 0. */
const tag = 9096;

/** For a flexible message that has no tagged fields of its own at the top level. */
export function withDescriptionField<Message>(codec: MessageCodec<Message>): MessageCodec<WithDescription<Message>> {
  // The last byte is the number of tagged fields.
  const bodyOf = (version: number, message: unknown): Buffer =>
    encodeMessage(codec, version, message as Encodable<Message>).subarray(0, -1);
  return {
    ...codec,
    encode(writer, version, message) {
      const { description } = message as WithDescription<unknown>;
      if (description === undefined) return codec.encode(writer, version, message as Encodable<Message>);
      writer.raw(bodyOf(version, message));
      writer.uvarint(1);
      const begin = writer.beginTaggedField(tag);
      writer.compactString(description, "description");
      writer.endTaggedField(begin);
    },
    decode(reader, version) {
      const start = reader.position;
      const message = codec.decode(reader, version) as WithDescription<Message>;
      const bytes = reader.buffer.subarray(start, reader.position);
      if (bytes.at(-1) === 0) return message;
      // The generated codec has skipped the field. It follows the bytes that the message has without it.
      const body = bodyOf(version, message);
      if (!body.equals(bytes.subarray(0, body.length))) return message;
      const fields = new Reader(bytes, body.length);
      if (fields.uvarint() !== 1 || fields.uvarint() !== tag) return message;
      fields.taggedFieldEnd();
      return { ...message, description: fields.compactString("description") };
    },
  };
}
