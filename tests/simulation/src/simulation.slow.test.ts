/**
 * A whole node and its clients in a simulated world, with every kind of fault. The first seeds run twice, with the same
 * result.
 *   npm test -- simulation                         the seeds of every run
 *   SAMSA_SEED=17 node --test <this file>          one seed again, with the node's log lines
 *   SAMSA_SEEDS=1000 node --test <this file>       as many seeds, from 1 on
 */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { needsDeterminismCheck, singleSeedLogger } from "./chosen-seeds.ts";
import { runScenario, type ScenarioResult } from "./scenario.ts";
import { seeds } from "./seeds.ts";

const met = new Map<string, number>();

const chosen = seedsOf(seeds);

for (const seed of chosen) {
  test(`seed ${seed}: a simulated node keeps its invariants under every fault`, async () => {
    try {
      const first = await runScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
      if (needsDeterminismCheck(seed, chosen))
        assert.equal((await runScenario(seed)).hash, first.hash, "the second run was another one");
      console.log(summary(first));
      for (const [kind, count] of Object.entries(first.counts)) met.set(kind, (met.get(kind) ?? 0) + count);
    } catch (error) {
      console.log(
        `replay: SAMSA_SEED=${seed} node tools/run.mjs --bin node --test tests/simulation/src/simulation.slow.test.ts`,
      );
      throw error;
    }
  });
}

test("the simulation injects every kind of fault in at least one seed", () => {
  for (const [kind, count] of met) console.log(`  ${kind.padEnd(24)} ${count}`);
  assert([...met.values()].every((count) => count > 0));
});

function summary({ seed, hash, starts, virtualMs, workload }: ScenarioResult): string {
  const { recordsAcknowledged, recordsRead, topicsChanged } = workload;
  return (
    `  seed ${seed}: trace ${hash}, ${starts} starts in ${Math.round(virtualMs / 1000)} s, ` +
    `${recordsAcknowledged} records acknowledged, ${recordsRead} read, ${topicsChanged} topics changed`
  );
}
