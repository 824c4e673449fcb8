/** What recovery cannot read from the batches any more survives a power failure. Each seed loses other writes. */
import assert from "node:assert";
import { test } from "node:test";
import { remoteStorageRetentionHolder } from "../partition-log.ts";
import { ProducerEntry } from "../producers/producer-entry.ts";
import { encodeProducerSnapshot } from "../producers/producer-snapshot.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";

const seeds = [1, 2, 3, 4, 5, 6, 7, 8];
const expiring = { ...smallTestLogConfig, retentionMs: 1 };
const tiered = { ...smallTestLogConfig, remoteStorageEnable: true, localRetentionMs: 1 };

const batch = (): Buffer => buildTestBatch({ values: ["v"], producerId: 7, producerEpoch: 0, baseSequence: 0 });

async function enforceRetention(t: TestLog): Promise<void> {
  t.log.updateHighWatermark(t.log.logEndOffset);
  await t.settle(t.log.enforceRetention(t.world.clock.nowMs()));
}

async function openWithBatch(seed: number, config = tiered): Promise<TestLog> {
  const t = await TestLog.open({ seed, topicId: "topictopictopictopicAA" });
  t.log.updateConfig(config);
  await t.flush();
  await t.append(batch());
  return t;
}

async function assertRetryIsIgnored(t: TestLog): Promise<void> {
  await t.append(batch());
  assert.strictEqual(t.log.logEndOffset, 1);
}

test("a segment that retention has closed keeps its records after a power failure", async () => {
  for (const seed of seeds) {
    const t = await openWithBatch(seed);
    await enforceRetention(t);
    await t.crash();
    assert.deepStrictEqual([t.log.logEndOffset, await t.values()], [1, ["0:v"]]);
  }
});

test("a log that retention has emptied ignores a producer's retry after a power failure", async () => {
  for (const seed of seeds) {
    const t = await openWithBatch(seed, expiring);
    await enforceRetention(t);
    assert.strictEqual(t.log.sizeInBytes, 0);
    await t.crash();
    await assertRetryIsIgnored(t);
  }
});

test("a log ignores a producer's retry after a kill during a roll, local retention and a power failure", async () => {
  for (const seed of seeds) {
    const t = await openWithBatch(seed);
    await t.flush();
    await t.settle(t.world.files.replace("/data/t-0/00000000000000000001.log", ""));
    await t.kill({ recoveryPoint: 1 });
    t.log.updateConfig(tiered);
    t.log.holdRetention(remoteStorageRetentionHolder, 1);
    await enforceRetention(t);
    assert.strictEqual(t.log.sizeInBytes, 0);
    await t.flush();
    await t.crash({ recoveryPoint: 1 });
    await assertRetryIsIgnored(t);
  }
});

test("a log that begins after the remote segments keeps their open transactions after a power failure", async () => {
  const entry = new ProducerEntry(7);
  entry.epoch = 0;
  entry.transactionFirstOffset = 150;
  const producerSnapshot = encodeProducerSnapshot([entry]);
  const leaderEpochs = [{ epoch: 0, startOffset: 0 }];
  for (const seed of seeds) {
    const t = await openWithBatch(seed);
    await t.settle(t.log.startBehindRemote({ offset: 200, logStartOffset: 0, leaderEpochs, producerSnapshot }));
    await t.crash();
    assert.deepStrictEqual([t.log.logEndOffset, t.log.hasOpenTransaction(7, 0)], [200, true]);
  }
});
