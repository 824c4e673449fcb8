/** Topics are deleted and created again while the coordinators run, or are down. The result is the same. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { SimulatedCluster } from "../simulated/index.ts";

const topics = ["recreated", "deleted", "kept"];
const settings = {
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
};

async function fill(kafka: Kafka, names: readonly string[]): Promise<void> {
  await kafka.admin().topics.create(names.map((name) => ({ name, partitions: 1, replicationFactor: 1 })));
  const producer = kafka.producer();
  for (const topic of names) await producer.send(topic, { value: topic });
  await producer.close();
}

/** Each group consumes the record of each topic. Returns a function that commits the open transaction. */
async function consumeAll(kafka: Kafka): Promise<() => Promise<void>> {
  const admin = kafka.admin();
  const offsets = topics.map((topic) => ({ topic, partition: 0, offset: 1 }));
  await admin.groups.alterOffsets("plain", offsets);
  await admin.shareGroups.alterOffsets("shared", offsets);
  await (await beginTransaction(kafka, "transactional"))();
  return beginTransaction(kafka, "open");
}

async function beginTransaction(kafka: Kafka, group: string): Promise<() => Promise<void>> {
  const producer = kafka.producer({ transactionalId: group, transactionTimeoutMs: 600_000 });
  const [sent, ending] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const ended = producer.transaction(async (transaction) => {
    const consumer = kafka.consumer({ group, topics, from: "earliest", autoCommit: false });
    let count = 0;
    for await (const record of consumer) {
      await transaction.commit(record);
      if (++count === topics.length) break;
    }
    await consumer.close();
    sent.resolve();
    await ending.promise;
  });
  await Promise.race([sent.promise, ended]);
  return () => {
    ending.resolve();
    return ended;
  };
}

for (const isDown of [false, true]) {
  test(`groups keep no offsets of topics that are deleted while their coordinator ${isDown ? "is down" : "runs"}`, () => {
    const simulation = createSimulation({ seed: 1 });
    const cluster = new SimulatedCluster(simulation, { nodes: { 1: ["controller"], 2: ["broker"] }, settings });
    const all = async (): Promise<void> => {
      await cluster.start();
      const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: simulation.world("client") });
      await fill(kafka, topics);
      const commit = await consumeAll(kafka);
      // The internal topics are on broker 2 alone.
      await cluster.join(3);
      const other = new Kafka({ brokers: cluster.bootstrapServers, world: simulation.world("other") });
      if (isDown) await cluster.stop(2);
      await other.admin().topics.delete(["recreated", "deleted"]);
      await fill(other, ["recreated"]);
      await cluster.start();
      await commit();
      const { groups, shareGroups } = other.admin();
      const topicsOf = (offsets: readonly { readonly topic: string }[]): string[] => offsets.map(({ topic }) => topic);
      for (const group of ["plain", "transactional", "open"])
        assert.deepEqual(topicsOf(await groups.offsets(group)), ["kept"], group);
      assert.deepEqual(topicsOf(await shareGroups.offsets("shared")), ["kept"]);
      await Promise.all([kafka.close(), other.close()]);
      await cluster.stopAll();
    };
    return simulation.settle(all(), { eventsMax: 100_000 });
  });
}
