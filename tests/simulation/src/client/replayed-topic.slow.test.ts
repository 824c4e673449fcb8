/** `ReplayedTopic` in simulated clusters: its replicas, and what follows when its records are lost. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import { createKafkaReplaySource, ReplayedTopic } from "@samsa/client/internals";
import { createSimulation } from "@samsa/env/simulated";
import { OneNode } from "./one-node.ts";

function replayedTopic(kafka: Kafka, name: string, onFailure: "clear" | "stop" = "clear") {
  const values: (string | null)[] = [];
  const topic = new ReplayedTopic({
    source: createKafkaReplaySource(kafka, { name, partitions: 2, configs: {} }),
    clock: kafka.cluster.world.clock,
    logger: silentLogger,
    replay: ({ value }) => values.push(value),
    onFailure: onFailure === "clear" ? { clear: () => values.splice(0) } : { stop: (error) => new Error(`${error}`) },
    errorFor: (reason) => new Error(reason),
  });
  return { topic, values };
}

test("the client creates a topic for replayed state with three replicas, even if the default is 1 and brokers are down", async () => {
  const simulation = createSimulation({ seed: 1 });
  const nodes = { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"], 4: ["broker"] } as const;
  const cluster = new SimulatedCluster(simulation, { nodes, settings: { "default.replication.factor": "1" } });
  const play = async (): Promise<void> => {
    await cluster.start();
    for (const id of [3, 4]) await cluster.stop(id);
    const world = simulation.world("client");
    await using kafka = new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger });
    const { topic } = replayedTopic(kafka, "state");
    await topic.open();
    topic.close();
    const [described] = await kafka.admin().topics.describe(["state"]);
    assert(described !== undefined && described.error === undefined);
    assert.equal(described.partitions[0]?.replicas.length, 3);
  };
  await simulation.settle(play(), { eventsMax: 1_000_000 });
});

test("a ReplayedTopic reader either starts over or stops, as configured, when its topic is recreated", async () => {
  const scene = new OneNode();
  await scene.start();
  await scene.play(async () => {
    const { kafka } = scene;
    const clearing = replayedTopic(kafka, "state");
    await clearing.topic.open();
    await scene.write("state", 0, 3, 2);
    await clearing.topic.caughtUp();
    assert.equal(clearing.values.toSorted().join(""), "001122");
    const stopping = replayedTopic(kafka, "state", "stop");
    await stopping.topic.open();
    assert.equal(stopping.values.length, 6);
    const stopped = assert.rejects(stopping.topic.reached(4), /was deleted/);
    await kafka.admin().topics.delete(["state"]);
    await scene.createTopic("state", 1, { partitions: 2 });
    await stopped;
    await scene.until("the new topic is replayed", () => clearing.values.join("") === "00");
    const closed = assert.rejects(clearing.topic.reached(2), /closed/);
    clearing.topic.close();
    await closed;
  });
  await scene.stop();
});
