/** Whether a topic is compacted, and whether it has records that the offsets do not show, as after a reset. */
import type { Kafka } from "@samsa/client";

export interface TopicEnd {
  readonly topic: string;
  readonly id: string;
  /** By partition. */
  readonly offsets: readonly number[];
}

async function describeTopic(
  kafka: Kafka,
  topic: string,
): Promise<{ id: string; partitions: { topic: string; partition: number }[] } | undefined> {
  const [found] = await kafka.admin().topics.describe([topic]);
  if (found === undefined || found.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") return undefined;
  // A transform may send the records to another topic, and this one need not be permitted.
  if (found.error?.code === "TOPIC_AUTHORIZATION_FAILED") return undefined;
  if (found.error !== undefined) throw found.error;
  return { id: found.id, partitions: found.partitions.map(({ partition }) => ({ topic, partition })) };
}

/** Empty if the topic does not exist. */
export async function listTopicPartitions(
  kafka: Kafka,
  topic: string,
): Promise<{ topic: string; partition: number }[]> {
  return (await describeTopic(kafka, topic))?.partitions ?? [];
}

/** Undefined if the topic does not exist. */
export async function fetchTopicEnd(kafka: Kafka, topic: string): Promise<TopicEnd | undefined> {
  const found = await describeTopic(kafka, topic);
  if (found === undefined) return undefined;
  const offsets: number[] = [];
  const ends = await kafka.admin().records.offsets(found.partitions, "latest", { isolation: "read_uncommitted" });
  for (const end of ends) {
    if (end.error !== undefined) throw end.error;
    offsets[end.partition] = end.offset;
  }
  return { topic, id: found.id, offsets };
}

/** Whether a record was ever written to the topic. */
export async function topicHasRecords(kafka: Kafka, topic: string): Promise<boolean> {
  const partitions = await listTopicPartitions(kafka, topic);
  if (partitions.length === 0) return false;
  return (await kafka.admin().records.offsets(partitions, "latest")).some((end) => {
    if (end.error !== undefined) throw end.error;
    return end.offset > 0;
  });
}

/** False if the user may not read the topic's settings. */
export async function isTopicCompacted(
  kafka: Kafka,
  name: string,
  options: { readonly timeoutMs?: number } = {},
): Promise<boolean> {
  const [found] = await kafka
    .admin()
    .configs.describe([{ type: "topic", name }], { ...options, keys: ["cleanup.policy"] });
  if (found === undefined || found.error?.code === "TOPIC_AUTHORIZATION_FAILED") return false;
  if (found.error !== undefined) throw found.error;
  return found.configs.some((config) => config.name === "cleanup.policy" && config.value?.includes("compact"));
}
