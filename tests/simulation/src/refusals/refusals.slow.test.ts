/**
 * Clients, groups and streams applications with partial faults. The first seed of each runs twice, with the same result.
 *   SAMSA_SEED=17 node --test <this file>          one seed again, with the clients' log lines
 *   SAMSA_SEEDS=500 node --test <this file>        as many seeds, from 1 on
 */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runRefusedClients } from "./clients-scenario.ts";
import { runRefusedGroups } from "./groups-scenario.ts";
import { runRefusedStreams } from "./streams-scenario.ts";

const scenarios = {
  "refused-clients": runRefusedClients,
  "refused-groups": runRefusedGroups,
  "refused-streams": runRefusedStreams,
};
const seeds = seedsOf([1, 2]);

for (const [name, run] of Object.entries(scenarios))
  for (const seed of seeds)
    test(`${name}, seed ${seed}: rejected requests block no other work, and the client recovers`, async () => {
      try {
        const first = await run(seed, isOneSeed ? { logger: singleSeedLogger } : {});
        if (seed === seeds[0]) assert.equal((await run(seed)).hash, first.hash, "the second run was another one");
        console.log(`  ${JSON.stringify(first)}`);
      } catch (error) {
        console.log(`replay: npm run simulate -- --of ${name} --seed ${seed}`);
        throw error;
      }
    });
