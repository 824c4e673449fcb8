/**
 * When a directory counts as slow: not after one interruption, at once after a call that hangs, soon after many slow
 * ones.
 */
import assert from "node:assert";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { Disk, type DiskLatencyLimits, startupDiskLatencyLimits } from "./disk.ts";

function paced(limits?: DiskLatencyLimits) {
  let nowMs = 0;
  const world = createSimulation({ seed: 1 }).world("disk");
  const clock: Clock = { ...world.clock, monotonicMs: () => nowMs };
  let waitedMs = 0;
  const disk = new Disk({ clock, threads: Object.assign(world.threads, { loopWaitMs: () => waitedMs }) }, limits);
  return {
    disk,
    call: (tookMs: number, waitForCoreMs = 0) =>
      disk.timed(0, () => {
        waitedMs += waitForCoreMs;
        nowMs += tookMs;
      }),
    pass: (ms: number, waitForCoreMs = 0) => {
      waitedMs += waitForCoreMs;
      nowMs += ms;
    },
  };
}

test("one file call that is delayed by a few milliseconds does not mark the log directory as slow", () => {
  const { disk, call, pass } = paced();
  for (let count = 0; count < 100; count++) {
    call(7);
    pass(1000);
  }
  assert(disk.isQuick(1000));
});

test("a file call that hangs marks the log directory as slow for a second", () => {
  const { disk, call, pass } = paced();
  call(30);
  assert(!disk.isQuick(1));
  pass(999);
  assert(!disk.isQuick(1));
  pass(1);
  assert(disk.isQuick(1));
});

test("a file call that is late because the event loop had no core does not mark the log directory as slow", () => {
  const { disk, call } = paced();
  call(4, 3);
  for (let count = 0; count < 100; count++) call(40, 39);
  assert.deepStrictEqual([disk.isQuick(1), disk.mayStall], [true, false]);
});

test("a file call that hangs marks the log directory as slow, although the event loop has waited for a core before it", () => {
  const { disk, call, pass } = paced();
  call(4, 3);
  pass(900, 450);
  call(100, 10);
  assert.deepStrictEqual([disk.isQuick(1), disk.mayStall], [false, true]);
});

test("consecutive slow file calls mark the log directory as slow", () => {
  const { disk, call } = paced();
  let calls = 0;
  while (disk.isQuick(1)) {
    call(6);
    calls++;
  }
  assert.strictEqual(calls, 7);
});

test("the log does file I/O of up to 1 MiB synchronously, and larger I/O asynchronously", () => {
  const { disk } = paced();
  assert(disk.isQuick(1024 * 1024));
  assert(!disk.isQuick(1024 * 1024 + 1));
});

test("during startup, a file call of 6 ms marks the disk as slow, but only for 100 ms", () => {
  const loading = paced(startupDiskLatencyLimits);
  for (let count = 0; count < 100; count++) loading.call(0.1);
  assert.ok(loading.disk.isQuick(0));
  loading.call(6);
  assert.ok(!loading.disk.isQuick(0));
  loading.pass(100);
  assert.ok(loading.disk.isQuick(0));
});
