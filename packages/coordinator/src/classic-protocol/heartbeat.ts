/** Heartbeat: renews a member's session, and tells it whether it must rejoin. */
import { type Encodable, errorCode } from "@samsa/protocol";
import type { HeartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import type { HeartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { ClassicGroup } from "../classic-groups/classic-group.ts";
import { renewMemberSession } from "../classic-groups/rebalance.ts";
import { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { handleClassicHeartbeatInConsumerGroup } from "./heartbeat-to-consumer-group.ts";

type Response = Encodable<HeartbeatResponse>;

export const classicGroupHeartbeat: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  HeartbeatRequest,
  Response
> = {
  handle: (state, request) => ({ records: [], response: { errorCode: beat(state, request) } }),
  // While the group is loading, the member can ignore the error: its session is renewed after the load.
  refuse: (_request, error) => ({
    errorCode: error === errorCode.COORDINATOR_LOAD_IN_PROGRESS ? errorCode.NONE : error,
  }),
};

function beat(state: GroupCoordinatorState, request: HeartbeatRequest): number {
  const { groupId, memberId, groupInstanceId, generationId } = request;
  const group = state.groups.get(groupId);
  if (group instanceof ConsumerGroup) return handleClassicHeartbeatInConsumerGroup(state, group, request);
  if (!(group instanceof ClassicGroup)) return errorCode.UNKNOWN_MEMBER_ID;
  const error = group.checkMember(memberId, groupInstanceId);
  const member = group.members.get(memberId);
  if (member === undefined || error !== errorCode.NONE) return error;
  if (generationId !== group.generation) return errorCode.ILLEGAL_GENERATION;
  renewMemberSession(state, group, member);
  return group.stateName === "PreparingRebalance" ? errorCode.REBALANCE_IN_PROGRESS : errorCode.NONE;
}
