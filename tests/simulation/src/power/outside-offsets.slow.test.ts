/**
 * Readers that keep offsets outside the node, where no start can correct them. The node loses all that is not synced
 * just after they have read it, and gives those offsets to new records.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger, text } from "@samsa/client";
import { builtInConnectors, type ConnectorPlugin } from "@samsa/connect";
import { sink } from "@samsa/connect/connector";
import { sleep } from "@samsa/env";
import { createSimulation, SimulatedBucket } from "@samsa/env/simulated";
import { readTableRows } from "@samsa/lake/testing";
import { OutsideSystem } from "../connect/outside-system.ts";
import { SimulatedWorker } from "../connect/simulated-worker.ts";
import { SimulatedWriter, warehouseIn } from "../tables/simulated-writer.ts";

const topic = "orders";
const settings = {
  "group.initial.rebalance.delay.ms": "0",
  "offsets.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.num.partitions": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
};

/** Starts a reader of the topic, and resolves with the function that returns the ids in its copy. */
type StartReader = (node: SimulatedCluster) => Promise<() => Promise<unknown[]>>;

function clientOf(cluster: SimulatedCluster): Kafka {
  const world = cluster.simulation.world("client");
  return new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger });
}

async function idsIn(kafka: Kafka): Promise<unknown[]> {
  const ids: unknown[] = [];
  for await (const { value } of kafka.consumer({ topics: topic, from: "earliest", until: "end", value: text }))
    ids.push(JSON.parse(value).id);
  return ids;
}

async function runConnector(cluster: SimulatedCluster, plugin: ConnectorPlugin, config: Record<string, string>) {
  const { simulation, bootstrapServers: brokers } = cluster;
  const options = { host: "worker", brokers, sessionTimeoutMs: 10_000, replicationFactor: 1 };
  const host = new SimulatedWorker(simulation, { ...options, system: new OutsideSystem(), plugins: [plugin] });
  const worker = await host.start();
  while (!host.isLeader) await sleep(simulation.world("client").clock, 100);
  await worker.configure("copy", { "connector.class": plugin.name, topics: topic, ...config });
}

function assertCopyEqualsTopic(start: StartReader, configs: Record<string, string> = {}): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("client");
  const play = async (): Promise<void> => {
    const node = new SimulatedCluster(simulation, { nodes: 1, settings });
    await node.start();
    const kafka = clientOf(node);
    await kafka.admin().topics.create([{ name: topic, partitions: 1, configs }]);
    const copied = await start(node);
    const sendAndWait = async (ids: readonly string[]): Promise<void> => {
      await using producer = kafka.producer({ acks: 1 });
      for (const id of ids) await producer.send(topic, { value: JSON.stringify({ id }) });
      for (let tries = 0; tries < 60 && !(await copied()).includes(ids.at(-1)); tries++) await sleep(clock, 1000);
    };
    await sendAndWait(["old"]);
    node.losePower(1, { unsynced: "lost" });
    await node.start();
    await sendAndWait(["new", "newer"]);
    assert.deepEqual((await copied()).sort(), (await idsIn(kafka)).sort());
  };
  return simulation.settle(play(), { eventsMax: 2_000_000 });
}

test("a table equals its topic after a power failure of a single node", () =>
  assertCopyEqualsTopic(
    async (node) => {
      const bucket = new SimulatedBucket();
      const writer = new SimulatedWriter(node, 1, (clock) => bucket.from(clock));
      writer.followNode();
      writer.start();
      const warehouse = warehouseIn(bucket.from(node.simulation.world("client").clock));
      return async () => (await readTableRows(warehouse, topic)).map(({ id }) => id);
    },
    { "samsa.table.name": topic },
  ));

test("a sink that identifies records by their offsets skips none after a power failure of a single node", () =>
  assertCopyEqualsTopic(async (node) => {
    const ids = new Map<number, unknown>();
    const connector = sink({
      config: {},
      open: () => ({
        write(records) {
          for (const { offset, value } of records)
            if (!ids.has(offset)) ids.set(offset, JSON.parse(String(value.value)).id);
        },
      }),
    });
    const plugin = { name: "keyed", type: "sink", version: "1", replaces: [], load: async () => connector } as const;
    await runConnector(node, plugin, { "value.converter": "org.apache.kafka.connect.storage.StringConverter" });
    return async () => [...ids.values()];
  }));

test("a mirror equals its source after a power failure of that single node", () =>
  assertCopyEqualsTopic(async ({ simulation, bootstrapServers }) => {
    const target = new SimulatedCluster(simulation, { nodes: { 11: ["broker", "controller"] }, settings });
    await target.start();
    const plugin = builtInConnectors("1").find(({ name }) => name === "mirror");
    assert(plugin !== undefined);
    await runConnector(target, plugin, { "source.cluster.bootstrap.servers": bootstrapServers.join() });
    const kafka = clientOf(target);
    return async () => ((await kafka.admin().topics.describe([topic]))[0]?.error ? [] : idsIn(kafka));
  }));
