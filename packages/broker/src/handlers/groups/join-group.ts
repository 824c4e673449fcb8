/**
 * JoinGroup (key 11): a member joins its group, and gets the response when all members have joined. Versions 0 to 9.
 *
 * 1: rebalance timeout; 4: a new member gets its id first (KIP-394); 5: static members (KIP-345); 6: flexible; 7:
 * protocol type; 8: reasons; 9: a leader may skip the assignment (KIP-814).
 */
import { joinGroup as join } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const rebalanceTimeoutVersion = 1;
const noProtocolVersion = 7;

export const joinGroupHandler = defineHandler({
  name: "JOIN_GROUP",
  request: joinGroupRequest,
  response: joinGroupResponse,
  versions: { lowest: 0, highest: 9 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId } }],
  refuse: ({ request }, { errorCode }) => ({ errorCode, memberId: request.memberId }),
  keepsRequest: true,
  async handle(exchange, services) {
    const { request, version } = exchange;
    const { groupId, sessionTimeoutMs } = request;
    const rebalanceTimeoutMs =
      version < rebalanceTimeoutVersion ? request.sessionTimeoutMs : request.rebalanceTimeoutMs;
    exchange.releaseFrame();
    const requested = { ...request, rebalanceTimeoutMs };
    const context = coordinatorRequestContext(exchange);
    const response =
      groupId === "" || isSessionTimeout(sessionTimeoutMs, services)
        ? await services.groups.runNamed(groupId, join, requested, context)
        : join.refuse(requested, errorCode.INVALID_SESSION_TIMEOUT, context);
    const protocolName = response.protocolName ?? (version < noProtocolVersion ? "" : null);
    exchange.respond({ ...response, protocolName });
  },
});

function isSessionTimeout(timeoutMs: number, { configuration: { current } }: NodeServices): boolean {
  return (
    timeoutMs >= current.number("group.min.session.timeout.ms") &&
    timeoutMs <= current.number("group.max.session.timeout.ms")
  );
}
