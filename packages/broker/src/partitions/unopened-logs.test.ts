/** One log cannot be opened, but all others can. */
import assert from "node:assert";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { TestCluster } from "../node/test-cluster.ts";
import { simulatedHostName } from "../simulated/index.ts";

test("another replica becomes leader at once if a broker cannot open a partition's log", async () => {
  const cluster = new TestCluster({ 1: ["broker"], 2: ["broker"], 3: ["controller"] });
  await cluster.settle(async () => {
    await cluster.start();
    cluster.simulation.files(simulatedHostName(1)).fail({ code: "EACCES", under: "/data/t-0" });
    const world = cluster.simulation.world("client");
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
    await kafka.admin().topics.create([
      { name: "t", assignments: [[1, 2]] },
      { name: "led-elsewhere", assignments: [[2, 1]] },
    ]);
    const beganMs = world.clock.monotonicMs();
    await kafka.producer().send("t", { value: "a" });
    await kafka.producer().send("led-elsewhere", { value: "a" });
    const tookMs = world.clock.monotonicMs() - beganMs;
    assert(tookMs < 1000, `it took ${tookMs} ms`);
    assert.strictEqual(cluster.imageOf(1).topics.topic("t")?.partitions.get(0)?.leader, 2);
    assert.strictEqual(cluster.imageOf(1).topics.topic("led-elsewhere")?.partitions.get(0)?.isr.length, 2);
    await kafka.close();
    await cluster.stopAll();
  });
});
