/** A worker publishes the boundaries of a scripted source, and a reader stops trusting them when they are stale. */
import assert from "node:assert/strict";
import { after, before, type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import { type Acl, Deadline, fetchHighWatermarks, listStableEnds, SourceBoundaries } from "@samsa/client/internals";
import { createRealWorld, silentLogger, sleep } from "@samsa/env";
import { createProblem } from "@samsa/health/problems";
import { type RunningNode, startNode } from "samsa";
import { ConfigurationRefused, source } from "../../connector/index.ts";
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import { openTestWorker, type TestWorker, waitUntil } from "../../testing/open-worker.ts";

/** The log of each connector's database. `a` and `b` are rows of these tables, and `;` is a commit. */
const logs = new Map<string, string>();
/** The connectors whose databases do not respond. */
const unreachable = new Set<string>();
/** What the catalogue of each connector's database says about the row-level security of its topics. */
const rowSecurity = new Map<string, boolean>();
/** The position of each connector's last boundary. */
const marked = new Map<string, number>();
const scripted = source({
  config: {},
  async *read(context) {
    const { name } = context;
    await (context as InternalSourceContext).announceBoundaries?.(name);
    while (unreachable.has(name)) await context.sleep(5);
    const tables = { topics: [`${name}.a`, `${name}.b`], faults: new Map(), rowSecurity };
    using boundaries = await (context as InternalSourceContext).openBoundaries?.<number>({
      topicPrefix: name,
      topicOf: (table) => `${name}.${table}`,
      topics: () => tables.topics,
      ...(name === "checked" && { confirm: () => context.sleep(1).then(() => true) }),
      async probe() {
        const end = (logs.get(name) ?? "").lastIndexOf(";") + 1;
        return (position) => position >= end;
      },
    });
    for (let position = Number(context.offset?.position ?? 0); ;) {
      while (position === logs.get(name)?.length) await context.sleep(5);
      const entry = logs.get(name)?.[position++];
      if (entry === ";") {
        boundaries?.mark(position, [], tables);
        marked.set(name, position);
      } else yield { records: [{ topic: `${name}.${entry}`, value: { value: position } }], offset: { position } };
    }
  },
});

/** Its log is one snapshot, which ends at `;` and fails at `!`. A row of the table `x` is refused. */
const once = source({
  config: {},
  async *read(context) {
    const { name } = context;
    const { announceSnapshot, problems } = context as InternalSourceContext;
    const topicOf = (table: string): string => `${name}.${table}`;
    await announceSnapshot?.({ topicPrefix: name, topicOf, isNew: context.offset === undefined });
    if (unreachable.has(name)) throw new ConfigurationRefused("The database is gone.");
    for (let position = Number(context.offset?.position ?? 0); ;) {
      while (position === logs.get(name)?.length) await context.sleep(5);
      const entry = logs.get(name)?.[position++];
      if (entry === ";") return;
      if (entry === "!") throw new ConfigurationRefused("The snapshot has failed.");
      if (entry === "x") problems?.raise(createProblem("rows-refused", "public.x", "A row is too large."));
      yield { records: [{ topic: `${name}.public.${entry}`, value: { value: position } }], offset: { position } };
    }
  },
});

let node: RunningNode;
let opened: TestWorker;
before(async () => {
  const authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  node = await startNode({
    properties: { "authorizer.class.name": authorizer, "allow.everyone.if.no.acl.found": "true" },
  });
  opened = await openTestWorker(node.bootstrapServers, { connectors: { scripted, once } });
});
after(async () => {
  await opened[Symbol.asyncDispose]();
  await node.stop();
});

/** Starts a connector that has written one transaction, and a reader whose time can be advanced. */
async function start(name: string, config: Record<string, string> = {}, topicPrefix = name) {
  const real = createRealWorld({ logger: silentLogger });
  let skippedMs = 0;
  const monotonicMs = (): number => real.clock.monotonicMs() + skippedMs;
  const clock = new Proxy(real.clock, {
    get: (target, key) => (key === "monotonicMs" ? monotonicMs : Reflect.get(target, key)?.bind(target)),
  });
  const kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger, world: { ...real, clock } });
  const reader = new SourceBoundaries(kafka, { logger: silentLogger, changed() {} });
  const deadline = (timeoutMs = 30_000) => new Deadline(clock, timeoutMs);
  const [a, b] = [`${topicPrefix}.a`, `${topicPrefix}.b`];
  const stable = async (topic: string) =>
    listStableEnds(kafka, [await kafka.cluster.topic(topic, deadline())], deadline());
  const latest = async (topic: string) => (await reader.latest(await stable(topic))).get(topic);
  const fresh = async (topic: string, timeoutMs?: number) =>
    (await reader.fresh([topic], deadline(timeoutMs))).get(topic);
  async function append(entries: string): Promise<void> {
    const log = (logs.get(name) ?? "") + entries;
    logs.set(name, log);
    const position = log.replace(/;$/, "").length;
    await waitUntil(kafka, () => opened.worker.storage.offsets.get(name, {})?.position === position);
  }
  const written = append("ab;");
  await opened.worker.configure(name, {
    "connector.class": "scripted",
    "topic.creation.default.partitions": "1",
    ...config,
  });
  await written;
  return {
    ...{ a, b, kafka, reader, latest, fresh, append, deadline },
    async pause() {
      await opened.worker.setTarget(name, "PAUSED");
      await opened.reaches(name, "PAUSED", 0);
    },
    skip(ms: number) {
      skippedMs += ms;
    },
    untilReleased: (topic: string) =>
      waitUntil(kafka, async () => {
        skippedMs += 50;
        return (await latest(topic)) === undefined;
      }),
    async [Symbol.asyncDispose]() {
      reader.close();
      await kafka.close();
      if (opened.worker.names.includes(name)) await opened.worker.delete(name);
    },
  };
}

