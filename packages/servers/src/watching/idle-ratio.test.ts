/** The idle ratio of the event loop does not depend on scrapes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { EventLoopIdleRatio, idleRatioIntervalMs } from "./idle-ratio.ts";

test("all metrics scrapes within an interval get the event loop idle ratio of the previous interval", (context) => {
  context.mock.timers.enable({ apis: ["setInterval"] });
  let utilization = 0.25;
  context.mock.method(performance, "eventLoopUtilization", () => ({ idle: 0, active: 0, utilization }));
  const ratio = new EventLoopIdleRatio();
  context.mock.timers.tick(idleRatioIntervalMs);
  utilization = 1;
  assert.deepEqual([ratio.value, ratio.value], [0.75, 0.75]);
  context.mock.timers.tick(idleRatioIntervalMs);
  assert.equal(ratio.value, 0);
});
