/** What is needed outlasts a week without input, also if its records are a month old. See docs/reference/expiry.md. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ConnectorPlugin } from "@samsa/connect";
import { source } from "@samsa/connect/connector";
import { FileMetadataStore, jsonOnlyValueReader, TableService } from "@samsa/lake";
import { readTableRows } from "@samsa/lake/testing";
import { openRegistry, registerSchema } from "@samsa/registry/server";
import { Builder, json, text, tumbling } from "@samsa/streams";
import { OutsideSystem } from "../connect/outside-system.ts";
import { SimulatedWorker } from "../connect/simulated-worker.ts";
import { applicationId, StreamsNode } from "../streams/streams-node.ts";
import { LossyStore } from "../tables/lossy-store.ts";
import { warehouseIn } from "../tables/simulated-writer.ts";
import { SqlServers } from "../views/sql-servers.ts";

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
          // A single jump in time closes the window when its partition is idle.
          await node.untilWatermark(timeMs + laterMs);
          assert.deepEqual(await node.values("out"), [result]);
        });
    });
}

test("an open window keeps its count through several long stops, and its changelog is deleted when it has expired", () =>
  withNode(async (node, passDays) => {
    const timeMs = node.nowMs;
    for (const key of ["a", "b", "c", "d"]) {
      const application = await node.run("instance", countByHour);
      await node.kafka.producer().send("in", { key, value: "", timestamp: timeMs });
      await node.kafka.admin().groups.caughtUp(applicationId);
      await application.close();
      await passDays(10);
    }
    await node.run("instance", countByHour);
    for (let records = 0; records < 2; records++) await feed(node);
    await node.sleep(35_000);
    assert.deepEqual(await node.values("out"), ["1", "1", "1", "1"]);
    assert.equal((await node.values("app-hours-changelog")).length, 2);
  }));

test("a changelog of windows with a retention outlasts the first writes after a stop, unlike a topic with a similar name", () =>
  withNode(async (node, passDays) => {
    const configs = { "cleanup.policy": "delete", "retention.ms": `${2 * dayMs}` };
    await node.createTopic("prices-changelog", 1, { configs });
    await node.createTopic("joins-changelog", 0, { configs: { ...configs, "message.timestamp.type": "CreateTime" } });
    const kept: string[] = [];
    for (const value of ["1", "2", "3", "4"]) {
      await node.kafka.producer().send("joins-changelog", { value });
      await passDays(10);
      kept.push((await node.values("joins-changelog")).join());
    }
    assert.deepEqual(kept, ["1", "1,2", "2,3", "3,4"]);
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

function workerOf(
  { simulation, node }: StreamsNode,
  system: OutsideSystem,
  plugins: ConnectorPlugin[] = [],
): SimulatedWorker {
  const brokers = [`${node.address.host}:${node.address.port}`];
  const options = { host: "instance", brokers, sessionTimeoutMs: 10_000, replicationFactor: 1, system, plugins };
  return new SimulatedWorker(simulation, options);
}

test("a sink keeps its settings and its offset after a quiet week and a short stop", () =>
  withNode(async (node, passDays) => {
    const system = new OutsideSystem();
    const host = workerOf(node, system);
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

const createTable =
  "CREATE TABLE t (k INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', PARTITIONS = 1);";

test("SQL statements, a table's old row and its view outlast a quiet week and a stop of a month", () =>
  withNode(async (node, passDays) => {
    const servers = new SqlServers(node);
    await servers.start("instance");
    await servers.execute("instance", `${createTable} CREATE MATERIALIZED VIEW v AS SELECT SUM(n) AS total FROM t;`);
    const put = (k: number, n: number | null, timestamp = node.nowMs) =>
      node.kafka.producer().send("t", { key: `${k}`, value: n === null ? null : JSON.stringify({ n }), timestamp });
    const sum = async () => (await servers.select("instance", "SELECT total::int FROM v;", "on")).join();
    await put(1, 1, node.nowMs - 30 * dayMs);
    assert.equal(await sum(), "[1]");
    await passDays(8);
    await put(2, 10);
    assert.equal(await sum(), "[11]");
    await servers.stop("instance");
    await passDays(30);
    await servers.start("instance");
    await put(3, 100);
    assert.equal(await sum(), "[111]");
    assert.equal((await node.values("t")).length, 3);
    await servers.stop("instance");
  }));

test("a view keeps the rows that its stream has lost, after a quiet week and after a stop of a month", () =>
  withNode(async (node, passDays) => {
    const servers = new SqlServers(node);
    await servers.start("instance");
    await servers.execute(
      "instance",
      `CREATE STREAM s (n INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON', PARTITIONS = 1);
      CREATE MATERIALIZED VIEW v AS SELECT COUNT(*) AS total FROM s;`,
    );
    for (const [index, [quietDays, stoppedDays]] of (
      [
        [0, 30],
        [8, 0],
        [0, 0],
      ] as const
    ).entries()) {
      if (index > 0) await servers.start("instance");
      assert.deepEqual(await node.values("s"), []);
      await node.kafka.producer().send("s", { value: '{"n":1}' });
      assert.deepEqual(await servers.select("instance", "SELECT total::int FROM v;", "on"), [`[${index + 1}]`]);
      await passDays(quietDays);
      await servers.stop("instance");
      await passDays(stoppedDays);
    }
  }));

for (const [brokers, settings, kept] of [
  ["default brokers", {}, ["1", "2", "3", "4"]],
  ["brokers that must compact within a day", { "log.cleaner.max.compaction.lag.ms": `${dayMs}` }, ["4"]],
] as const)
  test(`a table's topic on ${brokers} has ${kept.length} of 4 changes after two days, and is compacted after a week`, () =>
    withNode(async (node, passDays) => {
      const servers = new SqlServers(node);
      await servers.start("instance");
      await servers.execute("instance", createTable);
      await servers.stop("instance");
      for (const [index, days] of [6.9, 0, 1.1, 1.1].entries()) {
        await node.kafka.producer().send("t", { key: "1", value: `${index + 1}` });
        await passDays(days);
      }
      assert.deepEqual(await node.values("t"), kept);
      await passDays(7);
      assert.deepEqual(await node.values("t"), ["4"]);
    }, settings));

test("schemas keep their ids after a quiet week and a stop of a month", () =>
  withNode(async (node, passDays) => {
    const brokers = `${node.node.address.host}:${node.node.address.port}`;
    const ids: number[] = [];
    for (const types of ["int long", "string int"]) {
      const registry = await openRegistry({ brokers, world: node.simulation.world("instance") });
      registry.join({ scheme: "http", host: "instance", port: 8081 });
      for (const type of types.split(" ")) {
        await passDays(8);
        const request = { schemaType: "AVRO", schema: `"${type}"`, references: [] } as const;
        ids.push((await registry.change((parts) => registerSchema(parts, type, request, { normalize: false }))).id);
      }
      await registry[Symbol.asyncDispose]();
      await passDays(30);
    }
    assert.deepEqual(ids, [1, 2, 3, 1]);
  }));

test("audit events outlast a quiet month, and later ones are added", () =>
  withNode(
    async (node, passDays) => {
      for (const name of ["earlier", "later"]) {
        await node.createTopic(name, 0);
        for (const days of [0, 30]) await passDays(days);
      }
      assert.match((await node.values("_audit")).join(), /topic:earlier.*topic:later/);
    },
    { "samsa.audit.topic": "_audit" },
  ));

test("an Iceberg table gets records that are a month old, and keeps them over quiet weeks", () =>
  withNode(async (node, passDays) => {
    const world = node.simulation.world("client");
    const warehouse = warehouseIn(new LossyStore(node.simulation).from(world.clock));
    const tables = new TableService({
      ...{ world, kafka: node.kafka, commitIntervalMs: 1000, values: jsonOnlyValueReader },
      versionsOf: (table) => new FileMetadataStore(warehouse, table),
      committed: () => {},
    });
    const [found] = await node.kafka.admin().topics.describe(["in"]);
    tables.setTopics([{ topic: "in", topicId: found?.id ?? "", name: "in", isLed: true, isLatest: false }]);
    for (const rows of [1, 2, 3]) {
      await node.kafka.producer().send("in", { value: "{}", timestamp: node.nowMs - 30 * dayMs });
      for (const days of [0, 8]) await passDays(days);
      assert.equal((await readTableRows(warehouse, "in")).length, rows);
    }
    await tables.close();
  }));

test("a source with profile=copy keeps its old rows, with and without keys, and its offset over a stop of a month", () =>
  withNode(async (node, passDays) => {
    const connector = source({
      config: { profile: "string" },
      async *read({ offsetOf, sleep, signal }) {
        const partition = { database: "shop" };
        const count = Number(offsetOf(partition)?.count ?? 0) + 1;
        const row = { value: { value: count }, timestamp: node.nowMs - 30 * dayMs };
        const records = [
          { ...row, topic: "keyed", key: row.value },
          { ...row, topic: "keyless" },
        ];
        yield { records, partition, offset: { count } };
        while (!signal.aborted) await sleep(1000);
      },
    });
    const load = async () => connector;
    const host = workerOf(node, new OutsideSystem(), [
      { name: "database", type: "source", version: "1", replaces: [], isBuiltIn: true, load },
    ]);
    for (const round of [0, 1]) {
      const worker = await host.start();
      await node.until("a leader", () => host.isLeader);
      if (round === 0) await worker.configure("shop", { "connector.class": "database", profile: "copy" });
      for (const days of [0, 8]) await passDays(days);
      await host.close();
      await passDays(30);
    }
    for (const topic of ["keyed", "keyless"]) assert.deepEqual(await node.values(topic), ["1", "2"]);
  }));
