/**
 * Brokers that follow each other in the simulation: what is committed is on all of them, whichever leads, falls behind
 * or loses power.
 */

import assert from "node:assert";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { deleteRecordsRequest } from "@samsa/protocol/messages/delete-records-request";
import { deleteRecordsResponse } from "@samsa/protocol/messages/delete-records-response";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildRecordBatch, readRecords, recordBatch } from "@samsa/protocol/records";
import { buildTestBatch } from "../node/test-node.ts";
import { ReplicationQuota } from "./replication-quota.ts";
import { ReplicationTestCluster, readLogBytes, type TestBroker, testTopic, testTopicId } from "./test-cluster.ts";

async function clusterOf(ids: readonly number[], options: { seed?: number; properties?: Record<string, string> } = {}) {
  const cluster = new ReplicationTestCluster(options.seed ?? 1, options.properties);
  for (const id of ids) await cluster.start(id);
  return cluster;
}

/** Resolves when the records are committed, or with the error code. */
function produce(broker: TestBroker, value: string): Promise<number> {
  const partition = broker.get();
  const error = partition?.checkLeader(-1) ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (partition === undefined || error !== errorCode.NONE) return Promise.resolve(error);
  return new Promise((resolve) => {
    partition.append({ records: buildTestBatch(value), owner: undefined, origin: "client" }, (result) => {
      if (result.error === errorCode.NONE) partition.whenCommitted(result.lastOffset + 1, resolve);
      else resolve(result.error);
    });
  });
}

function broker(cluster: ReplicationTestCluster, id: number): TestBroker {
  const found = cluster.brokers.get(id);
  assert(found !== undefined);
  return found;
}

test("committed records are on every replica, byte for byte", async () => {
  const cluster = await clusterOf([1, 2, 3]);
  cluster.createTopic([1, 2, 3]);
  await cluster.until(() => [...cluster.brokers.values()].every((each) => each.get() !== undefined));
  for (let value = 0; value < 20; value++)
    assert.strictEqual(await cluster.settle(produce(broker(cluster, 1), String(value))), errorCode.NONE);
  await cluster.until(() => [...cluster.brokers.values()].every((each) => each.log().highWatermark === 20));
  const [first, ...others] = await cluster.settle(
    Promise.all([...cluster.brokers.values()].map((each) => readLogBytes(each.log(), 20))),
  );
  for (const other of others) assert.deepStrictEqual(other, first);
  await cluster.stop();
});

test("large fetch responses are replicated byte for byte, and their buffers are released", async () => {
  const cluster = await clusterOf([1, 2]);
  cluster.createTopic([1, 2]);
  await cluster.until(() => [...cluster.brokers.values()].every((each) => each.get() !== undefined));
  const values = ["a", "b", "c", "d"].map((letter) => letter.repeat(50_000));
  const produced = await cluster.settle(Promise.all(values.map((value) => produce(broker(cluster, 1), value))));
  assert.deepStrictEqual(produced, [0, 0, 0, 0]);
  await cluster.until(() => broker(cluster, 2).log().highWatermark === values.length);
  const contents = [1, 2].map((id) => readLogBytes(broker(cluster, id).log(), values.length));
  const [leader, follower] = await cluster.settle(Promise.all(contents));
  assert.deepStrictEqual(follower, leader);
  const pools = Array.from(cluster.brokers.values(), ({ pool }) => pool);
  await cluster.stop();
  assert.deepStrictEqual(
    pools.map(({ outstanding }) => outstanding),
    [0, 0],
  );
});

test("an added replica catches up and joins the ISR, and a removed replica leaves no files", async () => {
  const cluster = await clusterOf([1, 2, 3]);
  cluster.createTopic([1, 2]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined);
  for (let value = 0; value < 5; value++) await cluster.settle(produce(broker(cluster, 1), String(value)));
  cluster.change(0, { replicas: [1, 2, 3] });
  await cluster.until(() => cluster.partition().isr.includes(3));
  assert.strictEqual(broker(cluster, 3).log().logEndOffset, 5);
  cluster.change(0, { replicas: [1, 3], isr: [1, 3] });
  await cluster.until(() => broker(cluster, 2).get() === undefined);
  await cluster.until(() => broker(cluster, 2).store.get(testTopic, 0) === undefined);
  assert.strictEqual(await cluster.settle(produce(broker(cluster, 1), "more")), errorCode.NONE);
  await cluster.until(() => broker(cluster, 3).log().highWatermark === 6);
  await cluster.stop();
});

