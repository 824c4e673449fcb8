/**
 * StreamsGroupTopologyDescriptionUpdate (key 93): a description of an application's topology, for a plug-in that stores
 * it (KIP-1331). Version 0.
 *
 * Every request is refused, as by Apache Kafka without such a plug-in. The broker never requests one from clients.
 */
import { errorCode } from "@samsa/protocol";
import { streamsGroupTopologyDescriptionUpdateRequest } from "@samsa/protocol/messages/streams-group-topology-description-update-request";
import { streamsGroupTopologyDescriptionUpdateResponse } from "@samsa/protocol/messages/streams-group-topology-description-update-response";
import { defineHandler } from "../handler.ts";

export const streamsGroupTopologyDescriptionUpdateHandler = defineHandler({
  name: "STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE",
  request: streamsGroupTopologyDescriptionUpdateRequest,
  response: streamsGroupTopologyDescriptionUpdateResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId } }],
  refuse: (_exchange, refusal) => refusal,
  handle(exchange) {
    exchange.respond({
      errorCode: errorCode.UNSUPPORTED_VERSION,
      errorMessage: "The broker has no streams group topology description plugin configured.",
    });
  },
});
