/**
 * Whole clusters under kills, power failures and cut links: the first seeds run twice, with the same result.
 *   SAMSA_SEED=17 node --test <this file>          one seed again, with the nodes' log lines
 *   SAMSA_SEEDS=300 node --test <this file>        as many seeds, from 1 on
 */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { needsDeterminismCheck, singleSeedLogger } from "../chosen-seeds.ts";
import { runClusterScenario } from "./cluster-scenario.ts";

const chosen = seedsOf([1, 2, 3, 4]);

for (const seed of chosen) {
  test(`seed ${seed}: a simulated cluster keeps its invariants under random faults`, async () => {
    try {
      const first = await runClusterScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
      console.log(`  ${JSON.stringify(first)}`);
      if (needsDeterminismCheck(seed, chosen))
        assert.equal((await runClusterScenario(seed)).hash, first.hash, "the second run was another one");
    } catch (error) {
      console.log(`replay: SAMSA_SEED=${seed} node tools/run.mjs --bin node --test ${import.meta.filename}`);
      throw error;
    }
  });
}
