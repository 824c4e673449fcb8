/** A log whose files are lost continues after its remote segments, and one whose epochs are lost gets theirs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { firstRetainedRemoteOffset } from "../copying/log-start.ts";
import { RemoteLog } from "../metadata/remote-log.ts";
import { remoteSegmentState } from "../metadata/remote-segment.ts";
import { restoredLeaderEpochs } from "./lost-epochs.ts";
import { recoveredLogStart, withoutDroppedEpochs } from "./lost-log.ts";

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

function change(remote: RemoteLog, index: number, state: number): void {
  const message = {
    remoteLogSegmentId: { topicIdPartition: { name: "t", id: "t", partition: 0 }, id: String(index) },
    ...{ brokerId: 1, eventTimestampMs: 1, customMetadata: null, remoteLogSegmentState: state },
  };
  remote.replay({ type: "update", fence: undefined, message });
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

const agreeing: readonly Copy[] = [
  [0, 9, { 0: 0 }],
  [10, 29, { 2: 10, 4: 20 }],
];

/** The log's files begin at offset 30. */
function restored(copies: readonly Copy[], epochs: Copy[2], logStartOffset = 0): Copy[2] | undefined {
  const leaderEpochs = Object.entries(epochs).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset }));
  const found = restoredLeaderEpochs(remoteLogOf(copies), { logStartOffset, localStartOffset: 30, leaderEpochs });
  return found && Object.fromEntries(found.map(({ epoch, startOffset }) => [epoch, startOffset]));
}

test("leader epochs that are missing or begin too late are restored from remote segments that agree", () => {
  const all = { 0: 0, 2: 10, 4: 20, 6: 30 };
  assert.deepEqual(restored(agreeing, { 6: 30 }), all);
  assert.deepEqual(restored(agreeing, { 0: 0, 4: 20, 6: 30 }), all);
  assert.deepEqual(restored(agreeing, { 0: 0, 4: 30, 6: 35 }), { ...all, 6: 35 });
  assert.deepEqual(restored(agreeing, { 0: 15, 6: 30 }, 15), { 2: 15, 4: 20, 6: 30 });
  assert.deepEqual(restored([...agreeing, [25, 39, { 4: 25 }]], { 6: 30 }), all);
  assert.equal(restored(agreeing, all), undefined);
});

test("leader epochs are not restored from remote segments that have a gap or contradict each other or the log", () => {
  assert.equal(restored(agreeing.slice(1), { 6: 30 }), undefined);
  assert.equal(restored(agreeing.slice(0, 1), { 6: 30 }), undefined);
  assert.equal(restored([...agreeing, [10, 19, { 0: 10 }]], { 6: 30 }), undefined);
  assert.equal(restored([...agreeing, [25, 29, { 5: 25 }]], { 6: 30 }), undefined);
  assert.equal(restored(agreeing, { 0: 0, 3: 10, 6: 30 }), undefined);
  assert.equal(restored(agreeing, { 0: 0, 3: 30 }), undefined);
});

test("restored leader epochs begin at the first remote segment that is left after a deletion", () => {
  const startAfterDeletion = (copies: readonly Copy[]): number | undefined => {
    const remote = remoteLogOf(copies);
    change(remote, 0, remoteSegmentState.deleting);
    return restoredLeaderEpochs(remote, { logStartOffset: 0, localStartOffset: 30, leaderEpochs: [] })?.[0]
      ?.startOffset;
  };
  assert.equal(startAfterDeletion(agreeing), 10);
  assert.equal(startAfterDeletion([...agreeing, [0, 9, { 0: 0 }]]), 0);
});

test("leader epochs are not restored from a dropped copy that has outlasted the deletion of the log's own", () => {
  const remote = remoteLogOf([
    [0, 29, { 0: 0 }],
    [10, 39, { 1: 10 }],
  ]);
  change(remote, 0, remoteSegmentState.deleting);
  const leaderEpochs = [
    { epoch: 0, startOffset: 0 },
    { epoch: 2, startOffset: 30 },
  ];
  const log = { logStartOffset: 0, localStartOffset: 30, logEndOffset: 30, leaderEpochs };
  assert.equal(restoredLeaderEpochs(remote, log), undefined);
  assert.equal(firstRetainedRemoteOffset({ remote, log }), 30);
});

test("the start of a log with lost leader epochs stays below segments that were copied again after a deletion", () => {
  const copies: Copy[] = [[0, 9, { 0: 0 }], ...agreeing, [25, 29, { 5: 25 }]];
  const remote = remoteLogOf(copies, remoteSegmentState.copying);
  change(remote, 0, remoteSegmentState.copied);
  change(remote, 0, remoteSegmentState.deleting);
  for (const index of [1, 2, 3]) change(remote, index, remoteSegmentState.copied);
  const log = { logStartOffset: 0, localStartOffset: 30, logEndOffset: 30, leaderEpochs: [] };
  assert.equal(restoredLeaderEpochs(remote, log), undefined);
  for (const leaderEpochs of [
    [],
    [{ epoch: 0, startOffset: 0 }],
    [
      { epoch: 2, startOffset: 10 },
      { epoch: 4, startOffset: 20 },
    ],
  ])
    assert.equal(firstRetainedRemoteOffset({ remote, log: { ...log, leaderEpochs } }), 0);
  change(remote, 1, remoteSegmentState.deleting);
  assert.equal(firstRetainedRemoteOffset({ remote, log }), 10);
});

test("a recovered log keeps the epochs that the checkpoint of its last copy has lost", () => {
  const remote = remoteLogOf(agreeing);
  const start = recoveredLogStart(remote);
  assert(start !== undefined);
  const all = start.leaderEpochs;
  for (const stored of [[], all, ...all.map((_, index) => all.toSpliced(index, 1))])
    assert.deepEqual(withoutDroppedEpochs(remote, start, stored), start);
});

for (const droppedEnd of [13, 25]) {
  test(`a recovered log ignores a dropped copy that begins below its retained records and ends at ${droppedEnd}`, () => {
    const remote = remoteLogOf([
      [8, droppedEnd, { 1: 8 }],
      [12, 19, { 0: 12 }],
      [20, 29, { 2: 20 }],
    ]);
    const start = recoveredLogStart(remote);
    assert(start !== undefined);
    const leaderEpochs = [
      { epoch: 0, startOffset: 12 },
      { epoch: 2, startOffset: 20 },
    ];
    assert.deepEqual(withoutDroppedEpochs(remote, start, leaderEpochs), {
      offset: 30,
      logStartOffset: 12,
      leaderEpochs,
    });
  });
}

test("a recovered log keeps an epoch below a missing copy that the checkpoint of its last copy has lost", () => {
  const remote = remoteLogOf([
    [0, 9, { 0: 0 }],
    [10, 19, { 1: 10 }],
    [30, 39, { 2: 30 }],
  ]);
  const start = recoveredLogStart(remote);
  assert(start !== undefined);
  assert.deepEqual(withoutDroppedEpochs(remote, start, start.leaderEpochs.toSpliced(1, 1)), start);
});
