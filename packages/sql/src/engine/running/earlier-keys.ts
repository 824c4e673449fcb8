/**
 * Helps to detect a join of two topics whose producers put equal keys into different partitions. That check compares
 * samples of the keys that the query reads. But a restarted query has its table's rows in its store, and does not read
 * them again. So this file samples the last records of the table's topic instead.
 */
import type { Kafka } from "@samsa/client";
import type { PartitionSample } from "../records/partition-samples.ts";
import { readTopicRecords } from "../topics/topic-records.ts";

const offsetsPerPartition = 50;

/** Returns the warnings. Only the newest record of a key counts, because the table may have been produced again. */
export async function sampleNewestKeys(
  kafka: Kafka,
  topic: string,
  sample: PartitionSample,
  signal: AbortSignal,
): Promise<string[]> {
  const partitionsByKey = new Map<string, number>();
  const starts = new Map([[topic, { last: offsetsPerPartition }]]);
  for await (const batch of readTopicRecords(kafka, starts, { endsWithLast: true, signal }))
    for (const { key, value, partition } of batch) {
      if (key === null) continue;
      const text = key.toString("latin1");
      if (value !== null) partitionsByKey.set(text, partition);
      else if (partitionsByKey.get(text) === partition) partitionsByKey.delete(text);
    }
  if (signal.aborted) return [];
  return [...partitionsByKey].flatMap(([text, partition]) => {
    const key = Buffer.from(text, "latin1");
    return sample.add(key, key, partition) ?? [];
  });
}
