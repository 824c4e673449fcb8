/**
 * Fetch (key 1) on the controller's listener: the records of the metadata log, for controllers and brokers that follow
 * it (KIP-595). Versions 4 to 18.
 */
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import { quorumRequestContext } from "./quorum-context.ts";

export const fetchMetadataLogHandler = defineHandler({
  name: "FETCH",
  request: fetchRequest,
  response: fetchResponse,
  versions: { lowest: 4, highest: 18 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_exchange, { errorCode }) => ({ errorCode }),
  async handle(exchange, { raft }) {
    exchange.respond(await raft.requests.fetch(exchange.request, quorumRequestContext(exchange)));
  },
});
