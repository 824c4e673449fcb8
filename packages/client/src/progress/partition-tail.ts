/** Finds out what a partition has after the last record that its connector has reported. */
import { recordBatch } from "@samsa/protocol/records";
import type { Cluster } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { batchEndPosition, isLegacyMessage, lastOffsetOfBatch } from "../consumer/reading/batches/batch-bounds.ts";
import { fetchOnce } from "../consumer/reading/fetch-once.ts";
import { KafkaError } from "../kafka-error.ts";
import type { TopicPartitionOffset } from "../offsets/topic-partition.ts";

export interface PartitionTail {
  /** `empty`: only markers and aborted records. `lost`: the log does not have the offset. */
  readonly content: "empty" | "records" | "transactions" | "lost";
  /** It is empty up to here. */
  readonly end: number;
}

const bytesMax = 1024 * 1024;

export async function readPartitionTail(
  cluster: Cluster,
  from: TopicPartitionOffset,
  stableEnd: number,
  deadline: Deadline,
): Promise<PartitionTail> {
  const options = { deadline, bytesMax, isReadCommitted: true };
  let end = from.offset;
  try {
    do {
      const { records, bytes } = await fetchOnce(cluster, { ...from, offset: end }, options);
      const [first] = records.take();
      if (first !== undefined && first.offset < stableEnd)
        return { content: isTransactional(bytes, first.offset) ? "transactions" : "records", end };
      const next = Math.min(stableEnd, records.nextOffset);
      if (next <= end) break;
      end = next;
    } while (end < stableEnd);
    return { content: "empty", end };
  } catch (error) {
    if (KafkaError.is(error) && error.code === "OFFSET_OUT_OF_RANGE") return { content: "lost", end };
    throw error;
  }
}

function isTransactional(batches: Buffer, offset: number): boolean {
  let at = 0;
  while (lastOffsetOfBatch(batches, at) < offset) at = batchEndPosition(batches, at);
  return !isLegacyMessage(batches, at) && recordBatch.isTransactional(batches, at);
}
