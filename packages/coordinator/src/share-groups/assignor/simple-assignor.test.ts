/** The assignor gives the same assignments as Apache Kafka 4.3.1, and always valid ones. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { randomUuid } from "@samsa/protocol";
import * as fc from "fast-check";
import { type Assignment, emptyAssignment } from "../../groups/assignment.ts";
import { assignWithSimpleAssignor, type ShareMemberToAssign } from "./simple-assignor.ts";

type Plain = Record<string, number[]>;

interface Vector {
  topics: Record<string, number>;
  members: { id: string; topics: string[]; assigned: Plain }[];
  expected: Record<string, Plain>;
}

function assign(members: readonly ShareMemberToAssign[], counts: Readonly<Record<string, number>>) {
  const subscriptions = new Set(members.map(({ topicIds }) => [...topicIds].join()));
  const assignablePartitions = (topicId: string) => [...Array(counts[topicId]).keys()];
  return assignWithSimpleAssignor({ members, isUniform: subscriptions.size <= 1, assignablePartitions });
}

function plain(partitionsByTopic: Iterable<readonly [string, Iterable<number>]>): Plain {
  return Object.fromEntries(Array.from(partitionsByTopic, ([id, own]) => [id, [...own].sort((a, b) => a - b)]));
}

test("the share group assignor gives the same assignments as Apache Kafka", () => {
  const lines = readFileSync(new URL("./testdata/assignments.jsonl", import.meta.url), "utf8")
    .trimEnd()
    .split("\n");
  for (const [index, line] of lines.entries()) {
    const vector = JSON.parse(line) as Vector;
    const members = vector.members.map(({ id, topics, assigned }) => ({
      id,
      topicIds: new Set(topics),
      assigned: new Map(Object.entries(assigned).map(([topicId, partitions]) => [topicId, new Set(partitions)])),
    }));
    const assignment = assign(members, vector.topics);
    for (const { id, topicIds } of members) {
      // Kafka keeps unsubscribed topics in the target, but does not assign them to members.
      const expected = Object.entries(vector.expected[id] ?? {}).filter(([topicId]) => topicIds.has(topicId));
      assert.deepEqual(plain(assignment.get(id) ?? []), plain(expected), `line ${index + 1}`);
    }
  }
});

const topicIds = Array.from({ length: 3 }, (_, index) => randomUuid(Buffer.alloc(16, index + 1)));
const countsOf = fc
  .tuple(...topicIds.map(() => fc.integer({ min: 1, max: 12 })))
  .map((counts) => Object.fromEntries(topicIds.map((id, index) => [id, counts[index] as number])));
const memberIds = fc.uniqueArray(fc.uuid(), { minLength: 1, maxLength: 40, size: "max" });

const sizesOf = (assignments: ReadonlyMap<string, Assignment>): number[] =>
  Array.from(assignments.values(), (own) => [...own.values()].reduce((sum, { size }) => sum + size, 0));

function assertServed(assignments: ReadonlyMap<string, Assignment>, counts: Readonly<Record<string, number>>): void {
  for (const [topicId, count] of Object.entries(counts)) {
    const served = new Set([...assignments.values()].flatMap((own) => [...(own.get(topicId) ?? [])]));
    assert.equal(served.size, count);
  }
}

test("the share group assignor is balanced and covers all partitions, also when members leave and topics grow", async () => {
  await fc.assert(
    fc.property(memberIds, countsOf, fc.nat(), fc.nat(12), (ids, counts, leaving, growth) => {
      const joined = ids.map((id) => ({ id, topicIds: new Set(topicIds), assigned: emptyAssignment }));
      const first = assign(joined, counts);
      assertServed(first, counts);
      const sizes = sizesOf(first);
      assert(Math.max(...sizes) - Math.min(...sizes) <= 1, sizes.join());
      const left = joined.slice(leaving % joined.length);
      const grown = { ...counts, [topicIds[0] as string]: (counts[topicIds[0] as string] as number) + growth };
      const next = assign(
        left.map((member) => ({ ...member, assigned: first.get(member.id) ?? emptyAssignment })),
        grown,
      );
      assertServed(next, grown);
      // Kafka sometimes gives a member less than its share, but never more.
      const total = Object.values(grown).reduce((sum, count) => sum + count, 0);
      const share = Math.ceil((total * Math.ceil(left.length / total)) / left.length);
      assert(Math.max(...sizesOf(next)) <= share);
    }),
  );
});
