/**
 * `simple`, the assignor of share groups. Each partition has one member, or several if there are more members than
 * partitions. Equal shares take precedence over keeping partitions.
 *
 * If all members subscribe to the same topics, all partitions are distributed together; otherwise, topic by topic.
 */

import { javaStringHashCode, javaUuidHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import type { Assignment } from "../../groups/assignment.ts";
import {
  distributePartitions,
  type PartitionsToDistribute,
  type UnassignedPartition,
} from "./distribute-partitions.ts";

export interface ShareMemberToAssign {
  readonly id: string;
  /** The topics that the member subscribes to, if they exist, in the order of their names in Java's hash table. */
  readonly topicIds: ReadonlySet<string>;
  /** The member's partitions in the previous target assignment. */
  readonly assigned: Assignment;
}

export interface ShareGroupToAssign {
  readonly members: readonly ShareMemberToAssign[];
  /** Whether all members subscribe to the same topics. */
  readonly isUniform: boolean;
  /** The partitions with initialized state, in ascending order. */
  assignablePartitions(topicId: string): readonly number[];
}

/** Returns the assignments by member id. */
export function assignWithSimpleAssignor(group: ShareGroupToAssign): ReadonlyMap<string, Assignment> {
  const members = sortInJavaHashOrder(group.members, ({ id }) => javaStringHashCode(id));
  const assignments = members.map(() => new Map<string, Set<number>>());
  for (const pool of group.isUniform ? [wholePool(members, group)] : topicPools(members, group)) {
    for (const [member, partitions] of distributePartitions(pool).entries()) {
      for (const { topicId, partition } of partitions) {
        const assigned = assignments[member] as Map<string, Set<number>>;
        assigned.set(topicId, (assigned.get(topicId) ?? new Set()).add(partition));
      }
    }
  }
  return new Map(members.map(({ id }, index) => [id, assignments[index] as Assignment]));
}

function wholePool(members: readonly ShareMemberToAssign[], group: ShareGroupToAssign): PartitionsToDistribute {
  const topicIds = members[0]?.topicIds ?? new Set<string>();
  const inPool = poolOf((topicId, partition) => Math.imul(javaRecordFactor, javaUuidHashCode(topicId)) + partition);
  return {
    partitions: [...topicIds].flatMap((topicId) => inPool(topicId, group.assignablePartitions(topicId))),
    held: members.map(({ assigned }) =>
      sortInJavaHashOrder(assigned.keys(), javaUuidHashCode)
        .filter((topicId) => topicIds.has(topicId))
        .flatMap((topicId) => inPool(topicId, heldOf(assigned, topicId))),
    ),
    takers: [...members.keys()],
  };
}

/** The factor with which Java combines the hashes of a record's fields. */
const javaRecordFactor = 31;

function topicPools(members: readonly ShareMemberToAssign[], group: ShareGroupToAssign): PartitionsToDistribute[] {
  const topicIds = new Set(members.flatMap((member) => [...member.topicIds]));
  return Array.from(topicIds, (topicId) => {
    const inPool = poolOf((_topicId, partition) => partition);
    return {
      partitions: inPool(topicId, group.assignablePartitions(topicId)),
      held: members.map(({ assigned }) => inPool(topicId, heldOf(assigned, topicId))),
      takers: [...members.keys()].filter((index) => members[index]?.topicIds.has(topicId)),
    };
  });
}

function heldOf(assigned: Assignment, topicId: string): readonly number[] {
  return sortInJavaHashOrder(assigned.get(topicId) ?? [], Number, "copied");
}

/** Returns a function that always returns the same object for the same partition. */
function poolOf(hashOf: (topicId: string, partition: number) => number) {
  const topics = new Map<string, Map<number, UnassignedPartition>>();
  return (topicId: string, partitions: readonly number[]): UnassignedPartition[] => {
    const known = topics.get(topicId) ?? new Map<number, UnassignedPartition>();
    topics.set(topicId, known);
    return partitions.map((partition) => {
      const pooled = known.get(partition) ?? { topicId, partition, hash: hashOf(topicId, partition) };
      known.set(partition, pooled);
      return pooled;
    });
  };
}