test("a replica that is added to a single-replica partition and then lags is removed from the ISR", async () => {
  const cluster = await clusterOf([1, 2], { properties: { "replica.lag.time.max.ms": "4000" } });
  cluster.createTopic([1]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined);
  cluster.change(0, { replicas: [1, 2] });
  await cluster.until(() => broker(cluster, 1).get()?.isInSync(2) === true);
  cluster.simulation.network.isolate("broker2");
  assert.strictEqual(await cluster.settle(produce(broker(cluster, 1), "value")), errorCode.NONE);
  assert.deepStrictEqual(cluster.partition().isr, [1]);
  cluster.simulation.network.healAll();
  await cluster.stop();
});

test("a follower of an idle partition returns to the ISR within two seconds after it is briefly fenced", async () => {
  const cluster = await clusterOf([1, 2]);
  cluster.createTopic([1, 2]);
  await cluster.simulation.run({ forMs: 3200, eventsMax: 2_000_000 });
  const message = { id: 2, epoch: broker(cluster, 2).epoch };
  cluster.commit({ type: "FenceBrokerRecord", version: 0, message });
  cluster.change(0, { isr: [1] });
  cluster.commit({ type: "UnfenceBrokerRecord", version: 0, message });
  await cluster.until(() => cluster.partition().isr.includes(2), 2000);
  await cluster.stop();
});

test("an isolated leader commits nothing more, and truncates its unreplicated records on reconnecting", async () => {
  const cluster = await clusterOf([1, 2, 3]);
  cluster.createTopic([1, 2, 3]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined);
  await cluster.settle(produce(broker(cluster, 1), "of all"));
  cluster.simulation.network.isolate("broker1");
  const lost = produce(broker(cluster, 1), "of one");
  cluster.change(0, { leader: 2, isr: [2, 3] });
  assert.strictEqual(await cluster.settle(lost), errorCode.NOT_LEADER_OR_FOLLOWER);
  await cluster.until(() => broker(cluster, 2).get()?.isLeader === true);
  assert.strictEqual(await cluster.settle(produce(broker(cluster, 2), "of two")), errorCode.NONE);
  cluster.simulation.network.healAll();
  await cluster.until(() => cluster.partition().isr.includes(1));
  await cluster.until(() => broker(cluster, 1).log().highWatermark === 2);
  const contents = [1, 2].map((id) => readLogBytes(broker(cluster, id).log(), 2));
  const [old, present] = await cluster.settle(Promise.all(contents));
  assert.deepStrictEqual(old, present);
  await cluster.stop();
});

test("a replica whose log ends below the leader's log start offset restarts from that offset", async () => {
  const cluster = await clusterOf([1, 2]);
  cluster.createTopic([1, 2]);
  await cluster.until(() => broker(cluster, 2).get() !== undefined && broker(cluster, 1).get() !== undefined);
  cluster.crash(2);
  for (let value = 0; value < 5; value++) await cluster.settle(produce(broker(cluster, 1), String(value)));
  await cluster.settle(broker(cluster, 1).log().incrementLogStartOffset(3));
  await cluster.restart(2);
  await cluster.until(() => cluster.partition().isr.includes(2));
  const { logStartOffset, logEndOffset } = broker(cluster, 2).log();
  assert.deepStrictEqual([logStartOffset, logEndOffset], [3, 5]);
  await cluster.stop();
});

