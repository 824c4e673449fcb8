/**
 * ListGroups (key 16): the groups that this broker coordinates. Versions 0 to 5; 3: flexible; 4: filter by state
 * (KIP-518); 5: filter by type (KIP-848).
 */
import { listGroups as list } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { listGroupsRequest } from "@samsa/protocol/messages/list-groups-request";
import { listGroupsResponse } from "@samsa/protocol/messages/list-groups-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const listGroupsHandler = defineHandler({
  name: "LIST_GROUPS",
  request: listGroupsRequest,
  response: listGroupsResponse,
  versions: { lowest: 0, highest: 5 },
  authorize: "each item",
  async handle(exchange, services) {
    const { request, connection } = exchange;
    const partitions = await services.groups.runAll(list, request, coordinatorRequestContext(exchange));
    // A partition that has moved to another broker lists its groups there.
    const isWhole = (error: number): boolean => error === errorCode.NONE || error === errorCode.NOT_COORDINATOR;
    const failed = partitions.find((partition) => !isWhole(partition.errorCode));
    if (failed !== undefined) {
      exchange.respond({ errorCode: failed.errorCode });
      return;
    }
    const groups = partitions.flatMap((partition) => partition.groups);
    const isShown = (name: string): boolean => connection.allows("DESCRIBE", { type: "GROUP", name }, "choice");
    const mayKnowAll = connection.allows("DESCRIBE", clusterResource, "choice");
    exchange.respond({ groups: mayKnowAll ? groups : groups.filter(({ groupId }) => isShown(groupId)) });
  },
});
