/**
 * Finds the topics that must be co-partitioned, because their records are joined by key. One task processes the
 * partitions with the same number, so the records of a key must be in the same partition number everywhere.
 */
import { KafkaError } from "@samsa/client";
import { javaStringHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import { resolveTopicName } from "./internal-topics.ts";
import type { SourceStep, Topology, TopologyStep } from "./topology.ts";

/**
 * Returns the co-partition groups of a sub-topology exactly as Kafka Streams sends them to the broker, which rejects
 * members that send others. So the same gaps are needed: a source that shares the topics of an earlier one is in no
 * group, and of three groups that belong together, two may stay separate. Only after suppress and cogroup the groups
 * are complete here: Kafka Streams loses track of the sources there, and joins wrong rows if the numbers of partitions
 * differ.
 *
 * Topics are named as in the topology. The order of the groups and of their topics depends on `applicationId`.
 */
export function coPartitionGroups(topology: Topology, steps: readonly TopologyStep[], applicationId = ""): string[][] {
  const nameOnBroker = (topic: string): string => resolveTopicName(topology, applicationId, topic);
  const names = new Map<string, string>();
  /** The last group that each topic was added to. */
  const groups = new Map<string, Set<string>>();
  for (const { sources } of topology.coPartitionedJoins) {
    const topics = sortInJavaHashOrder(sources, javaStringHashCode).flatMap((source) => topicsOf(topology, source));
    for (const topic of topics) names.set(nameOnBroker(topic), topic);
    const ordered = sortInJavaHashOrder(new Set(topics.map(nameOnBroker)), javaStringHashCode);
    const known = ordered.find((topic) => groups.has(topic));
    const group = (known === undefined ? undefined : groups.get(known)) ?? new Set<string>();
    for (const topic of ordered) groups.set(topic, group.add(topic));
  }
  const different = new Map(Array.from(groups.values(), (group) => [JSON.stringify([...group].sort()), [...group]]));
  const own = new Set(steps.flatMap((step) => (step.kind === "source" ? step.topics : [])));
  const hashOfSet = (set: readonly string[]): number =>
    set.reduce((sum, name) => (sum + javaStringHashCode(name)) | 0, 0);
  // Java's set is a copy of all groups, so its size counts the duplicates.
  return sortInJavaHashOrder(different.values(), hashOfSet, "copied", Math.max(16, (groups.size + 1) / 0.75))
    .map((group) => sortInJavaHashOrder(group, javaStringHashCode).map((name) => names.get(name) as string))
    .filter((group) => group.every((topic) => own.has(topic)));
}

/**
 * Throws KafkaError BAD_OPTION if joined topics have different numbers of partitions. `partitionsOf` is called only for
 * external topics: internal ones are created with the right number, unless the application has set it.
 */
export function checkCoPartitioning(topology: Topology, partitionsOf: (topic: string) => number): void {
  /** For each topic, all topics that must have the same number of partitions, as far as is known yet. */
  const groups = new Map<string, ReadonlySet<string>>();
  for (const { step, sources } of topology.coPartitionedJoins) {
    const topics = sources.flatMap((source) => topicsOf(topology, topology.sharedSources.get(source) ?? source));
    const group = new Set(topics.flatMap((topic) => [topic, ...(groups.get(topic) ?? [])]));
    for (const topic of group) groups.set(topic, group);
    const counts = [...group].flatMap((topic) => {
      const isOwn = topology.repartitionTopics.has(topic);
      const partitions = isOwn ? topology.repartitionPartitions.get(topic) : partitionsOf(topic);
      return partitions === undefined ? [] : [{ topic, partitions }];
    });
    if (new Set(counts.map(({ partitions }) => partitions)).size < 2) continue;
    const list = counts.map(({ topic, partitions }) => `${topic} has ${partitions}`).join(", ");
    throw new KafkaError(
      "BAD_OPTION",
      `${topology.labels.of(step)} joins records by key, so its topics need the same number of partitions, but ${list}. Change the topics, or use repartition() on a stream`,
    );
  }
}

function topicsOf({ steps }: Topology, sourceName: string): readonly string[] {
  const isMeant = (step: TopologyStep): step is SourceStep => step.kind === "source" && step.name === sourceName;
  return steps.find(isMeant)?.topics ?? [];
}
