/** The partitions at each member's endpoint, for interactive queries. */
import type { TopicsImage } from "@samsa/metadata/image";
import type { StreamsGroupHeartbeatResponseEndpointToPartitions as EndpointPartitions } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import type { AssignmentEpochsByPartition } from "../groups/partition-epochs.ts";
import type { StreamsMember } from "./members/streams-member.ts";
import { toTaskIdList } from "./tasks.ts";
import { listSourceTopics, type StreamsGroupTopology } from "./topology/topology.ts";

/** Members without an endpoint cannot be queried. */
export function listPartitionsByEndpoint(
  members: Iterable<StreamsMember>,
  topology: StreamsGroupTopology,
  topics: TopicsImage,
): EndpointPartitions[] {
  const sources = new Map(topology.subtopologies.map((each) => [each.subtopologyId, listSourceTopics(each)]));
  // The number of tasks is that of the topic with the most partitions, so other topics may have fewer.
  const partitionsOf = (tasks: AssignmentEpochsByPartition) =>
    toTaskIdList(tasks).flatMap(({ subtopologyId, partitions }) =>
      (sources.get(subtopologyId) ?? []).map((topic) => {
        const count = topics.topic(topic)?.partitions.size ?? 0;
        return { topic, partitions: partitions.filter((partition) => partition < count) };
      }),
    );
  return Array.from(members).flatMap(({ userEndpoint, assigned }) => {
    if (userEndpoint === null) return [];
    const [activePartitions, standbyPartitions] = [partitionsOf(assigned.active), partitionsOf(assigned.standby)];
    return [{ userEndpoint, activePartitions, standbyPartitions }];
  });
}
