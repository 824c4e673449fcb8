/** Reads the tagged field with which a client asks for durable records (docs/internals/power-failures.md). */
import { type DurableRequest, durableField } from "@samsa/client/connections";
import type { MessageCodec } from "@samsa/protocol";

/** The generated codec skips unknown fields, and this one is the request's last. */
export function readingDurableField<Request>(
  codec: MessageCodec<DurableRequest<Request>>,
): MessageCodec<DurableRequest<Request>> {
  return {
    ...codec,
    decode(reader, version) {
      const request = codec.decode(reader, version);
      if (version < codec.flexibleFrom) return request;
      const start = reader.position - durableField.length;
      for (let at = 0; at < durableField.length; at++)
        if (reader.buffer[start + at] !== durableField[at]) return request;
      return { ...request, isDurable: true };
    },
  };
}
