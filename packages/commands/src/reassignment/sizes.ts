/** The sizes of partitions on each broker. */
import type { Admin, TopicPartition } from "@samsa/client";

export type Sizes = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** Returns the sizes of all replicas, except those on brokers that do not respond. */
export async function replicaSizes(admin: Admin): Promise<Sizes> {
  const sizes = new Map<string, Map<number, number>>();
  for (const { broker, directories = [] } of await admin.logDirs.describe())
    for (const { replicas = [] } of directories)
      for (const replica of replicas) {
        if (replica.isFuture) continue;
        const ofPartition = sizes.get(nameOf(replica)) ?? new Map<number, number>();
        sizes.set(nameOf(replica), ofPartition.set(broker, replica.sizeInBytes));
      }
  return sizes;
}

/** Returns the size of the partition's largest replica. */
export function sizeOf(sizes: Sizes, partition: TopicPartition): number {
  return Math.max(0, ...(sizes.get(nameOf(partition))?.values() ?? []));
}

export function sizeOn(sizes: Sizes, partition: TopicPartition, broker: number): number {
  return sizes.get(nameOf(partition))?.get(broker) ?? 0;
}

export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
