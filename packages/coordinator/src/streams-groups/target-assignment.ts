/** The target assignment of a streams group. */
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { PendingGroupChange } from "../groups/group-change.ts";
import { recordTargetAssignment, type TargetAssignmentFormat } from "../groups/group-target.ts";
import { assignTasksSticky } from "./assignor/sticky-assignor.ts";
import type { StreamsMember } from "./members/streams-member.ts";
import type { StreamsGroup } from "./streams-group.ts";
import { targetAssignmentEpochRecord, targetAssignmentRecord } from "./streams-group-records.ts";
import { isSameTasks, noTasks, type TasksByKind } from "./tasks.ts";
import type { ConfiguredTopology } from "./topology/configured-topology.ts";

/** The number of standby copies of each stateful task. */
export const standbyReplicasConfigKey = "num.standby.replicas";

const form: TargetAssignmentFormat<TasksByKind> = {
  nothing: noTasks,
  isSame: isSameTasks,
  ofMember: targetAssignmentRecord,
  ofGroup: targetAssignmentEpochRecord,
};

export interface TaskAssignmentInput {
  /** The group epoch that the target is for. */
  readonly epoch: number;
  readonly members: readonly StreamsMember[];
  readonly configured: ConfiguredTopology;
  readonly assignmentConfigs: ReadonlyMap<string, string>;
}

/** Returns the tasks of each member, by member id. */
export function assignTasks(
  state: GroupCoordinatorState,
  group: StreamsGroup,
  toAssign: TaskAssignmentInput,
  change: PendingGroupChange,
): ReadonlyMap<string, TasksByKind> {
  const assignment = assign(group, toAssign);
  recordTargetAssignment(state, group, { ...toAssign, assignment }, form, change);
  return assignment;
}

/** There are no tasks while topics are missing. */
function assign(
  group: StreamsGroup,
  { members, configured, assignmentConfigs }: TaskAssignmentInput,
): ReadonlyMap<string, TasksByKind> {
  const { status, topology, taskCounts } = configured;
  if (status !== undefined || topology === undefined) return new Map();
  return assignTasksSticky({
    members: members.map(({ id, processId }) => ({ id, processId, tasks: group.targets.get(id) ?? noTasks })),
    subtopologies: topology.subtopologies.map(({ subtopologyId: id, stateChangelogTopics }) => ({
      id,
      taskCount: taskCounts.get(id) ?? 0,
      isStateful: stateChangelogTopics.length > 0,
    })),
    standbyReplicas: Number(assignmentConfigs.get(standbyReplicasConfigKey) ?? 0),
  });
}
