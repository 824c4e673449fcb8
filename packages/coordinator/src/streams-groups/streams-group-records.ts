/** Creates the records of a streams group. A null value deletes the key. */
import type { Int64 } from "@samsa/protocol";
import type { GroupRecord } from "../groups/group-record.ts";
import type { StreamsMember } from "./members/streams-member.ts";
import { type OwnedTasks, type TasksByKind, tasksToLists, toTaskIdList } from "./tasks.ts";
import type { StreamsGroupTopology } from "./topology/topology.ts";

export type StreamsGroupRecord = Extract<GroupRecord, { type: `StreamsGroup${string}` }>;

export function streamsMemberRecord(groupId: string, member: StreamsMember): StreamsGroupRecord {
  const { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, topologyEpoch, processId, userEndpoint } =
    member;
  const fields = {
    instanceId,
    rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    topologyEpoch,
    processId,
    userEndpoint,
  };
  return {
    type: "StreamsGroupMemberMetadata",
    key: { groupId, memberId: member.id },
    value: { ...fields, clientTags: entriesOf(member.clientTags) },
  };
}

export function topologyRecord(groupId: string, topology: StreamsGroupTopology): StreamsGroupRecord {
  return { type: "StreamsGroupTopology", key: { groupId }, value: topology };
}

export interface StreamsGroupEpochState {
  readonly epoch: number;
  readonly metadataHash: Int64;
  /** The epoch of the topology if all its topics exist; otherwise -1. */
  readonly validatedTopologyEpoch: number;
  /** The assignor's settings by name. */
  readonly assignmentConfigs: ReadonlyMap<string, string>;
}

/** Topology descriptions need a plug-in (KIP-1331), which is not supported. */
const noDescription = { storedDescriptionTopologyEpoch: -1, failedDescriptionTopologyEpoch: -1 };

export function streamsGroupEpochRecord(groupId: string, groupEpoch: StreamsGroupEpochState): StreamsGroupRecord {
  const { assignmentConfigs, ...value } = groupEpoch;
  return {
    type: "StreamsGroupMetadata",
    key: { groupId },
    value: { ...value, lastAssignmentConfigs: entriesOf(assignmentConfigs), ...noDescription },
  };
}

export function targetAssignmentRecord(groupId: string, memberId: string, target: TasksByKind): StreamsGroupRecord {
  return { type: "StreamsGroupTargetAssignmentMember", key: { groupId, memberId }, value: tasksToLists(target) };
}

export function targetAssignmentEpochRecord(
  groupId: string,
  assignmentEpoch: number,
  assignmentTimestamp: number,
): StreamsGroupRecord {
  const value = { assignmentEpoch, assignmentTimestamp };
  return { type: "StreamsGroupTargetAssignmentMetadata", key: { groupId }, value };
}

export function currentAssignmentRecord(groupId: string, member: StreamsMember): StreamsGroupRecord {
  const [assigned, revoking] = [recorded(member.assigned), recorded(member.revoking)];
  return {
    type: "StreamsGroupCurrentMemberAssignment",
    key: { groupId, memberId: member.id },
    value: {
      memberEpoch: member.epoch,
      previousMemberEpoch: member.previousEpoch,
      state: member.state,
      activeTasks: assigned.active,
      standbyTasks: assigned.standby,
      warmupTasks: assigned.warmup,
      activeTasksPendingRevocation: revoking.active,
      standbyTasksPendingRevocation: revoking.standby,
      warmupTasksPendingRevocation: revoking.warmup,
    },
  };
}

/** Only active tasks are recorded with their assignment epochs. */
function recorded({ active, standby, warmup }: OwnedTasks) {
  const withoutEpochs = (tasks: OwnedTasks["standby"]) =>
    toTaskIdList(tasks).map((ids) => ({ ...ids, assignmentEpochs: null }));
  return {
    active: toTaskIdList(active).map(({ subtopologyId, partitions }) => ({
      subtopologyId,
      partitions,
      assignmentEpochs: partitions.map((partition) => active.get(subtopologyId)?.get(partition) as number),
    })),
    standby: withoutEpochs(standby),
    warmup: withoutEpochs(warmup),
  };
}

export function memberTombstones(groupId: string, memberId: string): StreamsGroupRecord[] {
  const key = { groupId, memberId };
  return [
    { type: "StreamsGroupCurrentMemberAssignment", key, value: null },
    { type: "StreamsGroupTargetAssignmentMember", key, value: null },
    { type: "StreamsGroupMemberMetadata", key, value: null },
  ];
}

/** Returns the tombstones of a group, without those of its members. */
export function groupTombstones(groupId: string): StreamsGroupRecord[] {
  return [
    { type: "StreamsGroupTargetAssignmentMetadata", key: { groupId }, value: null },
    { type: "StreamsGroupMetadata", key: { groupId }, value: null },
    { type: "StreamsGroupTopology", key: { groupId }, value: null },
  ];
}

function entriesOf(values: ReadonlyMap<string, string>): { key: string; value: string }[] {
  return [...values.keys()].sort().map((key) => ({ key, value: values.get(key) as string }));
}
