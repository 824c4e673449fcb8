/** StreamsGroupDescribe for one group: its topology, its epochs, and the current and target tasks of each member. */

import type { WithDescription } from "@samsa/protocol";
import type {
  StreamsGroupDescribeResponseDescribedGroup,
  StreamsGroupDescribeResponseMember,
  StreamsGroupDescribeResponseTopology,
} from "@samsa/protocol/messages/streams-group-describe-response";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { describeGroupsOperation, type GroupDescription } from "../groups/group-description.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import type { StreamsMember } from "./members/streams-member.ts";
import { StreamsGroup } from "./streams-group.ts";
import { noTasks, tasksToLists } from "./tasks.ts";
import { type StreamsGroupTopology, type Subtopology, sortedSubtopologies } from "./topology/topology.ts";

type DescribedGroup = WithDescription<StreamsGroupDescribeResponseDescribedGroup>;

/** Topology descriptions need a plug-in (KIP-1331), which is not supported. */
const noDescription = { topologyDescription: null, topologyDescriptionStatus: 0 };

export const streamsGroupDescribe: CoordinatorOperation<GroupCoordinatorState, GroupRecord, string, DescribedGroup> =
  describeGroupsOperation(
    StreamsGroup,
    "streams",
    { ...noDescription, topology: null, members: [], assignorName: null },
    (group): Omit<DescribedGroup, keyof GroupDescription> => {
      const { configured } = group;
      // The partition counts of the application's internal topics are only known if all source topics exist.
      const topology = configured?.status === undefined ? (configured?.topology ?? group.topology) : group.topology;
      return {
        ...noDescription,
        topology: topology === undefined ? null : describedTopology(topology),
        members: Array.from(group.members.values(), (member) => describedMember(group, member)),
        assignorName: "sticky",
        ...(group.topology?.description !== undefined && { description: group.topology.description }),
      };
    },
  );

function describedTopology(topology: StreamsGroupTopology): StreamsGroupDescribeResponseTopology {
  return {
    epoch: topology.epoch,
    subtopologies: sortedSubtopologies(topology).map((subtopology) => ({
      subtopologyId: subtopology.subtopologyId,
      sourceTopics: [...subtopology.sourceTopics].sort(),
      repartitionSinkTopics: [...subtopology.repartitionSinkTopics].sort(),
      stateChangelogTopics: byName(subtopology.stateChangelogTopics),
      repartitionSourceTopics: byName(subtopology.repartitionSourceTopics),
    })),
  };
}

function byName(topics: Subtopology["stateChangelogTopics"]): Subtopology["stateChangelogTopics"] {
  return [...topics].sort((a, b) => (a.name < b.name ? -1 : 1));
}

function describedMember(group: StreamsGroup, member: StreamsMember): StreamsGroupDescribeResponseMember {
  return {
    memberId: member.id,
    memberEpoch: member.epoch,
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topologyEpoch: member.topologyEpoch,
    processId: member.processId,
    userEndpoint: member.userEndpoint,
    clientTags: Array.from(member.clientTags, ([key, value]) => ({ key, value })),
    taskOffsets: [],
    taskEndOffsets: [],
    assignment: tasksToLists(member.assigned),
    targetAssignment: tasksToLists(group.targets.get(member.id) ?? noTasks),
    isClassic: false,
  };
}
