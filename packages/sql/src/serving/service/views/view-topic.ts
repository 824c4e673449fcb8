/** Checks that a new view or table can own its topic, and chooses the partitions of a view's topic. */
import type { Kafka } from "@samsa/client";
import { isLegalTopicName } from "@samsa/client/internals";
import type { SourceTopic, StatementOutcome } from "../../../engine/catalogue/catalogue-statement.ts";
import { countTopicOffsets } from "../../../engine/topics/topic-records.ts";
import { viewTopicSettings } from "../../../engine/topics/topic-settings.ts";
import { partitionsOf } from "../topics/source-topics.ts";

/** Each stage has that many tasks, so the hundred partitions of a source would give a view several hundred. */
const defaultPartitionsMax = 8;

/** A view's topic has the view's name by default, and SQL allows more names than Kafka. */
export function requireLegalViewTopic(name: string): void {
  if (isLegalTopicName(name)) return;
  throw new Error(
    `The view's topic cannot have the name ${name}: only ASCII letters, digits, dots, underscores and hyphens are allowed. Add WITH (KAFKA_TOPIC = '…').`,
  );
}

/** Returns the topic with its number of partitions. Rejects if it exists and would not have exactly the view's rows. */
export async function planViewTopic(kafka: Kafka, topic: SourceTopic): Promise<SourceTopic> {
  const { name, properties, likeTopic = name } = topic;
  const existing = await describeExisting(kafka, name);
  if (existing && (!existing.isCompacted || !existing.isEmpty))
    throw new Error(
      `The topic ${name} exists, but a view needs one that is empty and compacted. Delete it, or add WITH (KAFKA_TOPIC = '…').`,
    );
  const partitions =
    properties.partitions ??
    existing?.partitions ??
    Math.min(await partitionsOf(kafka, likeTopic), defaultPartitionsMax);
  return { ...topic, properties: { ...properties, partitions }, optionalConfigs: [viewTopicSettings] };
}

/** Rejects if the topic exists, unless it is compacted, and empty or adopted. */
export async function requireOwnableTopic(
  kafka: Kafka,
  { name, isAdopted }: NonNullable<StatementOutcome["newTopic"]>,
): Promise<void> {
  const existing = await describeExisting(kafka, name);
  if (existing === undefined || (existing.isCompacted && (existing.isEmpty || isAdopted))) return;
  const advice = existing.isCompacted
    ? "If it has the rows of this table, as after a restore, add WITH (ADOPT_TOPIC = true). If other producers write it, add"
    : "Delete it, or add";
  throw new Error(
    `The topic ${name} exists, but a new table needs one that is empty and compacted. ${advice} WITH (KAFKA_TOPIC = '…').`,
  );
}

async function describeExisting(
  kafka: Kafka,
  name: string,
): Promise<{ readonly partitions: number; readonly isCompacted: boolean; readonly isEmpty: boolean } | undefined> {
  const { topics, configs } = kafka.admin();
  const partitions = (await topics.describe([name]))[0]?.partitions?.length;
  if (partitions === undefined) return undefined;
  const [described] = await configs.describe([{ type: "topic", name }], { keys: ["cleanup.policy"] });
  if (described?.error !== undefined) throw described.error;
  const isCompacted = described?.configs.some(({ value }) => value?.includes("compact")) === true;
  return { partitions, isCompacted, isEmpty: (await countTopicOffsets(kafka, name)) === 0 };
}
