/**
 * Updates a member from its request. Changed topics or newly initialized partitions increase the group epoch, a new
 * epoch gets a new target assignment, and the member takes it over.
 */
import { type Assignment, isSameAssignment, isSameSet } from "../groups/assignment.ts";
import type { PendingGroupChange } from "../groups/group-change.ts";
import { updateGroupEpoch } from "../groups/group-epoch.ts";
import { currentAssignmentRecord, shareGroupEpochRecord, shareMemberRecord } from "./share-group-records.ts";
import { isSameMemberMetadata, type ShareMember } from "./share-member.ts";
import { type GroupMemberContext, resolveTargetAssignment } from "./target-assignment.ts";

export interface MemberUpdate extends GroupMemberContext {
  readonly before: ShareMember;
  /** All topics that members subscribe to, after the update. */
  readonly topicNames: ReadonlySet<string>;
}

export interface UpdatedMember {
  readonly member: ShareMember;
  readonly groupEpoch: number;
}

export function updateShareMember(update: MemberUpdate, change: PendingGroupChange): UpdatedMember {
  const { group, before, member } = update;
  if (!isSameMemberMetadata(before, member)) change.records.push(shareMemberRecord(group.id, member));
  const groupEpoch = updateEpoch(update, change);
  const target = resolveTargetAssignment(update, groupEpoch, change);
  const isAtTarget = member.epoch === target.epoch;
  if (isAtTarget && groupEpoch === group.epoch) return { member, groupEpoch };
  const assigned = subscriptionOf(update, target.assignment);
  if (isAtTarget && isSameAssignment(assigned, member.assigned)) return { member, groupEpoch };
  const epochs = isAtTarget ? {} : { epoch: target.epoch, previousEpoch: member.epoch };
  const next = { ...member, ...epochs, assigned };
  change.records.push(currentAssignmentRecord(group.id, next));
  return { member: next, groupEpoch };
}

function updateEpoch({ state, group, before, member, topicNames }: MemberUpdate, change: PendingGroupChange): number {
  const isUpToDate = group.target.epoch >= group.epoch;
  const hasChanged = !isSameSet(before.topicNames, member.topicNames) || (isUpToDate && group.hasUnassigned);
  return updateGroupEpoch(
    state,
    group,
    { hasChanged: hasChanged, topicNames: () => topicNames },
    shareGroupEpochRecord,
    change,
  );
}

/** Omits unsubscribed topics: the target may be older than the member's newest subscription. */
function subscriptionOf({ state, member }: MemberUpdate, target: Assignment): Assignment {
  const { topics } = state.services.image();
  return new Map([...target].filter(([topicId]) => member.topicNames.has(topics.topicById(topicId)?.name ?? "")));
}
