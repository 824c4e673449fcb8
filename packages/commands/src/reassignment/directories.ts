/** The log directories of replicas on their brokers, and moves between them. */
import type { Admin, TopicPartition } from "@samsa/client";
import { formatPartitionName } from "./sizes.ts";

export type ReplicaDirectory = Parameters<Admin["logDirs"]["move"]>[0][number];

/** The returned function returns undefined for replicas on brokers that do not respond. */
export async function loadReplicaDirectoryLookup(
  admin: Admin,
): Promise<(partition: TopicPartition, broker: number) => string | undefined> {
  const paths = new Map<string, string>();
  for (const { broker, directories = [] } of await admin.logDirs.describe())
    for (const { path, replicas = [] } of directories)
      for (const replica of replicas)
        if (!replica.isFuture) paths.set(`${formatPartitionName(replica)} ${broker}`, path);
  return (partition, broker) => paths.get(`${formatPartitionName(partition)} ${broker}`);
}

/** Returns the replicas that are not in their target directory yet. `isMoving`: the replica is being copied there. */
export async function listPendingLogDirMoves(
  admin: Admin,
  replicas: readonly ReplicaDirectory[],
): Promise<(ReplicaDirectory & { readonly isMoving: boolean })[]> {
  if (replicas.length === 0) return [];
  const found = await admin.logDirs.describe([...new Set(replicas.map(({ broker }) => broker))]);
  return replicas.flatMap((target) => {
    const directories = found.find(({ broker }) => broker === target.broker)?.directories ?? [];
    const { replicas = [] } = directories.find(({ path }) => path === target.path) ?? {};
    const replica = replicas.find((each) => formatPartitionName(each) === formatPartitionName(target));
    return replica?.isFuture === false ? [] : [{ ...target, isMoving: replica !== undefined }];
  });
}
