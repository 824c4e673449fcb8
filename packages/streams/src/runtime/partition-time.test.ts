/** Which timestamps advance the time of a partition. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { PartitionTime } from "./partition-time.ts";

const minuteMs = 60_000;

/** Returns the partition's time after each record. All times are minutes. */
function timesAfter(minutes: readonly number[], nowOf = (_minute: number) => 1000): number[] {
  let nowMs = 0;
  const time = new PartitionTime({ maxAheadMs: 10 * minuteMs, clock: { nowMs: () => nowMs } }, 0);
  return minutes.map((minute) => {
    nowMs = nowOf(minute) * minuteMs;
    time.advance(minute * minuteMs, minute * minuteMs, []);
    return time.timeMs / minuteMs;
  });
}

test("a jump of more than a minute counts only when the next record confirms it", () => {
  assert.deepEqual(timesAfter([1, 30, 2, 30, 30.5, 60, 90]), [1, 1, 2, 2, 30.5, 30.5, 60]);
});

test("several records ahead of the clock do not advance the time", () => {
  assert.deepEqual(
    timesAfter([1, 1.5, 1.5, 5, 5, 5, 1], () => 1),
    [1, 1, 1, 1, 1, 1, 1],
  );
});

test("time advances on a machine whose own clock is behind", () => {
  assert.deepEqual(
    timesAfter([5, 6, 7, 8, 9, 10, 11], (minute) => minute - 3),
    [0, 0, 0, 5, 5, 5, 8],
  );
});

test("after a record of an earlier application, records only raise the highest time", () => {
  const time = new PartitionTime({ maxAheadMs: 0, clock: undefined }, 5);
  time.advance(20, -1, [{ key: "samsa.writers", value: "b" }]);
  time.advance(10, -1, [{ key: "samsa.writers", value: "a,b" }]);
  time.advance(30, -1, []);
  assert.deepEqual([time.timeMs, time.unconfirmed], [5, { jumpMs: -1, highestMs: 30, writers: "a,b" }]);
});
