/**
 * StreamsGroupDescribe (key 89): streams groups with their topology, members and tasks (KIP-1071). Versions 0 and 1; 1:
 * the name of the assignor (KIP-1357), and a description of the topology, which is not stored here (KIP-1331).
 *
 * A duplicate group id is described once, as in ConsumerGroupDescribe.
 */
import { streamsGroupDescribe as describeGroup } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import {
  type StreamsGroupDescribeRequest,
  streamsGroupDescribeRequest,
} from "@samsa/protocol/messages/streams-group-describe-request";
import {
  type StreamsGroupDescribeResponse,
  type StreamsGroupDescribeResponseDescribedGroup,
  streamsGroupDescribeResponse,
} from "@samsa/protocol/messages/streams-group-describe-response";
import { authorizedGroupOperations, authorizedOperationsOmitted } from "../../authorization/authorized-operations.ts";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler, type RequestExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

type DescribedGroup = Partial<StreamsGroupDescribeResponseDescribedGroup>;

export const streamsGroupDescribeHandler = defineHandler({
  name: "STREAMS_GROUP_DESCRIBE",
  request: streamsGroupDescribeRequest,
  response: streamsGroupDescribeResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: "each item",
  async handle(exchange, services) {
    const groupIds = [...new Set(exchange.request.groupIds)];
    exchange.respond({ groups: await Promise.all(groupIds.map((groupId) => describe(exchange, groupId, services))) });
  },
});

async function describe(
  exchange: RequestExchange<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>,
  groupId: string,
  services: NodeServices,
): Promise<DescribedGroup> {
  const { request, connection } = exchange;
  if (!isGroupProtocolEnabled(services, "streams")) return { groupId, ...groupProtocolDisabledError };
  if (!connection.allows("DESCRIBE", { type: "GROUP", name: groupId })) {
    return { groupId, errorCode: authorizationErrors.GROUP.errorCode };
  }
  if (groupId === "") return { groupId, errorCode: errorCode.INVALID_GROUP_ID };
  const group = await services.groups.run(groupId, describeGroup, groupId, coordinatorRequestContext(exchange));
  const isSecret = (name: string) => !connection.allows("DESCRIBE", { type: "TOPIC", name });
  if (topicsOf(group).some(isSecret)) return { groupId, ...secretTopic };
  if (group.errorCode !== errorCode.NONE) return { ...group, authorizedOperations: authorizedOperationsOmitted };
  return {
    ...group,
    topologyDescriptionStatus: request.includeTopologyDescription ? descriptionNotStored : descriptionNotRequested,
    authorizedOperations: request.includeAuthorizedOperations
      ? authorizedGroupOperations(connection, groupId)
      : authorizedOperationsOmitted,
  };
}

/** Values of `TopologyDescriptionStatus`. */
const descriptionNotRequested = 0;
const descriptionNotStored = 1;

const secretTopic = {
  errorCode: authorizationErrors.TOPIC.errorCode,
  errorMessage: "The described group uses topics that the client is not authorized to describe.",
};

function topicsOf({ topology }: StreamsGroupDescribeResponseDescribedGroup): string[] {
  return (topology?.subtopologies ?? []).flatMap((subtopology) => [
    ...subtopology.sourceTopics,
    ...subtopology.repartitionSinkTopics,
    ...subtopology.repartitionSourceTopics.map(({ name }) => name),
    ...subtopology.stateChangelogTopics.map(({ name }) => name),
  ]);
}
