/**
 * ConsumerGroupDescribe (key 69): consumer groups with their members and assignments (KIP-848). Versions 0 and 1.
 *
 * 1: the protocol of each member. A duplicate group id is described once: a group may have thousands of members.
 */
import { consumerGroupDescribe as describeGroup } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import {
  type ConsumerGroupDescribeRequest,
  consumerGroupDescribeRequest,
} from "@samsa/protocol/messages/consumer-group-describe-request";
import {
  type ConsumerGroupDescribeResponse,
  type ConsumerGroupDescribeResponseDescribedGroup,
  consumerGroupDescribeResponse,
} from "@samsa/protocol/messages/consumer-group-describe-response";
import { authorizedGroupOperations, authorizedOperationsOmitted } from "../../authorization/authorized-operations.ts";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import type { ClientConnection } from "../client-connection.ts";
import { defineHandler, type RequestExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

type DescribedGroup = Partial<ConsumerGroupDescribeResponseDescribedGroup>;

export const consumerGroupDescribeHandler = defineHandler({
  name: "CONSUMER_GROUP_DESCRIBE",
  request: consumerGroupDescribeRequest,
  response: consumerGroupDescribeResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: "each item",
  async handle(exchange, services) {
    const groupIds = [...new Set(exchange.request.groupIds)];
    exchange.respond({ groups: await Promise.all(groupIds.map((groupId) => describe(exchange, groupId, services))) });
  },
});

async function describe(
  exchange: RequestExchange<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>,
  groupId: string,
  services: NodeServices,
): Promise<DescribedGroup> {
  const { request, connection } = exchange;
  if (!isGroupProtocolEnabled(services, "consumer")) return { groupId, ...groupProtocolDisabledError };
  if (!connection.allows("DESCRIBE", { type: "GROUP", name: groupId })) {
    return { groupId, errorCode: authorizationErrors.GROUP.errorCode };
  }
  if (groupId === "") return { groupId, errorCode: errorCode.INVALID_GROUP_ID };
  const group = await services.groups.run(groupId, describeGroup, groupId, coordinatorRequestContext(exchange));
  if (group.members.some((member) => readsSecretTopic(member, connection))) return { groupId, ...secretTopic };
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

function readsSecretTopic(
  { assignment, targetAssignment }: ConsumerGroupDescribeResponseDescribedGroup["members"][number],
  connection: ClientConnection,
): boolean {
  return [...assignment.topicPartitions, ...targetAssignment.topicPartitions].some(
    ({ topicName: name }) => !connection.allows("DESCRIBE", { type: "TOPIC", name }),
  );
}
