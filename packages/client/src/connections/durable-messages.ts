/**
 * Produce and Fetch with a tagged field that asks a broker to sync the records before it responds, if no other replica
 * has them. Apache Kafka and releases before 0.9 ignore the field.
 */
import type { MessageCodec } from "@samsa/protocol";
import { type FetchRequest, fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { type ProduceRequest, produceRequest } from "@samsa/protocol/messages/produce-request";

export type DurableRequest<Request> = Request & { readonly isDurable?: boolean | undefined };

/** The request's last bytes: one tagged field, the tag 9095 as a varint, a size of 1, and true. */
const durableField = [1, 0x87, 0x47, 1, 1] as const;

/** The generated codec does the work, because it is the hot path. A durable request has no other tagged fields. */
function withDurableField<Request>(codec: MessageCodec<Request>): MessageCodec<DurableRequest<Request>> {
  return {
    ...codec,
    encode(writer, version, message) {
      codec.encode(writer, version, message as Parameters<typeof codec.encode>[2]);
      if ((message as DurableRequest<unknown>).isDurable && version >= codec.flexibleFrom)
        writer.replaceEmptyTaggedFields(Buffer.from(durableField));
    },
    decode(reader, version) {
      const request = codec.decode(reader, version) as DurableRequest<Request>;
      if (version < codec.flexibleFrom) return request;
      const start = reader.position - durableField.length;
      for (let at = 0; at < durableField.length; at++)
        if (reader.buffer[start + at] !== durableField[at]) return request;
      return { ...request, isDurable: true };
    },
  };
}

export const durableProduceRequest: MessageCodec<DurableRequest<ProduceRequest>> = withDurableField(produceRequest);
export const durableFetchRequest: MessageCodec<DurableRequest<FetchRequest>> = withDurableField(fetchRequest);
