/**
 * The topology as the members of a streams group send it to the broker, which creates internal topics and tasks from
 * it.
 */
import type { StreamsGroupHeartbeatRequestSubtopology } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { coPartitionGroups } from "../graph/co-partitioning.ts";
import { type InternalTopic, listInternalTopics, resolveTopicName } from "../graph/internal-topics.ts";
import { splitIntoSubTopologies, subTopologyHasTasks } from "../graph/sub-topologies.ts";
import type { Topology, TopologyStep } from "../graph/topology.ts";

/** Stands for the default of the group or the broker. */
const defaultReplication = -1;

/**
 * Every list is sorted, because the broker compares the topologies of all members field by field, including members in
 * Java.
 */
export function topologyForHeartbeat(
  topology: Topology,
  applicationId: string,
): StreamsGroupHeartbeatRequestSubtopology[] {
  return splitIntoSubTopologies(topology.steps)
    .flatMap((steps, number) =>
      subTopologyHasTasks(steps) ? [subtopology(topology, applicationId, steps, String(number))] : [],
    )
    .sort((one, other) => (one.subtopologyId < other.subtopologyId ? -1 : 1));
}

function subtopology(
  topology: Topology,
  applicationId: string,
  steps: readonly TopologyStep[],
  subtopologyId: string,
): StreamsGroupHeartbeatRequestSubtopology {
  const nameOf = (topic: string): string => resolveTopicName(topology, applicationId, topic);
  const isInternal = (topic: string): boolean => topology.repartitionTopics.has(topic);
  const read = steps.flatMap((step) => (step.kind === "source" ? step.topics : []));
  const written = steps.flatMap((step) => (step.kind === "sink" && typeof step.topic === "string" ? [step.topic] : []));
  const { repartition, changelogs } = listInternalTopics(topology, applicationId, steps);
  const sourceTopics = read.filter((topic) => !isInternal(topic)).sort();
  const indexesOf = (topics: readonly string[], all: readonly string[]): number[] =>
    topics.map((topic) => all.indexOf(topic)).filter((index) => index >= 0);
  return {
    subtopologyId,
    sourceTopics,
    sourceTopicRegex: [],
    stateChangelogTopics: changelogs.map(topicInfo),
    repartitionSinkTopics: [...new Set(written.filter(isInternal).map(nameOf))].sort(),
    repartitionSourceTopics: repartition.map(topicInfo),
    copartitionGroups: coPartitionGroups(topology, steps, applicationId).map((topics) => ({
      sourceTopics: indexesOf(topics, sourceTopics),
      sourceTopicRegex: [],
      repartitionSourceTopics: indexesOf(
        topics.map(nameOf),
        repartition.map(({ name }) => name),
      ),
    })),
  };
}

function topicInfo({ name, partitions = 0, settings }: InternalTopic) {
  const topicConfigs = Object.entries(settings).map(([key, value]) => ({ key, value }));
  return { name, partitions, replicationFactor: defaultReplication, topicConfigs };
}
