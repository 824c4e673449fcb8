/** The flags that V8 gets, with a utilization that the test sets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { startHeapGrowthTuning } from "./heap-growth.ts";

test("the heap's growth is limited while the event loop has time, and has its default in a backlog and at the end", (t) => {
  let utilization = 0;
  const flags: string[] = [];
  t.mock.timers.enable({ apis: ["setInterval"] });
  t.mock.method(performance, "eventLoopUtilization", () => ({ utilization }));
  const stop = startHeapGrowthTuning((flag) => flags.push(`${utilization} ${flag}`));
  for (utilization of [1, 0.2, 0.3, 0.9, 1, 0]) t.mock.timers.tick(1000);
  stop();
  t.mock.timers.tick(1000);
  assert.deepEqual(flags, [
    "0.2 --heap-growing-percent=50",
    "0.9 --heap-growing-percent=0",
    "0 --heap-growing-percent=50",
    "0 --heap-growing-percent=0",
  ]);
});
