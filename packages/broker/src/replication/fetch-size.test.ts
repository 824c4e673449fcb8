/** When a follower's fetches grow and shrink. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { nextPartitionFetchBytes } from "./fetch-size.ts";

const mebibyte = 1024 * 1024;
const limits = { partitionBytesMax: mebibyte, responseBytesMax: 10 * mebibyte };

/** Returns the size in MiB after 20 fetches of partitions with a backlog. */
function settledSize({ from = 1, partitions = 1, mebibytesPerSecond = 100 }): number {
  let bytes = from * mebibyte;
  for (let fetch = 0; fetch < 20; fetch++) {
    const count = Math.min(partitions, Math.floor(limits.responseBytesMax / bytes));
    const durationMs = 30 + (1000 * count * bytes) / mebibyte / mebibytesPerSecond;
    bytes = nextPartitionFetchBytes(bytes, { partitionBytes: Array(count).fill(bytes), durationMs }, limits);
  }
  return bytes / mebibyte;
}

test("the fetch size grows to 4 MiB while one partition fills its fetches", () => {
  assert.equal(settledSize({}), 4);
});

test("the fetch size doubles after a batch that leaves no room for a second one, and stays after a smaller one", () => {
  assert.equal(nextPartitionFetchBytes(mebibyte, { partitionBytes: [600_000], durationMs: 30 }, limits), 2 * mebibyte);
  assert.equal(nextPartitionFetchBytes(mebibyte, { partitionBytes: [400_000, 0], durationMs: 30 }, limits), mebibyte);
});

test("the fetch size returns to the default on a slow link", () => {
  assert.equal(settledSize({ from: 4, mebibytesPerSecond: 2 }), 1);
});

test("the fetch size returns to the default when many partitions have a backlog", () => {
  assert.equal(settledSize({ from: 4, partitions: 100 }), 1);
});
