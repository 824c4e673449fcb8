/** How long a failed task pauses before its next run. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { RunningTask } from "./running-task.ts";
import type { TaskProgressListener } from "./task-context.ts";

/** Returns the longest pause within an hour of failures. */
async function longestPauseMs(work: (progress: TaskProgressListener) => void, runMs = 0): Promise<number> {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("worker");
  let [lastMs, longestMs] = [clock.monotonicMs(), 0];
  const task = new RunningTask({
    clock,
    async run(_signal, progress) {
      longestMs = Math.max(longestMs, clock.monotonicMs() - lastMs);
      progress.started();
      work(progress);
      await sleep(clock, runMs);
      lastMs = clock.monotonicMs();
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
  assert((await longestPauseMs(() => {})) < 10_000);
});

test("a task tries again within ten seconds, also after many short outages", async () => {
  assert((await longestPauseMs(({ worked }) => worked())) < 10_000);
});

test("a task that keeps failing in a snapshot pauses for minutes", async () => {
  assert((await longestPauseMs(({ readsSnapshot }) => readsSnapshot(true), 20_000)) > 120_000);
});

test("a snapshot that has ended lengthens the pause only if the failure follows it at once", async () => {
  assert((await longestPauseMs(({ readsSnapshot }) => readsSnapshot(false), 1000)) > 120_000);
  assert((await longestPauseMs(({ readsSnapshot }) => readsSnapshot(false), 20_000)) < 10_000);
});
