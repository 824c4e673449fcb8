/** Reads later records of a sink's partition, without moving the position of its consumer. */
import type { ConsumedRecord } from "@samsa/client";
import type { SinkRecord } from "../connector/index.ts";
import type { TaskContext } from "./task-context.ts";

/** More than a sink repeats after a failure. Without a limit, each batch of a second pass could read the whole topic. */
const offsetsAheadMax = 20_000;

/** `convert` returns undefined for a record that the sink will not get. */
export async function readRecordsAhead(
  { kafka, signal, confirmed }: TaskContext,
  { originalTopic: topic, partition, offset }: SinkRecord,
  offsets: readonly number[],
  convert: (consumed: ConsumedRecord<Buffer | null, Buffer | null>) => Promise<SinkRecord | undefined>,
): Promise<SinkRecord[]> {
  const wanted = new Set(offsets.filter((each) => each > offset && each <= offset + offsetsAheadMax));
  const records: SinkRecord[] = [];
  if (wanted.size > 0) {
    const last = Math.max(...wanted);
    const partitions = [{ topic, partition, offset: Math.min(...wanted) }];
    const consumer = kafka.consumer({ partitions, from: "earliest", until: "end" });
    try {
      for await (const batch of consumer.batches()) {
        for (const consumed of batch.filter((each) => wanted.has(each.offset))) {
          const record = await convert(consumed);
          if (record !== undefined) records.push(record);
        }
        if (signal.aborted || (batch.at(-1)?.offset ?? -1) >= last) break;
      }
    } finally {
      await consumer.close();
    }
  }
  await confirmed();
  signal.throwIfAborted();
  return records;
}
