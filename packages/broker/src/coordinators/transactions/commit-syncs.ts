/**
 * Syncs the logs of a transaction once, before its commit (docs/internals/power-failures.md). That needs a coordinator
 * that fails together with these logs, because it must abort the transaction after a power failure.
 *
 * Invariant: the decision to commit is written only after the transaction's records are durable.
 */
import { listPartitions, type PartitionSet, type TopicPartition } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { needsSync, syncOnlyCopy } from "../../partitions/only-copy.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import type { HostedPartitions } from "../../partitions/partitions.ts";

/** Whether this node's disk has the only replica. */
export function isOnlyHere(partition: HostedPartition | undefined): boolean {
  return partition?.assignedReplicas === 1 && !partition.isDiskless;
}

/** Resolves with false if a log has failed, and may have lost records. */
export async function syncBeforeCommit(partitions: HostedPartitions, written: PartitionSet): Promise<boolean> {
  const sync = async ({ topic, partition: index }: TopicPartition): Promise<boolean> => {
    const partition = partitions.get(topic, index);
    if (partition === undefined) {
      const replicas = partitions.visible.topics.topic(topic)?.partitions.get(index)?.replicas;
      return !partitions.isOffline(topic, index) || replicas?.length !== 1;
    }
    if (!needsSync(partition, partition.log.logEndOffset)) return true;
    const error = await new Promise((done) => syncOnlyCopy(partition, partition.log.logEndOffset, done));
    return error === errorCode.NONE;
  };
  return (await Promise.all(listPartitions(written).map(sync))).every(Boolean);
}
