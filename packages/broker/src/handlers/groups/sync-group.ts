/**
 * SyncGroup (key 14): a member requests its assignment, and gets the response when the leader has sent it. Versions 0
 * to 5.
 *
 * 3: static members (KIP-345); 4: flexible; 5: the protocol that the member expects (KIP-559).
 */
import { syncGroup as sync } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

const protocolVersion = 5;

export const syncGroupHandler = defineHandler({
  name: "SYNC_GROUP",
  request: syncGroupRequest,
  response: syncGroupResponse,
  versions: { lowest: 0, highest: 5 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId } }],
  refuse: (_exchange, refusal) => ({ errorCode: refusal.errorCode }),
  keepsRequest: true,
  async handle(exchange, services) {
    const { request, version } = exchange;
    if (version >= protocolVersion && (request.protocolType === null || request.protocolName === null)) {
      exchange.respond({ errorCode: errorCode.INCONSISTENT_GROUP_PROTOCOL });
      return;
    }
    exchange.releaseFrame();
    exchange.respond(
      await services.groups.runNamed(request.groupId, sync, request, coordinatorRequestContext(exchange)),
    );
  },
});