async function findProgressTopic(connector: string): Promise<string | undefined> {
  return (await opened.kafka.admin().topics.list()).find(({ name }) => name.endsWith(`-${connector}`))?.name;
}

async function deny(operation: Acl["operation"], resourceName: string): Promise<AsyncDisposable> {
  const resource = {
    resourceType: "TOPIC",
    patternType: "PREFIXED",
    resourceName,
    principal: "User:*",
    host: "*",
  } as const;
  const acls: Acl[] = [
    { ...resource, permissionType: "ALLOW", operation: "ALL" },
    { ...resource, permissionType: "DENY", operation },
  ];
  await opened.kafka.admin().acls.create(acls);
  return { [Symbol.asyncDispose]: async () => void (await opened.kafka.admin().acls.delete(acls)) };
}

test("a stopped connector's part of a transaction stays hidden, also behind aborted records, until its commit", async () => {
  await using shop = await start("stopped");
  assert.deepEqual(await shop.fresh(shop.a), [2]);
  await shop.append("a");
  await shop.pause();
  await using producer = opened.kafka.producer({ transactionalId: "aborting" });
  const aborting = producer.transaction(async (transaction) => {
    await Promise.all([shop.a, shop.b].map((topic) => transaction.send(topic, { value: "x" })));
    throw new Error("abort");
  });
  await assert.rejects(aborting, /abort/);
  assert.deepEqual((await shop.latest(shop.b))?.ends, [2]);
  shop.skip(20_000);
  await assert.rejects(shop.fresh(shop.a, 200), /connector stopped to update stopped.a timed out/);
  const stopped = await shop.latest(shop.a);
  assert.deepEqual(stopped?.ends, [2]);
  await opened.worker.setTarget("stopped", "STARTED");
  await shop.append("b");
  assert.deepEqual((await shop.latest(shop.a))?.ends, [2]);
  await shop.append(";");
  assert.deepEqual(await shop.fresh(shop.a), [6]);
  assert.ok(((await shop.latest(shop.a))?.completeMs ?? 0) > stopped.completeMs);
});

