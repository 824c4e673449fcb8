/** The topic of a new materialized view. */
import type { Kafka } from "@samsa/client";
import type { SourceTopic } from "../../catalogue/apply-statement.ts";
import { countTopicOffsets } from "../../topics/topic-records.ts";
import { viewTopicSettings } from "../../topics/topic-settings.ts";
import { partitionsOf } from "../topics/source-topics.ts";

/** Each stage has that many tasks, so the hundred partitions of a source would give a view several hundred. */
const defaultPartitionsMax = 8;

/** Returns the topic with its number of partitions. Rejects if it exists and would not have exactly the view's rows. */
export async function planViewTopic(kafka: Kafka, topic: SourceTopic): Promise<SourceTopic> {
  const { name, properties, likeTopic = name } = topic;
  const existing = await requireUnusedTopic(kafka, name, "a view");
  const partitions =
    properties.partitions ?? existing ?? Math.min(await partitionsOf(kafka, likeTopic), defaultPartitionsMax);
  return { ...topic, properties: { ...properties, partitions }, optionalConfigs: [viewTopicSettings] };
}

/** Returns the number of partitions if the topic exists. Rejects unless it is empty and compacted then. */
export async function requireUnusedTopic(kafka: Kafka, name: string, owner: string): Promise<number | undefined> {
  const { topics, configs } = kafka.admin();
  const existing = (await topics.describe([name]))[0]?.partitions?.length;
  if (existing === undefined) return undefined;
  const [described] = await configs.describe([{ type: "topic", name }], { keys: ["cleanup.policy"] });
  if (described?.error !== undefined) throw described.error;
  const isCompacted = described?.configs.some(({ value }) => value?.includes("compact"));
  if (!isCompacted || (await countTopicOffsets(kafka, name)) > 0)
    throw new Error(
      `The topic ${name} exists, but ${owner} needs one that is empty and compacted. Delete it, or add WITH (KAFKA_TOPIC = '…').`,
    );
  return existing;
}