test("Produce with acks=all waits for the ISR, and fails if there are too few in-sync replicas", async () => {
  const cluster = await clusterOf([1, 2], { properties: { "replica.lag.time.max.ms": "4000" } });
  cluster.configure({ type: 2, name: testTopic }, "min.insync.replicas", "2");
  cluster.createTopic([1, 2]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined && broker(cluster, 2).get() !== undefined);
  const send = async (acks: number) => {
    const client = await cluster.client(1);
    const topicData = [{ topicId: testTopicId, partitionData: [{ index: 0, records: buildTestBatch("value") }] }];
    const request = { transactionalId: null, acks, timeoutMs: 1000, topicData };
    const response = await client.call(produceRequest, produceResponse, 13, request);
    client.frames.close();
    const { errorCode: error, baseOffset } = response.responses[0]?.partitionResponses[0] ?? {};
    return { error, baseOffset };
  };
  assert.deepStrictEqual(await cluster.settle(send(-1)), { error: errorCode.NONE, baseOffset: 0 });
  assert.strictEqual(broker(cluster, 2).log().logEndOffset, 1);
  cluster.simulation.network.isolate("broker2");
  assert.deepStrictEqual(await cluster.settle(send(1)), { error: errorCode.NONE, baseOffset: 1 });
  assert.deepStrictEqual(await cluster.settle(send(-1)), { error: errorCode.REQUEST_TIMED_OUT, baseOffset: 2 });
  await cluster.until(() => broker(cluster, 1).get()?.isInSync(2) === false);
  assert.strictEqual((await cluster.settle(send(-1))).error, errorCode.NOT_ENOUGH_REPLICAS);
  assert.strictEqual(broker(cluster, 1).log().highWatermark, 1);
  cluster.simulation.network.healAll();
  await cluster.until(() => broker(cluster, 1).log().highWatermark === 3);
  await cluster.stop();
});

test("records that wait for more in-sync replicas are committed when min.insync.replicas is lowered", async () => {
  const cluster = await clusterOf([1, 2]);
  cluster.configure({ type: 2, name: testTopic }, "min.insync.replicas", "2");
  cluster.createTopic([1, 2]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined);
  cluster.crash(2);
  await cluster.until(() => broker(cluster, 1).get()?.isInSync(2) === false);
  const waiting = produce(broker(cluster, 1), "value");
  await cluster.until(() => broker(cluster, 1).log().logEndOffset === 1);
  assert.strictEqual(broker(cluster, 1).log().highWatermark, 0);
  cluster.configure({ type: 2, name: testTopic }, "min.insync.replicas", "1");
  assert.strictEqual(await cluster.settle(waiting), errorCode.NONE);
  await cluster.stop();
});

test("the new leader deduplicates records that a producer retries after a failover", async () => {
  const cluster = await clusterOf([1, 2]);
  cluster.createTopic([1, 2]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined && broker(cluster, 2).get() !== undefined);
  const send = (to: TestBroker) => {
    const records = [{ timestamp: 1000, key: null, value: Buffer.from("once") }];
    const batch = buildRecordBatch({ records, producerId: 7, producerEpoch: 0, baseSequence: 0 });
    return new Promise<number[]>((resolve) => {
      const append = { records: batch, owner: undefined, origin: "client" } as const;
      to.get()?.append(append, ({ error, baseOffset }) => resolve([error, baseOffset]));
    });
  };
  await cluster.settle(produce(broker(cluster, 1), "before"));
  assert.deepStrictEqual(await cluster.settle(send(broker(cluster, 1))), [errorCode.NONE, 1]);
  await cluster.until(() => broker(cluster, 2).log().logEndOffset === 2);
  cluster.crash(1);
  await cluster.until(() => broker(cluster, 2).get()?.isLeader === true);
  assert.deepStrictEqual(await cluster.settle(send(broker(cluster, 2))), [errorCode.NONE, 1]);
  assert.strictEqual(broker(cluster, 2).log().logEndOffset, 2);
  await cluster.stop();
});

