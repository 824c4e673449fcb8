/**
 * ConsumerGroupHeartbeat: a member joins, updates its subscription, revokes partitions and gets new ones, or leaves
 * (KIP-848).
 */
import { errorCode } from "@samsa/protocol";
import type { ConsumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import type { ConsumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../groups/api-error.ts";
import { PendingGroupChange } from "../groups/group-change.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import { specialMemberEpoch } from "../groups/members/member-epoch.ts";
import { isSamePartitionEpochs, toTopicPartitionList } from "../groups/partition-epochs.ts";
import type { CoordinatorOperation, CoordinatorResult, RequestContext } from "../runtime/coordinator-operation.ts";
import { handleLeaveHeartbeat } from "./leave-consumer-group.ts";
import {
  applyHeartbeatToMember,
  findOrCreateHeartbeatGroup,
  findOrCreateHeartbeatMember,
} from "./members/heartbeating-member.ts";
import { setDeadline } from "./members/member-deadlines.ts";
import { updateConsumerMember } from "./members/update-member.ts";
import { unsupportedAssignorError, validateHeartbeat } from "./validate-heartbeat.ts";

type Result = CoordinatorResult<GroupRecord, ConsumerGroupHeartbeatResponse>;

export const consumerGroupHeartbeat: CoordinatorOperation<
  GroupCoordinatorState,
  GroupRecord,
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse
> = {
  createsGroup: true,
  handle(state, request, context) {
    const error =
      validateHeartbeat(request, context.apiVersion) ??
      unsupportedAssignorError(request, state.settings().consumerAssignors);
    const result =
      error ?? (isLeaving(request) ? handleLeaveHeartbeat(state, request) : heartbeat(state, request, context));
    return isApiError(result) ? { records: [], response: refused(result) } : result;
  },
  refuse: (request, code, { apiVersion }) => refused(validateHeartbeat(request, apiVersion) ?? { code, message: null }),
};

function isLeaving({ memberEpoch: epoch }: ConsumerGroupHeartbeatRequest): boolean {
  return epoch === specialMemberEpoch.leaving || epoch === specialMemberEpoch.leavingTemporarily;
}

function heartbeat(
  state: GroupCoordinatorState,
  request: ConsumerGroupHeartbeatRequest,
  context: RequestContext,
): Result | ApiError {
  const change = new PendingGroupChange();
  const group = findOrCreateHeartbeatGroup(state, request, change);
  if (isApiError(group)) return group;
  const before = findOrCreateHeartbeatMember(state, group, request, change);
  if (isApiError(before)) return before;
  const member = applyHeartbeatToMember(before, request, context);
  const owned = request.topicPartitions;
  const mayDescribe = context.mayDescribe ?? (() => true);
  const updated = updateConsumerMember({ state, group, before, member, owned, mayDescribe }, change);
  if (isApiError(updated)) return updated;
  const { sessionTimeoutMs, heartbeatIntervalMs } = state.settings().consumerGroup(group.id);
  const name = { groupId: group.id, memberId: member.id };
  change.whenAppended(() => setDeadline(state, "session", name, sessionTimeoutMs));
  const sendsAssignment =
    request.memberEpoch === specialMemberEpoch.joining ||
    isWhole(request) ||
    !isSamePartitionEpochs(before.assigned, updated.assigned);
  return change.result({
    ...nothing,
    memberId: updated.id,
    memberEpoch: updated.epoch,
    heartbeatIntervalMs,
    assignment: sendsAssignment ? { topicPartitions: toTopicPartitionList(updated.assigned) } : null,
  });
}

/** A member sends all fields if it may have missed a response. */
function isWhole(request: ConsumerGroupHeartbeatRequest): boolean {
  const hasSubscription = request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null;
  return request.rebalanceTimeoutMs !== -1 && hasSubscription && request.topicPartitions !== null;
}

const nothing: ConsumerGroupHeartbeatResponse = {
  throttleTimeMs: 0,
  errorCode: errorCode.NONE,
  errorMessage: null,
  memberId: null,
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  assignment: null,
};

function refused({ code, message }: ApiError): ConsumerGroupHeartbeatResponse {
  return { ...nothing, errorCode: code, errorMessage: message };
}
