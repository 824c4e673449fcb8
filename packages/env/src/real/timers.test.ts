/** The wall clock of a node in a test with a fake `Date`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout, wallClockUnderFakeTimers } from "./timers.ts";

test("the wall clock follows a test's fake Date while still advancing, and returns to real time afterwards", async (t) => {
  const nowMs = wallClockUnderFakeTimers();
  t.mock.timers.enable({ apis: ["Date", "setTimeout"], now: 0 });
  const firstMs = nowMs();
  await new Promise<void>((resolve) => setTimeout(() => resolve(), 5));
  assert(firstMs === 0 && nowMs() > 0 && nowMs() < 60_000);
  t.mock.timers.tick(60_000);
  assert(nowMs() > 60_000);
  t.mock.timers.reset();
  assert(Date.now() <= nowMs() && nowMs() <= Date.now());
});
