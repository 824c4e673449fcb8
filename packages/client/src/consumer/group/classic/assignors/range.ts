/**
 * Assigns each topic by itself. Each member gets neighbouring partitions, and the first members get one more when the
 * number does not divide evenly.
 */
import { type Assignor, emptyAssignment, sortAssignorMembers, subscribersByTopic } from "./assignor.ts";

export const rangeAssignor: Assignor = {
  name: "range",
  isCooperative: false,
  assign(members, partitionCounts) {
    const assignment = emptyAssignment(members);
    const readersOf = subscribersByTopic(sortAssignorMembers(members));
    for (const [topic, count] of partitionCounts) {
      const readers = readersOf.get(topic) ?? [];
      const share = Math.floor(count / readers.length);
      const extra = count % readers.length;
      let next = 0;
      for (const [index, { id }] of readers.entries()) {
        const end = next + share + (index < extra ? 1 : 0);
        for (; next < end; next++) assignment.get(id)?.push({ topic, partition: next });
      }
    }
    return assignment;
  },
};
