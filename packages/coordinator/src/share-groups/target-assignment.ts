/** The target assignment of a share group. */

import { javaStringHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type Assignment, emptyAssignment, isSameAssignment, isSameSet } from "../groups/assignment.ts";
import type { PendingGroupChange } from "../groups/group-change.ts";
import { isAssignmentDue, recordTargetAssignment, type TargetAssignmentFormat } from "../groups/group-target.ts";
import { assignWithSimpleAssignor } from "./assignor/simple-assignor.ts";
import type { ShareGroup } from "./share-group.ts";
import { targetAssignmentEpochRecord, targetAssignmentRecord } from "./share-group-records.ts";
import type { ShareMember } from "./share-member.ts";

const form: TargetAssignmentFormat<Assignment> = {
  nothing: emptyAssignment,
  isSame: isSameAssignment,
  ofMember: targetAssignmentRecord,
  ofGroup: targetAssignmentEpochRecord,
};

export interface GroupMemberContext {
  readonly state: GroupCoordinatorState;
  readonly group: ShareGroup;
  /** The member after the update. */
  readonly member: ShareMember;
}

export interface TargetAssignment {
  readonly epoch: number;
  readonly assignment: Assignment;
}

/** Returns the member's target assignment, which is recomputed for a new group epoch. */
export function resolveTargetAssignment(
  where: GroupMemberContext,
  groupEpoch: number,
  change: PendingGroupChange,
): TargetAssignment {
  const { state, group, member } = where;
  const { epoch } = group.target;
  const { assignmentIntervalMs } = state.settings().shareGroup(group.id);
  if (epoch >= groupEpoch || !isAssignmentDue(state, group, assignmentIntervalMs))
    return { epoch, assignment: group.targets.get(member.id) ?? emptyAssignment };
  const members = [...[...group.members.values()].filter(({ id }) => id !== member.id), member];
  const assignment = assign(where, members);
  recordTargetAssignment(state, group, { epoch: groupEpoch, members, assignment }, form, change);
  return { epoch: groupEpoch, assignment: assignment.get(member.id) ?? emptyAssignment };
}

function assign(
  { state, group }: GroupMemberContext,
  members: readonly ShareMember[],
): ReadonlyMap<string, Assignment> {
  const { topics } = state.services.image();
  const [first] = members;
  return assignWithSimpleAssignor({
    members: members.map(({ id, topicNames }) => {
      const inOrder = sortInJavaHashOrder(topicNames, javaStringHashCode, "copied");
      const topicIds = new Set(inOrder.flatMap((name) => topics.topic(name)?.id ?? []));
      return { id, topicIds, assigned: group.targets.get(id) ?? emptyAssignment };
    }),
    isUniform: members.every(({ topicNames }) => isSameSet(topicNames, first?.topicNames ?? topicNames)),
    assignablePartitions: (topicId) => {
      const initialized = group.states?.initialized.get(topicId)?.partitions ?? [];
      return [...initialized].sort((a, b) => a - b);
    },
  });
}
