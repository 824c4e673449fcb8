/**
 * Updates a member from its request. Changes of the member, the topics or the settings increase the group epoch, a new
 * epoch gets a new target assignment, and the member takes its next step towards it.
 */
import { errorCode } from "@samsa/protocol";
import type { GroupState } from "../../group-coordinator/group-state.ts";
import type { ApiError } from "../../groups/api-error.ts";
import type { GroupChange } from "../../groups/group-change.ts";
import { isAssignmentDue } from "../../groups/group-target.ts";
import { beginInitialDelay, isInitialRebalanceDelayed } from "../initial-delay.ts";
import { reconcileMember, type TargetAssignment } from "../reconciliation.ts";
import { type GroupStatus, statusCode } from "../statuses.ts";
import type { StreamsGroup } from "../streams-group.ts";
import { currentAssignmentRecord, epochRecord } from "../streams-group-records.ts";
import { assignTasks, standbyReplicasConfig } from "../target-assignment.ts";
import { noTasks, type Tasks } from "../tasks.ts";
import type { UpdatedTopology } from "../topology/update-topology.ts";
import { cancelDeadline, setRevocationDeadline } from "./member-deadlines.ts";
import { isReconciled, isSameAssignment, memberState, type StreamsMember } from "./streams-member.ts";

export interface MemberUpdate extends UpdatedTopology {
  readonly state: GroupState;
  readonly group: StreamsGroup;
  /** The member after the update. */
  readonly member: StreamsMember;
  /** Whether the member is new or its metadata has changed. */
  readonly hasChanged: boolean;
}

interface GroupEpoch {
  readonly epoch: number;
  readonly assignmentConfigs: ReadonlyMap<string, string>;
}

export function updateEpoch(update: MemberUpdate, change: GroupChange): GroupEpoch {
  const { state, group, topology, configured, metadataHash, hasChanged } = update;
  const validatedTopologyEpoch = configured.status === undefined ? topology.epoch : -1;
  const replicas = String(state.settings().streamsGroup(group.id).standbyReplicas);
  const isRaised =
    hasChanged ||
    metadataHash !== group.metadataHash ||
    validatedTopologyEpoch !== group.validatedTopologyEpoch ||
    group.assignmentConfigs.get(standbyReplicasConfig) !== replicas;
  const epoch = isRaised ? group.epoch + 1 : group.epoch;
  const assignmentConfigs = new Map([[standbyReplicasConfig, replicas]]);
  if (isRaised) {
    change.records.push(epochRecord(group.id, { epoch, metadataHash, validatedTopologyEpoch, assignmentConfigs }));
  }
  return { epoch, assignmentConfigs };
}

/** Returns the member's target assignment, which is recomputed for a new group epoch. */
export function targetAssignmentFor(
  update: MemberUpdate,
  groupEpoch: GroupEpoch,
  statuses: GroupStatus[],
  change: GroupChange,
): TargetAssignment {
  const { state, group, member, configured } = update;
  const last: TargetAssignment = { epoch: group.target.epoch, tasks: group.targets.get(member.id) ?? noTasks };
  if (isWaitingForOthers(state, group, change)) {
    statuses.push(delayed("Assignment delayed due to the configured initial rebalance delay."));
    return { ...last, tasks: noTasks };
  }
  if (last.epoch >= groupEpoch.epoch) return last;
  if (!isAssignmentDue(state, group, state.settings().streamsGroup(group.id).assignmentIntervalMs)) {
    statuses.push(delayed("Assignment delayed due to the configured assignment interval."));
    return last;
  }
  const members = [...[...group.members.values()].filter(({ id }) => id !== member.id), member];
  const assignment = assignTasks(state, group, { ...groupEpoch, members, configured }, change);
  return { epoch: groupEpoch.epoch, tasks: assignment.get(member.id) ?? noTasks };
}

function isWaitingForOthers(state: GroupState, group: StreamsGroup, change: GroupChange): boolean {
  if (isInitialRebalanceDelayed(state, group.id)) return true;
  const { initialRebalanceDelayMs } = state.settings().streamsGroup(group.id);
  if (group.memberCount > 0 || initialRebalanceDelayMs === 0) return false;
  change.whenAppended(() => beginInitialDelay(state, group.id, initialRebalanceDelayMs));
  return true;
}

function delayed(statusDetail: string): GroupStatus {
  return { statusCode: statusCode.ASSIGNMENT_DELAYED, statusDetail };
}

/** Returns the member after its next step towards the target. */
export function reconcile(
  { state, group, member }: MemberUpdate,
  target: TargetAssignment,
  owned: Tasks | null,
  change: GroupChange,
): StreamsMember | ApiError {
  if (isReconciled(member, target.epoch)) return member;
  const next = reconcileMember(member, { target, owned, owners: group.owners });
  if (next === undefined) return unknownState;
  if (isSameAssignment(member, next)) return next;
  change.records.push(currentAssignmentRecord(group.id, next));
  change.whenAppended(() => {
    if (next.state === memberState.unrevoked) setRevocationDeadline(state, group.id, next);
    else cancelDeadline(state, "rebalance", { groupId: group.id, memberId: next.id });
  });
  return next;
}

const unknownState: ApiError = {
  code: errorCode.FENCED_MEMBER_EPOCH,
  message: "The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.",
};
