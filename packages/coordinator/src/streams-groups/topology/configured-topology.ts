/**
 * A group's topology configured for the existing topics: the number of tasks of each sub-topology, and the internal
 * topics to create first.
 */
import type { TopicsImage } from "@samsa/metadata/image";
import { javaStringHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import type { CreateTopicsRequestCreatableTopic } from "@samsa/protocol/messages/create-topics-request";
import { type InvalidTopology, type StreamsGroupStatus, streamsStatusCode } from "../statuses.ts";
import { decidePartitionCounts } from "./partition-counts.ts";
import {
  listRequiredTopics,
  listSourceTopics,
  type StreamsGroupTopology,
  type Subtopology,
  sortedSubtopologies,
} from "./topology.ts";

export interface ConfiguredTopology {
  /** The topology with the partition counts of its internal topics; undefined if they cannot be computed. */
  readonly topology: StreamsGroupTopology | undefined;
  /** Sub-topology id → number of tasks, sorted by id. */
  readonly taskCounts: ReadonlyMap<string, number>;
  readonly topicsToCreate: readonly CreateTopicsRequestCreatableTopic[];
  /** Why there are no tasks; undefined if there are. */
  readonly status: StreamsGroupStatus | undefined;
}

/** The most topics named in a status message. */
const namesShownMax = 3;

export function configureTopology(
  topology: StreamsGroupTopology,
  topics: TopicsImage,
): ConfiguredTopology | InvalidTopology {
  const existingCount = (topic: string): number | undefined => topics.topic(topic)?.partitions.size;
  const missingSources = topology.subtopologies
    .flatMap(({ sourceTopics }) => sourceTopics)
    .filter((topic) => existingCount(topic) === undefined);
  if (missingSources.length > 0) {
    const names = summary([...new Set(missingSources)].sort());
    return unready(streamsStatusCode.MISSING_SOURCE_TOPICS, `Source topics ${names} are missing.`);
  }
  const counts = decidePartitionCounts(topology, existingCount);
  if ("error" in counts) return counts;
  if ("statusCode" in counts) return unready(counts.statusCode, counts.statusDetail);
  return withCounts(topology, existingCount, counts);
}

function withCounts(
  topology: StreamsGroupTopology,
  existingCount: (topic: string) => number | undefined,
  counts: ReadonlyMap<string, number>,
): ConfiguredTopology {
  const subtopologies = sortedSubtopologies(topology).map((subtopology) => withPartitions(subtopology, counts));
  const ownTopics = new Map(
    subtopologies
      .flatMap(({ repartitionSourceTopics, stateChangelogTopics }) => [
        ...repartitionSourceTopics,
        ...stateChangelogTopics,
      ])
      .map((topic) => [topic.name, topic]),
  );
  for (const name of listRequiredTopics(topology)) {
    const [expected, found] = [ownTopics.get(name)?.partitions, existingCount(name)];
    if (expected === undefined || found === undefined || expected === found) continue;
    const detail = `Existing topic ${name} has different number of partitions: expected ${expected}, found ${found}`;
    return unready(streamsStatusCode.INCORRECTLY_PARTITIONED_TOPICS, detail);
  }
  const missing = sortInJavaHashOrder(ownTopics.values(), ({ name }) => javaStringHashCode(name)).filter(
    ({ name }) => existingCount(name) === undefined,
  );
  const tasksOf = (subtopology: Subtopology): number =>
    Math.max(...listSourceTopics(subtopology).map((topic) => existingCount(topic) ?? counts.get(topic) ?? 0));
  return {
    topology: { epoch: topology.epoch, subtopologies },
    taskCounts: new Map(subtopologies.map((subtopology) => [subtopology.subtopologyId, tasksOf(subtopology)])),
    topicsToCreate: missing.map(creatable),
    status:
      missing.length === 0
        ? undefined
        : {
            statusCode: streamsStatusCode.MISSING_INTERNAL_TOPICS,
            statusDetail: `Internal topics are missing: ${summary(missing.map(({ name }) => name))}`,
          },
  };
}

type TopicInfo = Subtopology["stateChangelogTopics"][number];

/** Keeps partition counts that the application has set. */
function withPartitions(subtopology: Subtopology, counts: ReadonlyMap<string, number>): Subtopology {
  const counted = (topic: TopicInfo): TopicInfo => ({
    ...topic,
    partitions: topic.partitions || (counts.get(topic.name) ?? 0),
  });
  return {
    ...subtopology,
    repartitionSourceTopics: subtopology.repartitionSourceTopics.map(counted),
    stateChangelogTopics: subtopology.stateChangelogTopics.map(counted),
  };
}

function creatable({
  name,
  partitions,
  replicationFactor,
  topicConfigs,
}: TopicInfo): CreateTopicsRequestCreatableTopic {
  return {
    name,
    numPartitions: partitions,
    // Use the broker's default.
    replicationFactor: replicationFactor || -1,
    assignments: [],
    configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
  };
}

function unready(code: number, detail: string): ConfiguredTopology {
  return {
    topology: undefined,
    taskCounts: new Map(),
    topicsToCreate: [],
    status: { statusCode: code, statusDetail: detail },
  };
}

function summary(names: readonly string[]): string {
  const others = names.length - namesShownMax;
  const shown = names.slice(0, namesShownMax).join(", ");
  return others > 0 ? `${shown} and ${others} additional topics` : shown;
}
