/** What is needed outlasts a week without input, also if its records are a month old. See docs/reference/expiry.md. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Builder, json, text, tumbling } from "@samsa/streams";
import { OutsideSystem } from "../connect/outside-system.ts";
import { SimulatedWorker } from "../connect/simulated-worker.ts";
import { applicationId, StreamsNode } from "../streams/streams-node.ts";

const dayMs = 24 * 60 * 60 * 1000;
const checkMs = 2000;
const frequentChecks = {
  "share.coordinator.state.topic.num.partitions": "1",
  ...Object.fromEntries(
    [
      "log.initial.task.delay.ms",
      "log.retention.check.interval.ms",
      "log.cleaner.backoff.ms",
      "offsets.retention.check.interval.ms",
      "producer.id.expiration.check.interval.ms",
      "transaction.remove.expired.transaction.cleanup.interval.ms",
    ].map((key) => [key, `${checkMs}`]),
  ),
};

/** `passDays` sets all wall clocks forward, and waits for the broker's checks. `in` and `out` keep all records. */
function withNode(use: (node: StreamsNode, passDays: (days: number) => Promise<void>) => Promise<void>, settings = {}) {
  let aheadMs = 0;
  const play = async (node: StreamsNode): Promise<void> => {
    for (const name of ["in", "other", "out"]) await node.createTopic(name, 0, { configs: { "retention.ms": "-1" } });
    await use(node, (days) => {
      aheadMs += days * dayMs;
      for (const host of ["node", "client", "instance"]) node.simulation.skewClock(host, aheadMs);
      return node.sleep(2 * checkMs);
    });
  };
  return StreamsNode.with({}, play, { ...frequentChecks, ...settings });
}

async function feed(node: StreamsNode, timestamp = node.nowMs, topic = "in"): Promise<void> {
  await node.kafka.producer().send(topic, { key: "a", value: topic, timestamp });
  await node.kafka.admin().groups.caughtUp(applicationId);
}

const topology = (build: (builder: Builder<string, string>) => void) => (): Builder => {
  const builder = new Builder({ key: text, value: text });
  build(builder);
  return builder;
};
const copy = topology((builder) => builder.stream("in").to("out"));
const count = topology((builder) => builder.stream("in").groupByKey().count().toStream().to("out", { value: json() }));
const countByHour = topology((builder) =>
  builder
    .stream("in")
    .groupByKey()
    .window(tumbling({ sizeMs: 3_600_000, graceMs: 0 }), { emit: "close" })
    .count({ store: "hours" })
    .toStream()
    .to("out", { value: json() }),
);
const join = topology((builder) =>
  builder
    .stream("in")
    .join(builder.stream("other"), (left, right) => `${left} ${right}`, { withinMs: 1000, graceMs: 0 })
    .to("out", { value: text }),
);

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  /** The instance has no local state. */
  const start = async (node: StreamsNode, build: () => Builder) => {
    const application = await node.run("instance", build, { guarantee });
    await application.running();
    return application;
  };

  for (const state of ["idle", "paused"])
    test(`an instance that is ${state} renews its offsets, so they outlast a short stop on any broker (${guarantee})`, () =>
      withNode(
        async (node) => {
          const application = await start(node, copy);
          await feed(node);
          if (state === "paused") application.pause();
          await node.sleep(100_000 - node.simulation.nowMs);
          await application.close();
          // The broker's first check finds the group empty, so it has renewed nothing itself.
          await node.sleep(15_000);
          await start(node, copy);
          await feed(node);
          assert.equal((await node.values("out")).length, 2);
        },
        { "offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "105000" },
      ));

  test(`a count outlasts a stop of a month, and its offsets expire without its changelog (${guarantee})`, () =>
    withNode(async (node, passDays) => {
      for (const ageDays of [30, 0]) {
        const application = await start(node, count);
        await feed(node, node.nowMs - ageDays * dayMs);
        await application.close();
        await passDays(30);
      }
      assert.deepEqual(await node.values("out"), ["1", "2"]);
      const { topics, groups } = node.kafka.admin();
      await topics.delete((await topics.list()).flatMap(({ name }) => (name.endsWith("-changelog") ? name : [])));
      await passDays(0);
      assert.deepEqual(await groups.list(), []);
    }));

  for (const [ageDays, quietDays] of [
    [0, 8],
    [30, 0],
    [30, 8],
  ] as const)
    test(`an open window and a join restore a record of ${ageDays} days after ${quietDays} quiet days (${guarantee})`, async () => {
      for (const [build, topic, laterMs, result] of [
        [countByHour, "in", dayMs, "1"],
        [join, "other", 0, "in other"],
      ] as const)
        await withNode(async (node, passDays) => {
          const application = await start(node, build);
          const timeMs = node.nowMs - ageDays * dayMs;
          await feed(node, timeMs);
          await passDays(quietDays);
          await application.close();
          await start(node, build);
          await feed(node, timeMs + laterMs, topic);
          assert.deepEqual(await node.values("out"), [result]);
        });
    });
}

