/** Finds or creates the member that joins a consumer group with the classic protocol, and reads its subscription. */
import { errorCode } from "@samsa/protocol";
import type { JoinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { emptyBuffer } from "../classic-groups/classic-member.ts";
import { unknownMemberId } from "../classic-groups/member-responses.ts";
import type { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import { type ConsumerMember, newConsumerMember } from "../consumer-groups/members/consumer-member.ts";
import { replaceConsumerMember } from "../consumer-groups/members/replace-member.ts";
import { findMemberByIdentity } from "../consumer-groups/migration/classic-member.ts";
import { decodeConsumerSubscription } from "../consumer-groups/migration/consumer-protocol.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { PendingGroupChange } from "../groups/group-change.ts";
import { groupFullError } from "../groups/group-lookup.ts";
import type { TopicPartitions } from "../groups/partition-epochs.ts";
import type { RequestContext } from "../runtime/coordinator-operation.ts";

export function consumerGroupJoinError(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  request: JoinGroupRequest,
): number {
  const { memberId, protocolType, protocols } = request;
  if (state.settings().migrationPolicy === "disabled") return errorCode.INCONSISTENT_GROUP_PROTOCOL;
  const full = groupFullError(group, state.settings().consumerMembersMax, memberId);
  if (full !== undefined) return full.code;
  const isShared = protocols.some(({ name }) => isCommon(group, name));
  return protocolType === "consumer" && isShared ? errorCode.NONE : errorCode.INCONSISTENT_GROUP_PROTOCOL;
}

/** Whether all members with the classic protocol support this one. */
function isCommon(group: ConsumerGroup, protocol: string): boolean {
  return [...group.members.values()].every(
    ({ classic }) => classic === null || classic.supportedProtocols.some(({ name }) => name === protocol),
  );
}

/** Returns the existing or new member, updated with this request, or an error code. */
export function findOrCreateJoiningMember(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  request: JoinGroupRequest,
  memberId: string,
  change: PendingGroupChange,
): ConsumerMember | number {
  const { groupInstanceId: instanceId } = request;
  if (instanceId === null) return group.members.get(memberId) ?? newConsumerMember(memberId);
  if (request.memberId !== unknownMemberId) return findMemberByIdentity(group, request);
  const present = group.memberOfInstance(instanceId);
  return present === undefined
    ? newConsumerMember(memberId)
    : replaceConsumerMember(state, group, present, memberId, change);
}

/** Returns the updated member or an error code. */
export function applyJoinRequestToMember(
  member: ConsumerMember,
  { groupInstanceId, rebalanceTimeoutMs, sessionTimeoutMs, protocols }: JoinGroupRequest,
  { clientId, clientHost }: RequestContext,
): ConsumerMember | number {
  const subscription = decodeConsumerSubscription(protocols[0]?.metadata ?? emptyBuffer);
  if (subscription === undefined) return errorCode.UNKNOWN_SERVER_ERROR;
  return {
    ...member,
    instanceId: groupInstanceId ?? member.instanceId,
    rackId: subscription.rackId || member.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topicNames: new Set(subscription.topics),
    topicRegex: "",
    classic: { sessionTimeoutMs, supportedProtocols: protocols },
  };
}

export function readOwnedPartitions(
  { services }: GroupCoordinatorState,
  { protocols }: JoinGroupRequest,
): TopicPartitions[] {
  const { topics } = services.image();
  const owned = decodeConsumerSubscription(protocols[0]?.metadata ?? emptyBuffer)?.ownedPartitions ?? [];
  return owned.flatMap(({ topic, partitions }) => {
    const topicId = topics.topic(topic)?.id;
    return topicId === undefined ? [] : [{ topicId, partitions }];
  });
}
