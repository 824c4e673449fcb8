/** A heartbeat with which a member leaves: permanently, or temporarily if it is a static member. */
import { errorCode } from "@samsa/protocol";
import type { ConsumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import type { ConsumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import type { GroupState } from "../group-coordinator/group-state.ts";
import { type ApiError, isError } from "../groups/api-error.ts";
import { GroupChange } from "../groups/group-change.ts";
import { groupOrError, memberOrError } from "../groups/group-lookup.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { memberEpoch } from "../groups/members/member-epoch.ts";
import { noPartitions, withEpoch } from "../groups/partition-epochs.ts";
import type { CoordinatorResult } from "../runtime/coordinator-operation.ts";
import { ConsumerGroup } from "./consumer-group.ts";
import { currentAssignmentRecord } from "./consumer-group-records.ts";
import type { ConsumerMember } from "./members/consumer-member.ts";
import { removeMembers } from "./members/remove-members.ts";
import { fencedInstance, unknownInstance } from "./members/static-members.ts";

export function leaveGroup(
  state: GroupState,
  request: ConsumerGroupHeartbeatRequest,
): CoordinatorResult<GroupRecord, ConsumerGroupHeartbeatResponse> | ApiError {
  const { groupId, memberId, memberEpoch: epoch } = request;
  const group = groupOrError(state, groupId, ConsumerGroup, "consumer");
  if (isError(group)) return group;
  const member = leavingMember(group, request);
  if (isError(member)) return member;
  const change = new GroupChange();
  if (epoch === memberEpoch.leavingTemporarily) change.records.push(currentAssignmentRecord(groupId, absent(member)));
  else removeMembers(state, group, new Set([member]), change);
  return change.result({
    throttleTimeMs: 0,
    errorCode: errorCode.NONE,
    errorMessage: null,
    memberId,
    memberEpoch: epoch,
    heartbeatIntervalMs: 0,
    assignment: null,
  });
}

function leavingMember(
  group: ConsumerGroup,
  { memberId, instanceId }: ConsumerGroupHeartbeatRequest,
): ConsumerMember | ApiError {
  if (instanceId === null) return memberOrError(group, memberId);
  const member = group.memberOfInstance(instanceId);
  return member === undefined ? unknownInstance(instanceId) : (fencedInstance(member, memberId) ?? member);
}

/**
 * The member keeps its partitions until its session expires. It has sent its last commit, so their assignment epochs
 * are no longer needed.
 */
function absent(member: ConsumerMember): ConsumerMember {
  return {
    ...member,
    epoch: memberEpoch.leavingTemporarily,
    assigned: withEpoch(member.assigned, 0),
    revoking: noPartitions,
  };
}