test("a quiet source stays current with few records, and fresh reads share requests", async () => {
  await using shop = await start("quiet");
  await shop.fresh(shop.a);
  const topic = (await findProgressTopic("quiet")) ?? "";
  await Promise.all(Array.from({ length: 100 }, () => shop.fresh(shop.a)));
  const laterMs = shop.kafka.cluster.world.clock.nowMs() + 2000;
  await waitUntil(shop.kafka, async () => ((await shop.latest(shop.a))?.completeMs ?? 0) > laterMs);
  const [end] = await shop.kafka.admin().records.offsets([{ topic, partition: 0 }], "latest");
  assert.ok(end !== undefined && end.error === undefined && end.offset < 50, JSON.stringify(end));
});

async function connectionPrototype() {
  const { cluster } = opened.kafka;
  const connection = await cluster.connection("any", new Deadline(cluster.world.clock, 30_000));
  return Object.getPrototypeOf(connection) as typeof connection;
}

/** Returns a function that counts the requests of all clients since then, by their API. */
async function countRequests(t: TestContext): Promise<(name: RegExp) => number> {
  const { mock } = t.mock.method(await connectionPrototype(), "call");
  return (name) => mock.calls.filter((call) => name.test(call.arguments[0]?.request.name ?? "")).length;
}

/** Commits transactions in the connector's database, about 20 ms apart. */
async function writeSteadily(name: string, count: number): Promise<void> {
  for (let left = count; left > 0; left--) {
    logs.set(name, `${logs.get(name)}a;`);
    await sleep(opened.kafka.cluster.world.clock, 20);
  }
}

test("a busy connector sends one Produce request for most commits, and fetches few of them", async (t) => {
  await using shop = await start("busy");
  // For two seconds after the start of a task, the worker fetches each offset.
  await writeSteadily("busy", 110);
  const count = await countRequests(t);
  await writeSteadily("busy", 60);
  const [commits, produced, fetched] = [count(/EndTxn/), count(/Produce/), count(/Fetch/)];
  assert(commits > 5 && produced < 1.3 * commits && fetched < commits, `${commits}, ${produced}, ${fetched}`);
  const [end] = (await shop.fresh(shop.a)) ?? [];
  assert.deepEqual([end], (await fetchHighWatermarks(shop.kafka.cluster, [shop.a], shop.deadline())).get(shop.a));
});

test("the heartbeats of a busy connector take no transactions of their own", async (t) => {
  await using shop = await start("beating");
  const endOf = async (): Promise<number> =>
    (await fetchHighWatermarks(shop.kafka.cluster, [shop.a], shop.deadline())).get(shop.a)?.[0] ?? 0;
  await shop.append("a;");
  const [first, startMs, count] = [await endOf(), shop.kafka.cluster.world.clock.nowMs(), await countRequests(t)];
  await writeSteadily("beating", 250);
  await shop.append("a;");
  // Each transaction with records has left a marker.
  const [commits, withRecords] = [count(/EndTxn/), (await endOf()) - first - 251];
  // Five heartbeats are due. One can precede the writes, and one fall into a stall of the machine.
  assert(commits - withRecords <= 2, `${commits} transactions, ${withRecords} with records`);
  assert(((await shop.latest(shop.a))?.completeMs ?? 0) > startMs + 2000);
});

