/**
 * ShareGroupHeartbeat (key 76): a member of a share group reports its state and gets its assignment (KIP-932). Version
 * 1.
 */
import { shareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import { shareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import type { RequiredPermission } from "../../authorization/authorizer.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const shareGroupHeartbeatHandler = defineHandler({
  name: "SHARE_GROUP_HEARTBEAT",
  request: shareGroupHeartbeatRequest,
  response: shareGroupHeartbeatResponse,
  versions: { lowest: 1, highest: 1 },
  authorize: ({ request }) => [
    { operation: "READ", resource: { type: "GROUP", name: request.groupId } },
    ...[...new Set(request.subscribedTopicNames)].map(
      (name): RequiredPermission => ({ operation: "DESCRIBE", resource: { type: "TOPIC", name } }),
    ),
  ],
  refuse: (_exchange, refusal) => refusal,
  async handle(exchange, services) {
    exchange.respond(
      isGroupProtocolEnabled(services, "share")
        ? await services.shareGroupRequests.heartbeat(exchange.request, coordinatorRequestContext(exchange))
        : groupProtocolDisabledError,
    );
  },
});
