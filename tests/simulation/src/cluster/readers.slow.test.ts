/** Where a consumer fetches: from the replica in its own rack, and from a leader elected after it started. */
import assert from "node:assert";
import { test } from "node:test";
import { SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { type Kafka, text } from "@samsa/client";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { connect, topic } from "./clients.ts";

const eventsMax = 1_000_000;
const rackOf = (id: number): string => `rack-${id}`;

/** Runs `work` on a cluster of three nodes. */
async function onCluster(
  work: (kafka: Kafka, cluster: SimulatedCluster, simulation: Simulation) => Promise<void>,
): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const selector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
  const settings = { "replica.selector.class": selector, "offsets.topic.num.partitions": "1" };
  const cluster = new SimulatedCluster(simulation, { nodes: 3, rackOf, settings });
  const kafka = connect(simulation.world("client"), cluster.bootstrapServers);
  const all = async (): Promise<void> => {
    await cluster.start();
    await work(kafka, cluster, simulation);
    await kafka.close();
    await cluster.stopAll();
  };
  await simulation.settle(all(), { eventsMax });
}

async function leaderOf(kafka: Kafka): Promise<number> {
  const [described] = await kafka.admin().topics.describe([topic]);
  assert(described !== undefined && described.error === undefined);
  return described.partitions[0]?.leader ?? -1;
}

test("a consumer in a follower's rack continues while the leader is unavailable", () =>
  onCluster(async (kafka, cluster, simulation) => {
    const count = 20;
    await kafka.admin().topics.create([{ name: topic, partitions: 1, replicationFactor: 3 }]);
    const producer = kafka.producer();
    for (let number = 0; number < count; number++) await producer.send(topic, { value: String(number) });
    const leader = await leaderOf(kafka);
    const rack = rackOf(cluster.ids.find((id) => id !== leader) ?? -1);
    let read = 0;
    for await (const _ of kafka.consumer({ topics: topic, from: "earliest", rack, fetchPartitionBytesMax: 1 })) {
      // Each fetch returns one batch, so there are many left.
      if (++read === 3) simulation.network.partition("client", simulatedHostName(leader));
      if (read === count) break;
    }
    simulation.network.healAll();
  }));

for (const protocol of ["classic", "consumer"] as const) {
  test(`a member of a ${protocol} group finds a partition that has moved to other brokers`, () =>
    onCluster(async (kafka, cluster, simulation) => {
      // An idle client must notice it without a request of its own.
      await using reader = connect(simulation.world("reader"), cluster.bootstrapServers);
      await kafka.admin().topics.create([{ name: topic, partitions: 1, replicationFactor: 1 }]);
      const producer = kafka.producer();
      await producer.send(topic, { value: "before" });
      const values: string[] = [];
      for await (const { value } of reader.consumer({
        group: "g",
        topics: topic,
        from: "earliest",
        value: text,
        protocol,
      })) {
        values.push(value);
        if (value === "behind") break;
        const replicas = cluster.ids.slice(0, 2).map((id) => (id % 3) + 1);
        const leader = await leaderOf(kafka);
        const other = replicas.find((id) => id !== leader) ?? -1;
        await kafka.admin().partitions.reassign([{ topic, partition: 0, replicas: [other] }]);
        while ((await leaderOf(kafka)) !== other);
        await producer.send(topic, { value: "behind" });
      }
      assert.deepEqual(values, ["before", "behind"]);
    }));
}
