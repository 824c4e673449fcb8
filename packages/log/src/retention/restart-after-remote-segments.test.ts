/** Logs whose older records are in remote storage alone: where a new replica begins, and truncation to below its files. */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { parseEpochEntries } from "../files/checkpoint-file.ts";
import { remoteStorageRetentionHolder } from "../partition-log.ts";
import { ProducerEntry } from "../producers/producer-entry.ts";
import { encodeProducerSnapshot } from "../producers/producer-snapshot.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "../test-log.ts";

const tiered = { ...smallTestLogConfig, remoteStorageEnable: true };
const leaderEpochs = [
  { epoch: 0, startOffset: 0 },
  { epoch: 3, startOffset: 150 },
];

async function begunAt200(): Promise<TestLog> {
  const t = await TestLog.open({ config: tiered });
  t.log.updateConfig(tiered);
  await t.append(buildTestBatch({ values: ["old"] }));
  const entry = new ProducerEntry(7);
  entry.epoch = 2;
  const producerSnapshot = encodeProducerSnapshot([entry]);
  await t.settle(t.log.startBehindRemote({ offset: 200, logStartOffset: 10, leaderEpochs, producerSnapshot }));
  return t;
}

const offsetsOf = ({ log }: TestLog): number[] => [log.logStartOffset, log.localStartOffset, log.logEndOffset];

test("a local log that restarts after the last remote segment has the remote leader epochs and producer state", async () => {
  const t = await begunAt200();
  assert.deepStrictEqual(offsetsOf(t), [10, 200, 200]);
  assert.deepStrictEqual(t.log.leaderEpochs, [{ epoch: 0, startOffset: 10 }, leaderEpochs[1]]);
  assert.deepStrictEqual(
    t.log.activeProducers.map(({ producerId, producerEpoch }) => [producerId, producerEpoch]),
    [[7, 2]],
  );
  await t.append(buildTestBatch({ values: ["new"] }));
  assert.strictEqual((await t.read({ offset: 199 })).error, errorCode.OFFSET_MOVED_TO_TIERED_STORAGE);
  assert.strictEqual((await t.read({ offset: 9 })).error, errorCode.OFFSET_OUT_OF_RANGE);
  assert.deepStrictEqual(await t.values(200), ["200:new"]);
});

test("truncating a tiered log below its local start offset keeps the log start offset and the earlier leader epochs", async () => {
  const t = await begunAt200();
  await t.settle(t.log.truncateTo(120));
  assert.deepStrictEqual(offsetsOf(t), [10, 120, 120]);
  assert.deepStrictEqual(t.log.leaderEpochs, [{ epoch: 0, startOffset: 10 }]);
});

test("local retention keeps records that were rewritten after a truncation until they are uploaded again", async () => {
  const t = await TestLog.open({ config: tiered });
  t.log.updateConfig({ ...tiered, localRetentionBytes: 1 });
  const append = async (): Promise<void> => {
    for (let index = 0; index < 12; index++) await t.append(buildTestBatch({ values: ["v".repeat(1000)] }));
    t.log.updateHighWatermark(t.log.logEndOffset);
  };
  await append();
  t.log.holdRetention(remoteStorageRetentionHolder, 12);
  await t.settle(t.log.truncateTo(0));
  await append();
  await t.settle(t.log.enforceRetention(t.world.clock.nowMs()));
  assert.strictEqual(t.log.localStartOffset, 0);
});

const storedEpochs = async (t: TestLog): Promise<unknown> =>
  parseEpochEntries((await t.settle(t.world.files.readWhole("/data/t-0/leader-epoch-checkpoint"))).toString());

test("local retention on a full disk deletes only the copied segments whose leader epochs are in the checkpoint", async () => {
  const t = await TestLog.open({ config: tiered });
  t.log.updateConfig({ ...tiered, localRetentionBytes: 1 });
  const append = (leaderEpoch: number) => t.append(buildTestBatch({ values: ["v".repeat(3000)] }), { leaderEpoch });
  await append(0);
  await t.flush();
  const full = t.simulation.files("disk").fail({ code: "ENOSPC", under: "/data/t-0/leader-epoch-checkpoint" });
  await append(1);
  await append(1);
  t.log.updateHighWatermark(3);
  t.log.holdRetention(remoteStorageRetentionHolder, 2);
  await t.settle(t.log.enforceRetention(t.world.clock.nowMs()));
  assert.deepStrictEqual(offsetsOf(t), [0, 1, 3]);
  full.remove();
  await t.settle(t.log.enforceRetention(t.world.clock.nowMs()));
  assert.deepStrictEqual(offsetsOf(t), [0, 2, 3]);
  assert.deepStrictEqual(await storedEpochs(t), t.log.leaderEpochs);
});

test("a truncation removes leader epochs from the checkpoint, also if recovery has added others before", async () => {
  const t = await TestLog.open();
  const append = (leaderEpoch: number) => t.append(buildTestBatch({ values: ["v"] }), { leaderEpoch });
  await append(0);
  await append(1);
  await t.flush();
  await append(2);
  await t.kill();
  await t.settle(t.log.truncateTo(1));
  await append(0);
  await t.kill();
  assert.deepStrictEqual(t.log.leaderEpochs, [{ epoch: 0, startOffset: 0 }]);
});
