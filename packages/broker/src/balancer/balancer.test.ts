/** What the balancer leaves alone. Its healing and balancing are tested in the simulated year. */
import assert from "node:assert";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { sleep } from "@samsa/env";
import { configResourceType } from "@samsa/protocol";
import { combinedRoles, TestCluster } from "../node/test-cluster.ts";

test("the balancer waits while retention defaults differ, and keeps excluded topics and an operator's throttles", () => {
  const cluster = new TestCluster({ 1: combinedRoles, 2: ["broker"] });
  const world = cluster.simulation.world("client");
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
  const { topics, configs } = kafka.admin();
  const movedOf = (name: string) =>
    [...(cluster.imageOf(1).topics.topic(name)?.partitions.values() ?? [])].filter(
      ({ replicas }) => replicas.join() === "2",
    ).length;
  const settingsOf = (type: "broker" | "topic", name: string) =>
    Object.fromEntries(cluster.imageOf(1).configurations.properties(configResourceType[type], name));
  const rate = { "leader.replication.throttled.rate": "12345" };
  const list = { "leader.replication.throttled.replicas": "0:1" };
  const balancer = {
    "samsa.balancer.enable": "true",
    "samsa.balancer.interval.ms": "200",
    "samsa.balancer.excluded.topics": "pinned",
  };
  return cluster.settle(async () => {
    await cluster.start();
    await topics.create(["free", "pinned"].map((name) => ({ name, assignments: [[1], [1]], configs: list })));
    await configs.alter([
      { type: "broker", name: "1", set: rate },
      { type: "broker", name: "2", set: { "log.retention.ms": "1000" } },
    ]);
    await configs.alter([{ type: "broker", name: "", set: balancer }]);
    await sleep(world.clock, 3000);
    assert.strictEqual(movedOf("free"), 0);
    await configs.alter([{ type: "broker", name: "2", remove: ["log.retention.ms"] }]);
    await cluster.until(() => movedOf("free") === 2 && !("samsa.balancer.batch" in settingsOf("broker", "")));
    assert.strictEqual(movedOf("pinned"), 0);
    assert.deepStrictEqual(
      [settingsOf("broker", "1"), settingsOf("broker", "2"), settingsOf("topic", "free")],
      [rate, {}, list],
    );
    await kafka.close();
    await cluster.stopAll();
  });
});
