/** `acks=all` from the producer's request to the consumer, on whole nodes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { sleep } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { brokerAndControllerRoles as roles, TestCluster } from "../node/test-cluster.ts";
import { simulatedHostName } from "../simulated/index.ts";

test("with acks=all, an acknowledged record survives the death of a leader that its followers could not reach", async () => {
  const cluster = new TestCluster({ 1: roles, 2: roles, 3: roles }, testSeed);
  const { network } = cluster.simulation;
  const world = cluster.simulation.world("client");
  await cluster.settle(async () => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world, timeoutMs: 120_000 });
    const { topics } = kafka.admin();
    await topics.create([{ name: "t", partitions: 1, replicationFactor: 3, configs: { "min.insync.replicas": "2" } }]);
    const producer = kafka.producer();
    const sent = ["first"];
    await producer.send("t", { value: "first" });
    for (const batch of [["a"], ["b", "c", "d"]]) {
      await cluster.until(() => cluster.isWhole);
      // Then the batch begins exactly at the high watermark.
      await sleep(world.clock, 1000);
      const leader = leaderSeenBy(cluster, 1);
      for (const id of [1, 2, 3])
        if (id !== leader) network.partition(simulatedHostName(leader), simulatedHostName(id));
      const sending = Promise.all(batch.map((value) => producer.send("t", { value })));
      await sleep(world.clock, 1000);
      cluster.kill(leader);
      await sending;
      sent.push(...batch);
      await cluster.until(() => ![leader, -1].includes(leaderSeenBy(cluster, 1 + (leader % 3))));
      const stored: string[] = [];
      for await (const { value } of kafka.consumer({ topics: "t", from: "earliest", until: "end", value: text }))
        stored.push(value);
      assert.deepEqual(stored, sent);
      // Not earlier, because the followers would get the responses that were on their way.
      network.healAll();
      await cluster.start([leader]);
    }
    await kafka.close();
    await cluster.stopAll();
  });
});

function leaderSeenBy(cluster: TestCluster, id: number): number {
  return cluster.imageOf(id).topics.topic("t")?.partitions.get(0)?.leader ?? -1;
}
