/**
 * Heartbeat (key 12): keeps a member of a classic group alive. Versions 0 to 4; 3: static members (KIP-345); 4:
 * flexible.
 */
import { classicGroupHeartbeat as beat } from "@samsa/coordinator";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const heartbeatHandler = defineHandler({
  name: "HEARTBEAT",
  request: heartbeatRequest,
  response: heartbeatResponse,
  versions: { lowest: 0, highest: 4 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId } }],
  refuse: (_exchange, refusal) => ({ errorCode: refusal.errorCode }),
  async handle(exchange, services) {
    const { request } = exchange;
    exchange.respond(
      await services.groups.runNamed(request.groupId, beat, request, coordinatorRequestContext(exchange)),
    );
  },
});
