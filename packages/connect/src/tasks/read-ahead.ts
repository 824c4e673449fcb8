/** Reads later records of a sink's partition, without moving the position of its consumer. */
import type { ConsumedRecord } from "@samsa/client";
import type { SinkRecord } from "../connector/index.ts";
import type { TaskContext } from "./task-context.ts";

/** The offsets can be far apart, and most of what is fetched after one is not needed. */
const fetchPartitionBytesMax = 64 * 1024;

/** `convert` returns undefined for a record that the sink will not get. */
export async function readRecordsAhead(
  { kafka, configuration, signal }: TaskContext,
  { originalTopic: topic, partition, offset }: SinkRecord,
  offsets: readonly number[],
  convert: (consumed: ConsumedRecord<Buffer | null, Buffer | null>) => Promise<SinkRecord | undefined>,
): Promise<SinkRecord[]> {
  const requested = new Set(offsets.filter((each) => each > offset).sort((a, b) => a - b));
  const [first] = requested;
  const records: SinkRecord[] = [];
  if (first !== undefined) {
    const consumer = kafka.consumer({
      partitions: [{ topic, partition, offset: first }],
      from: "earliest",
      until: "end",
      isolation: configuration.framework["consumer.override.isolation.level"].toLowerCase() as "read_committed",
      fetchPartitionBytesMax,
    });
    try {
      for await (const batch of consumer.batches()) {
        for (const consumed of batch.filter((each) => requested.has(each.offset))) {
          const record = await convert(consumed);
          if (record !== undefined) records.push(record);
        }
        const last = batch.at(-1)?.offset ?? -1;
        const next = [...requested].find((each) => each > last);
        if (signal.aborted || next === undefined) break;
        if (next > last + batch.length) await consumer.seek({ topic, partition, offset: next });
      }
    } finally {
      await consumer.close();
    }
  }
  signal.throwIfAborted();
  return records;
}
