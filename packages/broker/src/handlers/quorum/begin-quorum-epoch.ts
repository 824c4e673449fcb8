/**
 * BeginQuorumEpoch (key 53): a controller announces that it leads the metadata log. Versions 0 and 1.
 *
 * 1: voters' directory ids, the leader's endpoints (KIP-853).
 */
import { beginQuorumEpochRequest } from "@samsa/protocol/messages/begin-quorum-epoch-request";
import { beginQuorumEpochResponse } from "@samsa/protocol/messages/begin-quorum-epoch-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import { quorumRequestContext } from "./quorum-context.ts";

export const beginQuorumEpochHandler = defineHandler({
  name: "BEGIN_QUORUM_EPOCH",
  request: beginQuorumEpochRequest,
  response: beginQuorumEpochResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_exchange, { errorCode }) => ({ errorCode }),
  async handle(exchange, { raft }) {
    exchange.respond(await raft.requests.beginQuorumEpoch(exchange.request, quorumRequestContext(exchange)));
  },
});
