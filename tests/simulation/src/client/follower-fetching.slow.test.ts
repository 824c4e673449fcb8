/** A consumer that reads from the follower in its rack, while the partition's leader changes. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger, text } from "@samsa/client";
import { sleep } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { follow, type TextConsumer } from "./one-node.ts";

const topic = "orders";
const seeds = seedsOf(1);
const settings = {
  "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
  "offsets.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "3",
  "group.initial.rebalance.delay.ms": "0",
};

async function play(simulation: Simulation, state: "running" | "paused" | "closed"): Promise<void> {
  const { clock } = simulation.world("director");
  const until = async (what: string, holds: () => boolean): Promise<void> => {
    for (const endMs = clock.monotonicMs() + 20_000; !holds(); await sleep(clock, 20))
      assert(clock.monotonicMs() < endMs, what);
  };
  const nodes = { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"], 4: ["broker"] } as const;
  const cluster = new SimulatedCluster(simulation, { nodes, rackOf: (id) => `rack-${id}`, settings });
  await cluster.start();
  const connect = (host: string) =>
    new Kafka({ brokers: cluster.bootstrapServers, world: simulation.world(host), logger: silentLogger });
  const [writer, reader] = [connect("writer"), connect("reader")];
  const configs = { "unclean.leader.election.enable": "true", "min.insync.replicas": "1" };
  await writer.admin().topics.create([{ name: topic, assignments: [[2, 3, 4]], configs }]);
  const producer = writer.producer();
  const written: string[] = [];
  const write = async (...values: string[]): Promise<void> => {
    for (const value of values) await producer.send(topic, { value });
    written.push(...values);
  };
  const read: string[] = [];
  const open = (): TextConsumer => {
    const options = { topics: topic, group: "g", from: "earliest", value: text, rack: "rack-3" } as const;
    const opened = reader.consumer(options) as unknown as TextConsumer;
    follow(opened, read);
    return opened;
  };
  const caughtUp = () => until(`${written.at(-1)} is read`, () => read.at(-1) === written.at(-1));
  let consumer = open();
  await write("kept");
  await caughtUp();
  await cluster.stop(4);
  await write("lost 1", "lost 2");
  await caughtUp();
  if (state === "paused") consumer.pause();
  if (state === "closed") await consumer.close();
  await sleep(clock, 6000);
  await cluster.stop(3);
  await cluster.stop(2);
  await cluster.start([4]);
  await write("new 1", "new 2", "new 3");
  await cluster.start();
  await until("all replicas are in sync", () => cluster.isWhole);
  if (state === "paused") consumer.resume();
  if (state === "closed") consumer = open();
  await caughtUp();
  assert.deepEqual(read, written);
  // The consumer returns to the follower, and no longer needs the leader.
  await sleep(clock, 12_000);
  simulation.network.partition("reader", "node-4");
  await write("last");
  await caughtUp();
}

for (const seed of seeds) {
  for (const state of ["running", "paused", "closed"] as const) {
    test(`a consumer of a follower that is ${state} during an unclean election skips no record (seed ${seed})`, () => {
      const simulation = createSimulation({ seed });
      return simulation.settle(play(simulation, state), { eventsMax: 2_000_000 });
    });
  }
}
