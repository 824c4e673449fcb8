/** Reads the offsets and the records that the topics of a queue have now. */
import type { Admin } from "../admin/admin.ts";
import type { OffsetsOptions } from "../admin/records.ts";
import { successful } from "../admin/requests/requests.ts";
import type { Kafka } from "../kafka.ts";
import type { StoredJob } from "./job-record.ts";

export interface PartitionRange {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly start: number;
  /** The offset after the last record. */
  readonly end: number;
}

/** A topic that does not exist has none. */
export async function readRanges(admin: Admin, topic: string, options: OffsetsOptions = {}): Promise<PartitionRange[]> {
  const found = await admin.topics.describe([topic]);
  if (found[0]?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") return [];
  const all = successful(found).flatMap(({ id: topicId, partitions }) =>
    partitions.map(({ partition }) => ({ topic, topicId, partition })),
  );
  const starts = successful(await admin.records.offsets(all, "earliest"));
  const ends = successful(await admin.records.offsets(all, "latest", options));
  return all.map((each, index) => ({ ...each, start: starts[index]?.offset ?? 0, end: ends[index]?.offset ?? 0 }));
}

/** Yields the records in the range that are not deleted yet. */
export async function* readRange(
  kafka: Kafka,
  { topic, partition, start, end }: PartitionRange,
): AsyncGenerator<readonly StoredJob[]> {
  if (start >= end) return;
  const consumer = kafka.consumer({
    partitions: [{ topic, partition, offset: start }],
    from: "earliest",
    until: "end",
    onDeleted() {},
  });
  try {
    for await (const records of consumer.batches({ bytesMax: 1_048_576 })) {
      const within = records.filter(({ offset }) => offset < end);
      if (within.length > 0) yield within;
      if ((records.at(-1)?.offset ?? 0) >= end - 1) break;
    }
  } finally {
    await consumer.close();
  }
}
