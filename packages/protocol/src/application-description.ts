/**
 * Samsa's streams describe their steps in a client tag, which any broker shows while the member runs. Samsa's
 * coordinator keeps the last one in a tagged field, which Apache Kafka and releases before 0.9 skip.
 */
import { encodeMessage, type MessageCodec } from "./codec.ts";
import type { Encodable } from "./encodable.ts";
import { Reader } from "./reader.ts";
import { Writer } from "./writer.ts";

export const descriptionTagKey = "samsa.description";

export type WithDescription<Message> = Message & { readonly description?: string | undefined };

/** Kafka numbers its own tags from 0. */
const tag = 9096;

/** For a flexible message that has no tagged fields of its own at the top level. */
export function withDescriptionField<Message>(codec: MessageCodec<Message>): MessageCodec<WithDescription<Message>> {
  return {
    ...codec,
    encode(writer, version, message) {
      codec.encode(writer, version, message as Encodable<Message>);
      const { description } = message as WithDescription<unknown>;
      if (description === undefined) return;
      const fields = new Writer();
      fields.uvarint(1);
      const begin = fields.beginTaggedField(tag);
      fields.compactString(description, "description");
      fields.endTaggedField(begin);
      writer.replaceEmptyTaggedFields(fields.toBuffer());
    },
    decode(reader, version) {
      const start = reader.position;
      const message = codec.decode(reader, version) as WithDescription<Message>;
      const bytes = reader.buffer.subarray(start, reader.position);
      if (bytes.at(-1) === 0) return message;
      // The generated codec has skipped the field. It follows the bytes that the message has without it.
      const body = encodeMessage(codec, version, message as Encodable<Message>).subarray(0, -1);
      if (!body.equals(bytes.subarray(0, body.length))) return message;
      const fields = new Reader(bytes, body.length);
      if (fields.uvarint() !== 1 || fields.uvarint() !== tag) return message;
      fields.taggedFieldEnd();
      return { ...message, description: fields.compactString("description") };
    },
  };
}
