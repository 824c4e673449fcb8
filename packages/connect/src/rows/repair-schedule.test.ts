/** The pauses between the snapshots that repair a table. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RepairSchedule } from "./repair-schedule.ts";

/** Returns the seconds at which repairs begin. Each takes `duration` seconds, and ends the earlier differences. */
function repairsOf(seconds: number, arises: (second: number) => boolean, duration = 0): number[] {
  const schedule = new RepairSchedule();
  const begun: number[] = [];
  let differs = false;
  for (let second = 0; second < seconds; second++) {
    differs ||= arises(second);
    const idle = new Set(second > (begun.at(-1) ?? -Infinity) + duration ? ["items"] : []);
    if (schedule.takeDue(idle, () => differs, second * 1000).length === 0) continue;
    begun.push(second);
    differs = false;
  }
  return begun;
}

test("a difference that keeps returning is repaired after pauses that grow to a day", () => {
  const begun = repairsOf(300_000, () => true);
  const pauses = begun.slice(1).map((second, index) => second - (begun[index] ?? 0));
  assert.deepEqual([begun[0], ...pauses], [0, 5, 20, 80, 320, 1280, 5120, 20_480, 81_920, 86_400, 86_400]);
});

test("a pause begins at the end of a long snapshot", () => {
  assert.deepEqual(
    repairsOf(8000, () => true, 3600),
    [0, 3605, 7225],
  );
});

test("the partition that a job truncates every two minutes is repaired at once each time", () => {
  assert.deepEqual(
    repairsOf(700, (second) => second % 120 === 0),
    [0, 120, 240, 360, 480, 600],
  );
});

test("the pause of one table does not delay another", () => {
  const [schedule, idle] = [new RepairSchedule(), new Set(["a", "b"])];
  schedule.takeDue(idle, (table) => table === "a", 0);
  assert.deepEqual(
    schedule.takeDue(idle, () => true, 1000),
    ["b"],
  );
});
