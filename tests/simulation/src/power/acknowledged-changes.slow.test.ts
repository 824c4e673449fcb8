/** All nodes are killed, or lose all that they have not synced, in the moment when a change is acknowledged. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { NodeConfig } from "@samsa/broker";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import { sleep } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { acknowledgedChanges, type ChangeContext, directories, only } from "./acknowledged-changes.ts";

const secondCore = 9_000_102;
const layouts = {
  "a single node": { nodes: 1, replicas: [1] },
  "a node with two cores": { nodes: { 1: ["broker", "controller"], [secondCore]: ["broker"] }, replicas: [secondCore] },
  "three nodes": { nodes: 3, replicas: [1, 2, 3] },
} as const;

class Cluster extends SimulatedCluster {
  readonly #replicas: readonly number[];

  constructor({ nodes, replicas }: (typeof layouts)[keyof typeof layouts], seed = 1) {
    const settings = {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
      "offsets.topic.num.partitions": "1",
      "offsets.topic.replication.factor": `${replicas.length}`,
      "transaction.state.log.num.partitions": "1",
      "transaction.state.log.replication.factor": `${replicas.length}`,
      "transaction.state.log.min.isr": "1",
      "share.coordinator.state.topic.num.partitions": "1",
      "share.coordinator.state.topic.replication.factor": `${replicas.length}`,
      "share.coordinator.state.topic.min.isr": "1",
    };
    super(createSimulation({ seed }), { nodes, settings });
    this.#replicas = replicas;
  }

  /** No periodic checkpoint may hide a missing one. */
  protected override configOf(id: number): NodeConfig {
    const config = super.configOf(id);
    const logs = { ...config.logs, logStartOffsetCheckpointIntervalMs: Number.POSITIVE_INFINITY };
    return { ...config, logDirectories: directories, logs };
  }

  play(work: () => Promise<void>): Promise<void> {
    return this.simulation.settle(work(), { eventsMax: 300_000 });
  }

  /** Starts the nodes that are down. */
  async connect(name: string): Promise<ChangeContext> {
    const world = this.simulation.world("client");
    await this.start();
    while (!this.isWhole) await sleep(world.clock, 100);
    const kafka = new Kafka({ brokers: this.bootstrapServers, world, logger: silentLogger });
    return { kafka, admin: kafka.admin(), name, replicas: this.#replicas, sleep: (ms) => sleep(world.clock, ms) };
  }

  async createTopic(name: string): Promise<ChangeContext> {
    const context = await this.connect(name);
    await only(context.admin.topics.create([{ name, assignments: [this.#replicas] }]));
    await using producer = context.kafka.producer();
    for (const value of "01234") await producer.send(name, { value });
    return context;
  }

  delayStartOffsets(id: number): void {
    const files = this.simulation.files(simulatedHostName(id));
    for (const path of directories) files.delay({ under: `${path}/log-start`, operations: ["sync"], latencyMs: 2000 });
  }

  end(stop: "kill" | "power failure"): void {
    for (const id of this.ids) {
      if (stop === "kill") this.kill(id);
      else this.losePower(id, { unsynced: "lost" });
    }
    this.simulation.kill("client");
    this.simulation.restart("client");
  }
}

const cases = [
  ["kill", "a single node"],
  ["power failure", "a single node"],
  ["power failure", "a node with two cores"],
  ["power failure", "three nodes"],
] as const;

for (const [stop, where] of cases)
  test(`each acknowledged change survives a ${stop} of ${where}`, async (t) => {
    const layout = layouts[where];
    const cluster = new Cluster(layout);
    for (const [what, { steps, read, expected, reliesOnReplicas }] of Object.entries(acknowledgedChanges)) {
      // Such a change needs one of its replicas to keep its power.
      const end = reliesOnReplicas && layout.replicas.length > 1 ? "kill" : stop;
      const name = what.replaceAll(/\W+/g, "-");
      await t.test(what, () =>
        cluster.play(async () => {
          const context = await cluster.createTopic(name);
          for (const step of steps) await step(context);
          cluster.end(end);
          assert.deepEqual(await read(await cluster.connect(name)), expected);
        }),
      );
    }
  });

test("followers keep a deletion of records after a kill, also without their leader", () => {
  const cluster = new Cluster(layouts["three nodes"]);
  return cluster.play(async () => {
    const { admin, name } = await cluster.createTopic("jobs");
    cluster.delayStartOffsets(3);
    await only(admin.records.delete([{ topic: name, partition: 0, offset: 3 }]));
    cluster.end("kill");
    await cluster.start([2, 3]);
    for (const id of [2, 3])
      assert.equal(cluster.inspect(id)?.partitions.find(({ topic }) => topic === name)?.logStartOffset, 3);
  });
});

test("producers do not wait for a follower that stores a deletion of records", () => {
  const cluster = new Cluster(layouts["three nodes"]);
  return cluster.play(async () => {
    const { kafka, admin, name, sleep: pause } = await cluster.createTopic("jobs");
    const { simulation } = cluster;
    cluster.delayStartOffsets(3);
    const deletion = only(admin.records.delete([{ topic: name, partition: 0, offset: 3 }]));
    await pause(600);
    const startMs = simulation.nowMs;
    await kafka.producer().send(name, { value: "5" });
    assert(simulation.nowMs - startMs < 100);
    assert.equal((await deletion).lowWatermark, 3);
  });
});

test("a change that follows a failed sync of the metadata log and a restart survives a power failure", async () => {
  for (const seed of seedsOf(4)) {
    const cluster = new Cluster(layouts["a single node"], seed);
    await cluster.play(async () => {
      const { sleep: pause } = await cluster.createTopic("before");
      const files = cluster.simulation.files(simulatedHostName(1));
      const fault = files.fail({ operations: ["sync"], under: `${directories[0]}/__cluster_metadata-0/0`, times: 1 });
      while (fault.hits === 0) await pause(100);
      // The node stops by itself.
      await pause(5000);
      cluster.end("kill");
      await cluster.createTopic("after");
      cluster.end("power failure");
      const { admin } = await cluster.connect("after");
      await only(admin.topics.describe(["after"]));
    });
  }
});
