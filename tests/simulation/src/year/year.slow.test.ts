/**
 * A cluster that runs itself: four weeks with different events.
 *   SAMSA_SEED=17 node --test <this file>          a whole year, with the nodes' log lines
 *   SAMSA_SEEDS=20 node --test <this file>         as many years
 */

import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runYearScenario } from "./year-scenario.ts";

const weeks = isOneSeed || process.env.SAMSA_SEEDS !== undefined ? 52 : 4;

for (const seed of seedsOf([1]))
  test(`seed ${seed}: a cluster heals and balances itself for ${weeks} weeks, and loses no record`, async () => {
    const result = await runYearScenario(seed, { weeks, ...(isOneSeed && { logger: singleSeedLogger }) });
    console.log(`  ${JSON.stringify(result)}`);
  });