test("a commit that arrives while its changes are written gets its boundary in their transaction", async (t) => {
  await using shop = await start("checked");
  const prototype = await connectionPrototype();
  const { call } = prototype;
  let commits = 0;
  t.mock.method(prototype, "call", async function (this: typeof prototype, ...args: Parameters<typeof call>) {
    const [{ name }, log] = [args[0].request, logs.get("checked") ?? ""];
    if (name.includes("EndTxn")) commits++;
    const response = await call.apply(this, args);
    if (name.includes("Produce") && log.endsWith("a")) {
      logs.set("checked", `${log};`);
      await waitUntil(shop.kafka, () => marked.get("checked") === log.length + 1);
    }
    return response;
  });
  for (let left = 20; left > 0; left--) {
    const [before] = (await shop.latest(shop.a))?.ends ?? [];
    logs.set("checked", `${logs.get("checked")}a`);
    await waitUntil(shop.kafka, async () => (await shop.latest(shop.a))?.ends?.[0] !== before);
  }
  assert(commits < 30, `${commits} transactions`);
});

test("an idle connector and its worker send at most four requests a second", async (t) => {
  await using shop = await start("idle");
  const count = await countRequests(t);
  await shop.deadline().sleep(5000);
  assert(count(/./) <= 20, `${count(/./)} requests`);
});

test("a boundary has the real offsets of records that follow those of another writer", async () => {
  await using shop = await start("shifted");
  await shop.append("a;");
  await using producer = opened.kafka.producer();
  await producer.send(shop.a, { value: "x" });
  await shop.append("a;");
  const written = await fetchHighWatermarks(shop.kafka.cluster, [shop.a], shop.deadline());
  assert.deepEqual((await shop.latest(shop.a))?.ends, written.get(shop.a));
});

test("with transaction.boundary=interval a commit has many transactions, and a fresh read does not wait for it", async (t) => {
  const config = { "transaction.boundary": "interval", "transaction.boundary.interval.ms": "5000" };
  await using shop = await start("timed", config);
  await shop.fresh(shop.a);
  const count = await countRequests(t);
  await writeSteadily("timed", 10);
  assert(count(/EndTxn/) <= 1);
  assert(((await shop.fresh(shop.a, 3000))?.[0] ?? 0) >= 13);
});

test("a topic that a transform has chosen has boundaries", async () => {
  const route = {
    "transforms.r.type": "RegexRouter",
    "transforms.r.regex": "routed(.*)",
    "transforms.r.replacement": "to$1",
  };
  await using shop = await start("routed", { transforms: "r", ...route }, "to");
  await shop.append("a");
  assert.deepEqual((await shop.latest(shop.a))?.ends, [2]);
});

test("another writer's record releases only its topic, and a fresh read includes it", async () => {
  await using shop = await start("shared");
  await using producer = opened.kafka.producer();
  await producer.send(shop.a, { value: "x" });
  assert.deepEqual(await shop.fresh(shop.a), [3]);
  await shop.append("b");
  await shop.pause();
  await producer.send(shop.a, { value: "y" });
  await shop.untilReleased(shop.a);
  shop.skip(20_000);
  assert.deepEqual(await shop.fresh(shop.a), [4]);
  assert.deepEqual((await shop.latest(shop.b))?.ends, [2]);
});

test("a fresh read includes another writer's record in a partition that was just added", async () => {
  await using shop = await start("grown");
  assert.deepEqual(await shop.fresh(shop.a), [2]);
  await opened.kafka.admin().topics.addPartitions([{ name: shop.a, partitions: 2 }]);
  await using producer = opened.kafka.producer();
  await producer.send(shop.a, { partition: 1, value: "x" });
  assert.deepEqual(await shop.fresh(shop.a), [2, 1]);
});

test("a worker without boundaries that finishes a transaction in one topic releases all", async () => {
  await using shop = await start("older");
  await shop.append("a");
  await shop.pause();
  assert.deepEqual((await shop.latest(shop.a))?.ends, [2]);
  await using producer = opened.kafka.producer({ transactionalId: "older" });
  await producer.transaction((transaction) => transaction.send(shop.b, { value: "x" }));
  shop.skip(20_000);
  assert.equal(await shop.fresh(shop.a), undefined);
  assert.equal(await shop.latest(shop.a), undefined);
});

