/**
 * Vote (key 52): a candidate for the leadership of the metadata log requests a vote (KIP-595). Versions 0 to 2.
 *
 * 1: voters' directory ids (KIP-853); 2: pre-votes (KIP-996).
 */
import { voteRequest } from "@samsa/protocol/messages/vote-request";
import { voteResponse } from "@samsa/protocol/messages/vote-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import { quorumRequestContext } from "./quorum-context.ts";

export const voteHandler = defineHandler({
  name: "VOTE",
  request: voteRequest,
  response: voteResponse,
  versions: { lowest: 0, highest: 2 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_exchange, { errorCode }) => ({ errorCode }),
  async handle(exchange, { raft }) {
    exchange.respond(await raft.requests.vote(exchange.request, quorumRequestContext(exchange)));
  },
});
