/** Groups, transactions and delayed jobs while wall clocks step and differ, in virtual time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { follow, OneNode } from "./one-node.ts";

const minuteMs = 60_000;
const stepMs = 50 * minuteMs;
const settings = {
  "share.coordinator.state.topic.num.partitions": "1",
  "group.consumer.assignment.interval.ms": "1000",
  "connections.max.idle.ms": "600000",
};

async function onNode(playing: (scene: OneNode) => Promise<void>): Promise<void> {
  const scene = new OneNode(settings);
  await scene.start();
  await scene.play(() => playing(scene));
  await scene.stop();
}

for (const restarts of [false, true]) {
  const when = `after the node's clock was set back${restarts ? " and it restarted" : ""}`;

  test(`new members of consumer and share groups get partitions, and a pattern new topics, ${when}`, () =>
    onNode(async (scene) => {
      const { simulation, node } = scene;
      async function deploy(topic: string): Promise<void> {
        await scene.createTopic(topic, 1);
        await using kafka = scene.connect({ logger: silentLogger });
        const options = { protocol: "consumer", from: "earliest", value: text } as const;
        const named = follow(kafka.consumer({ ...options, group: "named", topics: topic }));
        const jobs: unknown[] = [];
        await kafka.queue("mails").add(topic);
        void kafka.queue("mails").work(({ value }) => jobs.push(value));
        await scene.until("both have a record", () => named.read.length === 1 && jobs.length === 1, 15_000);
        await scene.until("the pattern has the topic", () => matched.has(topic), 60_000);
      }
      const matched = new Set<string>();
      await using watcher = scene.connect({ logger: silentLogger });
      simulation.skewClock("node", stepMs);
      void watcher
        .consumer({ group: "pattern", protocol: "consumer", from: "earliest", topics: /^v.*$/ })
        .run(({ topic }) => matched.add(topic));
      await deploy("v1");
      simulation.skewClock("node", 0);
      if (restarts) {
        node.kill();
        await node.start();
      }
      await deploy("v2");
    }));

  test(`an abandoned transaction is aborted after its timeout, ${when}`, () =>
    onNode(async (scene) => {
      const { simulation, node } = scene;
      await scene.createTopic("orders", 0);
      simulation.skewClock("node", stepMs);
      const lost = new Kafka({ brokers: `${node.address.host}:${node.address.port}`, world: simulation.world("lost") });
      const sent = Promise.withResolvers<unknown>();
      void lost.producer({ transactionalId: "lost", transactionTimeoutMs: 20_000 }).transaction(async (transaction) => {
        sent.resolve(await transaction.send("orders", { value: "lost" }));
        await new Promise(() => {});
      });
      await sent.promise;
      simulation.kill("lost");
      simulation.skewClock("node", 0);
      if (restarts) {
        node.kill();
        await node.start();
      }
      await scene.write("orders", 0, 1);
      await using kafka = scene.connect({ logger: silentLogger });
      const { read } = follow(kafka.consumer({ topics: "orders", from: "earliest", value: text }));
      await scene.sleep(15_000);
      assert.equal(read.length, 0);
      await scene.until("the record after the transaction is read", () => read.length === 1, 20_000);
    }));
}

test("a transaction commits although the node's clock was set forward by more than its timeout", () =>
  onNode(async (scene) => {
    await scene.createTopic("orders", 0, { partitions: 2 });
    await using kafka = scene.connect();
    await kafka.producer({ transactionalId: "slow" }).transaction(async (transaction) => {
      await transaction.send("orders", { value: "0", partition: 0 });
      scene.simulation.skewClock("node", stepMs);
      await transaction.send("orders", { value: "1", partition: 1 });
      await scene.sleep(25_000);
    });
    const { read } = follow(kafka.consumer({ topics: "orders", from: "earliest", value: text }));
    await scene.until("both records are read", () => read.length === 2);
  }));

/** Adds 30 jobs, the longest delays first. Resolves with how late each started, and with the copies in each level. */
async function runDelayedJobs(scene: OneNode, ...others: Kafka[]): Promise<{ lateMs: number[]; copies: number[] }> {
  const { simulation } = scene;
  await using kafka = scene.connect({ logger: silentLogger });
  const queue = kafka.queue<number>("mails");
  const lateMs: number[] = [];
  for (const each of [queue, ...others.map((other) => other.queue<number>("mails"))])
    void each.work(({ value }) => lateMs.push(simulation.nowMs - value));
  await scene.sleep(5000);
  for (let delayMs = 30_000; delayMs > 0; delayMs -= 1000) await queue.add(simulation.nowMs + delayMs, { delayMs });
  await scene.until("all jobs have run", () => lateMs.length === 30, minuteMs);
  const levels = Array.from({ length: 20 }, (_, partition) => ({ topic: "mails.delayed", partition }));
  const ends = await kafka.admin().records.offsets(levels, "latest");
  return { lateMs, copies: ends.map(({ offset = Number.NaN }) => offset) };
}

for (const aheadMs of [0, 10_000, stepMs, -10_000, -stepMs])
  test(`delayed jobs are on time and copied at most once for each level, with the worker's clock ${aheadMs} ms ahead`, () =>
    onNode(async (scene) => {
      scene.simulation.skewClock("client", aheadMs);
      const { lateMs, copies } = await runDelayedJobs(scene);
      assert(Math.min(...lateMs) > -1 && Math.max(...lateMs) < 1000, `${lateMs}`);
      assert(Math.max(...copies) <= 30, `${copies}`);
    }));

test("a delayed job from a producer whose clock is ahead does not hold up the others in its level", () =>
  onNode(async (scene) => {
    const { simulation, node } = scene;
    simulation.skewClock("fast", stepMs);
    const brokers = `${node.address.host}:${node.address.port}`;
    await using fast = new Kafka({ brokers, world: simulation.world("fast") });
    await fast.queue("mails").add(0, { delayMs: 2000 });
    const { lateMs } = await runDelayedJobs(scene);
    assert(Math.max(...lateMs) < 1000, `${lateMs}`);
  }));

for (const [oneMs, otherMs] of [
  [10_000, 0],
  [10_000, 20_000],
] as const)
  test(`two workers whose clocks are ${oneMs} and ${otherMs} ms ahead do not pass delayed jobs back and forth`, () =>
    onNode(async (scene) => {
      const { simulation, node } = scene;
      simulation.skewClock("client", oneMs);
      simulation.skewClock("other", otherMs);
      const brokers = `${node.address.host}:${node.address.port}`;
      await using other = new Kafka({ brokers, world: simulation.world("other"), logger: silentLogger });
      const { copies } = await runDelayedJobs(scene, other);
      assert(copies.reduce((sum, count) => sum + count) <= 30 * 20, `${copies}`);
    }));
