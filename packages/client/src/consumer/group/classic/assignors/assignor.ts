/**
 * Decides which member reads which partition. The leader of a classic group does this for all members. Names and
 * results are those of Java's assignors.
 */
import type { TopicPartition } from "../../../../offsets/topic-partition.ts";

export interface AssignorMember {
  readonly id: string;
  readonly instanceId: string | null;
  readonly topics: readonly string[];
  /** The partitions that the member had in its last generation, if it reports them. */
  readonly owned: readonly TopicPartition[];
  readonly generation: number;
}

export interface Assignor {
  readonly name: string;
  /** True when members keep their partitions during a rebalance, except those that move. */
  readonly isCooperative: boolean;
  /** `partitionCounts` has only the topics that exist. */
  assign(
    members: readonly AssignorMember[],
    partitionCounts: ReadonlyMap<string, number>,
  ): ReadonlyMap<string, readonly TopicPartition[]>;
}

/** Static members are sorted by their instance id, so they keep their position when their member id changes. */
export function sortAssignorMembers(members: readonly AssignorMember[]): AssignorMember[] {
  const key = ({ instanceId, id }: AssignorMember): string => instanceId ?? id;
  return members.toSorted((a, b) => {
    if ((a.instanceId === null) !== (b.instanceId === null)) return a.instanceId === null ? 1 : -1;
    return key(a) < key(b) ? -1 : 1;
  });
}

/** Returns the members that read each topic, in their order. */
export function subscribersByTopic(members: readonly AssignorMember[]): Map<string, AssignorMember[]> {
  const readers = new Map<string, AssignorMember[]>();
  for (const member of members) {
    for (const topic of new Set(member.topics)) {
      const ofTopic = readers.get(topic);
      if (ofTopic === undefined) readers.set(topic, [member]);
      else ofTopic.push(member);
    }
  }
  return readers;
}

export function emptyAssignment(members: readonly AssignorMember[]): Map<string, TopicPartition[]> {
  return new Map(members.map(({ id }) => [id, []]));
}
