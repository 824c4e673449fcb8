/** The partitions assigned to a member. */

/** Partitions by topic id. Invariant: no topic has an empty set. */
export type Assignment = ReadonlyMap<string, ReadonlySet<number>>;

export const emptyAssignment: Assignment = new Map();

export function isSameAssignment(a: Assignment, b: Assignment): boolean {
  return (
    a.size === b.size &&
    [...a].every(([topicId, partitions]) => {
      const others = b.get(topicId);
      return others !== undefined && isSameSet(partitions, others);
    })
  );
}

export function isSameSet<Item>(a: ReadonlySet<Item>, b: ReadonlySet<Item>): boolean {
  return a === b || (a.size === b.size && [...a].every((each) => b.has(each)));
}
