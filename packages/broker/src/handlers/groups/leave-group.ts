/**
 * LeaveGroup (key 13): members leave their group. Versions 0 to 5; 3: several members, also by instance id (KIP-345);
 * 4: flexible; 5: reasons.
 */
import { leaveGroup as leave } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { leaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

const severalMembersVersion = 3;

export const leaveGroupHandler = defineHandler({
  name: "LEAVE_GROUP",
  request: leaveGroupRequest,
  response: leaveGroupResponse,
  versions: { lowest: 0, highest: 5 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "GROUP", name: request.groupId } }],
  refuse: (_exchange, refusal) => ({ errorCode: refusal.errorCode }),
  async handle(exchange, services) {
    const { request, version } = exchange;
    const isAlone = version < severalMembersVersion;
    const alone = { memberId: request.memberId, groupInstanceId: null, reason: null };
    const requested = isAlone ? { ...request, members: [alone] } : request;
    const response = await services.groups.runNamed(
      request.groupId,
      leave,
      requested,
      coordinatorRequestContext(exchange),
    );
    const error = response.errorCode || response.members?.[0]?.errorCode || errorCode.NONE;
    exchange.respond(isAlone ? { errorCode: error } : response);
  },
});
