/**
 * Shares the partitions as evenly as possible, and lets every member keep as many as it can. A partition that moves to
 * another member is not assigned in this round: its owner gives it up first and joins again.
 */
import { formatTopicPartition, type TopicPartition } from "../../../../offsets/topic-partition.ts";
import {
  type Assignor,
  type AssignorMember,
  emptyAssignment,
  sortAssignorMembers,
  subscribersByTopic,
} from "./assignor.ts";

export const cooperativeStickyAssignor: Assignor = {
  name: "cooperative-sticky",
  isCooperative: true,
  assign(members, partitionCounts) {
    const sorted = sortAssignorMembers(members);
    const owners = ownersOf(sorted, partitionCounts);
    const balance = new Balance(sorted, partitionCounts, owners);
    const assignment = emptyAssignment(members);
    for (const [key, { partition, member }] of balance.settle()) {
      const owner = owners.get(key);
      if (owner === undefined || owner === member.id) assignment.get(member.id)?.push(partition);
    }
    return assignment;
  },
};

/**
 * Returns the current owner of each partition. When two members claim one, the later generation wins; with the same
 * generation neither does.
 */
function ownersOf(
  members: readonly AssignorMember[],
  partitionCounts: ReadonlyMap<string, number>,
): ReadonlyMap<string, string> {
  const claims = new Map<string, { readonly id: string; readonly generation: number }>();
  for (const { id, topics, owned, generation } of members) {
    const requested = new Set(topics);
    for (const partition of owned) {
      const exists = partition.partition < (partitionCounts.get(partition.topic) ?? 0);
      const key = formatTopicPartition(partition);
      const other = claims.get(key);
      if (!exists || !requested.has(partition.topic) || (other?.generation ?? -2) > generation) continue;
      claims.set(key, { id: other?.generation === generation ? "" : id, generation });
    }
  }
  return new Map([...claims].filter(([, { id }]) => id !== "").map(([key, { id }]) => [key, id]));
}

interface Placement {
  readonly partition: TopicPartition;
  member: AssignorMember;
}

class Balance {
  readonly #placements = new Map<string, Placement>();
  readonly #loads = new Map<string, number>();
  readonly #readers: ReadonlyMap<string, readonly AssignorMember[]>;

  constructor(
    members: readonly AssignorMember[],
    partitionCounts: ReadonlyMap<string, number>,
    owners: ReadonlyMap<string, string>,
  ) {
    this.#readers = subscribersByTopic(members);
    const byId = new Map(members.map((member) => [member.id, member]));
    const free: TopicPartition[] = [];
    for (const [topic, count] of partitionCounts) {
      if (!this.#readers.has(topic)) continue;
      for (let index = 0; index < count; index++) {
        const partition = { topic, partition: index };
        const owner = byId.get(owners.get(formatTopicPartition(partition)) ?? "");
        if (owner === undefined) free.push(partition);
        else this.#put(partition, owner);
      }
    }
    // Partitions that only few members can read come first, because they have the least choice.
    free.sort((a, b) => this.#readersOf(a).length - this.#readersOf(b).length);
    for (const partition of free) this.#put(partition, this.#leastLoaded(partition));
  }

  /** Moves partitions away from members that have at least two more than another possible reader. */
  settle(): ReadonlyMap<string, Placement> {
    for (let hasMoved = true; hasMoved;) {
      hasMoved = false;
      for (const placement of this.#placements.values()) {
        const other = this.#leastLoaded(placement.partition);
        if (this.#loadOf(placement.member) - this.#loadOf(other) < 2) continue;
        this.#add(placement.member, -1);
        this.#add(other, 1);
        placement.member = other;
        hasMoved = true;
      }
    }
    return this.#placements;
  }

  #put(partition: TopicPartition, member: AssignorMember): void {
    this.#placements.set(formatTopicPartition(partition), { partition, member });
    this.#add(member, 1);
  }

  #add({ id }: AssignorMember, count: number): void {
    this.#loads.set(id, (this.#loads.get(id) ?? 0) + count);
  }

  #loadOf({ id }: AssignorMember): number {
    return this.#loads.get(id) ?? 0;
  }

  #readersOf({ topic }: TopicPartition): readonly AssignorMember[] {
    return this.#readers.get(topic) ?? [];
  }

  #leastLoaded(partition: TopicPartition): AssignorMember {
    return this.#readersOf(partition).reduce((least, member) =>
      this.#loadOf(member) < this.#loadOf(least) ? member : least,
    );
  }
}
