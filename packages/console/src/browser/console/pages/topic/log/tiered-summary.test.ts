/** Where the records of a tiered topic are, in words. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { summarizeTieredStorage } from "./tiered-summary.ts";

const log = { partition: 0, leader: 1, start: 100, highWatermark: 1000, end: 1000 };

test("the tiered storage summary adds up records, sizes and copy lag of all partitions", () => {
  const segments = [{ baseOffset: 600, sizeInBytes: 5120, largestTimestamp: 5000 }];
  const stored = { localStart: 600, end: 900, sizeInBytes: 10_240, largestTimestamp: 1_700_000_000_000 };
  const behind = { ...log, partition: 1, segments, stored: { ...stored, end: 700, largestTimestamp: -1 } };
  const summary = summarizeTieredStorage([{ ...log, segments, stored }, behind], 1_700_000_060_000);
  assert.equal(summary?.local, "800 records, 10 KB");
  assert.match(summary?.stored ?? "", /^1,400 records, 20 KB, up to .*2023/);
  assert.equal(summary?.lag, "Not copied yet: 400 records, from the last 1 minute");
});

test("the tiered storage summary omits unknown values, and is absent for topics that are not tiered", () => {
  const stored = { localStart: 1000, end: 1000 };
  assert.deepEqual(summarizeTieredStorage([{ ...log, stored }]), {
    local: "0 records",
    stored: "900 records",
    lag: "Everything is copied",
  });
  assert.equal(summarizeTieredStorage([log]), undefined);
});
