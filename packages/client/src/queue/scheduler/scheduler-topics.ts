/** Creates and finds the two topics of a queue's scheduler. A queue has them only after it has used the scheduler. */
import type { Logger } from "@samsa/env";
import type { Admin } from "../../admin/admin.ts";
import { noRetention } from "../../admin/keep-records.ts";
import type { CallOptions } from "../../cluster/deadline.ts";
import type { Kafka } from "../../kafka.ts";
import { KafkaError } from "../../kafka-error.ts";
import { readRange, readRanges } from "../offset-ranges.ts";
import { createQueueTopics, recreateTopics } from "../queue-setup.ts";
import { readEntry, readyTopicOf, schedulerTopicOf } from "./job-events.ts";

/** How often a worker looks for the topics. Nothing else can tell it, because a record in the queue would be a job. */
export const discoveryMs = 5000;

/** `hidden`: this user may not see the log, or the names would be too long. Only workers need to see the other topic. */
export async function findSchedulerTopics(
  admin: Admin,
  queue: string,
  options: CallOptions = {},
): Promise<"found" | "missing" | "hidden"> {
  // Samsa logs no denial for this request, and a user of plain jobs needs no permission for these topics.
  const [log, ready] = await admin.acls.authorizedOperations([schedulerTopicOf(queue), readyTopicOf(queue)], options);
  for (const error of [log?.error, ready?.error?.code === "TOPIC_AUTHORIZATION_FAILED" ? undefined : ready?.error]) {
    if (error?.code === "UNKNOWN_TOPIC_OR_PARTITION") return "missing";
    if (error?.code === "TOPIC_AUTHORIZATION_FAILED" || error?.code === "INVALID_TOPIC_EXCEPTION") return "hidden";
    if (error !== undefined) throw error;
  }
  return "found";
}

/** Call it after `createQueueTopics`, whose result is `recordBytesMax`. */
export async function createSchedulerTopics(kafka: Kafka, queue: string, recordBytesMax: number): Promise<void> {
  const admin = kafka.admin();
  const [log, ready] = [schedulerTopicOf(queue), readyTopicOf(queue)];
  const found = await findSchedulerTopics(admin, queue);
  if (found === "found") return;
  if (found === "missing" && (await hasOtherRecords(kafka, queue)))
    throw new KafkaError(
      "BAD_OPTION",
      `The queue ${queue} needs the topic ${log}, which has other records. If they are jobs, run: samsa topics create ${ready} --partitions 1 --config retention.ms=-1`,
    );
  const create = async (name: string, own: Readonly<Record<string, string>>): Promise<KafkaError | undefined> => {
    const configs = { ...noRetention, "max.message.bytes": String(recordBytesMax), ...own };
    const [{ error } = {}] = await admin.topics.tryCreate([{ name, partitions: 1, configs }], {
      waitForQuota: "within-timeout",
    });
    return error?.code === "TOPIC_ALREADY_EXISTS" ? undefined : error;
  };
  // All readers judge a worker's silence and a rate by the same clock.
  const logConfigs = { "message.timestamp.type": "LogAppendTime" };
  let error = (await create(ready, {})) ?? (await create(log, { ...logConfigs, "samsa.key.index": "on" }));
  // Apache Kafka has no index of keys.
  if (error?.code === "INVALID_CONFIG") error = await create(log, logConfigs);
  if (error === undefined) return;
  const need = `Ids, groups, priorities, a pause and a rate need the topics ${log} and ${ready}`;
  throw new KafkaError(error.code, `${need}: ${error.message}`, { cause: error, retriable: error.retriable });
}

/** The log alone remains if the other topic was deleted. */
async function hasOtherRecords(kafka: Kafka, queue: string): Promise<boolean> {
  const admin = kafka.admin();
  const range = (await readRanges(admin, schedulerTopicOf(queue))).find(({ end }) => end > 0);
  // Another process may have created the topics and added a job meanwhile.
  if (range === undefined || (await findSchedulerTopics(admin, queue)) === "found") return false;
  for await (const records of readRange(kafka, range)) return records.some((record) => !readEntry(record));
  return true;
}

export function recreateDeletedSchedulerTopics(kafka: Kafka, queue: string, logger: Logger): void {
  const create = async () => createSchedulerTopics(kafka, queue, await createQueueTopics(kafka, queue, logger));
  recreateTopics(kafka, [schedulerTopicOf(queue), readyTopicOf(queue)], create, logger);
}
