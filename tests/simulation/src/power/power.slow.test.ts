/**
 * Power failures of a single node, under transactions, streams, queues, groups, the registry and a source.
 *   SAMSA_SEED=17 node --test <this file>          one seed again, with the log lines
 *   SAMSA_SEEDS=300 node --test <this file>        as many seeds, from 1 on
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runPowerScenario } from "./power-scenario.ts";

test("a single node that loses power loses only records with acks=1, and corrects the offsets beyond them", async (context) => {
  let corrections = 0;
  for (const seed of seedsOf([1, 2, 3]))
    await context.test(`seed ${seed}`, async () => {
      corrections += await runPowerScenario(seed, isOneSeed ? singleSeedLogger : undefined);
    });
  assert(corrections > 0 || isOneSeed);
});
