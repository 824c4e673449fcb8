/** ShareGroupHeartbeat: a member joins, updates its subscription and gets its partitions, or leaves (KIP-932). */
import { errorCode } from "@samsa/protocol";
import type { ShareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import type { ShareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../groups/api-error.ts";
import { isSameAssignment } from "../groups/assignment.ts";
import { PendingGroupChange } from "../groups/group-change.ts";
import { findGroupOrError, findMemberOrError } from "../groups/group-lookup.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";
import { toTopicPartitionList } from "../groups/partition-epochs.ts";
import type { CoordinatorOperation, RequestContext } from "../runtime/coordinator-operation.ts";
import {
  applyHeartbeatToMember,
  findOrCreateHeartbeatGroup,
  findOrCreateHeartbeatMember,
  validateHeartbeat,
} from "./heartbeating-member.ts";
import { removeShareMember, setSessionTimeout } from "./member-sessions.ts";
import { ShareGroup } from "./share-group.ts";
import {
  initializeMissingShareStates,
  type SharePartitionToInitialize,
} from "./states/initialize-missing-share-states.ts";
import { updateShareMember } from "./update-member.ts";

export interface ShareHeartbeatResponse {
  readonly response: ShareGroupHeartbeatResponse;
  /** The state that the share coordinator must initialize. */
  readonly newStates: readonly SharePartitionToInitialize[];
}

export const shareGroupHeartbeat: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  ShareGroupHeartbeatRequest,
  ShareHeartbeatResponse
> = {
  createsGroup: true,
  handle(state, request, context) {
    const change = new PendingGroupChange();
    const isLeaving = request.memberEpoch === specialMemberEpoch.leaving;
    const response =
      validateHeartbeat(request) ??
      (isLeaving ? leave(state, request, change) : heartbeat(state, request, context, change));
    return isApiError(response) ? { records: [], response: refused(response) } : change.result(response);
  },
  refuse: (request, code) => refused(validateHeartbeat(request) ?? { code, message: null }),
};

function leave(
  state: GroupCoordinatorState,
  { groupId, memberId, memberEpoch: epoch }: ShareGroupHeartbeatRequest,
  change: PendingGroupChange,
): ShareHeartbeatResponse | ApiError {
  const group = findGroupOrError(state, groupId, ShareGroup, "share");
  if (isApiError(group)) return group;
  const member = findMemberOrError(group, memberId);
  if (isApiError(member)) return member;
  removeShareMember(state, group, member, change);
  return { response: { ...nothing, memberId, memberEpoch: epoch }, newStates: [] };
}

function heartbeat(
  state: GroupCoordinatorState,
  request: ShareGroupHeartbeatRequest,
  context: RequestContext,
  change: PendingGroupChange,
): ShareHeartbeatResponse | ApiError {
  const group = findOrCreateHeartbeatGroup(state, request);
  if (isApiError(group)) return group;
  const before = findOrCreateHeartbeatMember(group, request);
  if (isApiError(before)) return before;
  const member = applyHeartbeatToMember(before, request, context);
  const topicNames = group.topicNamesWith(member);
  const updated = updateShareMember({ state, group, before, member, topicNames }, change);
  const newStates = initializeMissingShareStates(state, group, { epoch: updated.groupEpoch, topicNames }, change);
  change.whenAppended(() => setSessionTimeout(state, group.id, member.id));
  const { assigned } = updated.member;
  // A member sends all fields if it may have missed a response.
  const sendsAssignment = request.subscribedTopicNames !== null || !isSameAssignment(before.assigned, assigned);
  return {
    response: {
      ...nothing,
      memberId: member.id,
      memberEpoch: updated.member.epoch,
      heartbeatIntervalMs: state.settings().shareGroup(group.id).heartbeatIntervalMs,
      assignment: sendsAssignment ? { topicPartitions: toTopicPartitionList(assigned) } : null,
    },
    newStates,
  };
}

const nothing: ShareGroupHeartbeatResponse = {
  throttleTimeMs: 0,
  errorCode: errorCode.NONE,
  errorMessage: null,
  memberId: null,
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  assignment: null,
};

function refused({ code, message }: ApiError): ShareHeartbeatResponse {
  return { response: { ...nothing, errorCode: code, errorMessage: message }, newStates: [] };
}
