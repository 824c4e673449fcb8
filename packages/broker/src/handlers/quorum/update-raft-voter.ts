/** UpdateRaftVoter (key 82): a voter updates its endpoints and supported versions (KIP-853). Version 0. */
import { updateRaftVoterRequest } from "@samsa/protocol/messages/update-raft-voter-request";
import { updateRaftVoterResponse } from "@samsa/protocol/messages/update-raft-voter-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import { quorumRequestContext } from "./quorum-context.ts";

export const updateRaftVoterHandler = defineHandler({
  name: "UPDATE_RAFT_VOTER",
  request: updateRaftVoterRequest,
  response: updateRaftVoterResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (_exchange, { errorCode }) => ({ errorCode }),
  async handle(exchange, { raft }) {
    exchange.respond(await raft.requests.updateRaftVoter(exchange.request, quorumRequestContext(exchange)));
  },
});
