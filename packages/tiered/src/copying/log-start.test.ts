/** When the segments in remote storage expire. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PartitionLog } from "@samsa/log";
import { RemoteLog } from "../metadata/remote-log.ts";
import {
  buildRemoteLogRecordHeaders,
  decodeRemoteLogRecord,
  encodeRemoteLogRecord,
} from "../metadata/remote-log-record.ts";
import { remoteSegmentState } from "../metadata/remote-segment.ts";
import { endOffsetOfExpiredSegments } from "./log-start.ts";
import { segmentMetadataRecord } from "./partition-maintenance.ts";

const identity = { topic: "orders", topicId: "k6EFdqF1SeSUB4lpgtoMyw", partition: 0 };
const id = "xrD4nxuVRc2F5uBXhC7pTg";
const epochs = [{ epoch: 0, startOffset: 0 }];

/** One segment with records of the time 1, which was copied at the time 5000. */
function copiedOldRecords(): RemoteLog {
  const remote = new RemoteLog();
  const segment = { id, startOffset: 0, endOffset: 9, maxTimestamp: 1, createdMs: 5000, sizeInBytes: 1, epochs };
  const record = segmentMetadataRecord({ ...segment, partition: identity, brokerId: 1, hasAbortedTransactions: false });
  const decoded = decodeRemoteLogRecord(encodeRemoteLogRecord(record), buildRemoteLogRecordHeaders(record));
  assert(decoded.type !== "partition" && decoded.type !== "update");
  remote.replay(decoded);
  const { remoteLogSegmentId } = decoded.message;
  const message = { remoteLogSegmentId, brokerId: 1, eventTimestampMs: 5001, customMetadata: null };
  remote.replay({ type: "update", message: { ...message, remoteLogSegmentState: remoteSegmentState.copied } });
  return remote;
}

test("the default retention also counts from the copy of a segment with old records, and a chosen one does not", () => {
  const config = {
    cleanupDelete: true,
    retentionMs: 1000,
    retentionBytes: Number.POSITIVE_INFINITY,
    retentionResumeMs: 0,
  };
  const offsets = { heldFrom: Number.POSITIVE_INFINITY, logStartOffset: 0, localStartOffset: 10, logEndOffset: 10 };
  const expiredAt = (nowMs: number, more: { agesFromArrival?: true }): number => {
    const log = { config: { ...config, ...more }, ...offsets, leaderEpochs: epochs } as unknown as PartitionLog;
    return endOffsetOfExpiredSegments({ ...identity, log, remote: copiedOldRecords() }, [], nowMs);
  };
  assert.equal(expiredAt(5500, {}), 10);
  assert.equal(expiredAt(5500, { agesFromArrival: true }), 0);
  assert.equal(expiredAt(6001, { agesFromArrival: true }), 10);
});
