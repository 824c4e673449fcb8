/** The lag of a sink: the records of its topics after the offsets of its group. */
import type { Kafka } from "@samsa/client";
import type { StringMap } from "../storage/configurations.ts";
import { sinkTopicMatcher } from "../tasks/topic-pattern.ts";

export interface SinkLag {
  readonly records: number;
  /** The age of the oldest of them; undefined if it is unknown. */
  readonly waitingMs: number | undefined;
}

/** Rejects if the lag of a partition is unknown. A partition without a committed offset counts from its start. */
export async function fetchSinkLag(
  kafka: Kafka,
  groupId: string,
  config: StringMap,
  storageTopics: readonly string[],
): Promise<SinkLag> {
  const { groups, records } = kafka.admin();
  const [partitions, committed] = await Promise.all([
    partitionsOf(kafka, config, storageTopics),
    groups.offsets(groupId),
  ]);
  const offsets = new Map(committed.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
  const [starts, ends] = await Promise.all([
    records.offsets(partitions, "earliest"),
    records.offsets(partitions, "latest"),
  ]);
  const late = starts.flatMap((start, index) => {
    const end = ends[index];
    if (start.error !== undefined) throw start.error;
    if (end === undefined || end.error !== undefined) throw end?.error;
    const { topic, partition } = start;
    const offset = Math.max(start.offset, offsets.get(`${topic}-${partition}`) ?? 0);
    return offset < end.offset ? [{ topic, partition, offset, lag: end.offset - offset }] : [];
  });
  const waiting = late.length === 0 ? [] : await groups.waitingMs(late);
  const ages = waiting.flatMap(({ waitingMs }) => waitingMs ?? []);
  return {
    records: late.reduce((sum, { lag }) => sum + lag, 0),
    waitingMs: ages.length < late.length ? undefined : ages.reduce((oldest, age) => Math.max(oldest, age), 0),
  };
}

export function topicNamesOf(config: StringMap): string[] {
  return [...new Set((config.topics ?? "").split(",").flatMap((name) => name.trim() || []))];
}

export async function partitionsOf(
  kafka: Kafka,
  config: StringMap,
  storageTopics: readonly string[],
): Promise<{ topic: string; partition: number }[]> {
  const { topics } = kafka.admin();
  const regex = config["topics.regex"]?.trim() ?? "";
  const matches = regex === "" ? undefined : sinkTopicMatcher(regex, storageTopics);
  const found =
    matches === undefined
      ? await topics.describe(topicNamesOf(config))
      : (await topics.list()).filter(({ name, isInternal }) => !isInternal && matches(name));
  return found.flatMap((topic) => {
    if (!("error" in topic) || topic.error === undefined)
      return topic.partitions.map((_, partition) => ({ topic: topic.name, partition }));
    if (topic.error.code === "UNKNOWN_TOPIC_OR_PARTITION") return [];
    throw topic.error;
  });
}
