/** The sizes of partitions on each broker. */
import type { Admin, TopicPartition } from "@samsa/client";

export type ReplicaSizes = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** Returns the sizes of all replicas, except those on brokers that do not respond. */
export async function fetchReplicaSizes(admin: Admin): Promise<ReplicaSizes> {
  const sizes = new Map<string, Map<number, number>>();
  for (const { broker, directories = [] } of await admin.logDirs.describe())
    for (const { replicas = [] } of directories)
      for (const replica of replicas) {
        if (replica.isFuture) continue;
        const ofPartition = sizes.get(formatPartitionName(replica)) ?? new Map<number, number>();
        sizes.set(formatPartitionName(replica), ofPartition.set(broker, replica.sizeInBytes));
      }
  return sizes;
}

/** Returns the size of the partition's largest replica. */
export function largestReplicaBytes(sizes: ReplicaSizes, partition: TopicPartition): number {
  return Math.max(0, ...(sizes.get(formatPartitionName(partition))?.values() ?? []));
}

export function replicaBytesOnBroker(sizes: ReplicaSizes, partition: TopicPartition, broker: number): number {
  return sizes.get(formatPartitionName(partition))?.get(broker) ?? 0;
}

export function formatPartitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
