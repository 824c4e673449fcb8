/** A waiting fetch whose partition gets another leader. */
import assert from "node:assert";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { brokerAndControllerRoles, TestCluster } from "../node/test-cluster.ts";

test("after a leader change a consumer gets each record once, also if both the old and the new leader respond", async () => {
  const cluster = new TestCluster({
    1: brokerAndControllerRoles,
    2: brokerAndControllerRoles,
    3: brokerAndControllerRoles,
  });
  await cluster.settle(async () => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
    const { partitions, topics } = kafka.admin();
    const homes = [
      [1, 2],
      [3, 1],
    ];
    await topics.create([{ name: "t", assignments: homes }]);
    const producer = kafka.producer();
    const reader = kafka.consumer({ topics: "t", from: "earliest", value: text, fetchWaitMsMax: 5000 });
    const read: string[] = [];
    const reading = (async () => {
      for await (const { value } of reader) read.push(value);
    })();
    for (let round = 1; round <= 4; round++) {
      const moved = homes.map((home, partition) => {
        return { topic: "t", partition, replicas: round % 2 === 0 ? home.toReversed() : home };
      });
      await partitions.reassign(moved);
      await partitions.electLeaders(moved);
      // The first record makes the client learn of the new leaders, and the reader fetches from them, too.
      for (const partition of [1, 0]) {
        const count = read.length + 1;
        await producer.send("t", { partition, value: `${partition}` });
        await cluster.until(() => read.length >= count);
      }
    }
    await reader.close();
    await reading;
    assert.deepEqual(read.toSorted(), [..."00001111"]);
    await kafka.close();
    await cluster.stopAll();
  });
});
