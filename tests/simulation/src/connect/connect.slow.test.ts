/**
 * Connect workers that are killed, frozen and disconnected: each seed runs twice, with the same result.
 *   SAMSA_SEED=17 node --test <this file>          one seed again, with the workers' log lines
 *   SAMSA_SEEDS=300 node --test <this file>        as many seeds, from 1 on
 */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runConnectScenario } from "./connect-scenario.ts";

/** A worker is frozen while the work is rebalanced, and a broker restarts. */
const defaults = [7];

for (const seed of seedsOf(defaults)) {
  test(`seed ${seed}: while a worker is down, its tasks move to other workers, and each record arrives once`, async () => {
    try {
      const first = await runConnectScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
      console.log(`  ${JSON.stringify(first)}`);
      const second = await runConnectScenario(seed);
      assert.equal(second.hash, first.hash, "the second run was another one");
    } catch (error) {
      console.log(`replay: SAMSA_SEED=${seed} node tools/run.mjs --bin node --test ${import.meta.filename}`);
      throw error;
    }
  });
}
