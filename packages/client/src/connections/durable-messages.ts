/**
 * Produce and Fetch with a tagged field that asks a broker to sync the records before it responds, if no other replica
 * has them. Apache Kafka and releases before 0.9 ignore the field.
 */
import type { MessageCodec } from "@samsa/protocol";
import { type FetchRequest, fetchRequest } from "@samsa/protocol/messages/fetch-request";

export type DurableRequest<Request> = Request & { readonly isDurable?: boolean | undefined };

/** The request's last bytes: one tagged field, the tag 9095 as a varint, a size of 1, and true. */
export const durableField = [1, 0x87, 0x47, 1, 1] as const;

/** The generated codec does the work, because it is the hot path. A durable request has no other tagged fields. */
export function withDurableField<Request>(codec: MessageCodec<Request>): MessageCodec<DurableRequest<Request>> {
  return {
    ...(codec as MessageCodec<DurableRequest<Request>>),
    encode(writer, version, message) {
      codec.encode(writer, version, message as Parameters<typeof codec.encode>[2]);
      if ((message as DurableRequest<unknown>).isDurable && version >= codec.flexibleFrom)
        writer.replaceEmptyTaggedFields(Buffer.from(durableField));
    },
  };
}

export const durableFetchRequest: MessageCodec<DurableRequest<FetchRequest>> = withDurableField(fetchRequest);
