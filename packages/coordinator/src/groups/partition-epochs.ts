/**
 * A member's partitions, each with the member epoch in which it was assigned: an offset commit with an older epoch may
 * come from the previous owner.
 *
 * Invariants: no topic has an empty map; immutable.
 */
import type { ConsumerGroupCurrentMemberAssignmentValueTopicPartitions as Recorded } from "@samsa/protocol/messages/consumer-group-current-member-assignment-value";

/** Topic id → partition → epoch; for tasks, sub-topology id → partition → epoch. */
export type AssignmentEpochsByPartition = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** With epochs or without. */
export type PartitionsByTopicId = ReadonlyMap<string, ReadonlySet<number> | ReadonlyMap<number, number>>;

export const emptyPartitionEpochs: AssignmentEpochsByPartition = new Map();

export interface TopicPartitions {
  readonly topicId: string;
  readonly partitions: readonly number[];
}

/** Older records have no assignment epochs, so the member epoch is used. */
export function partitionEpochsFromRecord(
  recorded: readonly Recorded[],
  memberEpoch: number,
): AssignmentEpochsByPartition {
  return new Map(
    recorded.map(({ topicId, partitions, assignmentEpochs: epochs }) => {
      const isWhole = epochs !== null && epochs.length === partitions.length;
      const epochOf = (index: number): number => (isWhole ? (epochs[index] as number) : Math.max(memberEpoch, 0));
      return [topicId, new Map(partitions.map((partition, index) => [partition, epochOf(index)]))];
    }),
  );
}

export function partitionEpochsToRecord(partitions: AssignmentEpochsByPartition): Recorded[] {
  return toTopicPartitionList(partitions).map(({ topicId, partitions: indexes }) => ({
    topicId,
    partitions: indexes,
    assignmentEpochs: indexes.map((index) => partitions.get(topicId)?.get(index) as number),
  }));
}

/** Converts the partitions to the format of protocol messages. */
export function toTopicPartitionList(partitions: PartitionsByTopicId): { topicId: string; partitions: number[] }[] {
  return Array.from(partitions, ([topicId, indexes]) => ({
    topicId,
    partitions: [...indexes.keys()].sort((a, b) => a - b),
  }));
}

export function withAssignmentEpoch(partitions: PartitionsByTopicId, epoch: number): AssignmentEpochsByPartition {
  return new Map(
    Array.from(partitions, ([topicId, epochs]) => [
      topicId,
      new Map(Array.from(epochs.keys(), (partition) => [partition, epoch])),
    ]),
  );
}

export function isSamePartitionEpochs(a: AssignmentEpochsByPartition, b: AssignmentEpochsByPartition): boolean {
  return a === b || (a.size === b.size && Array.from(a).every(([topicId, epochs]) => isSame(epochs, b.get(topicId))));
}

function isSame(a: ReadonlyMap<number, number>, b: ReadonlyMap<number, number> | undefined): boolean {
  return (
    b !== undefined && a.size === b.size && Array.from(a).every(([partition, epoch]) => b.get(partition) === epoch)
  );
}

/** Whether all partitions of the list are among these. */
export function includesAllPartitions(
  partitions: AssignmentEpochsByPartition,
  owned: readonly TopicPartitions[],
): boolean {
  return owned.every(({ topicId, partitions: indexes }) => {
    const epochs = partitions.get(topicId);
    return epochs !== undefined && indexes.every((index) => epochs.has(index));
  });
}

/** Whether any partition of the list is among these. */
export function includesAnyPartition(
  partitions: AssignmentEpochsByPartition,
  owned: readonly TopicPartitions[],
): boolean {
  return owned.some(({ topicId, partitions: indexes }) => {
    const epochs = partitions.get(topicId);
    return epochs !== undefined && indexes.some((index) => epochs.has(index));
  });
}

export function mergePartitionEpochs(
  a: AssignmentEpochsByPartition,
  b: AssignmentEpochsByPartition,
): AssignmentEpochsByPartition {
  const both = new Map(a);
  for (const [topicId, partitions] of b) both.set(topicId, new Map([...(a.get(topicId) ?? []), ...partitions]));
  return both;
}
