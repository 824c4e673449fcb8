/** How long a failed task pauses before its next run. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { RunningTask } from "./running-task.ts";

/** Returns the longest pause within an hour of failures. */
async function longestPauseMs(worksFirst: boolean): Promise<number> {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("worker");
  let [lastMs, longestMs] = [clock.monotonicMs(), 0];
  const task = new RunningTask({
    clock,
    async run(_signal, progress) {
      longestMs = Math.max(longestMs, clock.monotonicMs() - lastMs);
      lastMs = clock.monotonicMs();
      progress.started();
      if (worksFirst) progress.worked();
      throw new Error("connection refused");
    },
    report() {},
    async confirmed() {},
    left() {},
  });
  await simulation.run({ forMs: 3_600_000, eventsMax: 10_000 });
  await simulation.settle(task.stop(), { eventsMax: 10 });
  return longestMs;
}

test("a task tries again within ten seconds, also in a long outage", async () => {
  assert((await longestPauseMs(false)) < 10_000);
});

test("a task that keeps failing in the middle of its work pauses for minutes", async () => {
  assert((await longestPauseMs(true)) > 120_000);
});
