/**
 * Creates the topic of a new stream, table or query, checks the topics that a query reads, and finds where it starts.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { checkTopics } from "@samsa/streams";
import type { SourceTopic } from "../../../engine/catalogue/catalogue-statement.ts";
import { sourcesReadByPlan } from "../../../engine/catalogue/new-query.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { buildQueryTopology } from "../../../engine/running/query-graph.ts";
import { partitionRangesOf } from "../../../engine/topics/topic-records.ts";
import { isRefusedSetting, tableTopicSettings } from "../../../engine/topics/topic-settings.ts";
import { autoOffsetResetSetting } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";

const newTopicTimeoutMs = 10_000;
const newTopicPollMs = 20;

/** Creates the topic unless it exists. It has the partitions of `likeTopic`, unless the statement gives a number. */
export async function ensureTopic(
  kafka: Kafka,
  { name, properties, likeTopic, isTable, isOwned, isCreatedIfMissing, configs: given, optionalConfigs }: SourceTopic,
): Promise<void> {
  const { topics } = kafka.admin();
  const [there] = await topics.describe([name]);
  const { partitions, replicas, retentionMs, retentionBytes, cleanupPolicy, compactionLagMs } = properties;
  if (there !== undefined && there.error === undefined) {
    const count = there.partitions.length;
    if (partitions === undefined || partitions === count) return;
    throw new Error(`The topic ${name} already exists with ${count} partitions, not ${partitions}.`);
  }
  if (there?.error !== undefined && there.error.code !== "UNKNOWN_TOPIC_OR_PARTITION") throw there.error;
  if (partitions === undefined && likeTopic === undefined && !isCreatedIfMissing)
    throw new Error(`Topic ${name} does not exist. To create it, add PARTITIONS = 1, or another number, to WITH.`);
  const configs: Record<string, string> = { ...given };
  if (isTable && likeTopic !== undefined) configs["cleanup.policy"] = "compact";
  if (cleanupPolicy !== undefined) configs["cleanup.policy"] = cleanupPolicy;
  if (retentionMs !== undefined) configs["retention.ms"] = String(retentionMs);
  if (retentionBytes !== undefined) configs["retention.bytes"] = String(retentionBytes);
  const count = partitions ?? (likeTopic === undefined ? undefined : await partitionsOf(kafka, likeTopic));
  const topic = {
    name,
    ...(count === undefined ? {} : { partitions: count }),
    ...(replicas === undefined ? {} : { replicationFactor: replicas }),
  };
  const create = (more: Record<string, string>) =>
    topics.tryCreate([{ ...topic, configs: { ...configs, ...more } }], { waitForQuota: "within-timeout" });
  const lag = compactionLagMs === undefined ? [] : [{ "min.compaction.lag.ms": String(compactionLagMs) }];
  const choices = isOwned ? tableTopicSettings(properties.isStored === true) : (optionalConfigs ?? lag);
  // A cluster can refuse an optional setting, so the last attempt has none.
  let error: KafkaError | undefined;
  for (const choice of [...choices, {}]) {
    error = (await create(choice))[0]?.error;
    if (!isRefusedSetting(error)) break;
  }
  // Another server of the service may have created it first.
  if (error !== undefined && error.code !== "TOPIC_ALREADY_EXISTS") throw error;
  // A broker of Apache Kafka learns of the topic only after the controller has responded. The next statement needs it.
  const deadline = new Deadline(kafka.cluster.world.clock, newTopicTimeoutMs);
  while (!deadline.isOver && (await topics.describe([name]))[0]?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION")
    await deadline.sleep(newTopicPollMs);
}

export async function partitionsOf(kafka: Kafka, topic: string): Promise<number> {
  const [found] = await kafka.admin().topics.describe([topic]);
  if (found === undefined) throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `Topic ${topic} does not exist.`);
  if (found.error !== undefined) throw found.error;
  return found.partitions.length;
}

/** Rejects if the query cannot run, with an Error whose message is shown to the user. */
export async function checkQueryTopics(kafka: Kafka, query: PersistentQuery, target: DataSource): Promise<void> {
  const { builder } = buildQueryTopology(query, target, () => {});
  const all = await kafka.admin().topics.list();
  const partitions = new Map(all.map(({ name, partitions: { length } }) => [name, length] as const));
  const sources = sourcesReadByPlan(query.plan);
  let missing: readonly string[];
  try {
    missing = checkTopics(builder, partitions);
  } catch (error) {
    if (!KafkaError.is(error)) throw error;
    const counts = sources.map(({ name, topic }) => `${name} has ${partitions.get(topic)}`).join(", ");
    throw new Error(
      `Topics that are joined by key need the same number of partitions, but ${counts}. Repartition one of them first: CREATE STREAM … WITH (PARTITIONS = …) AS SELECT ….`,
      { cause: error },
    );
  }
  const [source] = sources.filter(({ topic }) => missing.includes(topic));
  if (source !== undefined)
    throw new Error(`The topic ${source.topic} of ${source.name} no longer exists, so no query can read it.`);
}

/**
 * The current end offsets of the query's streams. The query starts there, so it does not miss rows that arrive while it
 * starts. Undefined if it reads from the beginning.
 */
export async function fetchQueryStartOffsets(
  kafka: Kafka,
  { plan, properties }: PersistentQuery,
): Promise<Record<string, number[]> | undefined> {
  if (autoOffsetResetSetting(properties) === "earliest" || "relation" in plan) return undefined;
  const streams = sourcesReadByPlan(plan).filter(({ kind }) => kind === "STREAM");
  const ranges = await partitionRangesOf(kafka, new Map(streams.map(({ topic }) => [topic, "latest"])));
  // A topic can have a name such as `constructor`, which a plain object already has.
  const starts = new Map<string, number[]>();
  for (const { topic, partition, endOffset } of ranges) {
    const offsets = starts.get(topic) ?? [];
    offsets[partition] = endOffset;
    starts.set(topic, offsets);
  }
  return Object.fromEntries(starts);
}

/** Omits a topic that is so new that the broker does not know it yet. */
export async function fetchTopicIds(kafka: Kafka, names: readonly string[]): Promise<Record<string, string>> {
  const topics = await kafka.admin().topics.describe(names);
  return Object.fromEntries(topics.flatMap((topic) => (topic.error === undefined ? [[topic.name, topic.id]] : [])));
}
