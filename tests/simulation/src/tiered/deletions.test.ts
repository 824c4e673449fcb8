/** Tiered logs with crashes after deletions, and settings that change during tasks. */
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { chosenSeeds, isOneSeed, singleSeedLogger } from "../chosen-seeds.ts";
import { DeletionsScenario } from "./deletions-scenario.ts";

for (const seed of chosenSeeds([1, 2])) {
  const replicas = seed % 2 === 1 ? 1 : 3;
  test(`a tiered log with ${replicas} replicas stays readable after crashes and config changes (seed ${seed})`, () => {
    const simulation = createSimulation({ seed, ...(isOneSeed ? { logger: () => singleSeedLogger } : {}) });
    return simulation.settle(new DeletionsScenario(simulation, replicas).run(), { eventsMax: 1_000_000 });
  });
}
