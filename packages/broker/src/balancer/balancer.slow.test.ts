/** What the balancer leaves alone, and what producers see of its moves. Its healing and balancing are tested in the simulated year. */
import assert from "node:assert";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { sleep } from "@samsa/env";
import { configResourceType } from "@samsa/protocol";
import { brokerAndControllerRoles, TestCluster } from "../node/test-cluster.ts";

test("the balancer moves no excluded topic, and nothing while brokers' retention defaults differ", () => {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles, 2: ["broker"] });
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

const enabled = { "samsa.balancer.enable": "true", "samsa.balancer.interval.ms": "200" };

test("the balancer does not balance a placed topic, but replaces its lost replicas", () => {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles, 2: ["broker"], 3: ["broker"] });
  const world = cluster.simulation.world("client");
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
  const { topics, configs } = kafka.admin();
  const areAllOn = (brokers: string) =>
    [...(cluster.imageOf(1).topics.topic("t")?.partitions.values() ?? [])].every(
      ({ replicas }) => replicas.join() === brokers,
    );
  const set = { ...enabled, "samsa.balancer.placed.topics": "t", "samsa.balancer.heal.after.ms": "1000" };
  return cluster.settle(async () => {
    await cluster.start();
    await topics.create([{ name: "t", assignments: Array.from({ length: 6 }, () => [1, 2]) }]);
    await configs.alter([{ type: "broker", name: "", set }]);
    await sleep(world.clock, 5000);
    assert(areAllOn("1,2"));
    cluster.losePower(2);
    await cluster.until(() => areAllOn("1,3"));
    await kafka.close();
    cluster.kill(1);
    cluster.kill(3);
  });
});

for (const replicas of [[1], [1, 2]])
  test(`records with acks=1 survive the balancer's move of a leader with the replicas ${replicas}`, () => {
    const cluster = new TestCluster({ 1: ["broker"], 2: brokerAndControllerRoles });
    cluster.simulation.network.conditions.latencyUs = { min: 2000, max: 3000 };
    const world = cluster.simulation.world("client");
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
    const { topics, configs } = kafka.admin();
    return cluster.settle(async () => {
      await cluster.start();
      await topics.create([{ name: "t", assignments: [replicas, replicas] }]);
      const states = () => [...(cluster.imageOf(1).topics.topic("t")?.partitions.values() ?? [])];
      await configs.alter([{ type: "broker", name: "", set: enabled }]);
      const producer = kafka.producer({ acks: 1, idempotent: false, lingerMs: 0 });
      await producer.send("t", { value: "first", partition: 0 });
      await cluster.until(() => states().some((each) => each.replicas[0] === 2));
      const sent: Promise<unknown>[] = [];
      while (states().every(({ leader }) => leader === 1)) {
        for (const partition of [0, 1]) sent.push(producer.send("t", { value: `${sent.length}`, partition }));
        await sleep(world.clock, 2);
      }
      await Promise.all(sent);
      await Promise.all([0, 1].map((partition) => producer.send("t", { value: "end", partition })));
      const stored = new Set<string>();
      let ends = 0;
      for await (const { value } of kafka.consumer({ topics: "t", from: "earliest" })) {
        if (`${value}` !== "end") stored.add(`${value}`);
        else if (++ends === 2) break;
      }
      assert.strictEqual(stored.size, sent.length + 1);
      await kafka.close();
      await cluster.stopAll();
    });
  });

test("a partition with fewer replicas than min.insync.replicas accepts records while it moves", () => {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles, 2: ["broker"] });
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
  const { topics, partitions } = kafka.admin();
  return cluster.settle(async () => {
    await cluster.start();
    await topics.create([{ name: "t", assignments: [[1]], configs: { "min.insync.replicas": "2" } }]);
    cluster.losePower(2);
    await partitions.reassign([{ topic: "t", partition: 0, replicas: [2] }]);
    await cluster.until(() => cluster.imageOf(1).topics.topic("t")?.partitions.get(0)?.replicas.length === 2);
    assert.strictEqual((await kafka.producer().send("t", { value: "a" })).offset, 0);
    await kafka.close();
    cluster.kill(1);
  });
});

