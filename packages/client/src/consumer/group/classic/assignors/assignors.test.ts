/** Each partition has one reader, and a member's list of topics is gone through once, however many topics there are. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { AssignorMember } from "./assignor.ts";
import { cooperativeStickyAssignor } from "./cooperative-sticky.ts";
import { rangeAssignor } from "./range.ts";
import { roundRobinAssignor } from "./round-robin.ts";

for (const assignor of [rangeAssignor, roundRobinAssignor, cooperativeStickyAssignor]) {
  test(`the ${assignor.name} assignor gives each partition of 200 topics to one subscriber, in linear time`, () => {
    const { random } = createSimulation({ seed: 1 }).world("leader");
    const counts = new Map(Array.from({ length: 200 }, (_, index) => [`topic-${index}`, 1 + random.integer(4)]));
    let reads = 0;
    const counted = (topics: readonly string[]) =>
      new Proxy(topics, {
        get(target, key, receiver) {
          if (typeof key === "string" && /^\d+$/.test(key)) reads++;
          return Reflect.get(target, key, receiver);
        },
      });
    const members: AssignorMember[] = Array.from({ length: 10 }, (_, index) => ({
      id: `member-${index}`,
      instanceId: null,
      topics: ["missing", ...counts.keys()].filter(() => random.integer(3) > 0),
      owned: [],
      generation: -1,
    }));
    const assignment = assignor.assign(
      members.map((member) => ({ ...member, topics: counted(member.topics) })),
      counts,
    );
    const given = members.flatMap(({ id, topics }) =>
      (assignment.get(id) ?? []).map(({ topic, partition }) => {
        assert(topics.includes(topic), `${id} reads ${topic}`);
        return `${topic}-${partition}`;
      }),
    );
    const all = Array.from(counts, ([topic, count]) =>
      Array.from({ length: count }, (_, index) => `${topic}-${index}`),
    );
    assert.deepEqual(given.toSorted(), all.flat().toSorted());
    const length = members.reduce((sum, { topics }) => sum + topics.length, 0);
    assert(reads <= 2 * length, `${reads} reads in lists of ${length} topics`);
  });
}
