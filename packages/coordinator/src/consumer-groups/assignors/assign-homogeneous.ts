/**
 * The uniform assignor when all members subscribe to the same topics: members keep their partitions up to their share,
 * and the rest goes to those with fewer.
 */

import { javaUuidHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import type { Assignment } from "../../groups/assignment.ts";
import type { GroupToAssign, MemberToAssign } from "./assignor.ts";

interface TopicPartition {
  readonly topicId: string;
  readonly partition: number;
}

interface Share {
  readonly partitions: Map<string, Set<number>>;
  /** How many more partitions the member can get. */
  room: number;
}

export function assignForSameSubscriptions(group: GroupToAssign): Map<string, Assignment> {
  const { members, partitionCount } = group;
  const topicIds = members[0]?.topicIds ?? new Set<string>();
  const free = unassignedPartitions(topicIds, group);
  const total = [...topicIds].reduce((sum, topicId) => sum + partitionCount(topicId), 0);
  let extras = total % members.length;
  const shares = new Map<string, Share>();
  for (const [index, member] of members.entries()) {
    const hasExtra = extras > 0;
    const limit = Math.floor(total / members.length) + (hasExtra ? 1 : 0);
    const share = keep(member, topicIds, limit, free);
    shares.set(member.id, share);
    if (!hasExtra) continue;
    // A member without the extra partition leaves it to later members, which may have one already.
    const isLeft = share.room > 0 && members.length - index > extras;
    if (isLeft) share.room--;
    else extras--;
  }
  fillUp(shares.values(), free);
  return new Map(Array.from(shares, ([id, { partitions }]) => [id, partitions]));
}

function unassignedPartitions(
  topicIds: ReadonlySet<string>,
  { members, partitionCount }: GroupToAssign,
): TopicPartition[] {
  const free: TopicPartition[] = [];
  for (const topicId of sortInJavaHashOrder(topicIds, javaUuidHashCode, "copied")) {
    const assigned = new Set(members.flatMap((member) => [...(member.assigned.get(topicId) ?? [])]));
    for (let partition = 0; partition < partitionCount(topicId); partition++) {
      if (!assigned.has(partition)) free.push({ topicId, partition });
    }
  }
  return free;
}

/** Keeps up to `limit` of the member's partitions; the others become free. */
function keep(
  { assigned }: MemberToAssign,
  topicIds: ReadonlySet<string>,
  limit: number,
  free: TopicPartition[],
): Share {
  const share: Share = { partitions: new Map(), room: limit };
  for (const topicId of sortInJavaHashOrder(assigned.keys(), javaUuidHashCode)) {
    if (!topicIds.has(topicId)) continue;
    for (const partition of sortInJavaHashOrder(assigned.get(topicId) ?? [], Number, "copied")) {
      if (share.room > 0) assign(share, { topicId, partition });
      else free.push({ topicId, partition });
    }
  }
  return share;
}

function fillUp(shares: Iterable<Share>, free: readonly TopicPartition[]): void {
  let next = 0;
  for (const share of shares) {
    while (share.room > 0 && next < free.length) assign(share, free[next++] as TopicPartition);
  }
}

function assign(share: Share, { topicId, partition }: TopicPartition): void {
  const partitions = share.partitions.get(topicId) ?? new Set<number>();
  share.partitions.set(topicId, partitions.add(partition));
  share.room--;
}
