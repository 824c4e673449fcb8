/** Extra steps start only on idle cores, and no step starts before it is ready. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { runScheduled, type Schedule } from "./schedule.ts";

/** Runs the steps 1 to 6, which end only with `finish`. */
function start(idleCores: number, schedule: Schedule<number>) {
  const started: number[] = [];
  const gate = Promise.withResolvers<void>();
  let ended = 0;
  const run = async (step: number): Promise<void> => {
    started.push(step);
    await gate.promise;
    await turn();
    ended++;
  };
  const all = runScheduled([1, 2, 3, 4, 5, 6], run, { ...schedule, idleCores: () => turn(idleCores) });
  return {
    async startedSoFar(): Promise<number[]> {
      for (let count = 0; count < 20; count++) await turn();
      return [...started];
    },
    async finish(): Promise<void> {
      gate.resolve();
      await all;
      assert.deepEqual([started.toSorted(), ended], [[1, 2, 3, 4, 5, 6], 6]);
    },
  };
}

for (const [title, idleCores, concurrency, expected] of [
  ["a busy machine runs no extra step", 0.2, 2, [1, 2]],
  ["an idle machine runs two extra steps, from the end of the list", 2, 2, [1, 2, 6, 5]],
  ["a step that is to run alone does so on an idle machine too", 2, 1, [1]],
] as const)
  test(title, async () => {
    const steps = start(idleCores, { concurrency });
    const started = await steps.startedSoFar();
    await steps.finish();
    assert.deepEqual(started, expected);
  });

test("steps that are not ready are overtaken, and run when they are", async () => {
  let isInstalled = false;
  const steps = start(2, { concurrency: 2, isReady: (step) => isInstalled || step % 5 !== 1 });
  const started = await steps.startedSoFar();
  isInstalled = true;
  await steps.finish();
  assert.deepEqual(started, [2, 3, 5, 4]);
});
