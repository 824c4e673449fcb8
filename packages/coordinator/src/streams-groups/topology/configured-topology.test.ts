/** An application's topology and the existing topics determine the configuration of its internal topics. */
import assert from "node:assert";
import { test } from "node:test";
import type { TopicsImage } from "@samsa/metadata/image";
import { configureTopology } from "./configured-topology.ts";
import type { Subtopology } from "./topology.ts";

interface Part {
  readonly reads?: readonly string[];
  readonly writes?: readonly string[];
  /** Repartition topics, with their number of partitions if the application sets it. */
  readonly gathers?: Readonly<Record<string, number>>;
  readonly stores?: readonly string[];
  /** Indexes of topics in `reads` and `gathers` that are joined. */
  readonly joins?: readonly { readonly reads: number[]; readonly gathers: number[] }[];
}

const own = (name: string, partitions = 0) => ({ name, partitions, replicationFactor: 0, topicConfigs: [] });

function subtopology(part: Part, index: number): Subtopology {
  return {
    subtopologyId: String(index),
    sourceTopics: [...(part.reads ?? [])],
    sourceTopicRegex: [],
    repartitionSinkTopics: [...(part.writes ?? [])],
    repartitionSourceTopics: Object.entries(part.gathers ?? {}).map(([name, count]) => own(name, count)),
    stateChangelogTopics: (part.stores ?? []).map((name) => own(name)),
    copartitionGroups: (part.joins ?? []).map(({ reads, gathers }) => ({
      sourceTopics: reads,
      sourceTopicRegex: [],
      repartitionSourceTopics: gathers,
    })),
  };
}

/** Returns the partition counts of the topics to create, or why there are none. */
function configured(topics: Readonly<Record<string, number>>, ...parts: readonly Part[]): object | string {
  const topic = (name: string) => (name in topics ? { partitions: { size: topics[name] } } : undefined);
  const response = configureTopology({ epoch: 0, subtopologies: parts.map(subtopology) }, {
    topic,
  } as unknown as TopicsImage);
  if ("error" in response) return response.error.message ?? "";
  const counts = Object.fromEntries(response.topicsToCreate.map(({ name, numPartitions }) => [name, numPartitions]));
  return response.topicsToCreate.length > 0 ? counts : (response.status?.statusDetail ?? "nothing is missing");
}

test("a repartition topic gets the partition count of its upstream topics, across several subtopologies", () => {
  const chain: readonly Part[] = [
    { gathers: { "r-2": 0 }, stores: ["s-2"] },
    { gathers: { "r-1": 0 }, writes: ["r-2"], stores: ["s-1"] },
    { reads: ["a", "b"], writes: ["r-1"] },
  ];
  assert.deepEqual(configured({ a: 2, b: 5 }, ...chain), { "r-1": 5, "r-2": 5, "s-1": 5, "s-2": 5 });
  assert.equal(configured({ a: 2, b: 5, "r-1": 5, "r-2": 5, "s-1": 5, "s-2": 5 }, ...chain), "nothing is missing");
  const detail = "Existing topic s-1 has different number of partitions: expected 5, found 4";
  assert.equal(configured({ a: 2, b: 5, "s-1": 4 }, ...chain), detail);
});

test("a streams group's copartitioned topics get the same partition count", () => {
  const write = { reads: ["wide"], writes: ["r"] };
  const join = { reads: ["a"], gathers: { r: 0 }, stores: ["s"], joins: [{ reads: [0], gathers: [0] }] };
  assert.deepEqual(configured({ a: 3, wide: 8 }, write, join), { r: 3, s: 3 });
  assert.equal(
    configured({ a: 3, b: 4 }, { reads: ["a", "b"], joins: [{ reads: [0, 1], gathers: [] }] }),
    "Following topics do not have the same number of partitions: [{a=3, b=4}]",
  );
  assert.equal(
    configured({ a: 3, wide: 8 }, write, { ...join, gathers: { r: 8 } }),
    "Number of partitions [8] of repartition topic [r] doesn't match number of partitions [3] of the source topic.",
  );
  const both = { gathers: { p: 0, q: 0 }, joins: [{ reads: [], gathers: [0, 1] }] };
  assert.deepEqual(configured({ a: 3, b: 4 }, { reads: ["a"], writes: ["p"] }, { reads: ["b"], writes: ["q"] }, both), {
    p: 4,
    q: 4,
  });
});

test("a partition count that a streams application sets for an internal topic is kept", () => {
  const parts = [
    { reads: ["a"], writes: ["r"] },
    { gathers: { r: 7 }, stores: ["s"] },
  ];
  assert.deepEqual(configured({ a: 3 }, ...parts), { r: 7, s: 7 });
});

test("a streams group's status names up to three missing source topics", () => {
  const detail = "Source topics a, b, c and 1 additional topics are missing.";
  assert.equal(configured({}, { reads: ["d", "c", "b", "a"] }), detail);
});
