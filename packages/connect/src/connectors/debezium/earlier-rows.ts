/** What decides whether new records of a table replace its earlier rows. */
import type { Kafka } from "@samsa/client";
import { createProblem, type Problem } from "@samsa/health/problems";
import type { TopicRouting } from "../../connector/index.ts";
import { isTopicCompacted, listTopicPartitions, topicHasRecords } from "../../connector/topics/topic-records.ts";

export type TopicRoutingContext = TopicRouting & {
  readonly kafka: Kafka;
  readonly config?: { readonly profile: string };
};

/**
 * Returns why a table's topic can get no truncate record. That has no key, so a compacted topic refuses it, and it has no
 * order with rows in other partitions.
 */
export async function findTruncateProblem(
  { kafka, config, hasTransforms, routesOf }: TopicRoutingContext,
  topic: string,
): Promise<string | undefined> {
  // The worker replaces the record by tombstones.
  if (config?.profile === "copy") return undefined;
  // The topic can remain from the time before a transform was added.
  if (hasTransforms && routesOf?.(topic).some((each) => each !== topic)) return "is routed to another topic";
  const { length } = await listTopicPartitions(kafka, topic);
  if (length === 0) return hasTransforms ? "does not exist yet, or is routed to another topic" : "does not exist";
  if (length > 1) return "has several partitions";
  return (await isTopicCompacted(kafka, topic)) ? "is compacted" : undefined;
}

export const tableKeyChangedWarning = (table: string): string =>
  `The key of ${table} has changed, so copies may have its rows under the old and the new key. Delete its topic and its rows in the sinks, and reset the offsets.`;

export const earlierRecordsProblem = (table: string, takesSnapshots: boolean): Problem =>
  createProblem(
    "changes-missing",
    table,
    `The connector has started without offsets, but the topic of ${table} has earlier records. If they are from this database, copies can ${takesSnapshots ? "keep the rows that were deleted" : "lack or repeat the changes"} in between.`,
  );

/** `entries`: in the form of `message.key.columns`. */
export const differentDebeziumKeysProblem = (entries: readonly string[]): Problem =>
  createProblem(
    "keys-changed",
    "",
    `Debezium has given some tables other keys, so copies may have their rows twice. To keep its keys, add ${entries.join(";")} to message.key.columns.`,
  );

/** Whether a table's topic has records, or one to which its changes were routed. */
export async function tableTopicsHaveRecords(
  { kafka, routesOf }: TopicRoutingContext,
  topic: string,
): Promise<boolean> {
  for (const each of new Set([topic, ...(routesOf?.(topic) ?? [])]))
    if (await topicHasRecords(kafka, each)) return true;
  return false;
}
