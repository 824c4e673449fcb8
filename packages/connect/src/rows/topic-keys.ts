/** Reads which keys a source has written to a topic. */
import type { ConsumedRecord, Kafka, TopicPartition } from "@samsa/client";
import { listTopicPartitions } from "../connector/topics/topic-records.ts";
import { sleepOrThrow } from "../tasks/task-context.ts";

export type TopicPosition = readonly (TopicPartition & { readonly offset: number })[];
export type ReadRecord = ConsumedRecord<Buffer | null, Buffer | null>;

const pollMs = 20;

/** Keys with the same bytes have the same text. */
export const keyTextOf = (key: Uint8Array): string =>
  Buffer.from(key.buffer, key.byteOffset, key.length).toString("latin1");

async function endsOf(
  kafka: Kafka,
  partitions: readonly TopicPartition[],
  isolation: "read_committed" | "read_uncommitted",
): Promise<TopicPosition> {
  return (await kafka.admin().records.offsets(partitions, "latest", { isolation })).map((end) => {
    if (end.error !== undefined) throw end.error;
    return { topic: end.topic, partition: end.partition, offset: end.offset };
  });
}

/** Resolves when all records before the ends are committed or aborted. The markers of a commit follow its response. */
export async function fetchStableEnds(kafka: Kafka, topic: string, signal: AbortSignal): Promise<TopicPosition> {
  const partitions = await listTopicPartitions(kafka, topic);
  if (partitions.length === 0) return [];
  const ends = await endsOf(kafka, partitions, "read_uncommitted");
  while (!hasReached(await endsOf(kafka, partitions, "read_committed"), ends))
    await sleepOrThrow(kafka.cluster.world.clock, pollMs, signal);
  return ends;
}

const offsetIn = (position: TopicPosition, { topic, partition }: TopicPartition): number =>
  position.find((each) => each.topic === topic && each.partition === partition)?.offset ?? 0;

const hasReached = (position: TopicPosition, goal: TopicPosition): boolean =>
  goal.every((each) => offsetIn(position, each) >= each.offset);

/**
 * Yields the committed records from a position to the topic's current end, or to `until`. A partition without an offset
 * in a position has the offset zero.
 */
export async function* readTopicFrom(
  kafka: Kafka,
  topic: string,
  from: TopicPosition,
  signal: AbortSignal,
  until?: TopicPosition,
): AsyncGenerator<readonly ReadRecord[]> {
  const partitions = (await fetchStableEnds(kafka, topic, signal)).flatMap((end) => {
    const offset = offsetIn(from, end);
    return offset >= (until ? offsetIn(until, end) : end.offset)
      ? []
      : [{ topic, partition: end.partition, ...(offset > 0 && { offset }) }];
  });
  if (partitions.length === 0) return;
  const unfinished = new Set(partitions.map(({ partition }) => partition));
  const consumer = kafka.consumer({
    partitions,
    from: "earliest",
    until: "end",
    isolation: "read_committed",
    fetchWaitMsMax: 1,
  });
  try {
    for await (const batch of consumer.batches()) {
      signal.throwIfAborted();
      const isWithin = (record: ReadRecord): boolean => until === undefined || record.offset < offsetIn(until, record);
      yield batch.filter(isWithin);
      for (const record of batch) if (!isWithin(record)) unfinished.delete(record.partition);
      if (unfinished.size === 0) return;
    }
  } finally {
    await consumer.close();
  }
}
