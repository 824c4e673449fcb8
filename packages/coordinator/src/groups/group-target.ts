/**
 * The target assignment of a group. It is recomputed when the group epoch has increased, but not more often than the
 * group's assignment interval.
 */

import { javaStringHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { CoordinatedGroup } from "./group.ts";
import type { PendingGroupChange } from "./group-change.ts";
import type { GroupRecord } from "./group-record.ts";

interface GroupWithTarget<Work> extends CoordinatedGroup {
  readonly target: { readonly timestampMs: number };
  readonly assignedMs: number;
  /** By member id. */
  readonly targets: ReadonlyMap<string, Work>;
}

/** How a type of group compares and records target assignments. */
export interface TargetAssignmentFormat<Work> {
  readonly nothing: Work;
  isSame(a: Work, b: Work): boolean;
  ofMember(groupId: string, memberId: string, work: Work): GroupRecord;
  ofGroup(groupId: string, epoch: number, timestampMs: number): GroupRecord;
}

export interface NewTargetAssignment<Work> {
  /** The group epoch that the target is for. */
  readonly epoch: number;
  readonly members: readonly { readonly id: string }[];
  /** By member id; missing members get nothing. */
  readonly assignment: ReadonlyMap<string, Work>;
}

/** Whether the assignment interval has passed since the last target. One that was loaded from the log delays nothing. */
export function isAssignmentDue(
  state: GroupCoordinatorState,
  { target, assignedMs }: GroupWithTarget<unknown>,
  intervalMs: number,
): boolean {
  const isFirst = target.timestampMs === 0;
  return isFirst || state.services.monotonicMs() >= assignedMs + intervalMs;
}

export function recordTargetAssignment<Work>(
  state: GroupCoordinatorState,
  group: GroupWithTarget<Work>,
  { epoch, members, assignment }: NewTargetAssignment<Work>,
  form: TargetAssignmentFormat<Work>,
  change: PendingGroupChange,
): void {
  for (const { id } of sortInJavaHashOrder(members, ({ id }) => javaStringHashCode(id))) {
    const [before, after] = [group.targets.get(id), assignment.get(id) ?? form.nothing];
    if (before === undefined || !form.isSame(before, after)) change.records.push(form.ofMember(group.id, id, after));
  }
  change.records.push(form.ofGroup(group.id, epoch, state.services.nowMs()));
  const fields = { groupId: group.id, epoch, members: members.length };
  change.whenAppended(() => {
    // A new group is created by the replay of its records.
    const replayed = state.groups.get(group.id);
    if (replayed !== undefined && "assignedMs" in replayed) replayed.assignedMs = state.services.monotonicMs();
    state.services.logger.info(`A ${group.type} group has a new assignment`, fields);
  });
}
