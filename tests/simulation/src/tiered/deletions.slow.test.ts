/** Tiered logs with crashes after deletions, and settings that change during tasks. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/client";
import type { Logger } from "@samsa/env";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { DeletionsScenario } from "./deletions-scenario.ts";

// With seed 96, a broker loses the end of its metadata log, and the first fetch returns only a part of it.
for (const seed of seedsOf([1, 2, 96])) {
  const replicas = seed % 2 === 1 ? 1 : 3;
  test(`a tiered log with ${replicas} replicas stays readable after crashes and config changes (seed ${seed})`, async () => {
    const printer = isOneSeed ? singleSeedLogger : silentLogger;
    const repairs: string[] = [];
    const logger: Logger = {
      ...printer,
      warn(message, fields) {
        if (message.startsWith("Lost leader epochs")) repairs.push(message);
        printer.warn(message, fields);
      },
      child: () => logger,
    };
    const simulation = createSimulation({ seed, logger: () => logger });
    await simulation.settle(new DeletionsScenario(simulation, replicas).run(), { eventsMax: 1_000_000 });
    assert.deepEqual(repairs, [], "no crash loses leader epochs");
  });
}
