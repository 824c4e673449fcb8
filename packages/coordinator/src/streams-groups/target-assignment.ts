/** The target assignment of a streams group. */
import type { GroupState } from "../group-coordinator/group-state.ts";
import type { GroupChange } from "../groups/group-change.ts";
import { recordTargetAssignment, type TargetAssignmentFormat } from "../groups/group-target.ts";
import { assignSticky } from "./assignor/sticky-assignor.ts";
import type { StreamsMember } from "./members/streams-member.ts";
import type { StreamsGroup } from "./streams-group.ts";
import { targetAssignmentRecord, targetEpochRecord } from "./streams-group-records.ts";
import { isSameTasks, noTasks, type Tasks } from "./tasks.ts";
import type { ConfiguredTopology } from "./topology/configured-topology.ts";

/** The number of standby copies of each stateful task. */
export const standbyReplicasConfig = "num.standby.replicas";

const form: TargetAssignmentFormat<Tasks> = {
  nothing: noTasks,
  isSame: isSameTasks,
  ofMember: targetAssignmentRecord,
  ofGroup: targetEpochRecord,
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
  state: GroupState,
  group: StreamsGroup,
  toAssign: TaskAssignmentInput,
  change: GroupChange,
): ReadonlyMap<string, Tasks> {
  const assignment = assign(group, toAssign);
  recordTargetAssignment(state, group, { ...toAssign, assignment }, form, change);
  return assignment;
}

/** There are no tasks while topics are missing. */
function assign(
  group: StreamsGroup,
  { members, configured, assignmentConfigs }: TaskAssignmentInput,
): ReadonlyMap<string, Tasks> {
  const { status, topology, taskCounts } = configured;
  if (status !== undefined || topology === undefined) return new Map();
  return assignSticky({
    members: members.map(({ id, processId }) => ({ id, processId, tasks: group.targets.get(id) ?? noTasks })),
    subtopologies: topology.subtopologies.map(({ subtopologyId: id, stateChangelogTopics }) => ({
      id,
      taskCount: taskCounts.get(id) ?? 0,
      isStateful: stateChangelogTopics.length > 0,
    })),
    standbyReplicas: Number(assignmentConfigs.get(standbyReplicasConfig) ?? 0),
  });
}
