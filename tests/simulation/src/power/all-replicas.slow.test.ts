/** A whole cluster loses power. `SAMSA_SEED=7` runs one seed, `SAMSA_SEEDS=100` that many. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { runAllReplicasScenario } from "./all-replicas-scenario.ts";

test("after a power failure of all nodes, each acknowledged record of a timely replica is kept, and groups continue", async (t) => {
  let atRisk = 0;
  for (const seed of seedsOf(4)) {
    await t.test(`seed ${seed}`, async () => {
      atRisk += await runAllReplicasScenario(seed);
    });
  }
  assert(isOneSeed || atRisk > 0, "replicas have lost different tails");
});
