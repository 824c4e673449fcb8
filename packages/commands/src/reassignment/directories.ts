/** The log directories of replicas on their brokers, and moves between them. */
import type { Admin, TopicPartition } from "@samsa/client";
import { nameOf } from "./sizes.ts";

export type ReplicaPlace = Parameters<Admin["logDirs"]["move"]>[0][number];

/** The returned function returns undefined for replicas on brokers that do not respond. */
export async function directoriesOfReplicas(
  admin: Admin,
): Promise<(partition: TopicPartition, broker: number) => string | undefined> {
  const places = new Map<string, string>();
  for (const { broker, directories = [] } of await admin.logDirs.describe())
    for (const { path, replicas = [] } of directories)
      for (const replica of replicas) if (!replica.isFuture) places.set(`${nameOf(replica)} ${broker}`, path);
  return (partition, broker) => places.get(`${nameOf(partition)} ${broker}`);
}

/** Returns the replicas that are not in their target directory yet. `isMoving`: the replica is being copied there. */
export async function notInPlace(
  admin: Admin,
  places: readonly ReplicaPlace[],
): Promise<(ReplicaPlace & { readonly isMoving: boolean })[]> {
  if (places.length === 0) return [];
  const found = await admin.logDirs.describe([...new Set(places.map(({ broker }) => broker))]);
  return places.flatMap((place) => {
    const directories = found.find(({ broker }) => broker === place.broker)?.directories ?? [];
    const { replicas = [] } = directories.find(({ path }) => path === place.path) ?? {};
    const replica = replicas.find((each) => nameOf(each) === nameOf(place));
    return replica?.isFuture === false ? [] : [{ ...place, isMoving: replica !== undefined }];
  });
}
