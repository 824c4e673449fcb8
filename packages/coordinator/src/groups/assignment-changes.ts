/** Compares a member's current partitions or tasks with its target assignment. */
import type { AssignmentEpochsByPartition } from "./partition-epochs.ts";

/** Partitions by topic id, or tasks by the id of their sub-topology. */
export type AssignedPartitionsOrTasks = ReadonlyMap<string, ReadonlySet<number>>;

export interface AssignmentChanges {
  readonly kept: AssignmentEpochsByPartition;
  readonly revoked: AssignmentEpochsByPartition;
  readonly gained: AssignmentEpochsByPartition;
  /** Whether the member waits for something that others have not released yet. */
  readonly isWaiting: boolean;
}

/** `epoch`: the assignment epoch of what the member gains. `isFree`: whether no other member has it. */
export function computeAssignmentChanges(
  held: AssignmentEpochsByPartition,
  target: AssignedPartitionsOrTasks,
  { epoch, isFree }: { readonly epoch: number; readonly isFree: (id: string, partition: number) => boolean },
): AssignmentChanges {
  const isRequested = (id: string, partition: number) => target.get(id)?.has(partition) === true;
  const gained = new Map<string, ReadonlyMap<number, number>>();
  let isWaiting = false;
  for (const [id, partitions] of target) {
    const missing = [...partitions].filter((partition) => held.get(id)?.has(partition) !== true);
    const free = missing.filter((partition) => isFree(id, partition));
    isWaiting ||= free.length < missing.length;
    if (free.length > 0) gained.set(id, new Map(free.map((partition) => [partition, epoch])));
  }
  return {
    kept: filtered(held, isRequested),
    revoked: filtered(held, (id, partition) => !isRequested(id, partition)),
    gained,
    isWaiting,
  };
}

function filtered(
  held: AssignmentEpochsByPartition,
  isMeant: (id: string, partition: number) => boolean,
): AssignmentEpochsByPartition {
  const meant = new Map<string, ReadonlyMap<number, number>>();
  for (const [id, epochs] of held) {
    const own = [...epochs].filter(([partition]) => isMeant(id, partition));
    if (own.length > 0) meant.set(id, new Map(own));
  }
  return meant;
}
