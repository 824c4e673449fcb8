/**
 * EndQuorumEpoch (key 54): the leader of the metadata log resigns, and names its preferred successors. Versions 0 and
 * 1.
 *
 * 1: candidates' directory ids, the leader's endpoints (KIP-853).
 */
import { endQuorumEpochRequest } from "@samsa/protocol/messages/end-quorum-epoch-request";
import { endQuorumEpochResponse } from "@samsa/protocol/messages/end-quorum-epoch-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import { quorumRequestContext } from "./quorum-context.ts";

export const endQuorumEpochHandler = defineHandler({
  name: "END_QUORUM_EPOCH",
  request: endQuorumEpochRequest,
  response: endQuorumEpochResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_exchange, { errorCode }) => ({ errorCode }),
  async handle(exchange, { raft }) {
    exchange.respond(await raft.requests.endQuorumEpoch(exchange.request, quorumRequestContext(exchange)));
  },
});
