/** A few seeds for `npm test`. `simulation.slow.test.ts` has more, and replays one with `SAMSA_SEED`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runScenario } from "./scenario.ts";

for (const seed of [10, 11, 13]) {
  test(`seed ${seed}: a simulated node keeps its invariants under every fault`, async () => {
    const { workload } = await runScenario(seed);
    assert(workload.recordsAcknowledged > 0 && workload.recordsRead > 0);
  });
}
