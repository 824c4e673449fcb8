/** Which offsets of a tiered topic are on the brokers, and which in remote storage. */
import { type Admin, KafkaError } from "@samsa/client";
import type { Cluster, Deadline } from "@samsa/client/internals";
import {
  earliestLocalTimestamp,
  latestTieredTimestamp,
  listOffsets,
  type PartitionWithLeader,
} from "./list-offsets.ts";

export interface TieredOffsets {
  /** The first offset on the broker that leads the partition. */
  readonly localStart: number;
  /** The offset after the last copied record; 0 if there is none. */
  readonly end: number;
}

const tieredKey = "remote.storage.enable";

/** Resolves to false if the user may not see the topic's settings. */
export async function isTieredTopic(admin: Admin, topic: string): Promise<boolean> {
  const [described] = await admin.configs.describe([{ type: "topic", name: topic }], { keys: [tieredKey] });
  return described?.configs?.some(({ value }) => value === "true") === true;
}

/** Omits partitions whose leader does not respond. */
export async function fetchTieredOffsets(
  cluster: Cluster,
  topic: string,
  partitions: readonly PartitionWithLeader[],
  deadline: Deadline,
): Promise<ReadonlyMap<number, TieredOffsets>> {
  const led = partitions.filter(({ leader }) => leader >= 0);
  const [starts, ends] = await Promise.all([
    listOffsets(cluster, led, { topic, timestamp: earliestLocalTimestamp }, deadline),
    listOffsets(cluster, led, { topic, timestamp: latestTieredTimestamp }, deadline),
  ]);
  const found = new Map<number, TieredOffsets>();
  for (const { partition } of led) {
    const [start, last] = [starts.get(partition), ends.get(partition)];
    if (start === undefined || last === undefined || KafkaError.is(start) || KafkaError.is(last)) continue;
    found.set(partition, { localStart: start.offset, end: last.offset + 1 });
  }
  return found;
}
