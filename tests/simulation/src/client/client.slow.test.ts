/**
 * The client under kills and disconnects: each seed runs twice, with the same result.
 *   SAMSA_SEED=17 node --test <this file>          one seed again, with the node's log lines
 *   SAMSA_SEEDS=500 node --test <this file>        as many seeds, from 1 on
 */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runClientScenario } from "./client-scenario.ts";

for (const seed of seedsOf([1, 2, 3, 4])) {
  test(`seed ${seed}: the client loses and duplicates no record, every promise settles, and the run is deterministic`, async () => {
    try {
      const first = await runClientScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
      const second = await runClientScenario(seed);
      assert.equal(second.hash, first.hash, "the second run was another one");
      console.log(`  ${JSON.stringify(first)}`);
    } catch (error) {
      console.log(`replay: SAMSA_SEED=${seed} node tools/run.mjs --bin node --test ${import.meta.filename}`);
      throw error;
    }
  });
}
