/** The records of `__remote_log_metadata` that Apache Kafka wrote, and which segments a log may read. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readFixtureMetadataRecords } from "../testing/recorded-files.ts";
import { remoteLogMetadataPartitionFor } from "./metadata-partition.ts";
import { RemoteLog } from "./remote-log.ts";
import { decodeRemoteLogRecord, encodeRemoteLogRecord, type RemoteLogRecord } from "./remote-log-record.ts";
import { remoteSegmentState } from "./remote-segment.ts";

test("remote log metadata records of Apache Kafka are decoded, encoded to the same bytes, and placed in the same partition as by Kafka", () => {
  const recorded = readFixtureMetadataRecords();
  assert.equal(recorded.length, 64);
  for (const { hex, partition } of recorded) {
    const record = decodeRemoteLogRecord(Buffer.from(hex, "hex"));
    assert.equal(encodeRemoteLogRecord(record).toString("hex"), hex);
    assert(record.type !== "partition");
    const { id, partition: index } = record.message.remoteLogSegmentId.topicIdPartition;
    assert.equal(remoteLogMetadataPartitionFor(id, index, 50), partition);
  }
});

interface Copy {
  readonly id: string;
  readonly from: number;
  readonly to: number;
  readonly epochs?: Readonly<Record<number, number>>;
}

const update = (id: string, state: number): Exclude<RemoteLogRecord, { type: "partition" }> => ({
  type: "update",
  message: {
    remoteLogSegmentId: { topicIdPartition: { name: "t", id: "t", partition: 0 }, id },
    ...{ brokerId: 1, eventTimestampMs: 1, customMetadata: null, remoteLogSegmentState: state },
  },
});

function copy(remote: RemoteLog, { id, from, to, epochs = { 0: from } }: Copy): void {
  const message = {
    remoteLogSegmentId: { topicIdPartition: { name: "t", id: "t", partition: 0 }, id },
    ...{ startOffset: from, endOffset: to, brokerId: 1, maxTimestampMs: 1, eventTimestampMs: 1 },
    segmentLeaderEpochs: Object.entries(epochs).map(([epoch, offset]) => ({ leaderEpoch: Number(epoch), offset })),
    ...{
      segmentSizeInBytes: 10,
      customMetadata: null,
      remoteLogSegmentState: remoteSegmentState.copying,
      txnIndexEmpty: true,
    },
  };
  assert(remote.replay({ type: "segment", message }));
  assert(remote.replay(update(id, remoteSegmentState.copied)));
}

const ids = (remote: RemoteLog, epochs: Readonly<Record<number, number>>): string[] => {
  const leaderEpochs = Object.entries(epochs).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset }));
  return remote.readable({ leaderEpochs }).map(({ id }) => id);
};

test("a remote segment never returns to an earlier state, and unfinished copies are not read", () => {
  const remote = new RemoteLog();
  copy(remote, { id: "a", from: 0, to: 9 });
  assert.deepEqual(ids(remote, { 0: 0 }), ["a"]);
  assert(remote.replay(update("a", remoteSegmentState.copied)), "a repeated state is fine");
  assert(!remote.replay(update("a", remoteSegmentState.copying)));
  assert(!remote.replay(update("a", remoteSegmentState.deleted)));
  assert(!remote.replay(update("b", remoteSegmentState.deleting)));
  assert(remote.replay(update("a", remoteSegmentState.deleting)));
  assert.deepEqual(ids(remote, { 0: 0 }), []);
  assert(remote.replay(update("a", remoteSegmentState.deleted)));
  assert.deepEqual([...remote.all], []);
});

test("remote segments whose leader epochs are not in the log's epoch history are not read", () => {
  const remote = new RemoteLog();
  copy(remote, { id: "old", from: 0, to: 9 });
  copy(remote, { id: "lost", from: 10, to: 19 });
  copy(remote, { id: "new", from: 10, to: 19, epochs: { 0: 10, 2: 15 } });
  copy(remote, { id: "other", from: 20, to: 29, epochs: { 1: 20 } });
  assert.deepEqual(ids(remote, { 0: 0, 2: 15 }), ["old", "new"]);
  assert.deepEqual(ids(remote, { 0: 0 }), ["old", "lost"]);
  assert.deepEqual(ids(remote, { 2: 17 }), ["new"], "what is below the start of the log does not count");
});

test("after an unclean election, a remote segment is readable only up to the offset where the logs diverge", () => {
  const remote = new RemoteLog();
  copy(remote, { id: "a", from: 0, to: 99 });
  copy(remote, { id: "b", from: 100, to: 199, epochs: { 0: 100, 1: 180 } });
  const history = { leaderEpochs: [0, 150].map((startOffset) => ({ epoch: startOffset === 0 ? 0 : 2, startOffset })) };
  assert.deepEqual(
    remote.readable(history).map(({ id, endOffset }) => [id, endOffset]),
    [
      ["a", 99],
      ["b", 149],
    ],
  );
  assert.equal(remote.endFrom(0, history), 150);
  assert.equal(remote.copyWith(185, 1)?.id, "b");
  assert.equal(remote.copyWith(185, 2), undefined);
});

test("of two remote segments with the same records, the segment that was copied later is read", () => {
  const remote = new RemoteLog();
  copy(remote, { id: "first", from: 0, to: 9 });
  copy(remote, { id: "longer", from: 0, to: 14 });
  copy(remote, { id: "next", from: 10, to: 19 });
  copy(remote, { id: "again", from: 10, to: 19 });
  assert.deepEqual(ids(remote, { 0: 0 }), ["longer", "again"]);
  const leaderEpochs = [{ epoch: 0, startOffset: 0 }];
  assert.equal(remote.endFrom(0, { leaderEpochs }), 20);
  assert.equal(remote.endFrom(25, { leaderEpochs }), 25);
  assert.equal(remote.at(14, { leaderEpochs })?.id, "longer");
  assert.equal(remote.at(15, { leaderEpochs })?.id, "again");
  assert.equal(remote.at(20, { leaderEpochs }), undefined);
});
