/**
 * Partition reassignment (KIP-455): new replicas are added to the old ones, which are removed when the new ones are in
 * sync. Its only state is `addingReplicas` and `removingReplicas` in the partition.
 */
import type { PartitionImage } from "../image/partition-image.ts";

export type ReplicaAssignment = Pick<PartitionImage, "replicas" | "addingReplicas" | "removingReplicas" | "isr">;

export function isReassigning({ addingReplicas, removingReplicas }: ReplicaAssignment): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0;
}

/**
 * Returns the final replicas if all new ones are in sync. Otherwise, or without a reassignment, returns the assignment
 * unchanged.
 */
export function completeReassignment(assignment: ReplicaAssignment): ReplicaAssignment {
  if (!isReassigning(assignment)) return assignment;
  const { addingReplicas, removingReplicas } = assignment;
  const stays = (replica: number) => !removingReplicas.includes(replica);
  const isr = assignment.isr.filter(stays);
  const replicas = assignment.replicas.filter(stays);
  if (isr.length === 0 || replicas.length === 0) return assignment;
  const inSync = (replica: number) => isr.includes(replica);
  if (!addingReplicas.every(inSync)) return assignment;
  // If the number of replicas decreases, all remaining ones must be in sync.
  if (addingReplicas.length < removingReplicas.length && !replicas.every(inSync)) return assignment;
  return { isr, replicas, addingReplicas: [], removingReplicas: [] };
}

/**
 * Starts a reassignment to these replicas: new ones are added, and the old ones stay at the end of the list until the
 * others are in sync. Replicas that an earlier reassignment was adding are still being added if they are requested here
 * too.
 */
export function startReassignment(
  partition: PartitionImage,
  requested: readonly number[],
): Omit<ReplicaAssignment, "isr"> {
  const { replicas, addingReplicas } = partition;
  const removing = replicas.filter((replica) => !requested.includes(replica)).sort(ascending);
  const adding = requested.filter((replica) => !replicas.includes(replica) || addingReplicas.includes(replica));
  return { replicas: [...requested, ...removing], removingReplicas: removing, addingReplicas: adding.sort(ascending) };
}

/**
 * Cancels a reassignment: replicas being added are removed, and those being removed stay. The ISR becomes empty if it
 * only had new replicas.
 */
export function revertReassignment({ replicas, addingReplicas, isr }: PartitionImage): ReplicaAssignment {
  const isOld = (replica: number) => !addingReplicas.includes(replica);
  return { replicas: replicas.filter(isOld), isr: isr.filter(isOld), addingReplicas: [], removingReplicas: [] };
}

/** The number of replicas after the reassignment in progress. */
export function targetReplicationFactor({ replicas, removingReplicas }: PartitionImage): number {
  return replicas.filter((replica) => !removingReplicas.includes(replica)).length;
}

const ascending = (a: number, b: number) => a - b;
