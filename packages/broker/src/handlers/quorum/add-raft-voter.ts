/**
 * AddRaftVoter (key 80): adds a controller to the voters (KIP-853). Versions 0 and 1.
 *
 * 1: the response need not wait for the commit (KIP-1186).
 */
import { errorCode } from "@samsa/protocol";
import { addRaftVoterRequest } from "@samsa/protocol/messages/add-raft-voter-request";
import { addRaftVoterResponse } from "@samsa/protocol/messages/add-raft-voter-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";

export const addRaftVoterHandler = defineHandler({
  name: "ADD_RAFT_VOTER",
  request: addRaftVoterRequest,
  response: addRaftVoterResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: () => [{ operation: "ALTER", resource: clusterResource }],
  refuse: (_exchange, refusal) => ({ errorCode: refusal.errorCode, errorMessage: refusal.errorMessage }),
  async handle(exchange, { quorum, world }) {
    if (world.journal !== undefined) {
      exchange.respond({
        errorCode: errorCode.INVALID_REQUEST,
        errorMessage: "A diskless node accepts no other voters.",
      });
      return;
    }
    exchange.respond(await quorum.addRaftVoter(exchange.request, exchange.context));
  },
});
