/** Produce with the field of `durable-messages.ts`. It has its own file, so that a page that only reads does not load it. */
import type { MessageCodec } from "@samsa/protocol";
import { type ProduceRequest, produceRequest } from "@samsa/protocol/messages/produce-request";
import { type DurableRequest, withDurableField } from "./durable-messages.ts";

export const durableProduceRequest: MessageCodec<DurableRequest<ProduceRequest>> = withDurableField(produceRequest);
