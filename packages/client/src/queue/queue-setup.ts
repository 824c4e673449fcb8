/** Creates what a queue lacks. It changes nothing that is right, so it then needs no permission to create or alter. */
import type { Logger } from "@samsa/env";
import type { Admin } from "../admin/admin.ts";
import { KafkaError } from "../kafka-error.ts";
import { deadTopicOf, delayedTopicOf, delayLevels } from "./job-record.ts";

const groupConfigs = { "share.auto.offset.reset": "earliest", "share.isolation.level": "read_committed" };
const unlimited = { "retention.ms": "-1", "retention.bytes": "-1" };
/** Kafka's default of `max.message.bytes`. */
const defaultRecordBytesMax = 1_048_588;

/** Resolves with the size of the largest record that all topics of the queue accept. */
export async function createQueueTopics(admin: Admin, name: string): Promise<number> {
  const delayedConfigs = { ...unlimited, "message.timestamp.type": "LogAppendTime" };
  const topics = [
    // The assignor ties workers to partitions, so only one partition gives each job to any free worker.
    { name, partitions: 1 },
    { name: delayedTopicOf(name), partitions: delayLevels, configs: delayedConfigs },
    { name: deadTopicOf(name), partitions: 1, configs: unlimited },
  ];
  const found = await admin.topics.describe(topics.map((topic) => topic.name));
  const levels = found[1]?.partitions?.length ?? delayLevels;
  if (levels < delayLevels) {
    const message = `the queue ${name} needs ${delayLevels} partitions in the topic ${delayedTopicOf(name)}, which has ${levels}`;
    throw new KafkaError("INVALID_PARTITIONS", message);
  }
  const invalid = found.find(({ error }) => error?.code === "INVALID_TOPIC_EXCEPTION");
  if (invalid !== undefined) throw invalid.error;
  const missing = topics.filter((_, index) => found[index]?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION");
  if (missing.length > 0) {
    // Then every broker that knows the topics knows these too. A worker reports if they cannot be set.
    await admin.configs.alter([{ type: "group", name, set: groupConfigs }]);
    for (const { error } of await admin.topics.create(missing))
      if (error !== undefined && error.code !== "TOPIC_ALREADY_EXISTS") throw error;
  }
  const resources = topics.map((topic) => ({ type: "topic", name: topic.name }) as const);
  const described = await admin.configs.describe(resources, { keys: ["max.message.bytes"] });
  return Math.min(...described.map(({ configs }) => Number(configs?.[0]?.value ?? defaultRecordBytesMax)));
}

/** Without these settings the group would skip the jobs from before its first worker, and run aborted ones. */
export async function configureQueueGroup(admin: Admin, name: string, logger: Logger): Promise<void> {
  const group = { type: "group", name } as const;
  const [described] = await admin.configs.describe([group], { keys: Object.keys(groupConfigs) });
  const current = new Map(described?.configs?.map((entry) => [entry.name, entry.value]));
  if (Object.entries(groupConfigs).every(([key, value]) => current.get(key) === value)) return;
  const [{ error } = {}] = await admin.configs.alter([{ ...group, set: groupConfigs }]);
  if (error === undefined) return;
  const settings = Object.entries(groupConfigs).map((entry) => entry.join("="));
  const need = `The queue ${name} needs ${settings.join(" and ")} in the settings of the group ${name}`;
  if (described?.error?.code !== "GROUP_AUTHORIZATION_FAILED")
    throw new KafkaError(error.code, `${need}: ${error.message}`, { cause: error });
  logger.warn(`${need}. This user may not check them`);
}
