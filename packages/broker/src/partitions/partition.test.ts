/** A partition's leadership begins, ends and changes while appends are in progress. */

import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { type AppendResult, defaultLogConfig } from "@samsa/log";
import type { PartitionImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { buildRecordBatch, compression } from "@samsa/protocol/records";
import { buildTestBatch } from "../node/test-node.ts";
import { TestPartitionContext } from "../replication/test-partition-context.ts";
import { HostedPartition } from "./partition.ts";
import { openTestLogStore } from "./test-log-store.ts";

const nodeId = 1;
const topicId = "kiRzcid2TNO3JShn3dDf-A";
const image: PartitionImage = {
  replicas: [1, 2],
  directories: [],
  isr: [1],
  removingReplicas: [],
  addingReplicas: [],
  elr: [],
  lastKnownElr: [],
  leader: nodeId,
  leaderRecoveryState: 0,
  leaderEpoch: 3,
  partitionEpoch: 0,
};

for (const leader of [nodeId, 2, -1]) {
  test(`an append that is being decompressed is rejected when the leader epoch ends and ${leader} leads`, async () => {
    const { store, settle, world } = await openTestLogStore(nodeId);
    const log = await settle(store.create({ topic: "t", topicId, partition: 0, config: defaultLogConfig }));
    const partition = new HostedPartition({ log, context: new TestPartitionContext(nodeId, world.clock), image });
    const append = (records: Buffer): Promise<AppendResult> =>
      new Promise((resolve) => partition.append({ records, owner: undefined, origin: "client" }, resolve));
    const record = { timestamp: 1000, key: null, value: Buffer.alloc(1 << 20) };
    const long = buildRecordBatch({ records: [record], compression: compression.GZIP });
    const appends = [append(buildTestBatch("before")), append(long), append(buildTestBatch("behind"))];
    void partition.update({ ...image, leader, leaderEpoch: 4 });
    const refused = [errorCode.NOT_LEADER_OR_FOLLOWER, -1];
    assert.deepStrictEqual(
      (await settle(Promise.all(appends))).map(({ error, baseOffset }) => [error, baseOffset]),
      [[0, 0], refused, refused],
    );
    assert.strictEqual(log.logEndOffset, 1);
    const isLeader = leader === nodeId;
    const epochs = [{ epoch: 3, startOffset: 0 }];
    if (isLeader) epochs.push({ epoch: 4, startOffset: 1 });
    assert.deepStrictEqual(log.leaderEpochs, epochs);
    if (isLeader) assert.strictEqual((await settle(append(buildTestBatch("again")))).baseOffset, 1);
    await settle(store.close());
  });
}

test("a write that waits for the high watermark is notified once: when committed, or when leadership is lost", async () => {
  const { store, settle, world } = await openTestLogStore(nodeId);
  const log = await settle(store.create({ topic: "t", topicId, partition: 0, config: defaultLogConfig }));
  const partition = new HostedPartition({
    log,
    context: new TestPartitionContext(nodeId, world.clock),
    image: { ...image, isr: [1, 2] },
  });
  const reported: [string, number][] = [];
  const wait = (name: string, endOffset: number) =>
    partition.whenCommitted(endOffset, (error) => void reported.push([name, error]));
  const append = (): Promise<AppendResult> =>
    new Promise((resolve) =>
      partition.append({ records: buildTestBatch("value"), owner: undefined, origin: "client" }, resolve),
    );
  await settle(append());
  wait("second", 2);
  wait("first", 1);
  partition.forgetWait(wait("forgotten", 1));
  assert.deepStrictEqual(reported, []);
  void partition.update({ ...image, isr: [1] });
  assert.deepStrictEqual(reported, [["first", errorCode.NONE]]);
  wait("late", 1);
  assert.strictEqual(reported.length, 1);
  await settle(append());
  assert.deepStrictEqual(reported.slice(1).sort(), [
    ["late", errorCode.NONE],
    ["second", errorCode.NONE],
  ]);
  wait("never", 3);
  void partition.update({ ...image, leader: 2, leaderEpoch: 4 });
  assert.deepStrictEqual(reported.slice(3), [["never", errorCode.NOT_LEADER_OR_FOLLOWER]]);
  await settle(store.close());
});

test("a write in progress when the leadership ends is not reported as committed", async () => {
  const { store, settle, world } = await openTestLogStore(nodeId);
  const log = await settle(store.create({ topic: "t", topicId, partition: 0, config: defaultLogConfig }));
  const context = new TestPartitionContext(nodeId, world.clock);
  const partition = new HostedPartition({ log, context, image: { ...image, isr: [1, 2] } });
  const appended = new Promise<AppendResult>((resolve) =>
    partition.append({ records: buildTestBatch("value"), owner: undefined, origin: "client" }, resolve),
  );
  void partition.update({ ...image, isr: [1, 2], leader: 2, leaderEpoch: 4 });
  const { error, lastOffset } = await settle(appended);
  assert.deepStrictEqual([error, lastOffset, log.highWatermark], [errorCode.NONE, 0, 0]);
  const reported = new Promise((resolve) => partition.whenCommitted(lastOffset + 1, resolve));
  assert.strictEqual(await settle(reported), errorCode.NOT_LEADER_OR_FOLLOWER);
  await settle(store.close());
});

test("a write in progress when the replica is removed from this node is not reported as committed", async () => {
  const { store, settle, world } = await openTestLogStore(nodeId);
  const log = await settle(store.create({ topic: "t", topicId, partition: 0, config: defaultLogConfig }));
  const context = new TestPartitionContext(nodeId, world.clock);
  const partition = new HostedPartition({ log, context, image: { ...image, isr: [1, 2] } });
  const appended = new Promise<AppendResult>((resolve) =>
    partition.append({ records: buildTestBatch("value"), owner: undefined, origin: "client" }, resolve),
  );
  partition.remove(errorCode.NOT_LEADER_OR_FOLLOWER);
  const { error, lastOffset } = await settle(appended);
  assert.deepStrictEqual([error, lastOffset, log.highWatermark], [errorCode.NONE, 0, 0]);
  const reported = new Promise((resolve) => partition.whenCommitted(lastOffset + 1, resolve));
  assert.strictEqual(await settle(reported), errorCode.NOT_LEADER_OR_FOLLOWER);
  await settle(store.close());
});

test("a replica that left the ISR for lag does not rejoin just because it is at the high watermark", async () => {
  const { store, settle, world } = await openTestLogStore(nodeId);
  const log = await settle(store.create({ topic: "t", topicId, partition: 0, config: defaultLogConfig }));
  const context = new TestPartitionContext(nodeId, world.clock);
  const partition = new HostedPartition({ log, context, image: { ...image, isr: [1, 2] } });
  await settle(
    new Promise<AppendResult>((resolve) =>
      partition.append({ records: buildTestBatch("value"), owner: undefined, origin: "client" }, resolve),
    ),
  );
  const wait = (forMs: number) => settle(sleep(world.clock, forMs));
  await wait(context.lagTimeMaxMs + 1);
  partition.followerFetched({ replicaId: 2, brokerEpoch: 102, endOffset: 0, startOffset: 0, leaderEndOffset: 1 });
  partition.checkInSyncSet();
  const [change, ...others] = context.requested;
  assert(change !== undefined && others.length === 0);
  assert.strictEqual(change.kind, "fewer");
  partition.onInSyncSetResponse(change, { errorCode: errorCode.NONE, leaderEpoch: 3, partitionEpoch: 1, isr: [1] });
  assert.deepStrictEqual([context.requested.length, log.highWatermark], [1, 1]);
  await settle(store.close());
});
