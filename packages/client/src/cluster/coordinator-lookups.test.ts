/** The client limits how often it looks up a coordinator that does not exist. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { KafkaError } from "../kafka-error.ts";
import { CoordinatorLookups } from "./coordinator-lookups.ts";

test("concurrent lookups of an unavailable coordinator send at most four FindCoordinator requests per second in total", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("client");
  const searches = new CoordinatorLookups(clock);
  const requested: number[] = [];
  const send = async (): Promise<string> => {
    requested.push(clock.monotonicMs());
    if (clock.monotonicMs() >= 5000) return "broker 1";
    throw new KafkaError("COORDINATOR_NOT_AVAILABLE", "there is none yet");
  };
  const look = async (): Promise<string> => {
    for (;;) {
      const found = await searches.find("group readers", send).catch(() => undefined);
      if (found !== undefined) return found;
      await sleep(clock, 50);
    }
  };
  const found = await simulation.settle(Promise.all([look(), look(), look(), look(), look()]), { eventsMax: 10_000 });
  assert.deepEqual(new Set(found), new Set(["broker 1"]));
  assert(clock.monotonicMs() < 6100, "it is found soon");
  const inSecond = requested.map((from) => requested.filter((atMs) => atMs >= from && atMs < from + 1000).length);
  // The first questions do not count, because they all leave before one is refused.
  assert(Math.max(...inSecond.slice(5, -5)) <= 4, inSecond.join());
});
