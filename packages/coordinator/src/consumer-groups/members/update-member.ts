/**
 * Updates a member from its request. A changed subscription or changed topics increase the group epoch, a new epoch
 * gets a new target assignment, and the member takes its next step towards it.
 */
import { errorCode } from "@samsa/protocol";
import { type ApiError, isApiError } from "../../groups/api-error.ts";
import { isSameSet } from "../../groups/assignment.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { updateGroupEpoch } from "../../groups/group-epoch.ts";
import { isSamePartitionEpochs, type TopicPartitions } from "../../groups/partition-epochs.ts";
import {
  consumerGroupEpochRecord,
  consumerMemberRecord,
  currentAssignmentRecord,
  partitionMetadataTombstone,
} from "../consumer-group-records.ts";
import { reconcileMember, type TargetAssignment } from "../reconciliation.ts";
import { type RegexSubscription, updateRegexSubscription } from "../regexes/topic-regexes.ts";
import { subscribedTopicsOfMember, subscribedTopicsOfMembers } from "../subscribed-topics.ts";
import { listMembersWithUpdate, resolveTargetAssignment } from "../target-assignment.ts";
import {
  type ConsumerMember,
  consumerMemberState,
  isMemberReconciled,
  isSameMemberMetadata,
} from "./consumer-member.ts";
import { cancelDeadline, setRevocationDeadline } from "./member-deadlines.ts";

export interface MemberUpdate extends RegexSubscription {
  /** The partitions that the member reports; null if the request does not include them. */
  readonly owned: readonly TopicPartitions[] | null;
}

/** Returns the updated member. */
export function updateConsumerMember(update: MemberUpdate, change: PendingGroupChange): ConsumerMember | ApiError {
  const subscription = updateSubscription(update, change);
  if (isApiError(subscription)) return subscription;
  const target = resolveTargetAssignment(update, subscription.groupEpoch, change);
  return reconcile(update, target, subscription.hasChanged, change);
}

/** Returns the group epoch, which is increased if the subscription has changed. */
export function updateSubscription(
  update: MemberUpdate,
  change: PendingGroupChange,
): { readonly groupEpoch: number; readonly hasChanged: boolean } | ApiError {
  const { group, before, member } = update;
  if (!isSameMemberMetadata(before, member)) change.records.push(consumerMemberRecord(group.id, member));
  const hasOtherNames = !isSameSet(before.topicNames, member.topicNames);
  const regexChange = updateRegexSubscription(update, change);
  if (typeof regexChange === "object") return regexChange;
  return {
    groupEpoch: updateEpoch(update, hasOtherNames || regexChange === "known", change),
    hasChanged: hasOtherNames || regexChange !== "none",
  };
}

function updateEpoch({ state, group, member }: MemberUpdate, hasChanged: boolean, change: PendingGroupChange): number {
  const topicNames = () => subscribedTopicsOfMembers(listMembersWithUpdate(group, member), group.regexes);
  const epoch = updateGroupEpoch(
    state,
    group,
    { hasChanged: hasChanged, topicNames },
    consumerGroupEpochRecord,
    change,
  );
  if (group.hasPartitionMetadata) change.records.push(partitionMetadataTombstone(group.id));
  return epoch;
}

function reconcile(
  update: MemberUpdate,
  target: TargetAssignment,
  hasSubscriptionChanged: boolean,
  change: PendingGroupChange,
): ConsumerMember | ApiError {
  const { state, group, member, owned } = update;
  if (!hasSubscriptionChanged && isMemberReconciled(member, target.epoch)) return member;
  const names = subscribedTopicsOfMember(member, group.regexes);
  const { topics } = state.services.image();
  const next = reconcileMember(member, {
    target,
    hasSubscriptionChanged,
    owned,
    readsTopic: (topicId) => names.has(topics.topicById(topicId)?.name ?? ""),
    isOwned: (topicId, partition) => group.owners.has(topicId, partition),
  });
  if (next === undefined) return unknownState;
  if (isSameAssignment(member, next)) return next;
  change.records.push(currentAssignmentRecord(group.id, next));
  if (next.classic === null) change.whenAppended(() => limitRevocation(update, next));
  return next;
}

const unknownState: ApiError = {
  code: errorCode.FENCED_MEMBER_EPOCH,
  message: "The consumer group member is in a unknown state. The member must abandon all its partitions and rejoin.",
};

function limitRevocation({ state, group }: MemberUpdate, member: ConsumerMember): void {
  if (member.state === consumerMemberState.unrevoked) setRevocationDeadline(state, group.id, member);
  else cancelDeadline(state, "rebalance", { groupId: group.id, memberId: member.id });
}

function isSameAssignment(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    a.epoch === b.epoch &&
    a.previousEpoch === b.previousEpoch &&
    a.state === b.state &&
    isSamePartitionEpochs(a.assigned, b.assigned) &&
    isSamePartitionEpochs(a.revoking, b.revoking)
  );
}
