/** Replicas of logs that pass offset 2^31 and 2^32: a follower catches up past that offset, and then leads. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { Kafka, text } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { numbers } from "../client/one-node.ts";
import { ageLogs } from "./aged-disk.ts";

const eventsMax = 1_000_000;
const topic = "old";

for (const bits of [31, 32]) {
  test(`replicas stay identical beyond offset 2^${bits} across leader changes`, async () => {
    const firstOffset = 2 ** bits - 5;
    const simulation = createSimulation({ seed: bits });
    const settings = { "offsets.topic.num.partitions": "1", "min.insync.replicas": "2" };
    const cluster = new SimulatedCluster(simulation, { nodes: 3, settings });
    const world = simulation.world("client");
    const { clock } = world;
    const run = async (): Promise<void> => {
      await cluster.start();
      const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
      const { topics, records } = kafka.admin();
      await topics.create([{ name: topic, partitions: 1, replicationFactor: 3 }]);
      await cluster.stopAll();
      for (const id of cluster.ids) await ageLogs(simulation.world(simulatedHostName(id)), "/data", () => firstOffset);
      for (const id of cluster.ids) cluster.kill(id);
      await cluster.start();

      const producer = kafka.producer();
      const write = async (from: number, to: number): Promise<void> => {
        for (const value of numbers(from, to)) {
          const { offset } = await producer.send(topic, { value });
          assert.equal(offset, firstOffset + Number(value));
        }
      };
      await write(0, 3);
      // Each node is down for a while, so that each one leads and each one catches up.
      for (const [index, id] of cluster.ids.entries()) {
        cluster.kill(id);
        await write(3 + index * 4, 7 + index * 4);
        await cluster.start([id]);
        while (!cluster.isWhole) await new Promise<void>((resolve) => void clock.setTimer(100, resolve));
      }
      const [end] = await records.offsets([{ topic, partition: 0 }], "latest");
      assert.equal(end?.offset, firstOffset + 15);
      const read: string[] = [];
      for await (const { value } of kafka.consumer({ topics: topic, from: "earliest", value: text }))
        if (read.push(value) === 15) break;
      assert.deepEqual(read, numbers(0, 15));
      await kafka.close();
      await cluster.stopAll();
    };
    await simulation.settle(run(), { eventsMax });
  });
}
