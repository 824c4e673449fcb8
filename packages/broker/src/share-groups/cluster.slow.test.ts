/**
 * A share group in a cluster whose brokers are killed, one after the other: partition leaders, and both kinds of
 * coordinators.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { brokerAndControllerRoles, TestCluster } from "../node/test-cluster.ts";

const recordCount = 600;
const deliveriesMax = 5;

test("a share group consumes and acknowledges every record although each broker is killed once", async () => {
  const cluster = new TestCluster({
    1: brokerAndControllerRoles,
    2: brokerAndControllerRoles,
    3: brokerAndControllerRoles,
  });
  await cluster.settle(async () => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
    const configs = { "min.insync.replicas": "2" };
    await kafka.admin().topics.create([{ name: "t", partitions: 3, replicationFactor: 3, configs }]);
    await kafka.admin().configs.alter([{ type: "group", name: "g", set: { "share.auto.offset.reset": "earliest" } }]);
    const accepted = new Set<string>();
    const consumers = [1, 2, 3].map(() => kafka.shareConsumer({ group: "g", topics: "t", value: text, recordsMax: 5 }));
    const working = consumers.map(async (consumer) => {
      for await (const { value, deliveryCount } of consumer) {
        assert(deliveryCount <= deliveriesMax);
        accepted.add(value);
      }
    });
    const producer = kafka.producer();
    for (const id of [1, 2, 3]) {
      const values = Array.from({ length: recordCount / 3 }, (_, at) => `${id} ${at}`);
      await Promise.all(values.map((value, at) => producer.send("t", { partition: at % 3, value })));
      await cluster.until(() => accepted.size > (recordCount / 3) * (id - 1) + 20);
      cluster.kill(id);
      await cluster.until(() => accepted.size === (recordCount / 3) * id);
      await cluster.start([id]);
    }
    // Acknowledgements that a killed leader could not store are lost, and their records are delivered again.
    const lags = async () => (await kafka.admin().shareGroups.offsets("g")).map((each) => "lag" in each && each.lag);
    while ((await lags()).some((lag) => lag !== 0)) await kafka.admin().topics.list();
    for (const consumer of consumers) await consumer.close();
    await Promise.all(working);
    await kafka.close();
    await cluster.stopAll();
  });
  assert.deepEqual(cluster.errors, []);
});
