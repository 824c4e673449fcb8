/** Reads the retention of topics: after which time, or above which size, the brokers delete their records. */

import type { Kafka, KafkaError } from "@samsa/client";

/** Both limits are infinite if the topic is only compacted. */
export type TopicRetention = { readonly name: string } & (
  | { readonly error?: undefined; readonly ms: number; readonly bytes: number; readonly isSetForTopic: boolean }
  | { readonly error: KafkaError }
);

const keys = ["cleanup.policy", "retention.ms", "retention.bytes"];
/** Health checks and metrics must respond during an outage too. */
const timeoutMs = 2000;

export async function fetchRetentions(kafka: Kafka, topics: readonly string[]): Promise<TopicRetention[]> {
  if (topics.length === 0) return [];
  const resources = [...new Set(topics)].map((name) => ({ type: "topic", name }) as const);
  return (await kafka.admin().configs.describe(resources, { keys, timeoutMs })).map((topic) => {
    if (topic.error !== undefined) return topic;
    const [policy, ms, bytes] = keys.map((key) => topic.configs.find(({ name }) => name === key)?.value ?? "-1");
    const limitOf = (text = "-1"): number =>
      policy?.includes("delete") && Number.isSafeInteger(Number(text)) && Number(text) >= 0
        ? Number(text)
        : Number.POSITIVE_INFINITY;
    const isSetForTopic = topic.configs.some(({ source }) => source === "DYNAMIC_TOPIC_CONFIG");
    return { name: topic.name, ms: limitOf(ms), bytes: limitOf(bytes), isSetForTopic };
  });
}
