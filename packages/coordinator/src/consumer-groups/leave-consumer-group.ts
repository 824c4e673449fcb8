/** A heartbeat with which a member leaves: permanently, or temporarily if it is a static member. */
import { errorCode } from "@samsa/protocol";
import type { ConsumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import type { ConsumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../groups/api-error.ts";
import { PendingGroupChange } from "../groups/group-change.ts";
import { findGroupOrError, findMemberOrError } from "../groups/group-lookup.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";
import { emptyPartitionEpochs, withAssignmentEpoch } from "../groups/partition-epochs.ts";
import type { CoordinatorResult } from "../runtime/coordinator-operation.ts";
import { ConsumerGroup } from "./consumer-group.ts";
import { currentAssignmentRecord } from "./consumer-group-records.ts";
import type { ConsumerMember } from "./members/consumer-member.ts";
import { removeConsumerMembers } from "./members/remove-members.ts";
import { fencedInstanceIdError, unknownInstanceIdError } from "./members/static-members.ts";

export function handleLeaveHeartbeat(
  state: GroupCoordinatorState,
  request: ConsumerGroupHeartbeatRequest,
): CoordinatorResult<GroupRecord, ConsumerGroupHeartbeatResponse> | ApiError {
  const { groupId, memberId, memberEpoch: epoch } = request;
  const group = findGroupOrError(state, groupId, ConsumerGroup, "consumer");
  if (isApiError(group)) return group;
  const member = leavingMember(group, request);
  if (isApiError(member)) return member;
  const change = new PendingGroupChange();
  if (epoch === specialMemberEpoch.leavingTemporarily)
    change.records.push(currentAssignmentRecord(groupId, absent(member)));
  else removeConsumerMembers(state, group, new Set([member]), change);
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
  if (instanceId === null) return findMemberOrError(group, memberId);
  const member = group.memberOfInstance(instanceId);
  return member === undefined
    ? unknownInstanceIdError(instanceId)
    : (fencedInstanceIdError(member, memberId) ?? member);
}

/**
 * The member keeps its partitions until its session expires. It has sent its last commit, so their assignment epochs
 * are no longer needed.
 */
function absent(member: ConsumerMember): ConsumerMember {
  return {
    ...member,
    epoch: specialMemberEpoch.leavingTemporarily,
    assigned: withAssignmentEpoch(member.assigned, 0),
    revoking: emptyPartitionEpochs,
  };
}
