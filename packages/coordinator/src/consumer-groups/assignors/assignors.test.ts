/** The assignors give the same assignments as Apache Kafka 4.3.1, and always valid ones. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { randomUuid } from "@samsa/protocol";
import * as fc from "fast-check";
import type { Assignment } from "../../groups/assignment.ts";
import type { Assignor, GroupToAssign, MemberToAssign } from "./assignor.ts";
import { rangeAssignor } from "./range-assignor.ts";
import { uniformAssignor } from "./uniform-assignor.ts";

type Plain = Record<string, number[]>;

interface Vector {
  assignor: "uniform" | "range";
  topics: Record<string, number>;
  members: { id: string; instanceId: string | null; topics: string[]; assigned: Plain }[];
  expected: Record<string, Plain>;
}

const assignors: Record<string, Assignor> = { uniform: uniformAssignor, range: rangeAssignor };

const plain = (assignment: Assignment | undefined): Plain =>
  Object.fromEntries(Array.from(assignment ?? [], ([id, partitions]) => [id, [...partitions].sort((a, b) => a - b)]));

function groupOf(members: readonly MemberToAssign[], counts: Readonly<Record<string, number>>): GroupToAssign {
  const subscriptions = new Set(members.map(({ topicIds }) => [...topicIds].sort().join()));
  return { members, isUniform: subscriptions.size <= 1, partitionCount: (id) => counts[id] as number };
}

test("the consumer group assignors give the same assignments as Apache Kafka", () => {
  const lines = readFileSync(new URL("./testdata/assignments.jsonl", import.meta.url), "utf8")
    .trimEnd()
    .split("\n");
  for (const [index, line] of lines.entries()) {
    const vector = JSON.parse(line) as Vector;
    const members = vector.members.map(({ topics, assigned, ...member }) => ({
      ...member,
      topicIds: new Set(topics),
      assigned: new Map(Object.entries(assigned).map(([id, partitions]) => [id, new Set(partitions)])),
    }));
    const assignment = (assignors[vector.assignor] as Assignor)(groupOf(members, vector.topics));
    const given = Object.fromEntries(members.map(({ id }) => [id, plain(assignment.get(id))]));
    assert.deepEqual(given, vector.expected, `line ${index + 1}`);
  }
});

const topicIds = Array.from({ length: 5 }, (_, index) => randomUuid(Buffer.alloc(16, index + 1)));
const countsOf = fc.tuple(...topicIds.map(() => fc.integer({ min: 1, max: 12 })));
const member = fc.record({
  id: fc.uuid(),
  instanceId: fc.option(fc.uuid()),
  topicIds: fc.subarray(topicIds).map((ids) => new Set(ids)),
});
const membersOf = fc.uniqueArray(member, { minLength: 1, maxLength: 12, selector: ({ id }) => id });

const sizeOf = (assignment: Assignment | undefined): number =>
  [...(assignment?.values() ?? [])].reduce((sum, partitions) => sum + partitions.size, 0);

/** Every partition with subscribers is assigned to exactly one of them. */
function assertWhole(group: GroupToAssign, assignments: ReadonlyMap<string, Assignment>): void {
  for (const topicId of new Set(group.members.flatMap(({ topicIds: ids }) => [...ids]))) {
    const owned = group.members.flatMap(({ id, topicIds: ids }) => {
      const partitions = [...(assignments.get(id)?.get(topicId) ?? [])];
      assert(ids.has(topicId) || partitions.length === 0);
      return partitions;
    });
    const all = Array.from({ length: group.partitionCount(topicId) }, (_, partition) => partition);
    assert.deepEqual(
      owned.sort((a, b) => a - b),
      all,
    );
  }
}

for (const [name, assign] of Object.entries(assignors)) {
  test(`the ${name} assignor gives every partition to exactly one member that subscribes to its topic`, async () => {
    await fc.assert(
      fc.property(membersOf, countsOf, (joined, partitionCounts) => {
        const counts = Object.fromEntries(topicIds.map((id, index) => [id, partitionCounts[index] as number]));
        const first = groupOf(
          joined.map((one) => ({ ...one, assigned: new Map() })),
          counts,
        );
        const assignments = assign(first);
        assertWhole(first, assignments);
        // The first member leaves, and the last one changes its subscription.
        const left = joined.slice(1).map((one, index, { length }) => ({
          ...one,
          topicIds: index === length - 1 ? new Set(topicIds.slice(0, 2)) : one.topicIds,
          assigned: assignments.get(one.id) ?? new Map(),
        }));
        const next = groupOf(left, counts);
        if (left.length > 0) assertWhole(next, assign(next));
      }),
    );
  });
}

test("the uniform assignor gives members partition counts that differ by at most one, and moves no more partitions than needed", async () => {
  await fc.assert(
    fc.property(membersOf, countsOf, fc.nat(), (joined, partitionCounts, leaving) => {
      const counts = Object.fromEntries(topicIds.map((id, index) => [id, partitionCounts[index] as number]));
      const readAll = joined.map((one) => ({ ...one, topicIds: new Set(topicIds), assigned: new Map() }));
      const before = uniformAssignor(groupOf(readAll, counts));
      const stay = readAll.filter((_, index) => index !== leaving % readAll.length);
      if (stay.length === 0) return;
      const after = uniformAssignor(
        groupOf(
          stay.map((one) => ({ ...one, assigned: before.get(one.id) ?? new Map() })),
          counts,
        ),
      );
      for (const assignments of [before, after]) {
        const sizes = Array.from(assignments.values(), sizeOf);
        assert(Math.max(...sizes) - Math.min(...sizes) <= 1);
      }
      for (const { id } of stay) {
        for (const [topicId, partitions] of before.get(id) ?? []) {
          for (const partition of partitions) assert(after.get(id)?.get(topicId)?.has(partition));
        }
      }
    }),
  );
});
