/** More seeds: `npm run simulate -- 100 --of jobs`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runJobsScenario } from "./jobs-scenario.ts";

for (const seed of seedsOf(2))
  test(`under kills and freezes no job is lost, no cancelled job starts, and groups keep their order and limits (seed ${seed})`, async () => {
    const result = await runJobsScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
    assert(result.runs > 50 && result.cancelled > 0 && result.dead > 0, JSON.stringify(result));
  });
