/**
 * Groups and transactions under kills and disconnects: each seed runs twice, with the same result.
 *   SAMSA_SEED=17 node --test <this file>          one seed again, with the node's log lines
 *   SAMSA_SEEDS=1000 node --test <this file>       as many seeds, from 1 on
 */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runCopyScenario } from "./copy-scenario.ts";

/** One seed for each protocol and transaction version. */
const defaults = [1, 2, 3, 4];

for (const seed of seedsOf(defaults)) {
  test(`seed ${seed}: a transactional copy writes each record once and in order, and the run is deterministic`, async () => {
    try {
      const first = await runCopyScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
      const second = await runCopyScenario(seed);
      assert.equal(second.hash, first.hash, "the second run was another one");
      console.log(`  ${JSON.stringify(first)}`);
    } catch (error) {
      console.log(`replay: SAMSA_SEED=${seed} node tools/run.mjs --bin node --test ${import.meta.filename}`);
      throw error;
    }
  });
}
