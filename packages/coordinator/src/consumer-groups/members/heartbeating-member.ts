/** Finds or creates the group and the member of a heartbeat. */
import { errorCode, randomUuid } from "@samsa/protocol";
import type { ConsumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { ClassicGroup } from "../../classic-groups/classic-group.ts";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../../groups/api-error.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { findMemberOrError, groupFullError, groupNotFoundError } from "../../groups/group-lookup.ts";
import { memberEpochError, specialMemberEpoch } from "../../groups/members/member-epoch.ts";
import { includesAllPartitions } from "../../groups/partition-epochs.ts";
import type { RequestContext } from "../../runtime/coordinator-operation.ts";
import { ConsumerGroup } from "../consumer-group.ts";
import { upgradeToConsumerGroup } from "../migration/upgrade-group.ts";
import { type ConsumerMember, newConsumerMember } from "./consumer-member.ts";
import { replaceConsumerMember } from "./replace-member.ts";
import { fencedInstanceIdError, unknownInstanceIdError } from "./static-members.ts";

export function findOrCreateHeartbeatGroup(
  state: GroupCoordinatorState,
  request: ConsumerGroupHeartbeatRequest,
  change: PendingGroupChange,
): ConsumerGroup | ApiError {
  const group = joinedGroup(state, request, change);
  if (isApiError(group)) return group;
  return groupFullError(group, state.settings().consumerMembersMax, request.memberId) ?? group;
}

/** An empty classic group is replaced by a new consumer group; one with members is upgraded. */
function joinedGroup(
  state: GroupCoordinatorState,
  { groupId, memberEpoch: epoch }: ConsumerGroupHeartbeatRequest,
  change: PendingGroupChange,
): ConsumerGroup | ApiError {
  const present = state.groups.get(groupId);
  if (present instanceof ConsumerGroup) return present;
  const isJoining = epoch === specialMemberEpoch.joining;
  if (isJoining && (present === undefined || present instanceof ClassicGroup)) {
    if (present !== undefined && present.memberCount > 0) return upgradeToConsumerGroup(state, present, change);
    change.records.push(...(present?.deletionRecords() ?? []));
    return new ConsumerGroup(groupId);
  }
  return groupNotFoundError(groupId, present, "consumer", "Consumer group");
}

export function findOrCreateHeartbeatMember(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  request: ConsumerGroupHeartbeatRequest,
  change: PendingGroupChange,
): ConsumerMember | ApiError {
  const { instanceId, memberEpoch: epoch } = request;
  const memberId = request.memberId === "" ? randomUuid(state.services.random.bytes(16)) : request.memberId;
  const isJoining = epoch === specialMemberEpoch.joining;
  if (instanceId === null) {
    const member = isJoining
      ? (group.members.get(memberId) ?? newConsumerMember(memberId))
      : findMemberOrError(group, memberId);
    return isApiError(member) ? member : (epochError(member, request) ?? member);
  }
  const present = group.memberOfInstance(instanceId);
  if (isJoining) {
    if (present === undefined) return group.members.get(memberId) ?? newConsumerMember(memberId);
    const isReleased = present.epoch === specialMemberEpoch.leavingTemporarily || present.classic !== null;
    return isReleased
      ? replaceConsumerMember(state, group, present, memberId, change)
      : unreleased(present, memberId, instanceId);
  }
  if (present === undefined) return unknownInstanceIdError(instanceId);
  return fencedInstanceIdError(present, memberId) ?? epochError(present, request) ?? present;
}

function epochError(member: ConsumerMember, request: ConsumerGroupHeartbeatRequest): ApiError | undefined {
  const { memberEpoch: epoch, topicPartitions: owned } = request;
  if (epoch === specialMemberEpoch.joining) return undefined;
  const hasOnlyItsOwn = owned !== null && includesAllPartitions(member.assigned, owned);
  return memberEpochError(member, { epoch, hasOnlyItsOwn, type: "consumer" });
}

function unreleased(present: ConsumerMember, memberId: string, instanceId: string): ApiError {
  const message =
    `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by ` +
    `${present.id} member.`;
  return { code: errorCode.UNRELEASED_INSTANCE_ID, message };
}

/** Returns the member updated with this heartbeat. Omitted fields do not change. */
export function applyHeartbeatToMember(
  member: ConsumerMember,
  request: ConsumerGroupHeartbeatRequest,
  { clientId, clientHost }: RequestContext,
): ConsumerMember {
  const { subscribedTopicNames: names, rebalanceTimeoutMs } = request;
  return {
    ...member,
    instanceId: request.instanceId ?? member.instanceId,
    rackId: request.rackId ?? member.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? member.serverAssignor,
    topicNames: names === null ? member.topicNames : new Set(names),
    topicRegex: request.subscribedTopicRegex ?? member.topicRegex,
    clientId,
    clientHost,
    classic: null,
  };
}
