/** When a disk counts as slow, and when it does not. */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { createFrozenClock } from "../test-log.ts";
import { createDirectoryPacing } from "./directory-pacing.ts";
import { DiskLatencyMonitor } from "./latency-monitor.ts";

/** Returns a function that lets seconds pass with one call each, and returns the verdict. */
function monitoredDisk(kind: "writes" | "checkpoints" = "writes") {
  let nowMs = 0;
  const clock = { ...createFrozenClock().clock, monotonicMs: () => nowMs };
  const simulated = createSimulation({ seed: 1 }).world("disk");
  const pings: (() => void)[] = [];
  const threads = Object.assign(simulated.threads, { ping: (done: () => void) => pings.push(done) });
  const world = { ...simulated, clock, threads };
  const pacing = createDirectoryPacing(world, "/data");
  const monitor = new DiskLatencyMonitor(world, "/data", pacing);
  return (seconds: number, callMs: number, { lateMs = 0, bytes = 0, poolWaitMs = 0 } = {}): number | null => {
    for (let second = 0; second < seconds; second++) {
      nowMs += poolWaitMs;
      pings.pop()?.();
      nowMs += 1000 + lateMs - poolWaitMs;
      pacing.reserve.writtenBytes += bytes;
      pacing.disk[kind].add(callMs);
      monitor.check();
    }
    return monitor.current.slowMs;
  };
}

test("a disk is slow after 20 slow seconds in a row, and fast again after 60 fast ones", () => {
  const pass = monitoredDisk();
  assert.deepStrictEqual([pass(19, 300), pass(1, 5), pass(19, 300), pass(1, 300)], [null, null, null, 300]);
  assert.deepStrictEqual([pass(59, 5), pass(1, 400), pass(59, 5), pass(1, 5)], [300, 300, 300, null]);
});

test("a disk without appends is slow if its checkpoints are", () => {
  assert.strictEqual(monitoredDisk("checkpoints")(20, 1000), 500);
});

test("a late event loop, a full thread pool or a bulk load does not make a disk slow", () => {
  assert.strictEqual(monitoredDisk()(100, 500, { poolWaitMs: 450 }), null);
  assert.strictEqual(monitoredDisk()(100, 500, { lateMs: 100 }), null);
  assert.strictEqual(monitoredDisk()(100, 500, { bytes: 150e6 }), null);
});

test("a slow disk becomes fast again although a bulk load delays some calls", () => {
  const pass = monitoredDisk();
  const bulk = { bytes: 150e6 };
  assert.deepStrictEqual(
    [pass(20, 300), pass(40, 5, bulk), pass(5, 300, bulk), pass(20, 5, bulk)],
    [300, 300, 300, null],
  );
});
