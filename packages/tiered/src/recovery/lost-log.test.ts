/** A log whose files are lost continues after its remote segments. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RemoteLog } from "../metadata/remote-log.ts";
import { remoteSegmentState } from "../metadata/remote-segment.ts";
import { recoveredLogStart } from "./lost-log.ts";

type Copy = readonly [from: number, to: number, epochs: Readonly<Record<number, number>>];

function remoteLogOf(copies: readonly Copy[], state: number = remoteSegmentState.copied): RemoteLog {
  const remote = new RemoteLog();
  for (const [index, [startOffset, endOffset, epochs]] of copies.entries()) {
    remote.replay({
      type: "segment",
      message: {
        remoteLogSegmentId: { topicIdPartition: { name: "t", id: "t", partition: 0 }, id: String(index) },
        ...{ startOffset, endOffset, brokerId: 1, maxTimestampMs: 1, eventTimestampMs: 1, segmentSizeInBytes: 10 },
        segmentLeaderEpochs: Object.entries(epochs).map(([epoch, offset]) => ({ leaderEpoch: Number(epoch), offset })),
        ...{ customMetadata: null, remoteLogSegmentState: state, txnIndexEmpty: true },
      },
    });
  }
  return remote;
}

test("a partition whose local log is lost continues after its last remote segment, with all leader epochs", () => {
  const remote = remoteLogOf([
    [250, 299, { 0: 250 }],
    [300, 399, { 0: 300, 2: 350 }],
    [400, 449, { 2: 400 }],
  ]);
  assert.deepEqual(recoveredLogStart(remote), {
    ...{ offset: 450, logStartOffset: 250 },
    leaderEpochs: [
      { epoch: 0, startOffset: 250 },
      { epoch: 2, startOffset: 350 },
    ],
  });
});

test("a partition whose local log is lost ignores remote segments that an unclean election dropped", () => {
  const remote = remoteLogOf([
    [0, 99, { 0: 0 }],
    [100, 199, { 0: 100 }],
    [100, 149, { 3: 100 }],
  ]);
  assert.deepEqual(recoveredLogStart(remote), {
    ...{ offset: 150, logStartOffset: 0 },
    leaderEpochs: [
      { epoch: 0, startOffset: 0 },
      { epoch: 3, startOffset: 100 },
    ],
  });
});

test("when a log is recovered from overlapping remote segments, the newer segment's leader epochs win", () => {
  const remote = remoteLogOf([
    [0, 199, { 0: 0, 1: 160 }],
    [150, 179, { 3: 150 }],
  ]);
  assert.deepEqual(recoveredLogStart(remote)?.leaderEpochs, [
    { epoch: 0, startOffset: 0 },
    { epoch: 3, startOffset: 150 },
  ]);
});

test("recoveredLogStart returns undefined if no segment was completely copied to remote storage", () => {
  assert.equal(recoveredLogStart(new RemoteLog()), undefined);
  assert.equal(recoveredLogStart(remoteLogOf([[0, 9, { 0: 0 }]], remoteSegmentState.copying)), undefined);
});
