/** Formatted amounts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatBytes, formatCount, formatDuration } from "./format.ts";

test("the console formats sizes, durations and counts with readable units", () => {
  assert.deepEqual([0, 1, 1023, 1536, 12_582_912].map(formatBytes), [
    "0 bytes",
    "1 byte",
    "1,023 bytes",
    "1.5 KB",
    "12 MB",
  ]);
  assert.deepEqual([40, 1000, 90_000, 604_800_000].map(formatDuration), ["40 ms", "1 second", "1.5 minutes", "7 days"]);
  assert.equal(formatCount(1_234_567), "1,234,567");
});
