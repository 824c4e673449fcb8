/** ShareGroupHeartbeat: a member joins, updates its subscription and gets its partitions, or leaves (KIP-932). */
import { errorCode } from "@samsa/protocol";
import type { ShareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import type { ShareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import type { GroupState } from "../group-coordinator/group-state.ts";
import { type ApiError, isError } from "../groups/api-error.ts";
import { isSameAssignment } from "../groups/assignment.ts";
import { GroupChange } from "../groups/group-change.ts";
import { groupOrError, memberOrError } from "../groups/group-lookup.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { memberEpoch } from "../groups/members/member-epoch.ts";
import { topicPartitions } from "../groups/partition-epochs.ts";
import type { CoordinatorOperation, RequestContext } from "../runtime/coordinator-operation.ts";
import { findGroup, findMember, memberAfterHeartbeat, validateHeartbeat } from "./heartbeating-member.ts";
import { removeMember, setSessionTimeout } from "./member-sessions.ts";
import { ShareGroup } from "./share-group.ts";
import {
  initializeMissingShareStates,
  type SharePartitionToInitialize,
} from "./states/initialize-missing-share-states.ts";
import { updateMember } from "./update-member.ts";

export interface ShareHeartbeatResponse {
  readonly response: ShareGroupHeartbeatResponse;
  /** The state that the share coordinator must initialize. */
  readonly newStates: readonly SharePartitionToInitialize[];
}

export const shareGroupHeartbeat: CoordinatorOperation<
  GroupState,
  GroupRecord,
  ShareGroupHeartbeatRequest,
  ShareHeartbeatResponse
> = {
  handle(state, request, context) {
    const change = new GroupChange();
    const isLeaving = request.memberEpoch === memberEpoch.leaving;
    const response =
      validateHeartbeat(request) ??
      (isLeaving ? leave(state, request, change) : heartbeat(state, request, context, change));
    return isError(response) ? { records: [], response: refused(response) } : change.result(response);
  },
  refuse: (request, code) => refused(validateHeartbeat(request) ?? { code, message: null }),
};

function leave(
  state: GroupState,
  { groupId, memberId, memberEpoch: epoch }: ShareGroupHeartbeatRequest,
  change: GroupChange,
): ShareHeartbeatResponse | ApiError {
  const group = groupOrError(state, groupId, ShareGroup, "share");
  if (isError(group)) return group;
  const member = memberOrError(group, memberId);
  if (isError(member)) return member;
  removeMember(state, group, member, change);
  return { response: { ...nothing, memberId, memberEpoch: epoch }, newStates: [] };
}

function heartbeat(
  state: GroupState,
  request: ShareGroupHeartbeatRequest,
  context: RequestContext,
  change: GroupChange,
): ShareHeartbeatResponse | ApiError {
  const group = findGroup(state, request);
  if (isError(group)) return group;
  const before = findMember(group, request);
  if (isError(before)) return before;
  const member = memberAfterHeartbeat(before, request, context);
  const topicNames = group.topicNamesWith(member);
  const updated = updateMember({ state, group, before, member, topicNames }, change);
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
      assignment: sendsAssignment ? { topicPartitions: topicPartitions(assigned) } : null,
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
