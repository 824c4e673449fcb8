/**
 * DescribeQuorum (key 55): voters and observers of the metadata log and their end offsets (KIP-595). Versions 0 to 2.
 *
 * 1: fetch and caught-up timestamps; 2: directory ids, voters' endpoints, error messages (KIP-853).
 */
import { describeQuorumRequest } from "@samsa/protocol/messages/describe-quorum-request";
import { describeQuorumResponse } from "@samsa/protocol/messages/describe-quorum-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";

export const describeQuorumHandler = defineHandler({
  name: "DESCRIBE_QUORUM",
  request: describeQuorumRequest,
  response: describeQuorumResponse,
  versions: { lowest: 0, highest: 2 },
  authorize: () => [{ operation: "DESCRIBE", resource: clusterResource }],
  refuse: ({ version }, { errorCode, errorMessage }) => (version < 2 ? { errorCode } : { errorCode, errorMessage }),
  async handle(exchange, { quorum }) {
    exchange.respond(await quorum.describeQuorum(exchange.request, exchange.context));
  },
});
