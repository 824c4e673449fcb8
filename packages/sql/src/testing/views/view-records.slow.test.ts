/** The topic of a consistent view has the same records as that of a view in stages. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { randomViewCase, viewCaseSources } from "./random-cases.ts";
import { type SimulatedInput, type SimulatedOutput, SimulatedView } from "./simulated-view.ts";
import { SimulatedWholeView } from "./simulated-whole-view.ts";

const dialectOf = (seed: number): "ksqldb" | "postgresql" => (seed % 2 === 0 ? "ksqldb" : "postgresql");

/** The records that compaction leaves. */
const compacted = (records: readonly SimulatedOutput[]): Map<string, SimulatedOutput> =>
  new Map([...new Map(records.map((record) => [record.key, record]))].filter(([, { value }]) => value !== null));

async function runBoth(
  seed: number,
  query: string,
  steps: readonly (readonly SimulatedInput[])[],
): Promise<[consistent: Map<string, SimulatedOutput>, inStages: Map<string, SimulatedOutput>]> {
  const { random } = randomViewCase(seed, 0);
  const create = `${viewCaseSources} SET 'samsa.sql.dialect' = '${dialectOf(seed)}'; CREATE MATERIALIZED VIEW v`;
  const consistent = new SimulatedWholeView(`${create} WITH (TASKS = 1) AS ${query};`);
  const inStages = new SimulatedView(`${create} AS ${query};`, random, 1 + random.integer(3));
  for (const inputs of steps) {
    await consistent.step(inputs);
    for (const input of inputs) inStages.send(input);
    inStages.stir(random.integer(20));
    inStages.settle();
  }
  return [compacted(consistent.records), compacted(inStages.records)];
}

/** The times are out of order, also within a partition. Each row has that of its record in `b`. */
function timedSteps(seed: number): SimulatedInput[][] {
  const { steps, random } = randomViewCase(seed, 5);
  let count = 0;
  return steps.map((inputs) =>
    inputs.map((input) => {
      const timestamp = 1000 * (1 + random.integer(100)) + count++;
      const value = input.value && JSON.stringify({ ...JSON.parse(input.value), b: timestamp });
      return { ...input, partition: input.key === null ? input.partition : Number(input.key) % 3, timestamp, value };
    }),
  );
}

for (const query of [
  "SELECT a, b, c FROM s WHERE a != 1",
  "SELECT b, c FROM s WHERE a = 1 UNION ALL SELECT b, upper(c) FROM s WHERE a != 2",
  "SELECT b, n FROM s, generate_series(1, 1 + 300 * (a / 3)) n WHERE n % 100 = 1",
  "SELECT id, b, a + 1 AS a FROM t WHERE c != 'y'",
  "SELECT b FROM u",
])
  test(`a row from one record has that record's time, and the same key and headers in both runtimes: ${query}`, async () => {
    for (const seed of seedsOf(4)) {
      const [consistent, inStages] = await runBoth(seed, query, timedSteps(seed));
      assert.deepEqual(consistent, inStages, `seed ${seed}`);
      assert(consistent.size > 0);
      for (const { value, timestamp } of consistent.values())
        assert.equal(timestamp, JSON.parse(value ?? "").b, `seed ${seed}`);
    }
  });

test("a random view has the same keys, values and headers in both runtimes, and times of its input", async () => {
  for (const seed of seedsOf(16)) {
    const { query, steps } = randomViewCase(seed, 4, dialectOf(seed));
    const times = steps.flat().flatMap(({ timestamp, value }) => [timestamp, JSON.parse(value ?? "{}").ts]);
    const [consistent, inStages] = (await runBoth(seed, query, steps.slice(1))).map((records) =>
      // A task without input has the time of the clock.
      Array.from(records.values(), ({ timestamp, ...record }) => {
        assert(times.includes(timestamp) || timestamp === Number.MAX_SAFE_INTEGER, `seed ${seed}: ${query}`);
        return JSON.stringify(record);
      }).sort(),
    );
    assert.deepEqual(consistent, inStages, `seed ${seed}: ${query}`);
  }
});
