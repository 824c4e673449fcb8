/**
 * `range`: each member gets a contiguous range of partitions of each topic it subscribes to. So partitions with the
 * same number in topics of the same size go to the same member.
 */

import { compareStrings } from "@samsa/protocol";
import type { Assignment } from "../../groups/assignment.ts";
import type { Assignor, MemberToAssign } from "./assignor.ts";

export const rangeAssignor: Assignor = ({ members, partitionCount }) => {
  const sorted = [...members].sort(compareMembers);
  const readers = new Map<string, number>();
  for (const { topicIds } of members) for (const id of topicIds) readers.set(id, (readers.get(id) ?? 0) + 1);
  /** For each topic, the subscribers and partitions that are already assigned. */
  const served = new Map<string, { readers: number; partitions: number }>();
  return new Map(
    sorted.map(({ id, topicIds }) => {
      const assignment = new Map<string, ReadonlySet<number>>();
      for (const topicId of topicIds) {
        const before = served.get(topicId) ?? { readers: 0, partitions: 0 };
        const readerCount = readers.get(topicId) as number;
        const count = share(partitionCount(topicId), readerCount, before.readers);
        served.set(topicId, { readers: before.readers + 1, partitions: before.partitions + count });
        if (count > 0) assignment.set(topicId, run(before.partitions, count));
      }
      return [id, assignment as Assignment];
    }),
  );
};

/** If the partitions cannot be divided evenly, the first subscribers get one more. */
function share(partitions: number, readers: number, reader: number): number {
  return Math.floor(partitions / readers) + (reader < partitions % readers ? 1 : 0);
}

function run(first: number, count: number): Set<number> {
  return new Set(Array.from({ length: count }, (_, index) => first + index));
}

/** Static members come first: they return with the same instance id, so fewer partitions move. */
function compareMembers(a: MemberToAssign, b: MemberToAssign): number {
  if (a.instanceId !== null && b.instanceId !== null) return compareStrings(a.instanceId, b.instanceId);
  if (a.instanceId !== null || b.instanceId !== null) return a.instanceId !== null ? -1 : 1;
  return compareStrings(a.id, b.id);
}
