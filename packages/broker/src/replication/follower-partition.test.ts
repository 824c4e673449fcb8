/**
 * How a follower reacts to its leader's responses, without a network: each test passes it a response and checks its
 * log.
 */
import assert from "node:assert";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createBufferPool } from "@samsa/env/simulated";
import { defaultLogConfig } from "@samsa/log";
import { errorCode } from "@samsa/protocol";
import type { FetchResponsePartitionData } from "@samsa/protocol/messages/fetch-response";
import { recordBatch } from "@samsa/protocol/records";
import { buildTestBatch } from "../node/test-node.ts";
import { HostedPartition } from "../partitions/partition.ts";
import { openTestLogStore } from "../partitions/test-log-store.ts";
import { FollowerPartition } from "./follower-partition.ts";
import { TestPartitionContext } from "./test-partition-context.ts";

const topicId = "kiRzcid2TNO3JShn3dDf-A";
const leaderEpoch = 3;
const image = {
  replicas: [1, 2],
  directories: [],
  isr: [1, 2],
  removingReplicas: [],
  addingReplicas: [],
  elr: [],
  lastKnownElr: [],
  leader: 2,
  leaderRecoveryState: 0,
  leaderEpoch,
  partitionEpoch: 0,
};

async function openFollower() {
  const { store, settle, world } = await openTestLogStore(1);
  const log = await settle(store.create({ topic: "t", topicId, partition: 0, config: defaultLogConfig }));
  const partition = new HostedPartition({ log, context: new TestPartitionContext(1, world.clock), image });
  const warnings: unknown[] = [];
  const done = Promise.withResolvers<void>();
  const followed = new FollowerPartition(partition, {
    nodeId: 1,
    clock: world.clock,
    logger: { ...silentLogger, warn: (_message, fields) => void warnings.push(fields) },
    leaderLog: () => assert.fail("the leader is not asked where its log lies"),
    pauseMsMax: 1000,
    done: () => done.resolve(),
  });
  const pool = createBufferPool({ bytesMax: 1 << 20, poison: true });
  const take = async (response: Partial<FetchResponsePartitionData>): Promise<void> => {
    const frame = pool.take(response.records?.length ?? 0);
    response.records?.copy(frame.bytes);
    const data = { errorCode: errorCode.NONE, divergingEpoch: { epoch: -1, endOffset: -1 }, ...response };
    const whole = { ...data, records: frame.bytes } as FetchResponsePartitionData;
    await settle(Promise.resolve(followed.take(whole, followed.position(1000), frame)));
    frame.release();
  };
  return { log, followed, take, settle, warnings, done: done.promise, close: () => settle(store.close()) };
}

function batchAt(baseOffset: number, epoch: number, ...values: readonly string[]): Buffer {
  const batch = buildTestBatch(...values);
  recordBatch.setBaseOffset(batch, 0, baseOffset);
  recordBatch.setPartitionLeaderEpoch(batch, 0, epoch);
  return batch;
}

test("a follower stops appending at the first batch from a leader epoch newer than the one it knows", async () => {
  const { log, take, close } = await openFollower();
  const records = Buffer.concat([batchAt(0, 2, "a"), batchAt(1, leaderEpoch, "b"), batchAt(2, leaderEpoch + 1, "c")]);
  await take({ records, highWatermark: 1, logStartOffset: 0 });
  assert.deepStrictEqual([log.logEndOffset, log.highWatermark, log.latestEpoch], [2, 1, leaderEpoch]);
  await close();
});

test("a follower applies a response without records at once, but not beyond its log or in a later epoch", async () => {
  const { log, followed, take, settle, close } = await openFollower();
  await take({ records: batchAt(0, leaderEpoch, "a", "b", "c"), highWatermark: 0, logStartOffset: 0 });
  const frame = createBufferPool({ bytesMax: 1 << 20 }).take(0);
  const takeAtOnce = (highWatermark: number): void => {
    const divergingEpoch = { epoch: -1, endOffset: -1 };
    const data = { errorCode: errorCode.NONE, divergingEpoch, records: null, highWatermark, logStartOffset: 0 };
    assert.strictEqual(followed.take(data as FetchResponsePartitionData, followed.position(1000), frame), undefined);
  };
  takeAtOnce(5);
  assert.deepStrictEqual([log.highWatermark, followed.recordsBehind], [3, 2]);
  await take({ records: batchAt(3, leaderEpoch, "d"), highWatermark: 3, logStartOffset: 0 });
  await settle(Promise.resolve(followed.partition.update({ ...image, leaderEpoch: leaderEpoch + 1 })));
  takeAtOnce(4);
  assert.strictEqual(log.highWatermark, 3);
  await close();
});

test("an empty follower appends the whole batch that contains the leader's log start offset", async () => {
  const { log, take, settle, close } = await openFollower();
  await settle(log.truncateFullyAndStartAt(2));
  await take({ records: batchAt(0, leaderEpoch, "a", "b", "c", "d"), highWatermark: 4, logStartOffset: 2 });
  assert.deepStrictEqual([log.logStartOffset, log.logEndOffset, log.highWatermark], [2, 4, 4]);
  await close();
});

test("a follower appends nothing from a fetch response with an invalid offset, and backs off", async () => {
  const { log, followed, take, close } = await openFollower();
  const nonsense = batchAt(0, leaderEpoch, "a");
  nonsense.writeBigInt64BE(2n ** 62n, 0);
  await take({ records: nonsense, highWatermark: 0, logStartOffset: 0 });
  assert.strictEqual(log.logEndOffset, 0);
  assert(followed.dueMs > 0);
  await close();
});

for (const { what, epoch, highWatermark, warns } of [
  { what: "below its high watermark", epoch: 2, highWatermark: 2, warns: true },
  { what: "records of the current leader epoch", epoch: leaderEpoch, highWatermark: 0, warns: true },
  { what: "uncommitted records of an earlier leader", epoch: 2, highWatermark: 1, warns: false },
]) {
  test(`a follower that truncates ${what} logs ${warns ? "a" : "no"} warning`, async () => {
    const { log, take, settle, warnings, done, close } = await openFollower();
    const records = Buffer.concat([batchAt(0, epoch, "a"), batchAt(1, epoch, "b")]);
    await take({ records, highWatermark, logStartOffset: 0 });
    await take({ divergingEpoch: { epoch, endOffset: 1 } });
    await settle(done);
    assert.strictEqual(log.logEndOffset, 1);
    assert.deepStrictEqual(warnings, warns ? [{ partition: "t-0", from: 2, to: 1, highWatermark }] : []);
    await close();
  });
}
