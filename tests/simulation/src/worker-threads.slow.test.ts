/** The node's simulation with compressed batches. `SAMSA_SEEDS=100` runs more seeds. */

import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { compression } from "@samsa/protocol/records";
import { runScenario } from "./scenario.ts";

for (const seed of seedsOf([1, 2])) {
  test(`seed ${seed}: a node whose worker threads are slow or die keeps its invariants under every fault`, async () => {
    await runScenario(seed, { compression: seed % 2 === 0 ? compression.LZ4 : compression.SNAPPY });
  });
}
