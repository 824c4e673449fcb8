/** A consumer and the broker that it fetches from know different leader epochs. All elections are clean. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger, text } from "@samsa/client";
import { sleep } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { follow, type TextConsumer } from "./one-node.ts";

const topic = "orders";

/** Node 2 leads the partition, which has one record. */
async function openCluster(simulation: Simulation) {
  const { clock } = simulation.world("director");
  const nodes = { 1: ["controller"], 2: ["broker"], 3: ["broker"], 4: ["broker"] } as const;
  const settings = { "offsets.topic.num.partitions": "1" };
  const cluster = new SimulatedCluster(simulation, { nodes, settings });
  await cluster.start();
  const connect = (host: string, brokers = cluster.bootstrapServers.slice(2)) =>
    new Kafka({ brokers, world: simulation.world(host), logger: silentLogger });
  const reader = connect("reader");
  await reader.admin().topics.create([{ name: topic, assignments: [[2, 3, 4]] }]);
  const write = (value: string) => connect("writer").producer().send(topic, { value });
  await write("old");
  const until = async (what: string, holds: () => boolean): Promise<void> => {
    for (const endMs = clock.monotonicMs() + 60_000; !holds(); await sleep(clock, 20))
      assert(clock.monotonicMs() < endMs, what);
  };
  const consume = (from: "earliest" | "latest", options: { group?: string } = {}) =>
    follow(reader.consumer({ topics: topic, from, value: text, ...options }) as unknown as TextConsumer).read;
  return { cluster, network: simulation.network, clock, connect, reader, write, until, consume };
}

function onCluster(work: (opened: Awaited<ReturnType<typeof openCluster>>) => Promise<void>): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  return simulation.settle(openCluster(simulation).then(work), { eventsMax: 2_000_000 });
}

test("a consumer keeps its position if the new leader learns late of its election", () =>
  onCluster(async ({ cluster, network, clock, write, until, consume }) => {
    // The position gets an epoch without records, which only node 3 has in its log.
    await cluster.stop(2);
    await cluster.start();
    await until("all replicas are in sync", () => cluster.isWhole);
    const read = consume("latest");
    await sleep(clock, 3000);
    network.partition("node-2", "node-1");
    await cluster.stop(3);
    await sleep(clock, 3000);
    network.partition("reader", "node-2");
    network.heal("node-2", "node-1");
    await write("new");
    network.healAll();
    await write("last");
    await until("the last record is read", () => read.includes("last"));
    assert.deepEqual(read, ["new", "last"]);
  }));

test("a consumer leaves a former leader that cannot replicate from the new one", () =>
  onCluster(async ({ cluster, network, write, until, consume }) => {
    const read = consume("earliest");
    await until("the first record is read", () => read.length > 0);
    for (const host of ["node-1", "node-3", "node-4"]) network.partition("node-2", host);
    await until("node 3 leads", () => cluster.inspect(4)?.image.topics.topic(topic)?.partitions.get(0)?.leader === 3);
    network.heal("node-2", "node-1");
    await write("new");
    await until("the new record is read", () => read.includes("new"));
  }));

test("a consumer continues if the cluster never reaches the leader epoch that it knows, as after a restore", () =>
  onCluster(async ({ reader, write, until, consume }) => {
    const read = consume("earliest");
    await until("the first record is read", () => read.length > 0);
    const known = reader.cluster.metadata.topics.get(topic)?.partitions[0];
    assert(known !== undefined, "the partition is known");
    Object.assign(known, { leaderEpoch: 9 });
    for (const value of ["new", "last"]) {
      await write(value);
      await until(`${value} is read`, () => read.includes(value));
    }
    assert.deepEqual(read, ["old", "new", "last"]);
  }));

test("a consumer resets a committed offset within seconds if no replica knows its leader epoch", () =>
  onCluster(async ({ reader, clock, write, until, consume }) => {
    await reader.admin().groups.alterOffsets("copied", [{ topic, partition: 0, offset: 1, leaderEpoch: 9 }]);
    const read = consume("latest", { group: "copied" });
    await sleep(clock, 8000);
    await write("new");
    await until("the new record is read", () => read.includes("new"));
  }));

test('a consumer with `until: "end"` reads to the end if a former leader has reported an earlier one', () =>
  onCluster(async ({ cluster, network, clock, connect, reader, write, until }) => {
    const { topics, groups } = reader.admin();
    await topics.create([{ name: "__consumer_offsets", assignments: [[4]] }]);
    await groups.alterOffsets("g", [{ topic, partition: 0, offset: 2, leaderEpoch: 1 }]);
    for (const host of ["node-1", "node-3", "node-4", "writer"]) network.partition("node-2", host);
    await until("node 3 leads", () => cluster.inspect(4)?.image.topics.topic(topic)?.partitions.get(0)?.leader === 3);
    for (const value of ["committed", "a", "b", "c"]) await write(value);
    const read: unknown[] = [];
    const options = { topics: topic, group: "g", from: "earliest", until: "end", value: text } as const;
    for await (const { value } of connect("late", cluster.bootstrapServers.slice(0, 1)).consumer(options)) {
      read.push(value);
      await sleep(clock, 100);
    }
    assert.deepEqual(read, ["a", "b", "c"]);
  }));
