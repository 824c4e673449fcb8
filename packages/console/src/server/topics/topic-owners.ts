/** The topics that a queue or a streams application has created for itself. Kafka does not record that, but names show it. */
import {
  deadTopicOf,
  delayedTopicOf,
  findQueueNames,
  readyTopicOf,
  recurringTopicOf,
  removedTopicOf,
  schedulerTopicOf,
} from "@samsa/client/internals";
import type { ConsoleContext } from "../context.ts";
import { cacheRecentResult } from "../platform/shared-reading.ts";
import { isInternalTopic } from "./internal-topics.ts";

export interface TopicOwner {
  readonly kind: "queue" | "application";
  readonly name: string;
}

interface ListedTopic {
  readonly name: string;
  readonly isInternal: boolean;
  readonly partitions: readonly unknown[];
}

/** Changelogs, repartition topics, and the two topics of a foreign-key join, with or without a name. */
const streamsSuffix =
  /-(?:changelog|repartition|subscription-(?:registration|response)-topic|FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-\d+-topic)$/;

const queueParts = [delayedTopicOf, deadTopicOf, removedTopicOf, recurringTopicOf, schedulerTopicOf, readyTopicOf];

/** Returns the owners by topic. A queue's topic of due jobs has none, because programs may read and write it directly. */
export function findTopicOwners(
  topics: readonly ListedTopic[],
  groupIds: ReadonlySet<string>,
): Map<string, TopicOwner> {
  const owners = new Map<string, TopicOwner>();
  for (const { name: topic } of topics.filter(mayBeOfStreams)) {
    const name = findApplicationId(topic, groupIds);
    if (name !== undefined) owners.set(topic, { kind: "application", name });
  }
  const partitionCounts = new Map(topics.map((topic) => [topic.name, topic.partitions.length]));
  for (const name of findQueueNames(partitionCounts))
    for (const topic of queueParts.map((topicOf) => topicOf(name)))
      if (partitionCounts.has(topic)) owners.set(topic, { kind: "queue", name });
  return owners;
}

/** The same, with the groups that the brokers list. Without them, only queues are owners. */
export async function readTopicOwners(
  context: ConsoleContext,
  topics: readonly ListedTopic[],
): Promise<Map<string, TopicOwner>> {
  const groupIds = topics.some(mayBeOfStreams) ? await readGroupIds(context).catch(() => []) : [];
  return findTopicOwners(topics, new Set(groupIds));
}

const readGroupIds = cacheRecentResult(async ({ admin }) =>
  (await admin.groups.list({ onMissing: () => {} })).map(({ groupId }) => groupId),
);

const mayBeOfStreams = (topic: ListedTopic): boolean => streamsSuffix.test(topic.name) && !isInternalTopic(topic);

/** The topic's name is the id, the name of a store or a step, and the suffix. The longest id wins. */
function findApplicationId(topic: string, groupIds: ReadonlySet<string>): string | undefined {
  const stem = topic.replace(streamsSuffix, "");
  for (let end = stem.lastIndexOf("-"); end > 0; end = stem.lastIndexOf("-", end - 1))
    if (groupIds.has(stem.slice(0, end))) return stem.slice(0, end);
  return undefined;
}
