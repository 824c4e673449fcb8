/**
 * A streams group keeps the topology of its first member, even when it is empty. So a new version of an application
 * with other steps would always be rejected.
 *
 * If no instance with the old topology is running, the group is made to drop it: a member joins with the classic
 * protocol and leaves again. The committed offsets are kept.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import type { Deadline } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { StreamsGroupDescribeResponseSubtopology } from "@samsa/protocol/messages/streams-group-describe-response";
import type { StreamsGroupHeartbeatRequestSubtopology } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { changelogTopicName } from "../graph/internal-topics.ts";
import { explainAmbiguousStores, unnamedStoresOf } from "../graph/renumbered-stores.ts";
import type { Topology } from "../graph/topology.ts";
import { describeStreamsGroup } from "./describe-group.ts";
import { findAmbiguousChangelogs, findRenumberedTopics, type RenumberedTopic } from "./renumbered-topics.ts";

/** The fields of a sub-topology that are in both the members' heartbeats and the description of a group. */
type Subtopology = Pick<
  StreamsGroupHeartbeatRequestSubtopology & StreamsGroupDescribeResponseSubtopology,
  "subtopologyId" | "sourceTopics" | "repartitionSinkTopics" | "stateChangelogTopics" | "repartitionSourceTopics"
>;

interface AdoptOptions {
  readonly topology: Topology;
  readonly movedStores: "refuse" | "reset";
  readonly logger: Logger;
  readonly deadline: Deadline;
  /**
   * True if the broker has rejected the topology. Its description of a group does not show every difference, because it
   * leaves out the co-partition groups.
   */
  readonly isRefused?: boolean;
}

/** Rejects with BAD_OPTION if instances with another topology are running. */
export async function updateGroupTopology(
  kafka: Kafka,
  groupId: string,
  graph: readonly StreamsGroupHeartbeatRequestSubtopology[],
  { topology, logger, deadline, movedStores, isRefused = false }: AdoptOptions,
): Promise<void> {
  const group = await describeStreamsGroup(kafka, groupId, deadline);
  const kept = group?.topology?.subtopologies ?? [];
  if (group === undefined || kept.length === 0) return;
  if (comparable(kept) === comparable(graph) && !isRefused) return;
  const change = `the steps of ${groupId} have changed (${changeOf(kept, graph)})`;
  if (group.members.length > 0)
    throw new KafkaError(
      "BAD_OPTION",
      `${change}, but ${group.members.length} of its instances are running with the old topology: stop them first. A killed instance counts until its session expires, by default for 45 seconds`,
    );
  const { topics } = await kafka.cluster.allTopics(deadline);
  // After a rebuild there is no data that a step could lose or take.
  const taken = findRenumberedTopics(kept, graph).filter(
    ({ name, before = name }) => topics.has(name) || topics.has(before),
  );
  const unnamed = new Set(unnamedStoresOf(topology).map((store) => changelogTopicName(groupId, store)));
  const ambiguous = findAmbiguousChangelogs(kept, graph, unnamed).filter(({ before }) =>
    before.some((name) => topics.has(name)),
  );
  const unclear = ambiguous.flatMap((each) => each.unnamed);
  const nameOf = (topic: string): string => topic.slice(groupId.length + 1).replace(/-(changelog|repartition)$/, "");
  // The name of a store also names its repartition topic.
  const others = taken.filter(({ name }) => !unclear.some((changelog) => nameOf(changelog) === nameOf(name)));
  const reasons = [
    ...ambiguous.map((each) =>
      explainAmbiguousStores(topology, { unnamed: each.unnamed.map(nameOf), before: each.before.map(nameOf) }),
    ),
    ...others.map((topic) => explainRenumbered(topic, nameOf)),
  ];
  if (reasons.length > 0 && movedStores === "refuse")
    throw new KafkaError(
      "BAD_OPTION",
      `the topology has changed, and steps with generated names would use the data of other steps. ${reasons.join(". ")}. Or allow it with movedStores: "reset"`,
    );
  await deleteOldData(kafka, [...new Set([...taken.map(({ name }) => name), ...unclear])], deadline);
  logger.info(`Since the last start, ${change}`);
  await forgetGraph(kafka, groupId, graph);
}

