/** When the segments in remote storage expire. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RemotePartition } from "../remote-partition.ts";
import { endOffsetOfExpiredSegments } from "./log-start.ts";

test("the default retention also counts from the copy of a segment with old records, and a chosen one does not", () => {
  const segment = { startOffset: 0, endOffset: 9, maxTimestamp: 1, createdMs: 5000, sizeInBytes: 1 };
  const config = {
    cleanupDelete: true,
    retentionMs: 1000,
    retentionBytes: Number.POSITIVE_INFINITY,
    retentionResumeMs: 0,
  };
  const expiredAt = (nowMs: number, more: { agesFromArrival?: true }): number => {
    const log = { config: { ...config, ...more }, heldFrom: Number.POSITIVE_INFINITY, logStartOffset: 0 };
    const partition = { log, remote: { readable: () => [segment] } } as unknown as RemotePartition;
    return endOffsetOfExpiredSegments(partition, [], nowMs);
  };
  assert.equal(expiredAt(5500, {}), 10);
  assert.equal(expiredAt(5500, { agesFromArrival: true }), 0);
  assert.equal(expiredAt(6001, { agesFromArrival: true }), 10);
});
