/** Percentiles over the histograms of several seconds. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { percentileMs } from "./latency.ts";

test("a percentile counts the records of all seconds, so one stalled second shows in the tail", () => {
  const seconds = [{ counts: { 900000: 2, 10000: 8 } }, { counts: { 2000: 990 } }];
  const percentiles = [0.99, 0.995, 0.999].map((share) => percentileMs(seconds, share));
  assert.deepEqual(percentiles, [2, 10, 900]);
});
