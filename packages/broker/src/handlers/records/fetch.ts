/**
 * Fetch (key 1): records of any number of partitions. Versions 4 to 18.
 *
 * 7: sessions (KIP-227); 9: leader epochs (KIP-320); 11: rack, preferred replica (KIP-392); 12: flexible, diverging
 * epochs; 13: topic ids (KIP-516); 15: replica state (KIP-903); 16: current leader in errors (KIP-951); 17: directory
 * ids of voters; 18: high watermark of the fetcher (KIP-1166).
 *
 * Departures from Kafka:
 * - Responses have whole batches only; Kafka may truncate the last batch, and clients drop the rest.
 * - A response has at most 4 MiB of a partition, whatever the client allows, unless the first batch alone is larger. A
 *   fetch that waits for more than 2 MiB returns when one partition has that much.
 * - A fetch waits at most 10 minutes.
 * - A fetch of more than 20,000 partitions gets no session.
 * - The partitions of a session are returned in the order in which they had something new; Kafka uses the session's
 *   order.
 * - While clients have not received too many records (`fetchBytesUnsentMax`), a fetch gets one batch.
 */
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { FetchOperation } from "../../fetching/fetch-operation.ts";
import { readFetchReplicaId } from "../../fetching/sessions/fetch-sessions.ts";
import { defineHandler } from "../handler.ts";

export const fetchHandler = defineHandler({
  name: "FETCH",
  request: fetchRequest,
  response: fetchResponse,
  versions: { lowest: 4, highest: 18 },
  authorize: "each item",
  handle(exchange, services) {
    exchange.countAs(readFetchReplicaId(exchange.request) >= 0 ? "FETCH_FOLLOWER" : "FETCH_CONSUMER");
    const { topics } = services.partitions.visible;
    const context = services.fetchSessions.resolve(
      exchange.request,
      exchange.version,
      (topicId) => topics.topicById(topicId)?.name,
    );
    new FetchOperation(exchange, services, context).begin();
  },
});