test("the changelog of windows deletes old segments once it is written again, and a topic with a similar name by the clock", () =>
  withNode(async (node, passDays) => {
    const configs = { "cleanup.policy": "delete", "retention.ms": `${2 * dayMs}` };
    await node.createTopic("prices-changelog", 1, { configs });
    await (await node.run("instance", countByHour)).running();
    for (let week = 0; week < 3; week++) {
      await feed(node);
      await passDays(8);
    }
    assert.equal((await node.values("app-hours-changelog")).length, 1);
    assert.deepEqual(await node.values("prices-changelog"), []);
  }));

for (const protocol of ["classic", "consumer"] as const)
  test(`an offset that was committed a week ago outlasts a short stop, but not a long one (${protocol})`, () =>
    withNode(async (node, passDays) => {
      await node.write("in", 0, 1);
      const consumer = node.kafka.consumer({ group: "g", topics: "in", from: "earliest", autoCommit: false, protocol });
      void consumer.run((record) => consumer.commit(record));
      const { groups } = node.kafka.admin();
      await node.sleep(5000);
      await passDays(8);
      await consumer.close();
      await passDays(6);
      assert.partialDeepStrictEqual(await groups.offsets("g"), [{ offset: 1 }]);
      await passDays(2);
      assert.deepEqual(await groups.list(), []);
    }));

for (const options of [{}, { version: 1 }])
  test(`a decider with ${JSON.stringify(options)} decides each command once after a quiet week and a long stop`, () =>
    withNode(async (node, passDays) => {
      await node.createTopic("sums-commands", 0, { configs: { "retention.ms": "-1" } });
      const types = { id: text, command: json<number>(), event: json<number>(), state: json<number>() };
      const rules = {
        initial: () => 0,
        decide: (added: number, sum: number) => [sum + added],
        evolve: (_: number, sum: number) => sum,
      };
      for (let round = 0; round < 2; round++) {
        const builder = new Builder();
        const sums = builder.decider("sums", rules, types, options);
        const application = await node.run("instance", () => builder, { guarantee: "exactly-once" });
        await application.send(sums, "a", 1);
        await passDays(8);
        await application.send(sums, "a", 1);
        await application.close();
        await passDays(30);
      }
      assert.deepEqual(await node.values("sums-events"), ["1", "2", "3", "4"]);
    }));

test("producers continue after their ids have expired", () =>
  withNode(async (node, passDays) => {
    const [plain, transactional] = [node.kafka.producer(), node.kafka.producer({ transactionalId: "t" })];
    const send = async (ageDays: number): Promise<void> => {
      const record = { value: `${ageDays}`, timestamp: node.nowMs - ageDays * dayMs };
      await plain.send("out", record);
      await transactional.transaction((transaction) => transaction.send("out", record));
    };
    await send(30);
    // A producer measures its rest with the monotonic clock.
    await node.sleep(301_000);
    await passDays(8);
    await send(0);
    assert.deepEqual(await node.values("out"), ["30", "30", "0", "0"]);
  }));

test("a queue keeps a dead job, and runs a job once that was delayed for a month", () =>
  withNode(async (node, passDays) => {
    const queue = node.kafka.queue<string>("mails");
    const runs: string[] = [];
    await queue.add("dead");
    await queue.add("delayed", { delayMs: 30 * dayMs });
    const work = ({ value }: { readonly value: string }): void => assert(runs.push(value) > 1);
    for (let month = 0; month < 3; month++) {
      const kafka = node.connect();
      void kafka.queue<string>("mails").work(work, { attempts: 1 });
      await node.sleep(20_000);
      await kafka.close();
      await passDays(31);
    }
    assert.deepEqual([runs, await queue.counts()], [["dead", "delayed"], { pending: 0, delayed: 0, dead: 1 }]);
  }));

test("a sink keeps its settings and its offset after a quiet week and a short stop", () =>
  withNode(async (node, passDays) => {
    const system = new OutsideSystem();
    const brokers = [`${node.node.address.host}:${node.node.address.port}`];
    const host = new SimulatedWorker(node.simulation, {
      host: "instance",
      brokers,
      sessionTimeoutMs: 10_000,
      replicationFactor: 1,
      system,
    });
    for (const round of [0, 1]) {
      const worker = await host.start();
      await node.until("a leader", () => host.isLeader);
      if (round === 0) await worker.configure("sink", { "connector.class": "collector", topics: "in" });
      await node.kafka.producer().send("in", { value: `a ${round}`, timestamp: node.nowMs - 30 * dayMs });
      await node.until("the record", () => system.written.get("a")?.includes(round) === true);
      await passDays(8);
      await host.close();
      await passDays(1);
    }
    assert.deepEqual(system.written.get("a"), [0, 1]);
  }));
