/** RemoveRaftVoter (key 81): removes a controller from the voters (KIP-853). Version 0. */
import { removeRaftVoterRequest } from "@samsa/protocol/messages/remove-raft-voter-request";
import { removeRaftVoterResponse } from "@samsa/protocol/messages/remove-raft-voter-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";

export const removeRaftVoterHandler = defineHandler({
  name: "REMOVE_RAFT_VOTER",
  request: removeRaftVoterRequest,
  response: removeRaftVoterResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: () => [{ operation: "ALTER", resource: clusterResource }],
  refuse: (_exchange, { errorCode, errorMessage }) => ({ errorCode, errorMessage }),
  async handle(exchange, { quorum }) {
    exchange.respond(await quorum.removeRaftVoter(exchange.request, exchange.context));
  },
});
