/**
 * DeleteGroups (key 42): deletes groups without members, with their offsets (KIP-229). Versions 0 to 3; 2: flexible; 3:
 * error messages, which only Kafka's plug-in for the topologies of streams groups sends (KIP-1331).
 */
import { deleteGroupsRequest } from "@samsa/protocol/messages/delete-groups-request";
import { deleteGroupsResponse } from "@samsa/protocol/messages/delete-groups-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const deleteGroupsHandler = defineHandler({
  name: "DELETE_GROUPS",
  request: deleteGroupsRequest,
  response: deleteGroupsResponse,
  versions: { lowest: 0, highest: 3 },
  authorize: "each item",
  async handle(exchange, services) {
    const { request, connection } = exchange;
    const results = [...new Set(request.groupsNames)].map(async (groupId) => ({
      groupId,
      errorCode: connection.allows("DELETE", { type: "GROUP", name: groupId })
        ? await services.shareGroupRequests.deleteGroup(groupId, coordinatorRequestContext(exchange))
        : authorizationErrors.GROUP.errorCode,
    }));
    exchange.respond({ results: await Promise.all(results) });
  },
});
