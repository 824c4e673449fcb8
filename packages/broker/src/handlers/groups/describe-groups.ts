/**
 * DescribeGroups (key 15): classic groups with their members. Versions 0 to 6.
 *
 * 3: authorized operations (KIP-430); 4: static members; 5: flexible; 6: an error for a group that does not exist. A
 * duplicate group id is described once: a group may have thousands of members.
 */
import { type DescribedGroup, describeGroup } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { type DescribeGroupsRequest, describeGroupsRequest } from "@samsa/protocol/messages/describe-groups-request";
import { type DescribeGroupsResponse, describeGroupsResponse } from "@samsa/protocol/messages/describe-groups-response";
import { authorizedGroupOperations, authorizedOperationsOmitted } from "../../authorization/authorized-operations.ts";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

export const describeGroupsHandler = defineHandler({
  name: "DESCRIBE_GROUPS",
  request: describeGroupsRequest,
  response: describeGroupsResponse,
  versions: { lowest: 0, highest: 6 },
  authorize: "each item",
  async handle(exchange, services) {
    const groupIds = [...new Set(exchange.request.groups)];
    exchange.respond({ groups: await Promise.all(groupIds.map((groupId) => describe(exchange, groupId, services))) });
  },
});

async function describe(
  exchange: RequestResponseExchange<DescribeGroupsRequest, DescribeGroupsResponse>,
  groupId: string,
  { groups }: NodeServices,
): Promise<DescribedGroup> {
  const { request, connection } = exchange;
  if (!connection.allows("DESCRIBE", { type: "GROUP", name: groupId })) {
    return { groupId, errorCode: authorizationErrors.GROUP.errorCode };
  }
  const group = await groups.run(groupId, describeGroup, groupId, coordinatorRequestContext(exchange));
  const isRequested = request.includeAuthorizedOperations && group.errorCode === errorCode.NONE;
  return {
    ...group,
    authorizedOperations: isRequested ? authorizedGroupOperations(connection, groupId) : authorizedOperationsOmitted,
  };
}
