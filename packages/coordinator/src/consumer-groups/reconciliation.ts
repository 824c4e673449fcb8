/**
 * Moves a member from its current to its target assignment: it first revokes partitions, and then gets those that
 * others have released.
 */
import type { Assignment } from "../groups/assignment.ts";
import { type AssignmentChanges, computeAssignmentChanges } from "../groups/assignment-changes.ts";
import {
  type AssignmentEpochsByPartition,
  emptyPartitionEpochs,
  includesAnyPartition,
  mergePartitionEpochs,
  type TopicPartitions,
} from "../groups/partition-epochs.ts";
import { type ConsumerMember, consumerMemberState } from "./members/consumer-member.ts";

export interface TargetAssignment {
  readonly epoch: number;
  readonly assignment: Assignment;
}

export interface ReconciliationInput {
  readonly target: TargetAssignment;
  readonly hasSubscriptionChanged: boolean;
  /** The partitions that the member reports; null if the request does not include them. */
  readonly owned: readonly TopicPartitions[] | null;
  readsTopic(topicId: string): boolean;
  /** Whether a member has the partition or has not released it yet. */
  isOwned(topicId: string, partition: number): boolean;
}

/** Returns undefined if the member's state is unknown and it does not report an empty assignment. */
export function reconcileMember(member: ConsumerMember, options: ReconciliationInput): ConsumerMember | undefined {
  const { target, hasSubscriptionChanged, owned } = options;
  const unsubscribed = (): ConsumerMember => (hasSubscriptionChanged ? withoutUnread(member, options) : member);
  switch (member.state) {
    case consumerMemberState.stable:
      return member.epoch === target.epoch ? unsubscribed() : next(member, options);
    case consumerMemberState.unrevoked:
      return holdsAny(member.revoking, owned) ? unsubscribed() : next(member, options);
    case consumerMemberState.unreleased:
      return next(member, options);
    default:
      return owned?.length === 0 ? next(member, options) : undefined;
  }
}

/** If the member does not report its partitions, it may still have them. */
function holdsAny(partitions: AssignmentEpochsByPartition, owned: readonly TopicPartitions[] | null): boolean {
  return owned === null || includesAnyPartition(partitions, owned);
}

/** Partitions of unsubscribed topics are revoked at once, because the next target assignment may take a while. */
function withoutUnread(member: ConsumerMember, { readsTopic, owned }: ReconciliationInput): ConsumerMember {
  const unread = [...member.assigned].filter(([topicId]) => !readsTopic(topicId));
  if (unread.length === 0) return member;
  const assigned = new Map(member.assigned);
  const revoking = new Map(member.revoking);
  for (const [topicId, partitions] of unread) {
    assigned.delete(topicId);
    revoking.set(topicId, new Map([...(revoking.get(topicId) ?? []), ...partitions]));
  }
  const updated = { ...member, previousEpoch: member.epoch, assigned };
  return holdsAny(revoking, owned) ? { ...updated, state: consumerMemberState.unrevoked, revoking } : updated;
}

function next(member: ConsumerMember, options: ReconciliationInput): ConsumerMember {
  const { target, owned } = options;
  const { kept, revoked, gained, isWaiting } = changesOf(member, options);
  if (revoked.size > 0 && holdsAny(revoked, owned)) {
    const { epoch } = member;
    return { ...member, previousEpoch: epoch, state: consumerMemberState.unrevoked, assigned: kept, revoking: revoked };
  }
  return {
    ...member,
    epoch: target.epoch,
    previousEpoch: member.epoch,
    state: isWaiting ? consumerMemberState.unreleased : consumerMemberState.stable,
    assigned: mergePartitionEpochs(kept, gained),
    revoking: emptyPartitionEpochs,
  };
}

function changesOf(member: ConsumerMember, { target, readsTopic, isOwned }: ReconciliationInput): AssignmentChanges {
  const requested = new Map([...target.assignment].filter(([topicId]) => readsTopic(topicId)));
  return computeAssignmentChanges(member.assigned, requested, {
    epoch: target.epoch,
    // A member can keep partitions that it is about to revoke itself.
    isFree: (topicId, partition) =>
      !isOwned(topicId, partition) || member.revoking.get(topicId)?.has(partition) === true,
  });
}