test("followers resume as soon as their leader is back from a power failure, before old connections time out", async () => {
  const cluster = await clusterOf([1, 2]);
  cluster.createTopic([1, 2]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined && broker(cluster, 2).get() !== undefined);
  await cluster.settle(produce(broker(cluster, 1), "before"));
  cluster.change(0, { replicas: [1, 2], isr: [1] });
  cluster.crash(1);
  await cluster.restart(1);
  cluster.change(0, { leader: 1 });
  const beganMs = cluster.simulation.nowMs;
  await cluster.until(() => cluster.partition().isr.includes(2));
  assert(cluster.simulation.nowMs - beganMs < 2500, `it took ${cluster.simulation.nowMs - beganMs} ms`);
  await cluster.stop();
});

test("DeleteRecords responds when all replicas have raised their log start offset", async () => {
  const cluster = await clusterOf([1, 2]);
  cluster.createTopic([1, 2]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined && broker(cluster, 2).get() !== undefined);
  for (let value = 0; value < 3; value++) await cluster.settle(produce(broker(cluster, 1), String(value)));
  const deletion = async (offset: number, timeoutMs: number) => {
    const partitions = [{ partitionIndex: 0, offset }];
    const client = await cluster.client(1);
    const request = { topics: [{ name: testTopic, partitions }], timeoutMs };
    const response = await client.call(deleteRecordsRequest, deleteRecordsResponse, 2, request);
    client.frames.close();
    return response.topics[0]?.partitions[0];
  };
  const done = await cluster.settle(deletion(2, 10_000));
  assert.deepStrictEqual(done, { partitionIndex: 0, lowWatermark: 2, errorCode: errorCode.NONE });
  assert.strictEqual(broker(cluster, 2).log().logStartOffset, 2);
  cluster.simulation.network.isolate("broker2");
  assert.strictEqual((await cluster.settle(deletion(3, 1000)))?.errorCode, errorCode.REQUEST_TIMED_OUT);
  await cluster.stop();
});

test("a consumer is redirected to the replica in its rack, which serves records up to the high watermark", async () => {
  const selector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
  const cluster = new ReplicationTestCluster(1, { "replica.selector.class": selector });
  await cluster.start(1, { rack: "a" });
  await cluster.start(2, { rack: "b" });
  cluster.createTopic([1, 2]);
  await cluster.until(() => broker(cluster, 1).get() !== undefined && broker(cluster, 2).get() !== undefined);
  await cluster.settle(produce(broker(cluster, 1), "value"));
  const fetch = async (id: number, rackId: string) => {
    const client = await cluster.client(id);
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
    const request = {
      rackId,
      maxWaitMs: 5000,
      minBytes: 1,
      maxBytes: 1000,
      topics: [{ topicId: testTopicId, partitions }],
    };
    const response = await client.call(fetchRequest, fetchResponse, 17, request);
    client.frames.close();
    const data = response.responses[0]?.partitions[0];
    return [data?.errorCode, data?.preferredReadReplica, valuesOf(data?.records ?? Buffer.alloc(0))];
  };
  assert.deepStrictEqual(await cluster.settle(fetch(1, "b")), [0, 2, []]);
  assert.deepStrictEqual(await cluster.settle(fetch(1, "a")), [0, -1, ["value"]]);
  assert.deepStrictEqual(await cluster.settle(fetch(1, "c")), [0, -1, ["value"]]);
  assert.deepStrictEqual(await cluster.settle(fetch(2, "b")), [0, -1, ["value"]]);
  await cluster.stop();
});

test("raising the replication throttle rate shortens a delay that is already in progress", () => {
  const quota = new ReplicationQuota(createSimulation({ seed: 1 }).world("host").clock);
  quota.rate = 1;
  quota.record(1000);
  quota.rate = 1000;
  assert.strictEqual(Math.round(quota.leftMs), 1000);
});