for (const mayDelete of [true, false])
  test(`a deleted connector releases its topics ${mayDelete ? "with" : "without"} the permission DELETE`, async () => {
    const name = `deleted-${mayDelete}`;
    await using _denial = mayDelete ? undefined : await deny("DELETE", "_samsa-source-");
    await using shop = await start(name);
    await shop.append("a");
    assert.deepEqual((await shop.latest(shop.a))?.ends, [2]);
    await opened.worker.delete(name);
    await shop.untilReleased(shop.a);
    assert.equal((await findProgressTopic(name)) === undefined, mayDelete);
  });

test("a table keeps its row-level security without its connector, until a connector reports that it has ended", async () => {
  rowSecurity.set("tenants.a", true);
  await using shop = await start("tenants");
  const flags = (reader = shop.reader) => [shop.a, shop.b].map((topic) => reader.hasRowSecurity(topic));
  await shop.fresh(shop.a);
  await opened.worker.delete("tenants");
  await shop.untilReleased(shop.a);
  assert.deepEqual(flags(), [true, false]);
  const restarted = new SourceBoundaries(shop.kafka, { logger: silentLogger, changed() {} });
  using _closing = { [Symbol.dispose]: () => restarted.close() };
  await waitUntil(shop.kafka, () =>
    restarted.latest(new Map([[shop.a, [2]]])).then(() => flags(restarted)[0] === true),
  );
  rowSecurity.delete("tenants.a");
  await opened.worker.configure("tenants", { "connector.class": "scripted" });
  await shop.append("a;");
  await shop.fresh(shop.a);
  assert.deepEqual(flags(), [true, false]);
  rowSecurity.set("tenants.a", false);
  await shop.append("a;");
  await shop.fresh(shop.a);
  assert.deepEqual(flags(), [false, false]);
});

test("a recreated topic and a restored progress topic have no boundaries until the connector publishes again", async () => {
  await using shop = await start("restored");
  await shop.fresh(shop.a);
  await shop.pause();
  const { topics } = opened.kafka.admin();
  async function recreate(name: string): Promise<void> {
    const records: { key: Buffer | null; value: Buffer | null }[] = [];
    for await (const { key, value } of opened.kafka.consumer({ topics: name, from: "earliest", until: "end" }))
      records.push({ key, value });
    await topics.delete([name]);
    await topics.create([{ name, partitions: 1 }]);
    await using producer = opened.kafka.producer();
    await producer.send(name, records);
    shop.skip(5000);
  }
  await recreate(shop.a);
  await shop.untilReleased(shop.a);
  assert.deepEqual((await shop.latest(shop.b))?.ends, [2]);
  await recreate((await findProgressTopic("restored")) ?? "");
  await shop.untilReleased(shop.b);
  await assert.rejects(shop.fresh(shop.b, 500), /connector restored to start/);
  await opened.worker.setTarget("restored", "STARTED");
  await shop.append("a;");
  assert.deepEqual(await shop.fresh(shop.a), [3]);
});

test("a fresh read waits for a connector that was added again and cannot start, also if its reader knows the former one", async () => {
  await using shop = await start("again");
  const table = "again.public.a";
  for (let round = 0; round < 5; round++) await shop.fresh(shop.a);
  await shop.kafka.admin().topics.create([{ name: table, partitions: 1 }]);
  await opened.worker.delete("again");
  await waitUntil(shop.kafka, async () => (await findProgressTopic("again")) === undefined);
  unreachable.add("again");
  await opened.worker.configure("again", { "connector.class": "scripted" });
  await waitUntil(shop.kafka, async () => (await findProgressTopic("again")) !== undefined);
  assert.equal(await shop.fresh(shop.a), undefined, "the former connector's records are no response");
  await waitUntil(shop.kafka, async () => (await shop.latest(table)) === undefined && !!shop.reader.faultOf(table));
  await assert.rejects(shop.fresh(table, 200), /connector again to start and update again.public.a timed out/);
  assert.equal(shop.reader.completenessOf(table, { ends: [0], sampledMs: 1 }).completeMs, 0);
  unreachable.delete("again");
  await shop.append("a;");
  assert.deepEqual(await shop.fresh(shop.a), [4]);
});

