/**
 * A broker with a full disk: other replicas take over where there are any, the remaining partitions can be read here,
 * and when there is room everything is as before.
 */
import assert from "node:assert";
import { mock, test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { sleep, type World } from "@samsa/env";
import { directoryIdOfReplica, lostDirectoryId } from "@samsa/metadata/image";
import { TestCluster } from "../../node/test-cluster.ts";
import { simulatedHostName } from "../../simulated/index.ts";

/** Node 1 has room for its metadata, but for no record of a topic. */
async function withFullDisk(work: (cluster: TestCluster, kafka: Kafka, makeRoom: () => void) => Promise<void>) {
  const cluster = new TestCluster({ 1: ["broker"], 2: ["broker"], 3: ["controller"] });
  await cluster.settle(async () => {
    let isFull = false;
    const around = (world: World): World => {
      mock.method(world.files, "space", async () => ({ totalBytes: 1 << 30, usableBytes: isFull ? 0 : 1 << 30 }));
      return world;
    };
    await Promise.all([cluster.start([2, 3]), cluster.startIn(around, 1)]);
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
    await kafka.admin().topics.create([
      { name: "t", assignments: [[1, 2]] },
      { name: "alone", assignments: [[1]] },
    ]);
    await kafka.producer().send("alone", { value: "before" });
    isFull = true;
    const faults = ["t-0", "alone-0"].map((name) =>
      cluster.simulation
        .files(simulatedHostName(1))
        .fail({ operations: ["write"], code: "ENOSPC", under: `/data/${name}` }),
    );
    await work(cluster, kafka, () => {
      isFull = false;
      for (const fault of faults) fault.remove();
    });
    await kafka.close();
    await cluster.stopAll();
  });
}

function partitionOf(cluster: TestCluster, topic = "t") {
  return cluster.imageOf(2).topics.topic(topic)?.partitions.get(0) ?? assert.fail(`${topic} is there`);
}

test("a leader with a full disk gives up its leadership within a second, and can lead again when there is space", () =>
  withFullDisk(async (cluster, kafka, makeRoom) => {
    const { clock } = cluster.simulation.world("client");
    const beganMs = clock.monotonicMs();
    const producer = kafka.producer();
    await producer.send("t", { value: "a" });
    assert(clock.monotonicMs() - beganMs < 1000, `it took ${clock.monotonicMs() - beganMs} ms`);
    await producer.send("t", { value: "b" });
    assert.deepStrictEqual([partitionOf(cluster).leader, partitionOf(cluster).isr], [2, [2]]);
    await sleep(clock, 5000);
    assert.deepStrictEqual([partitionOf(cluster).leader, partitionOf(cluster).isr], [2, [2]]);
    makeRoom();
    await cluster.until(() => partitionOf(cluster).isr.length === 2);
    await cluster.until(() => directoryIdOfReplica(partitionOf(cluster), 1) !== lostDirectoryId);
    cluster.kill(2);
    await producer.send("t", { value: "c" });
    assert.strictEqual(cluster.imageOf(1).topics.topic("t")?.partitions.get(0)?.leader, 1);
  }));

test("producers do not wait for a follower whose disk is full", () =>
  withFullDisk(async (cluster, kafka) => {
    const { clock } = cluster.simulation.world("client");
    await kafka.admin().topics.create([{ name: "led-elsewhere", assignments: [[2, 1]] }]);
    cluster.simulation
      .files(simulatedHostName(1))
      .fail({ operations: ["write"], code: "ENOSPC", under: "/data/led-elsewhere-0" });
    const beganMs = clock.monotonicMs();
    await kafka.producer().send("led-elsewhere", { value: "a" });
    assert(clock.monotonicMs() - beganMs < 1000, `it took ${clock.monotonicMs() - beganMs} ms`);
  }));

test("a partition with one replica is readable while its disk is full, and writable when there is space again", () =>
  withFullDisk(async (cluster, kafka, makeRoom) => {
    const producer = kafka.producer({ deliveryTimeoutMs: 2000 });
    await assert.rejects(producer.send("alone", { value: "refused" }));
    assert.strictEqual(partitionOf(cluster, "alone").leader, 1);
    const reader = kafka.consumer({ topics: "alone", from: "earliest", value: text });
    for await (const { value } of reader) {
      if (value === "after") break;
      assert.strictEqual(value, "before");
      makeRoom();
      await producer.send("alone", { value: "after" });
    }
  }));
