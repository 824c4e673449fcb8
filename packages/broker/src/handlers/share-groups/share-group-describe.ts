/**
 * ShareGroupDescribe (key 77): share groups with their members and assignments (KIP-932). Version 1.
 *
 * A duplicate group id is described once, as in ConsumerGroupDescribe. A client that may not describe one of a member's
 * subscribed topics gets no description of the group at all; in Kafka only once the member has partitions of the topic.
 */
import { shareGroupDescribe as describeGroup } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import {
  type ShareGroupDescribeRequest,
  shareGroupDescribeRequest,
} from "@samsa/protocol/messages/share-group-describe-request";
import {
  type ShareGroupDescribeResponse,
  type ShareGroupDescribeResponseDescribedGroup,
  shareGroupDescribeResponse,
} from "@samsa/protocol/messages/share-group-describe-response";
import { authorizedGroupOperations, authorizedOperationsOmitted } from "../../authorization/authorized-operations.ts";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler, type RequestExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

type DescribedGroup = Partial<ShareGroupDescribeResponseDescribedGroup>;

export const shareGroupDescribeHandler = defineHandler({
  name: "SHARE_GROUP_DESCRIBE",
  request: shareGroupDescribeRequest,
  response: shareGroupDescribeResponse,
  versions: { lowest: 1, highest: 1 },
  authorize: "each item",
  async handle(exchange, services) {
    const groupIds = [...new Set(exchange.request.groupIds)];
    exchange.respond({ groups: await Promise.all(groupIds.map((groupId) => describe(exchange, groupId, services))) });
  },
});

async function describe(
  exchange: RequestExchange<ShareGroupDescribeRequest, ShareGroupDescribeResponse>,
  groupId: string,
  services: NodeServices,
): Promise<DescribedGroup> {
  const { request, connection } = exchange;
  if (!isGroupProtocolEnabled(services, "share")) return { groupId, ...groupProtocolDisabledError };
  if (!connection.allows("DESCRIBE", { type: "GROUP", name: groupId })) {
    return { groupId, errorCode: authorizationErrors.GROUP.errorCode };
  }
  if (groupId === "") return { groupId, errorCode: errorCode.INVALID_GROUP_ID };
  const group = await services.groups.run(groupId, describeGroup, groupId, coordinatorRequestContext(exchange));
  const isSecret = (name: string) => !connection.allows("DESCRIBE", { type: "TOPIC", name });
  if ([...topicsOf(group)].some(isSecret)) return { groupId, ...secretTopic };
  const isRequested = request.includeAuthorizedOperations && group.errorCode === errorCode.NONE;
  return {
    ...group,
    authorizedOperations: isRequested ? authorizedGroupOperations(connection, groupId) : authorizedOperationsOmitted,
  };
}

const secretTopic = {
  errorCode: authorizationErrors.TOPIC.errorCode,
  errorMessage: "The group has described topic(s) that the client is not authorized to describe.",
};

function topicsOf({ members }: ShareGroupDescribeResponseDescribedGroup): Set<string> {
  return new Set(
    members.flatMap(({ subscribedTopicNames: names, assignment }) => [
      ...names,
      ...assignment.topicPartitions.map(({ topicName }) => topicName),
    ]),
  );
}
