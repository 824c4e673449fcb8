/** Finds producers that were left behind in the source: by their last records, and by growth after the promotion. */
import type { Admin, TopicPartition } from "@samsa/client";
import { readableDuration } from "@samsa/env";
import type { TopicMetadata } from "../backup/manifest.ts";
import { formatTruncatedList } from "../backup/restore-plan.ts";
import type { PromotedTopic } from "./copying/copy-topics.ts";
import type { Link } from "./link.ts";
import { monitoringTopics } from "./selection.ts";

type Topic = Pick<TopicMetadata, "name" | "partitionCount">;

export interface RecentProducers {
  readonly topic: string;
  readonly lastTimestamp: number;
  /** Only idempotent producers have one. */
  readonly producerIds: readonly number[];
}

const recentMs = 60 * 60 * 1000;

export function partitionsOf(topics: readonly Topic[]): TopicPartition[] {
  return topics.flatMap(({ name: topic, partitionCount }) =>
    Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition })),
  );
}

/** The latest come first. The timestamps are also read from the copies, because old sources cannot report them. */
export async function findRecentProducers(link: Link, topics: readonly Topic[]): Promise<RecentProducers[]> {
  const partitions = partitionsOf(topics.filter(({ name }) => !monitoringTopics.test(name)));
  if (partitions.length === 0) return [];
  const [newest, described] = await Promise.all([
    link.standbyAdmin.records.offsets(partitions, "max-timestamp"),
    // Hosted services may lack DescribeProducers.
    link.sourceAdmin.transactions.producers(partitions).catch(() => []),
  ]);
  const writes = [
    ...newest.map(({ topic, timestamp }) => ({ topic, lastTimestamp: timestamp ?? -1, producerId: undefined })),
    ...described.flatMap(({ topic, producers = [] }) => producers.map((producer) => ({ topic, ...producer }))),
  ]
    .filter(({ lastTimestamp }) => lastTimestamp >= Math.max(0, link.nowMs() - recentMs))
    .sort((a, b) => b.lastTimestamp - a.lastTimestamp);
  return Array.from(
    Map.groupBy(writes, ({ topic }) => topic),
    ([topic, own]) => ({
      topic,
      lastTimestamp: own[0]?.lastTimestamp ?? 0,
      producerIds: [...new Set(own.flatMap(({ producerId }) => producerId ?? []))],
    }),
  );
}

export function recentProducersNote(recent: readonly RecentProducers[], nowMs: number): string[] {
  const texts = recent.map(({ topic, lastTimestamp, producerIds }) => {
    const ids = producerIds.length === 0 ? "" : `; producer ids: ${formatTruncatedList(producerIds.map(String))}`;
    return `${topic} (${readableDuration(Math.max(0, nowMs - lastTimestamp))} ago${ids})`;
  });
  if (texts.length === 0) return [];
  return [
    `Check that the producers of the last hour have stopped, or their next records stay in the source: ${formatTruncatedList(texts)}.`,
  ];
}

/** By topic. A topic with an unavailable partition is left out. */
export async function endOffsetSums(admin: Admin, topics: readonly Topic[]): Promise<Map<string, number>> {
  const sums = new Map<string, number>();
  const ends = topics.length === 0 ? [] : await admin.records.offsets(partitionsOf(topics), "latest");
  for (const { topic, offset = 0 } of ends) sums.set(topic, (sums.get(topic) ?? 0) + offset);
  for (const { topic, error } of ends) if (error !== undefined) sums.delete(topic);
  return sums;
}

/** A topic that cannot be read keeps its state in `before`. */
export async function findGrownTopics(
  link: Link,
  promoted: readonly PromotedTopic[],
  before: readonly string[],
): Promise<string[]> {
  const online = promoted
    .filter(({ source }) => !monitoringTopics.test(source.name) && source.partitions.every(({ leader }) => leader >= 0))
    .map(({ source }) => ({ name: source.name, partitionCount: source.partitions.length }));
  const sums = await endOffsetSums(link.sourceAdmin, online);
  return promoted.flatMap(({ source: { name }, endOffsetSum }) => {
    const sum = sums.get(name);
    return (sum === undefined ? before.includes(name) : sum > endOffsetSum) ? name : [];
  });
}
