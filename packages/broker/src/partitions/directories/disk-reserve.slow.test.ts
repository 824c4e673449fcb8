/** Disks that fill up to their reserve: who is refused, what still works, and that no record is lost or doubled. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger, sleep } from "@samsa/env";
import { brokerAndControllerRoles, TestCluster } from "../../node/test-cluster.ts";
import { simulatedHostName } from "../../simulated/index.ts";

const capacityBytes = 4_000_000;
const reserveBytes = 1_000_000;
const valueBytes = 100_000;
const configs = { "min.insync.replicas": "2", "segment.bytes": "1048576", "file.delete.delay.ms": "0" };

/** Three combined nodes with the topic `t`, led by node 1. The nodes in `small` have small disks. */
async function withSmallDisks(small: readonly number[], work: (cluster: TestCluster, kafka: Kafka) => Promise<void>) {
  const roles = { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles };
  const cluster = new TestCluster(roles, 1, { "samsa.disk.reserve.bytes": String(reserveBytes) });
  for (const id of small) cluster.simulation.files(simulatedHostName(id)).capacityBytes = capacityBytes;
  await cluster.settle(async () => {
    await cluster.start();
    const world = cluster.simulation.world("client");
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger });
    await kafka.admin().topics.create([{ name: "t", assignments: [[1, 2, 3]], configs }]);
    await work(cluster, kafka);
    await kafka.close();
    await cluster.stopAll();
  });
  assert.deepEqual(cluster.errors, []);
}

const record = (key: number) => ({ key: String(key), value: Buffer.alloc(valueBytes) });
const partitionOf = (cluster: TestCluster) => cluster.imageOf(2).topics.topic("t")?.partitions.get(0) ?? assert.fail();
const pause = (cluster: TestCluster, ms: number) => sleep(cluster.simulation.world("client").clock, ms);
const spaceOf = (cluster: TestCluster, id: number) =>
  cluster.simulation.world(simulatedHostName(id)).files.space("/data");

test("on full disks, offset commits and deletions succeed, and producers continue once space is freed", () =>
  withSmallDisks([1, 2, 3], async (cluster, kafka) => {
    const admin = kafka.admin();
    await admin.topics.create([{ name: "big", assignments: [[1, 2, 3]], configs }]);
    const [isFull, isCommitted] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    void kafka
      .producer({ transactionalId: "billing" })
      .transaction(async (transaction) => {
        await transaction.send("t", record(0));
        isCommitted.resolve();
        await isFull.promise;
      })
      .catch(assert.ifError);
    await isCommitted.promise;
    const filler = kafka.producer({ deliveryTimeoutMs: 3000 });
    await assert.rejects(async () => {
      for (;;) await filler.send("big", record(0));
    }, /disk is full/);
    const producer = kafka.producer();
    const keys = [1, 2, 3, 4, 5, 6];
    const sent = Promise.all(keys.map((key) => producer.send("t", record(key))));
    await pause(cluster, 3000);
    assert.equal(partitionOf(cluster).isr.length, 2, "min.insync.replicas stay in sync");
    isFull.resolve();
    await pause(cluster, 1000);
    const consumer = kafka.consumer({ topics: "t", from: "earliest" })[Symbol.asyncIterator]();
    assert.equal(String((await consumer.next()).value?.key), "0", "the transaction has its marker");
    const [committed] = await admin.groups.alterOffsets("billing", [{ topic: "t", partition: 0, offset: 1 }]);
    assert.equal(committed?.error, undefined);
    for (const id of cluster.ids) assert((await spaceOf(cluster, id)).usableBytes > reserveBytes / 2);
    assert.equal((await admin.topics.delete(["big"]))[0]?.error, undefined);
    assert.deepEqual(
      (await sent).map(({ offset }) => offset),
      [2, 3, 4, 5, 6, 7],
    );
    for (const key of keys) assert.equal(String((await consumer.next()).value?.key), String(key));
    await cluster.until(() => cluster.isWhole);
  }));

for (const [role, id] of [
  ["leader", 1],
  ["follower", 3],
] as const)
  test(`a ${role} with the only full disk in the cluster delays no producer, and rejoins the ISR after DeleteRecords`, () =>
    withSmallDisks([id], async (cluster, kafka) => {
      const producer = kafka.producer({ deliveryTimeoutMs: 2000 });
      for (let key = 0; key < 36; key++) await producer.send("t", record(key));
      await producer.send("t", { value: Buffer.alloc(900_000) });
      assert(!partitionOf(cluster).isr.includes(id));
      assert((await spaceOf(cluster, id)).usableBytes > reserveBytes / 4);
      // The replica has this offset, so it must follow the log start offset although its appends fail.
      const [deleted] = await kafka.admin().records.delete([{ topic: "t", partition: 0, offset: 25 }]);
      assert.equal(deleted?.error, undefined);
      await cluster.until(() => cluster.isWhole);
    }));

test("compaction pauses instead of using the last half of the disk reserve, and resumes when there is free space", () =>
  withSmallDisks([1], async (cluster, kafka) => {
    const compacted = { ...configs, "cleanup.policy": "compact", "file.delete.delay.ms": "60000" };
    await kafka.admin().topics.create([{ name: "keys", assignments: [[1]], configs: compacted }]);
    const producer = kafka.producer();
    for (let key = 0; key < 27; key++) await producer.send("keys", record(key));
    const disk = cluster.simulation.files(simulatedHostName(1));
    const isCompacted = () => disk.list("/data/keys-0").some((name) => name.endsWith(".log.deleted"));
    await pause(cluster, 16_000);
    assert(!isCompacted());
    disk.capacityBytes *= 2;
    await cluster.until(isCompacted);
  }));
