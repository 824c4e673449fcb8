/** The target assignment of a consumer group, made by the assignor that most members prefer. */
import type { MetadataImage } from "@samsa/metadata/image";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type Assignment, emptyAssignment, isSameAssignment } from "../groups/assignment.ts";
import type { PendingGroupChange } from "../groups/group-change.ts";
import { isAssignmentDue, recordTargetAssignment, type TargetAssignmentFormat } from "../groups/group-target.ts";
import type { Assignor, MemberToAssign } from "./assignors/assignor.ts";
import { rangeAssignor } from "./assignors/range-assignor.ts";
import { uniformAssignor } from "./assignors/uniform-assignor.ts";
import type { ConsumerGroup } from "./consumer-group.ts";
import { targetAssignmentEpochRecord, targetAssignmentRecord } from "./consumer-group-records.ts";
import type { ConsumerMember } from "./members/consumer-member.ts";
import type { TargetAssignment } from "./reconciliation.ts";
import { subscribedTopicsOfMember } from "./subscribed-topics.ts";

const assignors: ReadonlyMap<string, Assignor> = new Map([
  ["uniform", uniformAssignor],
  ["range", rangeAssignor],
]);

const form: TargetAssignmentFormat<Assignment> = {
  nothing: emptyAssignment,
  isSame: isSameAssignment,
  ofMember: targetAssignmentRecord,
  ofGroup: targetAssignmentEpochRecord,
};

export interface GroupMemberContext {
  readonly state: GroupCoordinatorState;
  readonly group: ConsumerGroup;
  /** The member after the update. */
  readonly member: ConsumerMember;
}

/** Returns the member's target assignment, which is recomputed for a new group epoch. */
export function resolveTargetAssignment(
  where: GroupMemberContext,
  groupEpoch: number,
  change: PendingGroupChange,
): TargetAssignment {
  const { state, group, member } = where;
  const { target } = group;
  const { assignmentIntervalMs } = state.settings().consumerGroup(group.id);
  if (target.epoch >= groupEpoch || !isAssignmentDue(state, group, assignmentIntervalMs))
    return { epoch: target.epoch, assignment: memberTargetAssignment(group, member) };
  const members = listMembersWithUpdate(group, member);
  const assignment = assign(where, members);
  recordTargetAssignment(state, group, { epoch: groupEpoch, members, assignment }, form, change);
  return { epoch: groupEpoch, assignment: assignment.get(member.id) ?? emptyAssignment };
}

/** Returns the group's members, including the updated one. */
export function listMembersWithUpdate(group: ConsumerGroup, member: ConsumerMember): ConsumerMember[] {
  const others = [...group.members.values()].filter(({ id, instanceId }) => {
    return id !== member.id && (instanceId === null || instanceId !== member.instanceId);
  });
  return [...others, member];
}

/** A static member that rejoins with another member id keeps its target assignment. */
export function memberTargetAssignment(group: ConsumerGroup, { id, instanceId }: ConsumerMember): Assignment {
  const memberId = instanceId === null ? id : (group.instances.get(instanceId) ?? id);
  return group.targets.get(memberId) ?? emptyAssignment;
}

function assign(
  { state, group, member }: GroupMemberContext,
  members: readonly ConsumerMember[],
): Map<string, Assignment> {
  const { topics } = state.services.image();
  const toAssign = members.map(
    (member): MemberToAssign => ({
      id: member.id,
      instanceId: member.instanceId,
      topicIds: new Set(idsOf(subscribedTopicsOfMember(member, group.regexes), topics)),
      assigned: memberTargetAssignment(group, member),
    }),
  );
  const name = preferredAssignor(members, state.settings().consumerAssignors, member);
  const assignor = assignors.get(name) ?? uniformAssignor;
  return assignor({
    members: toAssign,
    isUniform: haveSameSubscription(members),
    partitionCount: (topicId) => topics.topicById(topicId)?.partitions.size ?? 0,
  });
}

function idsOf(names: ReadonlySet<string>, topics: MetadataImage["topics"]): string[] {
  return [...names].flatMap((name) => topics.topic(name)?.id ?? []);
}

/** As in Kafka, a subscription with both names and a regular expression counts as different. */
function haveSameSubscription(members: readonly ConsumerMember[]): boolean {
  const [first, ...others] = members;
  if (first === undefined || (first.topicRegex !== "" && first.topicNames.size > 0)) return first === undefined;
  return others.every(
    ({ topicRegex, topicNames }) =>
      topicRegex === first.topicRegex &&
      topicNames.size === first.topicNames.size &&
      [...topicNames].every((name) => first.topicNames.has(name)),
  );
}

/**
 * Returns the assignor that most members prefer, or the broker's first one if none has a preference. If several have
 * one vote each, the vote of `member` decides, whose heartbeat triggers the assignment, as in Kafka.
 */
export function preferredAssignor(
  members: Iterable<ConsumerMember>,
  available: readonly string[],
  member?: ConsumerMember,
): string {
  const votes = new Map<string | null, number>();
  for (const { serverAssignor } of members) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
  }
  const most = Math.max(...votes.values());
  const inOrder = [most === 1 ? (member?.serverAssignor ?? null) : null, ...assignors.keys()];
  return inOrder.find((name) => votes.get(name) === most) ?? available[0] ?? "uniform";
}
