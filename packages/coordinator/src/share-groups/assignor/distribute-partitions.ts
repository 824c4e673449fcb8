/**
 * Distributes the partitions of a pool over members: members with too many give some up, partitions with too many
 * members lose some, and then members with too few get partitions one by one.
 *
 * Every step uses the order of Java's hash tables, so that each member gets the same partitions as from Kafka.
 */
import { sortInJavaHashOrder } from "@samsa/protocol";

export interface UnassignedPartition {
  readonly topicId: string;
  readonly partition: number;
  /** The partition's Java hash. */
  readonly hash: number;
}

export interface PartitionsToDistribute {
  /** The partitions to distribute. */
  readonly partitions: readonly UnassignedPartition[];
  /** The members' current partitions, by member index. */
  readonly held: readonly (readonly UnassignedPartition[])[];
  /** The indexes of the members that get partitions, in ascending order. */
  readonly takers: readonly number[];
}

type Shares = readonly Set<UnassignedPartition>[];

/** Returns the partitions by member index. */
export function distributePartitions(pool: PartitionsToDistribute): Shares {
  const { partitions, held, takers } = pool;
  const membersPerPartition = partitions.length === 0 ? 0 : Math.ceil(takers.length / partitions.length);
  const limits = limitsOf(pool, membersPerPartition);
  const shares = held.map((own, member) => new Set(withoutSurplus(own, limits.get(member) ?? 0)));
  const holders = holdersOf(pool);
  for (const [partition, members] of holders) {
    const present = sortInJavaHashOrder(members, Number).filter((member) => shares[member]?.has(partition));
    const surplus = present.splice(0, Math.max(0, present.length - membersPerPartition));
    for (const member of surplus) shares[member]?.delete(partition);
    holders.set(partition, present);
  }
  const unfilled = takers.filter((member) => sizeOf(shares, member) < (limits.get(member) ?? 0));
  // Kafka fills this table so that of several entries in one bucket the newest comes first.
  const inOrder = sortInJavaHashOrder(
    [...holders].reverse(),
    ([{ hash }]) => hash,
    "filled",
    bucketsFor(partitions.length),
  );
  fillUp(shares, { inOrder, unfilled, limits, membersPerPartition });
  return shares;
}

/** The number of partitions for each member; a remainder is spread over the members. */
function limitsOf(
  { partitions, takers }: PartitionsToDistribute,
  membersPerPartition: number,
): ReadonlyMap<number, number> {
  const each = (membersPerPartition * partitions.length) / takers.length;
  return new Map(takers.map((member, index) => [member, Math.ceil(each * (index + 1)) - Math.ceil(each * index)]));
}

function withoutSurplus(own: readonly UnassignedPartition[], limit: number): readonly UnassignedPartition[] {
  return own.length <= limit ? own : sortInJavaHashOrder(own, ({ hash }) => hash).slice(own.length - limit);
}

/** The members of each partition. As in Kafka, partitions that already have members come first. */
function holdersOf({ partitions, held }: PartitionsToDistribute): Map<UnassignedPartition, number[]> {
  const holders = new Map<UnassignedPartition, number[]>();
  for (const [member, own] of held.entries()) {
    for (const partition of own) {
      const members = holders.get(partition);
      if (members === undefined) holders.set(partition, [member]);
      else members.push(member);
    }
  }
  for (const partition of partitions) if (!holders.has(partition)) holders.set(partition, []);
  return holders;
}

interface Missing {
  readonly inOrder: readonly (readonly [UnassignedPartition, readonly number[]])[];
  readonly unfilled: number[];
  readonly limits: ReadonlyMap<number, number>;
  readonly membersPerPartition: number;
}

/**
 * As in Kafka, a member that is next twice for the same partition gets it only once, and the work ends when no member
 * can take a partition. So a member may get less than possible.
 */
function fillUp(shares: Shares, { inOrder, unfilled, limits, membersPerPartition }: Missing): void {
  let next = 0;
  let hasGiven = false;
  for (const [partition, members] of inOrder) {
    let missing = membersPerPartition - members.length;
    while (missing > 0) {
      if (next >= unfilled.length) {
        if (!hasGiven || unfilled.length === 0) return;
        next = 0;
        hasGiven = false;
      }
      const member = unfilled[next] as number;
      if (members.includes(member)) {
        next++;
        continue;
      }
      shares[member]?.add(partition);
      missing--;
      hasGiven = true;
      if (sizeOf(shares, member) >= (limits.get(member) ?? 0)) unfilled.splice(next, 1);
      else next++;
    }
  }
}

function sizeOf(shares: Shares, member: number): number {
  return shares[member]?.size ?? 0;
}

/** The capacity with which Kafka creates tables for a known number of entries. */
function bucketsFor(entries: number): number {
  return Math.floor((entries + 1) / 0.75) + 1;
}
