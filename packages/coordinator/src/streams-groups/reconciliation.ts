/**
 * Moves a member from its current to its target tasks: it first revokes tasks, and then gets those that others have
 * released.
 */

import { type AssignmentChanges, computeAssignmentChanges } from "../groups/assignment-changes.ts";
import { mergePartitionEpochs } from "../groups/partition-epochs.ts";
import { type StreamsMember, streamsMemberState } from "./members/streams-member.ts";
import type { TaskOwners } from "./task-owners.ts";
import {
  hasNoTasks,
  includesAnyTask,
  noOwnedTasks,
  type OwnedTasks,
  type TaskKind,
  type TasksByKind,
  taskKinds,
} from "./tasks.ts";

export interface TargetAssignment {
  readonly epoch: number;
  readonly tasks: TasksByKind;
}

export interface ReconciliationInput {
  readonly target: TargetAssignment;
  /** The tasks that the member reports; null if the request does not include them. */
  readonly owned: TasksByKind | null;
  readonly owners: TaskOwners;
}

/** Returns undefined if the member's state is unknown and it does not report an empty assignment. */
export function reconcileMember(member: StreamsMember, options: ReconciliationInput): StreamsMember | undefined {
  const { target, owned } = options;
  switch (member.state) {
    case streamsMemberState.stable:
      return member.epoch === target.epoch ? member : next(member, member.epoch, options);
    case streamsMemberState.unrevoked:
      return holdsAny(member.revoking, owned) ? member : next(member, member.epoch + 1, options);
    case streamsMemberState.unreleased:
      return next(member, member.epoch, options);
    default:
      return owned !== null && hasNoTasks(owned) ? next(member, target.epoch, options) : undefined;
  }
}

/** If the member does not report its tasks, it may still have them. */
function holdsAny(tasks: OwnedTasks, owned: TasksByKind | null): boolean {
  return owned === null || includesAnyTask(owned, tasks);
}

/** `epoch`: the member's epoch while it still has tasks to revoke. */
function next(member: StreamsMember, epoch: number, options: ReconciliationInput): StreamsMember {
  const { target, owned } = options;
  const changes = {
    active: changesOf("active", member, options),
    standby: changesOf("standby", member, options),
    warmup: changesOf("warmup", member, options),
  };
  const each = (part: "kept" | "revoked" | "gained"): OwnedTasks => ({
    active: changes.active[part],
    standby: changes.standby[part],
    warmup: changes.warmup[part],
  });
  const revoked = each("revoked");
  if (!hasNoTasks(revoked) && holdsAny(revoked, owned)) {
    const { unrevoked: state } = streamsMemberState;
    return { ...member, epoch, previousEpoch: member.epoch, state, assigned: each("kept"), revoking: revoked };
  }
  const isWaiting = taskKinds.some((kind) => changes[kind].isWaiting);
  return {
    ...member,
    epoch: target.epoch,
    previousEpoch: member.epoch,
    state: isWaiting ? streamsMemberState.unreleased : streamsMemberState.stable,
    assigned: mergedTasks(each("kept"), each("gained")),
    revoking: noOwnedTasks,
  };
}

function changesOf(kind: TaskKind, member: StreamsMember, { target, owners }: ReconciliationInput): AssignmentChanges {
  return computeAssignmentChanges(member.assigned[kind], target.tasks[kind], {
    epoch: kind === "active" ? target.epoch : 0,
    isFree: (subtopologyId, partition) => isFree(kind, member.processId, owners, subtopologyId, partition),
  });
}

/** An active task can be at one process only, copies at several; and a process can have each task only once. */
function isFree(
  kind: TaskKind,
  processId: string,
  owners: TaskOwners,
  subtopologyId: string,
  partition: number,
): boolean {
  if (kind === "active" && owners.hasActive(subtopologyId, partition)) return false;
  return !owners.isAt(processId, taskKinds, subtopologyId, partition);
}

function mergedTasks(a: OwnedTasks, b: OwnedTasks): OwnedTasks {
  return {
    active: mergePartitionEpochs(a.active, b.active),
    standby: mergePartitionEpochs(a.standby, b.standby),
    warmup: mergePartitionEpochs(a.warmup, b.warmup),
  };
}
