/** Unique partitions by topic, in insertion order. */

export type PartitionSet = ReadonlyMap<string, ReadonlySet<number>>;

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export const emptyPartitionSet: PartitionSet = new Map();

export function toPartitionSet(
  topics: Iterable<{ readonly name: string; readonly partitions: readonly number[] }>,
): PartitionSet {
  const set = new Map<string, Set<number>>();
  for (const { name, partitions } of topics) {
    const known = set.get(name) ?? new Set<number>();
    set.set(name, known);
    for (const partition of partitions) known.add(partition);
  }
  return set.size === 0 ? emptyPartitionSet : set;
}

export function partitionSetUnion(left: PartitionSet, right: PartitionSet): PartitionSet {
  return toPartitionSet([...listTopics(left), ...listTopics(right)]);
}

/** Returns the partitions that are in `of` but not in `without`. */
export function partitionSetDifference(of: PartitionSet, without: PartitionSet = emptyPartitionSet): PartitionSet {
  const left = new Map<string, Set<number>>();
  for (const [topic, partitions] of of) {
    const others = without.get(topic);
    const own = [...partitions].filter((partition) => others?.has(partition) !== true);
    if (own.length > 0) left.set(topic, new Set(own));
  }
  return left;
}

export function listPartitions(set: PartitionSet): TopicPartition[] {
  const list: TopicPartition[] = [];
  for (const [topic, partitions] of set) for (const partition of partitions) list.push({ topic, partition });
  return list;
}

/** The inverse of `toPartitionSet`. `Array.from` takes several times as long, for each step of each transaction. */
export function listTopics(set: PartitionSet): { name: string; partitions: number[] }[] {
  const list: { name: string; partitions: number[] }[] = [];
  for (const [name, partitions] of set) list.push({ name, partitions: [...partitions] });
  return list;
}
