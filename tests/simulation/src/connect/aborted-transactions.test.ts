/** Who reads the records of an aborted transaction whose markers go to all three brokers. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, text } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { until } from "../cluster/node-faults.ts";
import { OutsideSystem } from "./outside-system.ts";
import { SimulatedWorker } from "./simulated-worker.ts";

const simulation = createSimulation({ seed: 1 });
const settings = {
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
  "group.initial.rebalance.delay.ms": "0",
};
const cluster = new SimulatedCluster(simulation, { nodes: 3, settings });
const world = simulation.world("client");
const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
const topic = "orders";
const partitions = [0, 1, 2];
const [aborted, committed] = [0, 1];

function play(task: () => Promise<void>): Promise<void> {
  return simulation.settle(task(), { eventsMax: 1_000_000 });
}

before(() =>
  play(async () => {
    await cluster.start();
    await kafka.admin().topics.create([{ name: topic, partitions: partitions.length, replicationFactor: 1 }]);
    const producer = kafka.producer({ transactionalId: "billing" });
    const transact = (outcome: number) =>
      producer.transaction(async (transaction) => {
        await Promise.all(
          partitions.map((partition) => transaction.send(topic, { partition, value: `${partition} ${outcome}` })),
        );
        if (outcome === aborted) throw new Error("aborted");
      });
    await assert.rejects(transact(aborted), /aborted/);
    await transact(committed);
  }),
);

after(() =>
  play(async () => {
    await kafka.close();
    await cluster.stopAll();
  }),
);

test("an abort marker hides the transaction's records on its coordinator and on the other brokers", () =>
  play(async () => {
    const placed = cluster.inspect(1)?.image.topics.topic(topic)?.partitions.values() ?? [];
    assert.equal(new Set([...placed].map(({ leader }) => leader)).size, 3);
    const values: string[] = [];
    const consumer = kafka.consumer({ topics: topic, from: "earliest", isolation: "read_committed", value: text });
    for await (const { value } of consumer) if (values.push(value) === partitions.length) break;
    await consumer.close();
    assert.deepEqual(
      values.sort(),
      partitions.map((partition) => `${partition} ${committed}`),
    );
  }));

/** Runs a sink until it has the committed records. Returns what it has written for each partition. */
async function runSink(name: string, config: Readonly<Record<string, string>>): Promise<number[][]> {
  const system = new OutsideSystem();
  const options = { host: name, brokers: cluster.bootstrapServers, sessionTimeoutMs: 10_000, system };
  const host = new SimulatedWorker(simulation, options);
  const worker = await host.start();
  await until({ world }, () => host.isLeader);
  await worker.configure(name, { "connector.class": "collector", topics: topic, ...config });
  await until({ world }, () =>
    partitions.every((partition) => system.written.get(`${partition}`)?.includes(committed)),
  );
  await worker.delete(name);
  await host.close();
  return [...system.written.values()];
}

test("a sink skips aborted records by default", () =>
  play(async () => {
    assert.deepEqual(
      await runSink("default", {}),
      partitions.map(() => [committed]),
    );
  }));

test("a sink with the isolation level read_uncommitted writes aborted records", () =>
  play(async () => {
    const written = await runSink("uncommitted", { "consumer.override.isolation.level": "read_uncommitted" });
    assert.deepEqual(
      written,
      partitions.map(() => [aborted, committed]),
    );
  }));
