/** LeaveGroup: removes members by member id, or by instance id on behalf of an administrator. */
import { type Encodable, errorCode } from "@samsa/protocol";
import type { LeaveGroupRequest, LeaveGroupRequestMemberIdentity } from "@samsa/protocol/messages/leave-group-request";
import type { LeaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { ClassicGroup } from "../classic-groups/classic-group.ts";
import { unknownMemberId } from "../classic-groups/member-responses.ts";
import { rebalanceInBackground, removeClassicMember, startOrCompleteRebalance } from "../classic-groups/rebalance.ts";
import { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { handleClassicLeaveInConsumerGroup } from "./leave-consumer-group.ts";

type Response = Encodable<LeaveGroupResponse>;

export const leaveGroup: CoordinatorOperation<GroupCoordinatorState, GroupRecord, LeaveGroupRequest, Response> = {
  handle(state, request) {
    const { groupId, members } = request;
    const group = state.groups.get(groupId);
    if (group instanceof ConsumerGroup) return handleClassicLeaveInConsumerGroup(state, group, request);
    const responded = members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      errorCode: group instanceof ClassicGroup ? leave(state, group, member) : errorCode.UNKNOWN_MEMBER_ID,
    }));
    const response = { members: responded };
    const hasChanged = responded.some((member) => member.errorCode === errorCode.NONE);
    if (!hasChanged || !(group instanceof ClassicGroup) || group.stateName === "Empty")
      return { records: [], response };
    return {
      records: startOrCompleteRebalance(state, group),
      response,
      refused: () => rebalanceInBackground(state, group),
    };
  },
  refuse: (_request, error) => ({ errorCode: error }),
};

function leave(state: GroupCoordinatorState, group: ClassicGroup, member: LeaveGroupRequestMemberIdentity): number {
  const { groupInstanceId: instanceId } = member;
  const memberId = member.memberId === unknownMemberId ? group.memberOfInstance(instanceId)?.id : member.memberId;
  if (memberId === undefined) return errorCode.UNKNOWN_MEMBER_ID;
  const error = group.pendingJoins.has(memberId) ? errorCode.NONE : group.checkMember(memberId, instanceId);
  if (error === errorCode.NONE) removeClassicMember(state, group, memberId);
  return error;
}
