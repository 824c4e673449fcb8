/** The current start and end offsets of each partition of a topic. */
import { KafkaError } from "@samsa/client";
import type { Cluster, Deadline } from "@samsa/client/internals";
import { errorMessageOf } from "../failure.ts";
import {
  earliestTimestamp,
  latestTimestamp,
  listOffsets,
  type OffsetAndTimestamp,
  type PartitionWithLeader,
} from "./list-offsets.ts";

export interface PartitionOffsetBounds {
  readonly partition: number;
  /** The broker that leads the partition; -1 if there is no leader. */
  readonly leader: number;
  /** The first offset. */
  readonly start: number;
  /** Consumers can read the records before this offset. */
  readonly highWatermark: number;
  /** The offset of the next record. */
  readonly end: number;
  /** Why the offsets are unknown; they are -1 then. */
  readonly trouble?: string;
}

export async function fetchPartitionOffsetBounds(
  cluster: Cluster,
  topic: string,
  partitions: readonly PartitionWithLeader[],
  deadline: Deadline,
): Promise<PartitionOffsetBounds[]> {
  const led = partitions.filter(({ leader }) => leader >= 0);
  const [starts, watermarks] = await Promise.all([
    listOffsets(cluster, led, { topic, timestamp: earliestTimestamp }, deadline),
    listOffsets(cluster, led, { topic, timestamp: latestTimestamp }, deadline),
  ]);
  // Requested last, because the end of a log is never below its high watermark.
  const ends = await listOffsets(cluster, led, { topic, timestamp: latestTimestamp, as: "debugging" }, deadline);
  return partitions.map(({ partition, leader }): PartitionOffsetBounds => {
    if (leader < 0) return { partition, leader, ...unknown, trouble: "This partition has no leader." };
    const [start, highWatermark, end] = [starts, watermarks, ends].map((each) => offsetOf(each.get(partition)));
    const error = [start, highWatermark].find((each) => typeof each !== "number");
    if (typeof start !== "number" || typeof highWatermark !== "number")
      return {
        partition,
        leader,
        ...unknown,
        trouble: error instanceof KafkaError ? errorMessageOf(error) : "No response.",
      };
    return {
      partition,
      leader,
      // Records may have been deleted between the two responses.
      start: Math.min(start, highWatermark),
      highWatermark,
      end: typeof end === "number" ? Math.max(end, highWatermark) : highWatermark,
    };
  });
}

const unknown = { start: -1, highWatermark: -1, end: -1 } as const;

function offsetOf(found: OffsetAndTimestamp | KafkaError | undefined): number | KafkaError | undefined {
  return found === undefined || KafkaError.is(found) ? found : found.offset;
}
