/**
 * The uniform assignor when members subscribe to different topics: members keep their partitions, free partitions go to
 * the least loaded subscribers, and then partitions move from the most to the least loaded subscribers of each topic.
 *
 * Invariant: `loads` is the number of partitions per member in `owners`.
 */

import { compareUuids } from "@samsa/protocol";
import type { Assignment } from "../../groups/assignment.ts";
import type { GroupToAssign } from "./assignor.ts";
import { MembersByPartitionCount } from "./members-by-partition-count.ts";

/**
 * Each round roughly halves the imbalance. With partly overlapping subscriptions, removing the rest of it would take
 * long.
 */
const balancingRoundsMax = 16;
const noMember = -1;

interface Topic {
  readonly id: string;
  /** The index of the member that owns each partition, or `noMember`. */
  readonly owners: number[];
  /** The indexes of the subscribed members. */
  readonly readers: number[];
}

export function assignForDifferentSubscriptions(group: GroupToAssign): Map<string, Assignment> {
  const { members } = group;
  const loads = members.map(() => 0);
  const topics = topicsOf(group);
  for (const { id, owners, readers } of topics) {
    for (const reader of readers) {
      for (const partition of members[reader]?.assigned.get(id) ?? []) own(owners, partition, reader, loads);
    }
  }
  for (const topic of topics) assignFree(topic, loads);
  balance(
    topics.filter(({ readers }) => readers.length > 1),
    loads,
  );
  return assignmentsOf(group, topics);
}

/** Topics with the most partitions per subscriber come first, because they leave the least choice. */
function topicsOf({ members, partitionCount }: GroupToAssign): Topic[] {
  const topics = new Map<string, Topic>();
  for (const [index, { topicIds }] of members.entries()) {
    for (const id of topicIds) {
      const topic = topics.get(id) ?? { id, owners: new Array<number>(partitionCount(id)).fill(noMember), readers: [] };
      topics.set(id, topic);
      topic.readers.push(index);
    }
  }
  const share = ({ owners, readers }: Topic): number => owners.length / readers.length;
  return [...topics.values()].sort(
    (a, b) => share(b) - share(a) || a.readers.length - b.readers.length || compareUuids(a.id, b.id),
  );
}

function own(owners: number[], partition: number, member: number, loads: number[]): void {
  const before = owners[partition] as number;
  if (before !== noMember) (loads[before] as number)--;
  owners[partition] = member;
  loads[member] = (loads[member] as number) + 1;
}

function assignFree({ owners, readers }: Topic, loads: number[]): void {
  const levels = new MembersByPartitionCount(readers, loads);
  for (const [partition, owner] of owners.entries()) {
    if (owner === noMember) own(owners, partition, levels.nextLowest(), loads);
  }
}

/** Repeats until a round over all topics moves nothing. */
function balance(topics: readonly Topic[], loads: number[]): void {
  let lastMoved: Topic | undefined;
  for (let round = 0; round < balancingRoundsMax; round++) {
    for (const topic of topics) {
      if (topic === lastMoved) return;
      if (balanceTopic(topic, loads) || lastMoved === undefined) lastMoved = topic;
    }
  }
}

/** Returns true if a partition has moved. */
function balanceTopic({ owners, readers }: Topic, loads: number[]): boolean {
  const levels = new MembersByPartitionCount(readers, loads);
  const movable = new Map<number, number[]>(readers.map((reader) => [reader, []]));
  for (const [partition, owner] of owners.entries()) movable.get(owner)?.push(partition);
  let hasMoved = false;
  for (;;) {
    const from = levels.nextHighest((member) => movable.get(member)?.length !== 0);
    const partition = from === undefined ? undefined : movable.get(from)?.pop();
    if (partition === undefined) return hasMoved;
    const to = levels.nextLowest();
    if (levels.isEven) return hasMoved;
    own(owners, partition, to, loads);
    hasMoved = true;
  }
}

function assignmentsOf({ members }: GroupToAssign, topics: readonly Topic[]): Map<string, Assignment> {
  const assignments = members.map(() => new Map<string, Set<number>>());
  for (const { id, owners } of topics) {
    for (const [partition, owner] of owners.entries()) {
      const assignment = assignments[owner] as Map<string, Set<number>>;
      assignment.set(id, (assignment.get(id) ?? new Set<number>()).add(partition));
    }
  }
  return new Map(members.map(({ id }, index) => [id, assignments[index] as Assignment]));
}