for (const role of ["leader", "follower"]) {
  test(`a throttled ${role} stays within the replication throttle rate for a replica that is out of sync`, async () => {
    const rate = { [`${role}.replication.throttled.rate`]: "10000" };
    const cluster = await clusterOf([1, 2, 3], { properties: rate });
    cluster.configure({ type: 2, name: testTopic }, `${role}.replication.throttled.replicas`, "*");
    cluster.createTopic([1, 2]);
    await cluster.until(() => broker(cluster, 1).get() !== undefined && broker(cluster, 2).get() !== undefined);
    const batch = "x".repeat(1000);
    for (let index = 0; index < 100; index++)
      assert.strictEqual(await cluster.settle(produce(broker(cluster, 1), batch)), errorCode.NONE);
    cluster.change(0, { replicas: [1, 2, 3] });
    const beganMs = cluster.simulation.nowMs;
    await cluster.until(() => cluster.partition().isr.includes(3));
    const tookMs = cluster.simulation.nowMs - beganMs;
    assert(tookMs > 5000 && tookMs < 30_000, `it took ${tookMs} ms`);
    await cluster.stop();
  });

  test(`a ${role} resumes replication at once when its replication throttle is removed`, async () => {
    const cluster = await clusterOf([1, 2, 3], { properties: { [`${role}.replication.throttled.rate`]: "1" } });
    cluster.configure({ type: 2, name: testTopic }, `${role}.replication.throttled.replicas`, "*");
    cluster.createTopic([1, 2]);
    await cluster.until(() => broker(cluster, 1).get() !== undefined && broker(cluster, 2).get() !== undefined);
    for (let index = 0; index < 10; index++) await cluster.settle(produce(broker(cluster, 1), "x".repeat(1000)));
    cluster.change(0, { replicas: [1, 2, 3] });
    const removedMs = cluster.simulation.nowMs + 3000;
    await cluster.until(() => cluster.simulation.nowMs > removedMs);
    assert.deepStrictEqual(cluster.partition().isr, [1, 2]);
    cluster.configure({ type: 2, name: testTopic }, `${role}.replication.throttled.replicas`, "");
    await cluster.until(() => cluster.partition().isr.includes(3));
    assert(cluster.simulation.nowMs - removedMs < 5000);
    await cluster.stop();
  });
}

for (const seed of seedsOf(6)) {
  test(`no record that reached two replicas is lost during rolling power failures and network partitions (seed ${seed})`, async () => {
    const cluster = await clusterOf([1, 2, 3], { seed, properties: { "replica.lag.time.max.ms": "2000" } });
    cluster.configure({ type: 2, name: testTopic }, "min.insync.replicas", "2");
    cluster.createTopic([1, 2, 3]);
    const { random } = cluster.simulation.world("chance");
    const committed: string[] = [];
    let written = 0;
    for (let round = 0; round < 6; round++) {
      const victim = 1 + random.integer(3);
      const other = 1 + random.integer(3);
      await cluster.until(() => cluster.partition().isr.length === 3);
      for (let step = 0; step < 40; step++) {
        const leader = cluster.brokers.get(cluster.partition().leader);
        const value = `${written++}`;
        if (leader !== undefined)
          void produce(leader, value).then((error) => void (error === errorCode.NONE && committed.push(value)));
        if (step === 10) cluster.simulation.network.partition(`broker${victim}`, `broker${other}`);
        if (step === 20) cluster.crash(victim);
        await cluster.simulation.run({ eventsMax: 100_000, forMs: random.integer(100) });
      }
      cluster.simulation.network.healAll();
      await cluster.restart(victim);
    }
    await cluster.until(() => cluster.partition().isr.length === 3);
    const all = [...cluster.brokers.values()];
    await cluster.until(() => all.every((each) => each.log().highWatermark === all[0]?.log().logEndOffset));
    const end = all[0]?.log().logEndOffset ?? 0;
    const [first, ...others] = await cluster.settle(Promise.all(all.map((each) => readLogBytes(each.log(), end))));
    assert(first !== undefined);
    for (const same of others) assert.deepStrictEqual(same, first);
    const kept = new Set(valuesOf(first));
    assert.deepStrictEqual(
      committed.filter((value) => !kept.has(value)),
      [],
    );
    assert(committed.length > 50, `${committed.length} were committed`);
    await cluster.stop();
  });
}

function valuesOf(batches: Buffer): string[] {
  const values: string[] = [];
  for (let at = 0; at < batches.length; at += recordBatch.sizeInBytes(batches, at)) {
    for (const { value } of readRecords(batches, at, { decompressedBytesMax: 1 << 20 })) values.push(String(value));
  }
  return values;
}
