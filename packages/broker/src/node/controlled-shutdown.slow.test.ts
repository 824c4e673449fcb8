/** `controlled.shutdown.enable`: whether a broker hands over its leaderships before it stops. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { brokerAndControllerRoles, TestCluster } from "./test-cluster.ts";

const uncontrolled = { "controlled.shutdown.enable": "false" };

for (const [title, settings, leaderAtStop] of [
  ["hands over its leaderships before it stops", {}, 1],
  ["with controlled.shutdown.enable=false leads until it has stopped", uncontrolled, 2],
] as const)
  test(`a broker ${title}`, () => {
    const cluster = new TestCluster({ 1: brokerAndControllerRoles, 2: ["broker"] }, 1, settings);
    const leader = () => cluster.imageOf(1).topics.topic("t")?.partitions.get(0)?.leader;
    return cluster.settle(async () => {
      await cluster.start();
      await using kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
      await kafka.admin().topics.create([{ name: "t", assignments: [[2, 1]] }]);
      await kafka.producer().send("t", { value: "a" });
      await cluster.stop(2);
      assert.equal(leader(), leaderAtStop);
      assert.equal((await kafka.producer().send("t", { value: "b" })).offset, 1);
      assert.deepEqual(cluster.errors, []);
    });
  });

test("a single broker ends its session also with controlled.shutdown.enable=false, so it restarts at once", () => {
  const cluster = new TestCluster({ 1: ["broker"], 2: ["controller"] }, 1, uncontrolled);
  const { clock } = cluster.simulation.world("client");
  return cluster.settle(async () => {
    await cluster.start();
    await cluster.stop(1);
    assert.equal(cluster.imageOf(2).cluster.broker(1)?.fenced, true);
    const stoppedMs = clock.monotonicMs();
    await cluster.start();
    assert(clock.monotonicMs() - stoppedMs < 3000);
  });
});
