/**
 * Computes the partition counts of an application's internal topics. A repartition topic has as many as the largest
 * source topic of the sub-topologies that write to it, or as many as the topics it is joined with. A changelog topic
 * has as many as its sub-topology has tasks.
 */
import { errorCode, javaStringHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import { type InvalidTopology, type StreamsGroupStatus, streamsStatusCode } from "../statuses.ts";
import { listSourceTopics, type StreamsGroupTopology, type Subtopology } from "./topology.ts";

/** Returns a topic's partition count, or undefined if the topic does not exist. */
type ExistingCount = (topic: string) => number | undefined;

/** Topic → partition count. */
type PartitionCounts = ReadonlyMap<string, number>;

/** All external source topics must exist. */
export function decidePartitionCounts(
  topology: StreamsGroupTopology,
  existingCount: ExistingCount,
): PartitionCounts | StreamsGroupStatus | InvalidTopology {
  // If the topology allows several results, Kafka's depends on this order.
  const subtopologies = sortInJavaHashOrder(topology.subtopologies, ({ subtopologyId }) =>
    javaStringHashCode(subtopologyId),
  );
  const counts = repartitionCounts(subtopologies, existingCount);
  if ("error" in counts) return counts;
  const countOf = (topic: string): number => existingCount(topic) ?? counts.get(topic) ?? 0;
  const fixed = new Set(
    subtopologies.flatMap(({ repartitionSourceTopics }) =>
      repartitionSourceTopics.flatMap(({ name, partitions }) => (partitions === 0 ? [] : name)),
    ),
  );
  // Co-partitioning either keeps these counts or fails.
  const fixedCounts = new Set([...fixed].map(countOf));
  for (const subtopology of subtopologies) {
    for (const group of subtopology.copartitionGroups) {
      const joined = joinedTopics(subtopology, group);
      if ("error" in joined) return joined;
      const problem = alignCounts(joined, { fixed, fixedCounts, counts, countOf });
      if (problem !== undefined) return problem;
    }
  }
  for (const subtopology of subtopologies) {
    const sources = listSourceTopics(subtopology);
    if (sources.length === 0) return invalid(`No source topics found for subtopology ${subtopology.subtopologyId}`);
    const tasks = Math.max(...sources.map(countOf));
    for (const { name } of subtopology.stateChangelogTopics) counts.set(name, tasks);
  }
  return counts;
}

function repartitionCounts(
  subtopologies: readonly Subtopology[],
  existingCount: ExistingCount,
): Map<string, number> | InvalidTopology {
  const sources = subtopologies.flatMap(({ repartitionSourceTopics }) => repartitionSourceTopics);
  const counts = new Map(
    sources.filter(({ partitions }) => partitions !== 0).map(({ name, partitions }) => [name, partitions]),
  );
  const isOpen = ({ repartitionSinkTopics }: Subtopology) => repartitionSinkTopics.some((topic) => !counts.has(topic));
  // A sub-topology may read topics that another one writes, so each round uses the counts from the last.
  for (let open = subtopologies.filter(isOpen); open.length > 0;) {
    for (const { sourceTopics, repartitionSourceTopics, repartitionSinkTopics } of open) {
      const known = [
        ...repartitionSourceTopics.flatMap(({ name }) => counts.get(name) ?? []),
        ...sourceTopics.flatMap((topic) => existingCount(topic) ?? []),
      ];
      if (known.length === 0) continue;
      for (const topic of repartitionSinkTopics) if (!counts.has(topic)) counts.set(topic, Math.max(...known));
    }
    const left = open.filter(isOpen);
    if (left.length === open.length)
      return invalid(`${uncountable}. There may be loops in the topology that cannot be resolved.`);
    open = left;
  }
  const isWritten = sources.every(({ name }) => counts.has(name));
  return isWritten
    ? counts
    : invalid(`${uncountable}, because a repartition source topic is never used as a sink topic.`);
}

const uncountable = "Failed to compute number of partitions for all repartition topics";

interface JoinedTopics {
  readonly names: readonly string[];
}

/** The topics of a join, which must have the same number of partitions. The sub-topology refers to them by index. */
function joinedTopics(
  { subtopologyId, sourceTopics, repartitionSourceTopics }: Subtopology,
  group: Subtopology["copartitionGroups"][number],
): JoinedTopics | InvalidTopology {
  const names = [
    ...group.sourceTopics.map((index) => sourceTopics[index]),
    ...group.repartitionSourceTopics.map((index) => repartitionSourceTopics[index]?.name),
  ];
  const known = names.filter((name) => name !== undefined);
  if (known.length < names.length)
    return invalid(`Subtopology ${subtopologyId} has no source topic of a copartition group.`);
  return { names: [...new Set(known)] };
}

interface KnownCounts {
  /** Repartition topics whose partition count the application has set. */
  readonly fixed: ReadonlySet<string>;
  readonly fixedCounts: ReadonlySet<number>;
  readonly counts: Map<string, number>;
  readonly countOf: (topic: string) => number;
}

/** Gives the repartition topics in the join the partition count of the others. */
function alignCounts({ names }: JoinedTopics, known: KnownCounts): StreamsGroupStatus | undefined {
  const { fixed, fixedCounts, counts, countOf } = known;
  if (names.length === 0) return undefined;
  const own = names.filter((name) => counts.has(name));
  const others = names.filter((name) => !counts.has(name));
  // Kafka compares all partition counts that the application has set, including those of topics outside this join.
  const required = others.length > 0 ? new Set(others.map(countOf)) : fixedCounts;
  if (required.size > 1) return uneven(others.length > 0 ? others : own, countOf);
  const [common = Math.max(...own.map(countOf))] = required;
  for (const name of own) {
    const before = countOf(name);
    counts.set(name, common);
    if (!fixed.has(name) || before === common) continue;
    const detail =
      `Number of partitions [${before}] of repartition topic [${name}] doesn't match number of partitions [${common}] ` +
      "of the source topic.";
    return { statusCode: streamsStatusCode.INCORRECTLY_PARTITIONED_TOPICS, statusDetail: detail };
  }
  return undefined;
}

function uneven(names: readonly string[], countOf: (topic: string) => number): StreamsGroupStatus {
  const shown = [...names].sort().map((name) => `${name}=${countOf(name)}`);
  return {
    statusCode: streamsStatusCode.INCORRECTLY_PARTITIONED_TOPICS,
    statusDetail: `Following topics do not have the same number of partitions: [{${shown.join(", ")}}]`,
  };
}

function invalid(message: string): InvalidTopology {
  return { error: { code: errorCode.STREAMS_INVALID_TOPOLOGY, message } };
}
