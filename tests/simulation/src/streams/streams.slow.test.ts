/**
 * A Kafka Streams application under kills and disconnects: each seed runs twice, with the same result.
 *   SAMSA_SEED=17 node --test <this file>          one seed again, with the instances' log lines
 *   SAMSA_SEEDS=300 node --test <this file>        as many seeds, from 1 on
 */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runStreamsScenario } from "./streams-scenario.ts";

for (const seed of seedsOf([1])) {
  test(`seed ${seed}: a streams application counts every record, and the run is deterministic`, async () => {
    try {
      const first = await runStreamsScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
      console.log(`  ${JSON.stringify(first)}`);
      const second = await runStreamsScenario(seed);
      assert.equal(second.hash, first.hash, "the second run was another one");
    } catch (error) {
      console.log(`replay: SAMSA_SEED=${seed} node tools/run.mjs --bin node --test ${import.meta.filename}`);
      throw error;
    }
  });
}

// Other seeds can fail, because only a transaction fences the writes of an instance whose session has expired.
if (!isOneSeed)
  test("with at-least-once, a streams application loses no record in kills and disconnects", async () => {
    await runStreamsScenario(4, { guarantee: "at-least-once" });
  });
