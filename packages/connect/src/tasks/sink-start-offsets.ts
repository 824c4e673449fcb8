/**
 * Commits where a sink begins a partition, and notes that in `connect-offsets`. So a noted partition without an offset
 * has lost it: the offsets of a group without members expire, by default as early as the records after them.
 */
import type { Consumer } from "@samsa/client";
import { formatTopicPartition } from "@samsa/client/internals";
import { createProblem } from "@samsa/health/problems";
import type { SinkPartition } from "../connector/index.ts";
import type { ReadAheadContext } from "../connector/read-ahead.ts";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import { noteKeys, type SinkStateStorage } from "../storage/notes.ts";
import type { TaskContext } from "./task-context.ts";

const brokerTimeoutMs = 5000;

export function createWrittenPartitions(notes: SinkStateStorage): ReadAheadContext["writtenPartitions"] {
  return {
    has: (each) => notes.offsetOf(noteKeys.written(each))?.topicId === (each.topicId ?? ""),
    add: (each) => notes.store(noteKeys.written(each), { topicId: each.topicId ?? "" }),
  };
}

/** Returns the function for assigned partitions. Call it before the consumer is created. */
export async function createStartOffsetCommitter(
  { kafka, configuration: { framework }, problems }: TaskContext,
  group: string,
  notes: SinkStateStorage,
): Promise<
  (consumer: Pick<Consumer<unknown, unknown>, "commitOffsets">, assigned: readonly SinkPartition[]) => Promise<void>
> {
  const from = framework["consumer.override.auto.offset.reset"].toLowerCase();
  // An offline partition can be left to the consumer only if that begins at its first record.
  const { records, topics } = kafka.admin(from === "earliest" ? { brokerTimeoutMs } : {});
  const isolation = framework["consumer.override.isolation.level"].toLowerCase() as "read_committed";
  // All records of a later partition are newer than the task.
  const earlier = new Map(from === "latest" ? (await topics.list()).map((each) => [each.name, each]) : []);
  const startOf = ({ topic, partition, topicId }: SinkPartition): "earliest" | "latest" => {
    const found = earlier.get(topic);
    return found?.id === topicId && partition < found.partitions.length ? "latest" : "earliest";
  };
  const isNoted = (each: SinkPartition): boolean => {
    const note = notes.offsetOf(noteKeys.begun(each));
    return note?.group === group && note.topicId === each.topicId;
  };
  return async (consumer, assigned) => {
    if (from === "none" || assigned.length === 0) return;
    const committed = new Set((await fetchGroupOffsets(kafka, group, assigned)).map(formatTopicPartition));
    const missing = assigned.filter((each) => !committed.has(formatTopicPartition(each)));
    const expired = missing.filter(isNoted).map(formatTopicPartition);
    if (expired.length > 0)
      problems.raise(
        createProblem(
          "offsets-lost",
          "",
          `The group ${group} no longer has an offset for ${expired.slice(0, 10).join(", ")}${expired.length > 10 ? " and others" : ""}, so the sink continues at the ${from} record. Its target may lack records or have some twice. Offsets expire if no task runs for offsets.retention.minutes.`,
        ),
      );
    for (const [at, partitions] of Map.groupBy(missing, startOf)) {
      const starts = (await records.offsets(partitions, at, { isolation })).flatMap((each) =>
        each.error === undefined ? [{ topic: each.topic, partition: each.partition, offset: each.offset }] : [],
      );
      if (starts.length > 0) await consumer.commitOffsets(starts);
      for (const each of starts) committed.add(formatTopicPartition(each));
    }
    for (const each of assigned)
      if (committed.has(formatTopicPartition(each)) && !isNoted(each))
        notes.store(noteKeys.begun(each), { group, topicId: each.topicId });
  };
}
