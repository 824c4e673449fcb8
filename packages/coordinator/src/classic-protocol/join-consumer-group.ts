/**
 * JoinGroup in a consumer group: a member with the classic protocol joins, or takes its next step towards its target
 * assignment. The response does not wait for other members: the coordinator assigns, and the member gets its partitions
 * with SyncGroup.
 */
import { errorCode, randomUuid } from "@samsa/protocol";
import type { JoinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import type { JoinResponse } from "../classic-groups/classic-member.ts";
import { type JoinGroupResult, joinGroupErrorResult } from "../classic-groups/joining.ts";
import { unknownMemberId } from "../classic-groups/member-responses.ts";
import type { ConsumerGroup } from "../consumer-groups/consumer-group.ts";
import type { ConsumerMember } from "../consumer-groups/members/consumer-member.ts";
import { cancelDeadline, setDeadline } from "../consumer-groups/members/member-deadlines.ts";
import {
  type MemberUpdate,
  updateConsumerMember,
  updateSubscription,
} from "../consumer-groups/members/update-member.ts";
import { allUseClassicProtocol, downgradeToClassicGroup } from "../consumer-groups/migration/downgrade-group.ts";
import { listMembersWithUpdate } from "../consumer-groups/target-assignment.ts";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { isApiError } from "../groups/api-error.ts";
import { PendingGroupChange } from "../groups/group-change.ts";
import type { RequestContext } from "../runtime/coordinator-operation.ts";
import {
  applyJoinRequestToMember,
  consumerGroupJoinError,
  findOrCreateJoiningMember,
  readOwnedPartitions,
} from "./joining-classic-member.ts";

/** From this version on, a new member first gets its id and then joins with it. */
const knownMemberIdVersion = 4;

export function handleClassicJoinInConsumerGroup(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  request: JoinGroupRequest,
  context: RequestContext,
): JoinGroupResult {
  const isNew = request.memberId === unknownMemberId;
  const error = consumerGroupJoinError(state, group, request);
  if (error !== errorCode.NONE) return refuse(error);
  const memberId = isNew ? randomUuid(state.services.random.bytes(16)) : request.memberId;
  if (isNew && request.groupInstanceId === null && context.apiVersion >= knownMemberIdVersion) {
    return joinGroupErrorResult(errorCode.MEMBER_ID_REQUIRED, memberId);
  }
  const change = new PendingGroupChange();
  const before = findOrCreateJoiningMember(state, group, request, memberId, change);
  const member = typeof before === "number" ? before : applyJoinRequestToMember(before, request, context);
  if (typeof before === "number" || typeof member === "number") return refuse(Number(member));
  const owned = readOwnedPartitions(state, request);
  const update = { state, group, before, member, owned, mayDescribe: () => true };
  return isLastToChange(state, group, member) ? downgrade(update) : join(update, change);
}

/** Unlike a classic group, a consumer group returns no member id with an error. */
function refuse(error: number): JoinGroupResult {
  return joinGroupErrorResult(error, unknownMemberId);
}

/** Whether this member was the last one with the new protocol, and now rejoins with the classic one. */
function isLastToChange(state: GroupCoordinatorState, group: ConsumerGroup, member: ConsumerMember): boolean {
  const present = member.instanceId === null ? undefined : group.memberOfInstance(member.instanceId);
  return present?.classic === null && allUseClassicProtocol(state, listMembersWithUpdate(group, member));
}

/** Downgrades the consumer group to a classic group, so the records of the member's update are not needed. */
function downgrade(update: MemberUpdate): JoinGroupResult {
  const { state, group, member } = update;
  const subscription = updateSubscription(update, new PendingGroupChange());
  const needsRebalance = isApiError(subscription) || group.target.epoch < subscription.groupEpoch;
  const change = new PendingGroupChange();
  downgradeToClassicGroup(state, group, { members: listMembersWithUpdate(group, member), needsRebalance }, change);
  return change.result(joined(member, needsRebalance ? member.epoch : group.epoch));
}

function join(update: MemberUpdate, change: PendingGroupChange): JoinGroupResult {
  const { state, group, member } = update;
  const updated = updateConsumerMember(update, change);
  if (isApiError(updated)) return refuse(updated.code);
  const name = { groupId: group.id, memberId: member.id };
  change.whenAppended(() => {
    cancelDeadline(state, "join", name);
    setDeadline(state, "session", name, member.classic?.sessionTimeoutMs ?? 0);
    setDeadline(state, "sync", name, member.rebalanceTimeoutMs);
  });
  return change.result(joined(updated, updated.epoch));
}

/** There is no leader, because the coordinator assigns. */
function joined({ id, classic }: ConsumerMember, generationId: number): JoinResponse {
  const protocolName = classic?.supportedProtocols[0]?.name ?? null;
  return { errorCode: errorCode.NONE, memberId: id, generationId, protocolType: "consumer", protocolName };
}
