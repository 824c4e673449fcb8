/** The time axis agrees with the offsets at its times. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { interpolateOffsets, positionsAtRecordCount, recordsPerInterval, sampleTimestamps } from "./history.ts";

const at = (time: number, ...offsets: number[]) => ({
  time,
  offsets: offsets.map((offset, partition) => ({ partition, offset })),
});
const history = [at(1000, 0, 50), at(2000, 100, 50), at(3000, 100, 70)];

test("the topic page's timeline samples times from the oldest record to now, and fewer times for many partitions", () => {
  const few = sampleTimestamps(1000, 61_000, 1);
  assert.deepEqual([few[0], few[1], few.at(-1), few.length], [1000, 2000, 61_000, 61]);
  assert.equal(sampleTimestamps(0, 1000, 400).length, 7);
  assert.ok(sampleTimestamps(5, 5, 3).every((time) => time >= 5 && time <= 6));
});

test("the topic page's timeline counts the records of all partitions in each interval", () => {
  assert.deepEqual(recordsPerInterval(history), [100, 20]);
  assert.deepEqual(recordsPerInterval([]), []);
});

test("the topic page's timeline estimates the offsets at a time by interpolating between sampled times", () => {
  assert.deepEqual(
    [...interpolateOffsets(history, 1500)],
    [
      [0, 50],
      [1, 50],
    ],
  );
  assert.deepEqual([...interpolateOffsets(history, 10)].at(0), [0, 0]);
  assert.deepEqual(
    [...interpolateOffsets(history, 9000)],
    [
      [0, 100],
      [1, 70],
    ],
  );
  assert.equal(interpolateOffsets([], 5).size, 0);
});

test("jumping to a distant row of the record list moves all partitions to the same point in time", () => {
  const bounds = new Map([
    [0, { start: 0, end: 120 }],
    [1, { start: 50, end: 70 }],
  ]);
  const offsets = (count: number) => positionsAtRecordCount(history, bounds, count).map(({ offset }) => offset);
  assert.deepEqual(offsets(0), [0, 50]);
  assert.deepEqual(offsets(50), [50, 50]);
  assert.deepEqual(offsets(110), [100, 60]);
  assert.deepEqual(offsets(140), [120, 70]);
  assert.deepEqual(positionsAtRecordCount([], bounds, 70), [
    { partition: 0, offset: 60 },
    { partition: 1, offset: 60 },
  ]);
  assert.deepEqual(positionsAtRecordCount([], new Map(), 5), []);
});