test("a running connector whose progress topic is deleted creates it again", async () => {
  await using shop = await start("lost");
  await opened.kafka.admin().topics.delete([(await findProgressTopic("lost")) ?? ""]);
  await shop.append("a;");
  await waitUntil(shop.kafka, async () => ((await shop.fresh(shop.a))?.[0] ?? 0) >= 4);
});

test("a connector that lacks or loses the permission for its progress topic writes its records", async () => {
  await using early = await start("early");
  await using _denial = await deny("ALL", "_samsa-source-");
  await early.append("a;");
  await using late = await start("late");
  assert.equal(await late.latest(late.a), undefined);
});

/** Starts a connector that ends after its snapshot, and a reader that has imported its tables. */
async function startSnapshot(name: string, log: string) {
  const { kafka, worker } = opened;
  const { clock } = kafka.cluster.world;
  const reader = new SourceBoundaries(kafka, { logger: silentLogger, changed() {}, importedFrom: () => name });
  logs.set(name, log);
  await worker.configure(name, { "connector.class": "once", "topic.creation.default.partitions": "1" });
  await waitUntil(kafka, () => worker.storage.offsets.get(name, {}) !== undefined);
  return {
    fresh: async (timeoutMs = 30_000) =>
      (await reader.fresh([`${name}.public.a`], new Deadline(clock, timeoutMs))).get(`${name}.public.a`),
    async stateOf(table = "a"): Promise<string> {
      const [topic, sampledMs] = [`${name}.public.${table}`, Math.floor(clock.nowMs())];
      await reader.latest(new Map([[topic, [0]]]));
      const { completeMs, fault } = reader.completenessOf(topic, { ends: [0], sampledMs });
      return completeMs === sampledMs ? "current" : `${fault?.kind}: ${fault?.reason}`;
    },
    async [Symbol.asyncDispose]() {
      reader.close();
      await worker.delete(name);
    },
  };
}

test("the topics of a single snapshot are current from its end, also after a restart without its database", async () => {
  await using shop = await startSnapshot("single", "a");
  assert.match(await shop.stateOf(), /unknown: .*single has not finished its snapshot/);
  await assert.rejects(shop.fresh(200), /connector single to finish its snapshot of single.public.a timed out/);
  const fresh = shop.fresh();
  logs.set("single", "aaa;");
  assert(((await fresh)?.[0] ?? 0) >= 4, "a fresh read has the last rows");
  await waitUntil(opened.kafka, async () => (await shop.stateOf()) === "current");
  await opened.worker.setTarget("single", "STOPPED");
  await opened.reaches("single", "STOPPED");
  unreachable.add("single");
  await opened.worker.setTarget("single", "STARTED");
  await opened.reaches("single", "FAILED", 0);
  assert.equal(await shop.stateOf(), "current");
});

test("the topics of a single snapshot that has failed or was stopped are not current", async () => {
  await using failed = await startSnapshot("failed", "a");
  logs.set("failed", "a!");
  await opened.reaches("failed", "FAILED", 0);
  assert.match(await failed.stateOf(), /has not finished its snapshot/);
  await using stopped = await startSnapshot("halted", "a");
  await opened.worker.setTarget("halted", "STOPPED");
  await opened.reaches("halted", "STOPPED");
  assert.match(await stopped.stateOf(), /has not finished its snapshot/);
});

test("after a single snapshot, only the topic of a table with refused rows may differ", async () => {
  await using shop = await startSnapshot("refused", "ax;");
  await waitUntil(opened.kafka, async () => (await shop.stateOf()) === "current");
  assert.match(await shop.stateOf("x"), /differs: .*rows-refused for public.x/);
});
