/** LeaveGroup in a consumer group: removes members of either protocol, by member id or instance id. */
import { errorCode } from "@samsa/protocol";
import type { LeaveGroupRequest, LeaveGroupRequestMemberIdentity } from "@samsa/protocol/messages/leave-group-request";
import type { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import type { ConsumerMember } from "../consumer-groups/members/consumer-member.ts";
import { removeConsumerMembers } from "../consumer-groups/members/remove-members.ts";
import { findMemberByIdentity } from "../consumer-groups/migration/classic-member.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { PendingGroupChange } from "../groups/group-change.ts";

export function handleClassicLeaveInConsumerGroup(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  { members }: LeaveGroupRequest,
) {
  const leaving = new Set<ConsumerMember>();
  const responded = members.map((identity) => {
    const { memberId, groupInstanceId } = identity;
    const member = leavingMember(group, identity);
    if (typeof member !== "number") leaving.add(member);
    return { memberId, groupInstanceId, errorCode: typeof member === "number" ? member : errorCode.NONE };
  });
  const change = new PendingGroupChange();
  removeConsumerMembers(state, group, leaving, change);
  return change.result({ members: responded });
}

/** An administrator only knows the instance id. */
function leavingMember(group: ConsumerGroup, identity: LeaveGroupRequestMemberIdentity): ConsumerMember | number {
  const { memberId, groupInstanceId: instanceId } = identity;
  const named = instanceId !== null && memberId === "" ? (group.instances.get(instanceId) ?? memberId) : memberId;
  return findMemberByIdentity(group, { memberId: named, groupInstanceId: instanceId });
}
