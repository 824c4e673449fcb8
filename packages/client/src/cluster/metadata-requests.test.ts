/**
 * How often the client requests metadata, about which topics, and which brokers. This runs in the simulated world, with
 * brokers that respond as the test specifies.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { type MetadataRequest, metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { Kafka } from "../kafka.ts";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import { Deadline } from "./deadline.ts";

const eventsMax = 100_000;
const { NONE, UNKNOWN_TOPIC_OR_PARTITION } = errorCode;

/** `topics` has the leader of each topic's only partition. */
async function startBroker(simulation: Simulation, topics: Map<string, number>, host = "one"): Promise<ScriptedBroker> {
  const broker = new ScriptedBroker(simulation.world(host)).on(metadataRequest, metadataResponse, (request) => {
    const names = request.topics?.map(({ name }) => name ?? "") ?? [...topics.keys()];
    if (request.allowAutoTopicCreation) for (const name of names) if (!topics.has(name)) topics.set(name, 1);
    return {
      brokers: [{ nodeId: 1, host: "one", port: 9092 }],
      topics: names.map((name) => ({
        name,
        errorCode: topics.has(name) ? NONE : UNKNOWN_TOPIC_OR_PARTITION,
        partitions: topics.has(name) ? [{ partitionIndex: 0, leaderId: topics.get(name) ?? -1 }] : [],
      })),
    };
  });
  await simulation.settle(broker.listen(), { eventsMax });
  return broker;
}

const requests = (broker: ScriptedBroker) => broker.received.filter(({ api }) => api === "Metadata");

/** The largest number of questions within any second. */
function perSecond(broker: ScriptedBroker): number {
  const times = requests(broker).map(({ atMs }) => atMs);
  return Math.max(...times.map((from) => times.filter((atMs) => atMs >= from && atMs < from + 1000).length));
}

test("repeated Metadata requests for a leaderless partition back off from 100 ms to one second", async () => {
  const simulation = createSimulation({ seed: 1 });
  const broker = await startBroker(simulation, new Map([["orders", -1]]));
  const world = simulation.world("client");
  const { cluster } = new Kafka({ brokers: "one", world });
  const deadline = new Deadline(world.clock, 60_000);
  const insist = async () => {
    await cluster.topic("orders", deadline);
    while (simulation.nowMs < 10_000) await cluster.refresh(deadline);
  };
  await simulation.settle(Promise.all([insist(), insist()]), { eventsMax });
  const times = requests(broker).map(({ atMs }) => atMs);
  const gaps = times.slice(2).map((atMs, index) => atMs - (times[index + 1] ?? 0));
  assert(gaps.length >= 10 && gaps.every((gap) => gap >= 100 && gap <= 1000), gaps.join());
});

test("the client sends fewer than ten Metadata requests per second, even when hundreds of topics are requested in turn", async () => {
  const simulation = createSimulation({ seed: 1 });
  const names = Array.from({ length: 300 }, (_, index) => `topic-${index}`);
  const broker = await startBroker(simulation, new Map(names.map((name) => [name, 1])));
  const world = simulation.world("client");
  const { cluster } = new Kafka({ brokers: "one", world });
  const deadline = new Deadline(world.clock, 60_000);
  const requestAll = async () => {
    for (const name of names) await cluster.topic(name, deadline);
    for (let index = 0; index < 20; index++) await cluster.allTopics(deadline);
    for (const name of names) await cluster.topic(`missing-${name}`, new Deadline(world.clock, 5)).catch(() => {});
  };
  const startedMs = simulation.nowMs;
  await simulation.settle(cluster.topic("topic-299", deadline), { eventsMax });
  assert(simulation.nowMs - startedMs < 100, "the first is known at once");
  await simulation.settle(requestAll(), { eventsMax });
  assert(perSecond(broker) < 10, `${perSecond(broker)} in a second`);
  assert(simulation.nowMs < 10_000, `took ${simulation.nowMs} ms`);
});

test("producing to one new topic after another is not delayed by the metadata backoff", async () => {
  const simulation = createSimulation({ seed: 1 });
  const topics = new Map<string, number>();
  const broker = await startBroker(simulation, topics);
  const world = simulation.world("client");
  const { cluster } = new Kafka({ brokers: "one", world });
  const writeToAll = async () => {
    for (let index = 0; index < 100; index++)
      await cluster.topic(`topic-${index}`, new Deadline(world.clock, 5000), "write");
  };
  await simulation.settle(writeToAll(), { eventsMax });
  assert.equal(topics.size, 100);
  assert(simulation.nowMs < 1000, `took ${simulation.nowMs} ms`);
  assert(requests(broker).length < 120, "no topic is asked about twice");
});

test("the producer requests a topic's auto-creation only while a record waits for that topic", async () => {
  const simulation = createSimulation({ seed: 1 });
  const topics = new Map([["orders", 1]]);
  const broker = await startBroker(simulation, topics);
  const world = simulation.world("client");
  const { cluster } = new Kafka({ brokers: "one", world });
  const send = async (name: string, how: "read" | "write") => {
    await cluster.topic(name, new Deadline(world.clock, 2000), how);
  };
  await simulation.settle(send("orders", "write"), { eventsMax });
  await simulation.settle(send("new", "write"), { eventsMax });
  assert(topics.has("new"), "somebody writes to it");
  topics.delete("orders");
  await assert.rejects(simulation.settle(send("read", "read"), { eventsMax }), { code: "TIMED_OUT" });
  for (let index = 0; index < 3; index++)
    await simulation.settle(cluster.refresh(new Deadline(world.clock, 2000)), { eventsMax });
  assert.deepEqual([...topics.keys()], ["new"]);
  const { request } = requests(broker).at(-1) ?? {};
  const names = (request as MetadataRequest).topics?.map(({ name }) => name);
  assert.deepEqual(names, ["new"], "the deleted one is forgotten, and the one that nobody waits for any more");
  topics.delete("new");
  await simulation.settle(cluster.allTopics(new Deadline(world.clock, 2000)), { eventsMax });
  for (let index = 0; index < 3; index++)
    await simulation.settle(cluster.refresh(new Deadline(world.clock, 2000)), { eventsMax });
  assert.deepEqual([...topics.keys()], [], "nor does one come back that was missing among all topics");
  await simulation.settle(send("orders", "write"), { eventsMax });
  assert(topics.has("orders"), "a new record brings it back");
});
