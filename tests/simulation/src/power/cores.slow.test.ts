/** A single node with two cores loses power. The coordinators are on one core, and the topic is on the other. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger, text } from "@samsa/client";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";

const [topic, group] = ["orders", "shipping"];
const secondBroker = 9_000_102;
const settings = {
  "group.initial.rebalance.delay.ms": "0",
  "offsets.topic.replication.factor": "1",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
};

/** Each reads one record, and stores its position. */
const readers: Record<string, (kafka: Kafka) => Promise<void>> = {
  async "a consumer group"(kafka) {
    await using consumer = kafka.consumer({ group, topics: topic, from: "earliest", value: text });
    for await (const _ of consumer) break;
  },
  async "a share group"(kafka) {
    await kafka.admin().configs.alter([{ type: "group", name: group, set: { "share.auto.offset.reset": "earliest" } }]);
    await using consumer = kafka.shareConsumer({ group, topics: topic, value: text });
    for await (const _ of consumer) break;
  },
};

for (const [name, read] of Object.entries(readers))
  test(`a record with acks=1 that ${name} on another core has read survives a power failure`, () => {
    const simulation = createSimulation({ seed: 1 });
    const world = simulation.world("client");
    const node = new SimulatedCluster(simulation, {
      nodes: { 1: ["broker", "controller"], [secondBroker]: ["broker"] },
      settings,
    });
    const play = async (): Promise<void> => {
      await node.start();
      await using kafka = new Kafka({ brokers: node.bootstrapServers, world, logger: silentLogger });
      const internal = ["__consumer_offsets", "__share_group_state"].map((each) => ({
        name: each,
        assignments: [[1]],
      }));
      await kafka.admin().topics.create([...internal, { name: topic, assignments: [[secondBroker]] }]);
      await kafka.producer({ acks: 1 }).send(topic, { value: "read" });
      await read(kafka);
      for (const id of node.ids) node.losePower(id, { unsynced: "lost" });
      await node.start();
      const logOf = () => node.inspect(secondBroker)?.partitions.find((each) => each.topic === topic);
      while (logOf() === undefined) await sleep(world.clock, 100);
      assert.equal(logOf()?.logEndOffset, 1);
    };
    return simulation.settle(play(), { eventsMax: 2_000_000 });
  });