function explainRenumbered({ name, before }: RenumberedTopic, nameOf: (topic: string) => string): string {
  const [option, now] = [name.endsWith("-changelog") ? "store" : "name", nameOf(name)];
  // The name of a join is only the prefix of its stores' names.
  if (before !== undefined && now.endsWith("-store"))
    return `${now} was ${nameOf(before)} before and cannot keep that name: give the join a { store }`;
  if (before === undefined) return `${now} belonged to another step: give the new one a { ${option} }`;
  return `${now} was ${nameOf(before)} before: set { ${option}: "${nameOf(before)}" } there`;
}

/**
 * Deletes the data of these topics while no instance is running. Changelogs are deleted as a whole, because they are
 * created again when a member joins. Repartition topics only lose their records, because the group has committed
 * offsets for them.
 */
async function deleteOldData(kafka: Kafka, taken: readonly string[], deadline: Deadline): Promise<void> {
  const { topics } = await kafka.cluster.allTopics(deadline);
  const names = taken.filter((name) => topics.has(name));
  const changelogs = names.filter((name) => name.endsWith("-changelog"));
  const between = names.filter((name) => !changelogs.includes(name));
  const topicPartitions = between.flatMap((topic) =>
    Array.from(topics.get(topic)?.partitions ?? [], (_, partition) => ({ topic, partition })),
  );
  const { topics: ownTopics, records } = kafka.admin();
  const outcomes = changelogs.length > 0 ? await ownTopics.delete(changelogs) : [];
  const ends = topicPartitions.length > 0 ? await records.offsets(topicPartitions, "latest") : [];
  const found = ends.flatMap((end) => (end.error === undefined ? [end] : []));
  const deleted = found.length > 0 ? await records.delete(found) : [];
  for (const { error } of [...outcomes, ...ends, ...deleted]) if (error !== undefined) throw error;
}

async function forgetGraph(
  kafka: Kafka,
  group: string,
  graph: readonly StreamsGroupHeartbeatRequestSubtopology[],
): Promise<void> {
  const topics = graph.flatMap(({ sourceTopics }) => sourceTopics);
  const consumer = kafka.consumer({
    group,
    topics,
    from: "earliest",
    commitIntervalMs: 0,
    onAssigned: () => void consumer.close(),
  });
  for await (const _record of consumer) break;
  await consumer.close();
}

/** Leaves out the numbers of partitions, because the broker sets them. */
function comparable(graph: readonly Subtopology[]): string {
  const plain = graph.map((each) => ({
    id: each.subtopologyId,
    read: each.sourceTopics,
    written: each.repartitionSinkTopics,
    own: [...each.stateChangelogTopics, ...each.repartitionSourceTopics].map(({ name, topicConfigs }) => ({
      name,
      settings: topicConfigs.map(({ key, value }) => `${key}=${value}`),
    })),
  }));
  return JSON.stringify(plain);
}

function changeOf(before: readonly Subtopology[], now: readonly Subtopology[]): string {
  const [old, current] = [topicsOf(before), topicsOf(now)];
  const gone = [...old].filter((topic) => !current.has(topic));
  const added = [...current].filter((topic) => !old.has(topic));
  const parts = [
    ...(added.length > 0 ? [`new topics: ${added.join(", ")}`] : []),
    ...(gone.length > 0 ? [`no longer used: ${gone.join(", ")}`] : []),
  ];
  return parts.length > 0 ? parts.join("; ") : "the same topics in another order or with other settings";
}

function topicsOf(graph: readonly Subtopology[]): Set<string> {
  const own = graph.flatMap((each) => [...each.stateChangelogTopics, ...each.repartitionSourceTopics]);
  return new Set([...graph.flatMap(({ sourceTopics }) => sourceTopics), ...own.map(({ name }) => name)]);
}
