/** A broker whose metadata is outdated changes neither its tiered logs nor their copies. */
import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { type Logger, silentLogger, sleep } from "@samsa/env";
import { createSimulation, SimulatedBucket } from "@samsa/env/simulated";
import { SimulatedCluster, simulatedHostName } from "../simulated/index.ts";
import { remoteLogMetadataTopic } from "./remote-log-records.ts";
import { TieredCluster, tieredConfigs } from "./test-tiered-cluster.ts";

const brokers = { 1: ["broker"], 2: ["broker"], 3: ["broker"] } as const;

/** Moves the topic's first partition to the replicas, of which the first one leads. */
async function move(t: TieredCluster, topic: string, all: readonly number[]): Promise<void> {
  const image = () => t.cluster.inspect(4)?.image.topics.topic(topic)?.partitions.get(0);
  await t.until(() => image() !== undefined);
  for (const replicas of [all.slice(0, 1), [...all]]) {
    await t.kafka.admin().partitions.reassign([{ topic, partition: 0, replicas }]);
    await t.until(() => image()?.replicas.join() === replicas.join() && t.cluster.isWhole);
  }
}

test("a leader that returns with an empty disk before it is fenced gets all records from the next leader", async () => {
  const settings = { "transaction.state.log.num.partitions": "1" };
  const t = new TieredCluster(settings, { ...brokers, 4: ["controller"] }, { partitions: 1 });
  await t.run(async () => {
    await move(t, "orders", [1, 2, 3]);
    await move(t, remoteLogMetadataTopic, [2, 3]);
    // The transaction is open at the end of the only remote segment.
    await t.kafka.producer({ transactionalId: "a" }).transaction(async (transaction) => {
      for (let index = 0; index < 30; index++) t.sent.push(`${index} ${"v".repeat(100)}`);
      for (const value of t.sent) await transaction.send("orders", { value });
      await t.kafka.admin().configs.alter([{ type: "topic", name: "orders", set: { "local.retention.bytes": "-1" } }]);
    });
    await t.until(async () => (await t.offset("latest-tiered")) > 0);
    t.cluster.losePower(1);
    t.cluster.loseDisk(1);
    await t.cluster.start([1]);
    await t.until(() => t.cluster.isWhole);
    await move(t, "orders", [1]);
    const values: (string | null)[] = [];
    for await (const { value } of t.kafka.consumer({ topics: "orders", from: "earliest", value: text })) {
      values.push(value);
      if (value === t.sent.at(-1)) break;
    }
    assert.deepEqual(values, t.sent);
  });
});

test("a broker keeps the remote segments of a topic that it does not know while a new controller has no high watermark", async () => {
  const t = new TieredCluster({}, { ...brokers, 4: ["controller"], 5: ["controller"] }, { partitions: 1 });
  const { network } = t.simulation;
  const cut = (one: number, other: number) => network.partition(simulatedHostName(one), simulatedHostName(other));
  await t.run(async () => {
    await move(t, remoteLogMetadataTopic, [1]);
    for (const id of [4, 5]) cut(1, id);
    const kafka = new Kafka({ brokers: t.cluster.bootstrapServers.slice(1), world: t.simulation.world("client") });
    // Any broker can be named as the controller, and broker 1 would not respond.
    network.partition("client", simulatedHostName(1));
    await kafka.admin().topics.create([{ name: "new", assignments: [[2]], configs: tieredConfigs }]);
    const producer = kafka.producer();
    await producer.send("new", { value: "first" });
    for (const id of [4, 5]) t.cluster.losePower(id);
    for (let index = 0; index < 3; index++) await producer.send("new", { value: "v".repeat(3000) });
    await kafka.close();
    await t.until(() => t.segments.length >= 6);
    const { segments } = t;

    // The next leader cannot commit the first record of its epoch.
    let isElected = false;
    const onTransition = (transition: unknown): void => {
      isElected ||= (transition as { readonly to: string }).to === "leader";
      if (isElected) cut(4, 5);
    };
    subscribe("samsa:raft:transition", onTransition);
    const started = t.cluster.start([4, 5]);
    network.healAll();
    await t.until(() => isElected);
    unsubscribe("samsa:raft:transition", onTransition);
    await sleep(t.simulation.world("client").clock, 3000);
    network.healAll();
    await started;
    assert.deepEqual(
      segments.filter((key) => !t.bucket.objects.has(key)),
      [],
    );
  });
});

test("a broker with remote storage warns while it has no controller, and starts when one is running", async () => {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (message) => void warnings.push(message), child: () => logger };
  const simulation = createSimulation({ seed: 1, logger: () => logger });
  const cluster = new SimulatedCluster(simulation, {
    nodes: { 1: ["broker"], 2: ["controller"] },
    remoteStorage: { open: ({ clock }) => new SimulatedBucket().from(clock), prefix: "", topic: { partitions: 1 } },
  });
  const limits = { eventsMax: 100_000 };
  const started = cluster.start([1]);
  await simulation.run({ ...limits, until: () => warnings.length > 0, forMs: 60_000 });
  assert.match(warnings.join(), /^Waiting for an active controller .* node-2:/);
  await simulation.settle(Promise.all([started, cluster.start([2])]), limits);
  await simulation.settle(cluster.stopAll(), limits);
});
