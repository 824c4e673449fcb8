/** The replicas and the minimum of in-sync replicas that topics get without any setting, also when a cluster grows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Admin, Kafka } from "@samsa/client";
import { createTopic } from "@samsa/client/internals";
import { minInSyncAutoKey } from "@samsa/metadata/configuration";
import type { PartitionImage } from "@samsa/metadata/image";
import type { NodeConfig, NodeRole } from "../configuration/node-config.ts";
import { brokerAndControllerRoles, TestCluster } from "../node/test-cluster.ts";

/** Starts as one node with the defaults of `samsa start`. */
class GrowingCluster extends TestCluster {
  readonly kafka = new Kafka({ brokers: this.bootstrapServers, world: this.simulation.world("client") });
  readonly admin: Admin = this.kafka.admin();

  constructor() {
    const settings = { "offsets.topic.num.partitions": "2", "transaction.state.log.num.partitions": "2" };
    super({ 1: brokerAndControllerRoles, 2: ["broker"], 3: ["broker"] }, 1, settings);
  }

  protected override configOf(id: number, roles?: readonly NodeRole[], host?: string): NodeConfig {
    const config = super.configOf(id, roles, host);
    return { ...config, topics: { ...config.topics, defaultReplicationFactorMax: 3 } };
  }

  run(work: () => Promise<void>): Promise<void> {
    return this.settle(async () => {
      await this.start([1]);
      await this.setDefaults({ "samsa.balancer.enable": "true", [minInSyncAutoKey]: "true" });
      await work();
      await this.kafka.close();
      assert.deepEqual(this.errors, []);
      await this.stopAll();
    });
  }

  async setDefaults(set: Record<string, string>): Promise<void> {
    const [outcome] = await this.admin.configs.alter([{ type: "broker", name: "", set }]);
    assert.ifError(outcome?.error);
  }

  partitionsOf(topic: string): PartitionImage[] {
    return [...(this.imageOf(1).topics.topic(topic)?.partitions.values() ?? assert.fail(`${topic} is missing`))];
  }

  untilInSync(count: number, ...topics: string[]): Promise<void> {
    return this.until(() => topics.flatMap((name) => this.partitionsOf(name)).every(({ isr }) => isr.length === count));
  }

  async minimumOf(name: string): Promise<string | null | undefined> {
    const [described] = await this.admin.configs.describe([{ type: "topic", name }], { keys: ["min.insync.replicas"] });
    return described?.configs?.[0]?.value;
  }

  async send(topic: string): Promise<void> {
    await this.kafka.producer({ deliveryTimeoutMs: 3000, idempotent: false }).send(topic, { value: "a" });
  }
}

test("three replicas need two in sync, two replicas need one, and a topic's own minimum counts", () => {
  const cluster = new GrowingCluster();
  return cluster.run(async () => {
    await cluster.start([2, 3]);
    await cluster.admin.topics.create([
      { name: "three", assignments: [[1, 2, 3]] },
      { name: "two", assignments: [[1, 2]] },
      { name: "own", assignments: [[1, 2, 3]], configs: { "min.insync.replicas": "1" } },
    ]);
    await cluster.stop(3);
    await cluster.send("three");
    await cluster.stop(2);
    await cluster.untilInSync(1, "three", "two", "own");
    await assert.rejects(cluster.send("three"), /replicas/i);
    await cluster.send("two");
    await cluster.send("own");
    const minimums = await Promise.all(["three", "two", "own"].map((name) => cluster.minimumOf(name)));
    assert.deepEqual(minimums, ["2", "1", "1"]);
    assert.deepEqual([cluster.partitionsOf("three")[0]?.elr, cluster.partitionsOf("two")[0]?.elr], [[2], []]);

    await cluster.setDefaults({ "min.insync.replicas": "1" });
    await cluster.send("three");
    assert.deepEqual([await cluster.minimumOf("three"), cluster.partitionsOf("three")[0]?.elr], ["1", []]);
  });
});

test("internal topics and those with the default number get three replicas when two brokers join", () => {
  const cluster = new GrowingCluster();
  const { admin, kafka } = cluster;
  return cluster.run(async () => {
    await cluster.setDefaults({ "samsa.balancer.placed.topics": "placed" });
    await admin.topics.create([{ name: "orders" }, { name: "placed" }, { name: "chosen", replicationFactor: 1 }]);
    await kafka.producer({ transactionalId: "t" }).transaction((each) => each.send("orders", { value: "a" }));
    for await (const { value } of kafka.consumer({ topics: "orders", group: "g", from: "earliest", until: "end" }))
      assert.equal(`${value}`, "a");
    await createTopic(kafka, { name: "_schemas", partitions: 1, configs: {} });
    // The mark of the default number is read from the disk.
    await cluster.stop(1);
    await cluster.start([1]);
    await cluster.start([2, 3]);
    const grown = ["orders", "_schemas", "__consumer_offsets", "__transaction_state"];
    await cluster.untilInSync(3, ...grown);
    for (const name of grown) assert.equal(await cluster.minimumOf(name), "2", name);
    for (const name of ["placed", "chosen"]) assert.equal(cluster.partitionsOf(name)[0]?.replicas.length, 1, name);
  });
});

for (const [minimum, replicas] of [
  ["automatic", [1, 2, 3]],
  ["2", [1, 2]],
] as const)
  test(`a partition with the minimum ${minimum} accepts records while it grows to ${replicas}`, () => {
    const cluster = new GrowingCluster();
    return cluster.run(async () => {
      if (minimum !== "automatic") await cluster.setDefaults({ "min.insync.replicas": minimum });
      await cluster.admin.topics.create([{ name: "t", replicationFactor: 1 }]);
      await cluster.start([2, 3]);
      await Promise.all([cluster.stop(2), cluster.stop(3)]);
      await cluster.admin.partitions.reassign([{ topic: "t", partition: 0, replicas }]);
      await cluster.until(() => cluster.partitionsOf("t")[0]?.replicas.length === replicas.length);
      await cluster.send("t");
    });
  });
