/**
 * Tables while leaders change and the store loses responses.
 *   npm run simulate -- 100 --of tables    more seeds
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runTablesScenario } from "./tables-scenario.ts";

for (const seed of seedsOf([1])) {
  test(`seed ${seed}: each record is one table row despite leader changes and object store faults`, async () => {
    const result = await runTablesScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
    assert(result.rows > 100 && result.leaders > 1 && result.faults > 20, JSON.stringify(result));
    assert.deepEqual(await runTablesScenario(seed), result, "the second run is the same");
  });
}