test("a partition's only replica keeps its records if its new broker loses power just after the move", () => {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles, 2: ["broker"] });
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
  const { topics, partitions } = kafka.admin();
  const stateOf = () => cluster.imageOf(1).topics.topic("t")?.partitions.get(0);
  return cluster.settle(async () => {
    await cluster.start();
    await topics.create([{ name: "t", assignments: [[1]] }]);
    const producer = kafka.producer({ compression: "none" });
    for (let count = 0; count < 10; count++) await producer.send("t", { value: Buffer.alloc(10_000) });
    await partitions.reassign([{ topic: "t", partition: 0, replicas: [2] }]);
    await cluster.until(() => stateOf()?.replicas.join() === "2");
    cluster.losePower(2);
    await cluster.start([2]);
    assert.strictEqual((await producer.send("t", { value: "next" })).offset, 10);
    await kafka.close();
    await cluster.stopAll();
  });
});

for (const mover of ["the balancer", "a reassignment"])
  test(`records with acks=1 survive when ${mover} replaces the leader of a partition below min.insync.replicas`, () => {
    const cluster = new TestCluster({ 1: ["broker"], 2: brokerAndControllerRoles, 3: ["broker"] });
    cluster.simulation.network.conditions.latencyUs = { min: 2000, max: 3000 };
    const world = cluster.simulation.world("client");
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
    const { topics, configs, partitions } = kafka.admin();
    const stateOf = () => cluster.imageOf(2).topics.topic("t")?.partitions.get(0);
    return cluster.settle(async () => {
      await cluster.start();
      await topics.create([{ name: "t", assignments: [[3, 1]], configs: { "min.insync.replicas": "2" } }]);
      cluster.kill(3);
      await cluster.until(() => stateOf()?.isr.join() === "1");
      const producer = kafka.producer({ acks: 1, idempotent: false, lingerMs: 0, compression: "none" });
      const sent: Promise<unknown>[] = [];
      const send = (size: number) =>
        sent.push(producer.send("t", { key: `${sent.length}`, value: Buffer.alloc(size) }));
      while (sent.length < 20) send(600_000);
      await Promise.all(sent);
      const healing = { ...enabled, "samsa.balancer.heal.after.ms": "200" };
      if (mover === "the balancer") await configs.alter([{ type: "broker", name: "", set: healing }]);
      else await partitions.reassign([{ topic: "t", partition: 0, replicas: [2, 3] }]);
      while (stateOf()?.leader === 1) {
        send(1);
        await sleep(world.clock, 4);
      }
      await Promise.all(sent);
      await configs.alter([{ type: "topic", name: "t", set: { "min.insync.replicas": "1" } }]);
      await producer.send("t", { key: "end", value: "" });
      const stored = new Set<string>();
      for await (const { key } of kafka.consumer({ topics: "t", from: "earliest" })) {
        if (`${key}` === "end") break;
        stored.add(`${key}`);
      }
      assert.strictEqual(stored.size, sent.length);
      await kafka.close();
      for (const id of [1, 2]) cluster.kill(id);
    });
  });

test("records above the high watermark survive if their new broker loses power just after the move", () => {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles, 2: ["broker"], 3: ["broker"] });
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
  const { topics, partitions } = kafka.admin();
  const stateOf = () => cluster.imageOf(1).topics.topic("t")?.partitions.get(0);
  return cluster.settle(async () => {
    await cluster.start();
    const configs = { "min.insync.replicas": "2", "unclean.leader.election.enable": "true" };
    await topics.create([{ name: "t", assignments: [[1, 3]], configs }]);
    cluster.kill(3);
    await cluster.until(() => stateOf()?.isr.join() === "1");
    const producer = kafka.producer({ acks: 1, idempotent: false, compression: "none" });
    for (let count = 0; count < 5; count++) await producer.send("t", { value: Buffer.alloc(600_000) });
    await partitions.reassign([{ topic: "t", partition: 0, replicas: [2, 3] }]);
    await cluster.until(() => stateOf()?.leader === 2);
    cluster.losePower(2);
    await cluster.start([2]);
    assert.strictEqual((await producer.send("t", { value: "next" })).offset, 5);
    await kafka.close();
    for (const id of [1, 2]) cluster.kill(id);
  });
});
