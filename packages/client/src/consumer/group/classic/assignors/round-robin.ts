/** Gives all partitions to the members in turn, topic by topic. */
import {
  type Assignor,
  type AssignorMember,
  emptyAssignment,
  sortAssignorMembers,
  subscribersByTopic,
} from "./assignor.ts";

export const roundRobinAssignor: Assignor = {
  name: "roundrobin",
  isCooperative: false,
  assign(members, partitionCounts) {
    const assignment = emptyAssignment(members);
    const sorted = sortAssignorMembers(members);
    const readersOf = subscribersByTopic(sorted);
    let turn = 0;
    for (const [topic, count] of [...partitionCounts].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
      const readers = new Set(readersOf.get(topic));
      for (let partition = 0; readers.size > 0 && partition < count; partition++) {
        while (!readers.has(sorted[turn % sorted.length] as AssignorMember)) turn++;
        assignment.get(sorted[turn++ % sorted.length]?.id ?? "")?.push({ topic, partition });
      }
    }
    return assignment;
  },
};
