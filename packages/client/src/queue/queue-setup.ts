/** Creates what a queue lacks. It changes nothing that is right, so it then needs no permission to create or alter. */

import type { Logger } from "@samsa/env";
import { exportMetadataRequest } from "@samsa/protocol/messages/export-metadata-request";
import { exportMetadataResponse } from "@samsa/protocol/messages/export-metadata-response";
import type { Admin } from "../admin/admin.ts";
import { keepRecords, noRetention } from "../admin/keep-records.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { safeShareGroupConfigs as groupConfigs } from "../share-consumer/share-group-settings.ts";
import { deadTopicOf, delayedTopicOf, delayLevels } from "./job-record.ts";
import { readRanges } from "./offset-ranges.ts";

/** Kafka's default of `max.message.bytes`. */
const defaultRecordBytesMax = 1_048_588;
const recreationPauseMs = 1000;
const connectMsMax = 5000;

/** Resolves with the size of the largest record that all topics of the queue accept. */
export async function createQueueTopics(kafka: Kafka, name: string, logger: Logger): Promise<number> {
  const admin = kafka.admin();
  await admin.cluster.requireCapability("share groups", `the queue ${name}`);
  const delayedConfigs = { ...noRetention, "message.timestamp.type": "LogAppendTime" };
  const topics = [
    // The assignor ties workers to partitions, so only one partition gives each job to any free worker.
    { name, partitions: 1, configs: noRetention },
    { name: delayedTopicOf(name), partitions: delayLevels, configs: delayedConfigs },
    { name: deadTopicOf(name), partitions: 1, configs: noRetention },
  ];
  const found = await admin.topics.describe(topics.map((topic) => topic.name));
  const levels = found[1]?.partitions?.length ?? delayLevels;
  if (levels < delayLevels) {
    const message = `the queue ${name} needs ${delayLevels} partitions in the topic ${delayedTopicOf(name)}, which has ${levels}. If nothing else uses that topic, delete it`;
    throw new KafkaError("INVALID_PARTITIONS", message);
  }
  const invalid = found.find(({ error }) => error?.code === "INVALID_TOPIC_EXCEPTION");
  if (invalid !== undefined) throw invalid.error;
  const missing = topics.filter((_, index) => found[index]?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION");
  if (missing.length > 0) {
    // Then every broker that knows the topics knows these too.
    const refusal = await configureQueueGroup(admin, name);
    // A worker that may not check the settings relies on the queue's creator.
    if (refusal !== undefined && missing.length === topics.length) throw refusal;
    for (const { error } of await admin.topics.tryCreate(missing, { waitForQuota: "within-timeout" }))
      if (error !== undefined && error.code !== "TOPIC_ALREADY_EXISTS") throw error;
  }
  const existing = topics.filter((topic) => !missing.includes(topic)).map((topic) => topic.name);
  if (existing.length > 0) await keepRecords(kafka, existing, logger);
  const resources = topics.map((topic) => ({ type: "topic", name: topic.name }) as const);
  const described = await admin.configs.describe(resources, { keys: ["max.message.bytes"] });
  return Math.min(...described.map(({ configs }) => Number(configs?.[0]?.value ?? defaultRecordBytesMax)));
}

/** Rejects if the topic has had records but is no queue, because workers would run its events and then delete them. */
export async function refuseTopicOfEvents(admin: Admin, name: string): Promise<void> {
  const isQueue = async (): Promise<boolean> =>
    (await admin.topics.describe([delayedTopicOf(name)]))[0]?.error?.code !== "UNKNOWN_TOPIC_OR_PARTITION";
  if ((await isQueue()) || (await readRanges(admin, name)).every(({ end }) => end === 0)) return;
  // Another process may have created the queue and added a job meanwhile.
  if (await isQueue()) return;
  throw new KafkaError(
    "BAD_OPTION",
    `The topic ${name} has records but is no queue, and a queue would run and delete them. Give the queue another name. If the records are jobs, run: samsa topics create ${delayedTopicOf(name)} --partitions ${delayLevels} --config message.timestamp.type=LogAppendTime`,
  );
}

/** A job for a deleted topic creates the queue again. A broker would create the topic with the wrong settings. */
export function recreateDeletedTopics(kafka: Kafka, name: string, logger: Logger): void {
  const topics = [name, delayedTopicOf(name), deadTopicOf(name)];
  recreateTopics(kafka, topics, () => createQueueTopics(kafka, name, logger), logger);
}

export function recreateTopics(
  kafka: Kafka,
  topics: readonly string[],
  create: () => Promise<unknown>,
  logger: Logger,
): void {
  const { topicCreators, world } = kafka.cluster;
  let pausedUntilMs = Number.NEGATIVE_INFINITY;
  const recreate = async (): Promise<void> => {
    if (world.clock.monotonicMs() < pausedUntilMs) return;
    pausedUntilMs = Number.POSITIVE_INFINITY;
    await create().catch((error: unknown) =>
      logger.warn("The deleted topics of a queue could not be created again", { topics, error }),
    );
    pausedUntilMs = world.clock.monotonicMs() + recreationPauseMs;
  };
  for (const topic of topics) topicCreators.set(topic, () => void recreate());
}

/** Whether the brokers are Samsa's, which alone have this API. */
export function isSamsaCluster(cluster: Cluster): Promise<boolean> {
  return cluster.connection("any", new Deadline(cluster.world.clock, connectMsMax)).then(
    (connection) => connection.offers({ request: exportMetadataRequest, response: exportMetadataResponse }),
    () => false,
  );
}

/**
 * Without these settings the group would skip the jobs from before its first worker, and run aborted ones. Rejects if
 * they are wrong and cannot be changed. Resolves with the error if the user may neither check nor change them.
 */
export async function configureQueueGroup(admin: Admin, name: string): Promise<KafkaError | undefined> {
  const group = { type: "group", name } as const;
  const [described] = await admin.configs.describe([group], { keys: Object.keys(groupConfigs) });
  const current = new Map(described?.configs?.map((entry) => [entry.name, entry.value]));
  if (Object.entries(groupConfigs).every(([key, value]) => current.get(key) === value)) return undefined;
  const [{ error } = {}] = await admin.configs.alter([{ ...group, set: groupConfigs }]);
  if (error === undefined) return undefined;
  const settings = Object.entries(groupConfigs).map((entry) => entry.join("="));
  const need = `The queue ${name} needs ${settings.join(" and ")} in the settings of the group ${name}`;
  if (described?.error?.code !== "GROUP_AUTHORIZATION_FAILED")
    throw new KafkaError(error.code, `${need}: ${error.message}`, { cause: error });
  return new KafkaError(error.code, `${need}. This user may not check them`, { cause: error });
}
