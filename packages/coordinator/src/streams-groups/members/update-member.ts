/**
 * Updates a member from its request. Changes of the member, the topics or the settings increase the group epoch, a new
 * epoch gets a new target assignment, and the member takes its next step towards it.
 */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { ApiError } from "../../groups/api-error.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { isAssignmentDue } from "../../groups/group-target.ts";
import { isInitialRebalanceDelayed, startInitialRebalanceDelay } from "../initial-delay.ts";
import { reconcileMember, type TargetAssignment } from "../reconciliation.ts";
import { type StreamsGroupStatus, streamsStatusCode } from "../statuses.ts";
import type { StreamsGroup } from "../streams-group.ts";
import { currentAssignmentRecord, streamsGroupEpochRecord } from "../streams-group-records.ts";
import { assignTasks, standbyReplicasConfigKey } from "../target-assignment.ts";
import { noTasks, type TasksByKind } from "../tasks.ts";
import type { UpdatedTopology } from "../topology/update-topology.ts";
import { cancelDeadline, setRevocationDeadline } from "./member-deadlines.ts";
import { isMemberReconciled, isSameAssignment, type StreamsMember, streamsMemberState } from "./streams-member.ts";

export interface MemberUpdate extends UpdatedTopology {
  readonly state: GroupCoordinatorState;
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

export function updateStreamsGroupEpoch(update: MemberUpdate, change: PendingGroupChange): GroupEpoch {
  const { state, group, topology, configured, metadataHash, hasChanged } = update;
  const validatedTopologyEpoch = configured.status === undefined ? topology.epoch : -1;
  const replicas = String(state.settings().streamsGroup(group.id).standbyReplicas);
  const isRaised =
    hasChanged ||
    metadataHash !== group.metadataHash ||
    validatedTopologyEpoch !== group.validatedTopologyEpoch ||
    group.assignmentConfigs.get(standbyReplicasConfigKey) !== replicas;
  const epoch = isRaised ? group.epoch + 1 : group.epoch;
  const assignmentConfigs = new Map([[standbyReplicasConfigKey, replicas]]);
  if (isRaised) {
    change.records.push(
      streamsGroupEpochRecord(group.id, { epoch, metadataHash, validatedTopologyEpoch, assignmentConfigs }),
    );
  }
  return { epoch, assignmentConfigs };
}

/** Returns the member's target assignment, which is recomputed for a new group epoch. */
export function resolveTargetAssignment(
  update: MemberUpdate,
  groupEpoch: GroupEpoch,
  statuses: StreamsGroupStatus[],
  change: PendingGroupChange,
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

function isWaitingForOthers(state: GroupCoordinatorState, group: StreamsGroup, change: PendingGroupChange): boolean {
  if (isInitialRebalanceDelayed(state, group.id)) return true;
  const { initialRebalanceDelayMs } = state.settings().streamsGroup(group.id);
  if (group.memberCount > 0 || initialRebalanceDelayMs === 0) return false;
  change.whenAppended(() => startInitialRebalanceDelay(state, group.id, initialRebalanceDelayMs));
  return true;
}

function delayed(statusDetail: string): StreamsGroupStatus {
  return { statusCode: streamsStatusCode.ASSIGNMENT_DELAYED, statusDetail };
}

/** Returns the member after its next step towards the target. */
export function reconcileAndRecordMember(
  { state, group, member }: MemberUpdate,
  target: TargetAssignment,
  owned: TasksByKind | null,
  change: PendingGroupChange,
): StreamsMember | ApiError {
  if (isMemberReconciled(member, target.epoch)) return member;
  const next = reconcileMember(member, { target, owned, owners: group.owners });
  if (next === undefined) return unknownState;
  if (isSameAssignment(member, next)) return next;
  change.records.push(currentAssignmentRecord(group.id, next));
  change.whenAppended(() => {
    if (next.state === streamsMemberState.unrevoked) setRevocationDeadline(state, group.id, next);
    else cancelDeadline(state, "rebalance", { groupId: group.id, memberId: next.id });
  });
  return next;
}

const unknownState: ApiError = {
  code: errorCode.FENCED_MEMBER_EPOCH,
  message: "The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.",
};
