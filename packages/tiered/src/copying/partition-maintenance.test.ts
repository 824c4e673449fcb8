/** Removals of a topic whose remote storage is disabled, and enabled again while their records are in flight. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation, SimulatedBucket } from "@samsa/env/simulated";
import { segmentObjectKeys } from "../layout/object-names.ts";
import { RemoteLog } from "../metadata/remote-log.ts";
import {
  buildRemoteLogRecordHeaders,
  decodeRemoteLogRecord,
  encodeRemoteLogRecord,
  type RemoteLogRecord,
} from "../metadata/remote-log-record.ts";
import { remoteSegmentState } from "../metadata/remote-segment.ts";
import {
  cancelPendingSegmentDeletions,
  deleteRemoteSegments,
  type RemoteMaintenanceOptions,
  segmentMetadataRecord,
} from "./partition-maintenance.ts";

const identity = { topic: "orders", topicId: "k6EFdqF1SeSUB4lpgtoMyw", partition: 0 };
const segment = { id: "xrD4nxuVRc2F5uBXhC7pTg", startOffset: 0, endOffset: 9, maxTimestamp: 1, sizeInBytes: 1 };

test("a remote segment is kept if its deletion is cancelled before the deletion is recorded", async () => {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("node");
  const bucket = new SimulatedBucket();
  bucket.objects.set(segmentObjectKeys("", identity, segment).log, Buffer.of(1));
  const partition = { ...identity, remote: new RemoteLog() };
  const replay = (record: RemoteLogRecord): void => {
    const decoded = decodeRemoteLogRecord(encodeRemoteLogRecord(record), buildRemoteLogRecordHeaders(record));
    if (decoded.type !== "partition") partition.remote.replay(decoded);
  };
  const options: RemoteMaintenanceOptions = {
    ...{ world, store: bucket.from(world.clock), prefix: "", brokerId: 1, copied() {}, beforeCopy: async () => {} },
    write: async (_, record) => replay(record),
  };
  const copying = { ...segment, partition: identity, brokerId: 1, createdMs: 1, hasAbortedTransactions: false };
  replay(segmentMetadataRecord({ ...copying, epochs: [] }));
  assert.equal(await cancelPendingSegmentDeletions(options, partition), false);
  const remoteLogSegmentId = {
    topicIdPartition: { name: "orders", id: identity.topicId, partition: 0 },
    id: segment.id,
  };
  const message = { remoteLogSegmentId, brokerId: 1, eventTimestampMs: 1, customMetadata: null };
  replay({ type: "update", message: { ...message, remoteLogSegmentState: remoteSegmentState.copied } });

  const removal = { segments: [...partition.remote.all], isOver: () => false, beforeEach: async () => {} };
  const late: RemoteMaintenanceOptions["write"] = async (_, record) => {
    assert.equal(await cancelPendingSegmentDeletions(options, partition), true);
    replay(record);
  };
  await assert.rejects(
    simulation.settle(deleteRemoteSegments({ ...options, write: late }, partition, removal), { eventsMax: 100 }),
    /not recorded/,
  );
  assert.deepEqual([partition.remote.get(segment.id)?.state, bucket.objects.size], [remoteSegmentState.copied, 1]);
  await simulation.settle(deleteRemoteSegments(options, partition, removal), { eventsMax: 100 });
  assert.deepEqual([partition.remote.isEmpty, bucket.objects.size], [true, 0]);
});
