/** Applications on a node: how they process records, share the work, and refuse what cannot work. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { int64, text } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { type Logger, silentLogger } from "@samsa/env";
import { streamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { streamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { tumbling } from "../dsl/aggregations/windows.ts";
import { topologyForHeartbeat } from "../group/heartbeat-topology.ts";
import { Builder } from "../index.ts";
import type { View } from "../runtime/queries.ts";
import type { Application } from "./application.ts";
import type { RunOptions } from "./options.ts";
import { RepartitionTopicPurger } from "./repartition-purge.ts";
import { run } from "./run.ts";

const { node, kafka, directory, createTopics: make } = await startApplicationFixture();

const texts = { key: text, value: text };

/** Creates the topics `in` and `out` of this test. */
function createTopics(name: string, partitions: number): Promise<void> {
  return make({ [`${name}-in`]: partitions, [`${name}-out`]: partitions });
}

function start(name: string, builder: Builder, options: Partial<RunOptions> = {}): Promise<Application> {
  const { bootstrapServers: brokers } = node;
  return run(builder, { brokers, applicationId: name, stateDirectory: directory, ...options });
}

async function send(topic: string, ...values: string[]): Promise<void> {
  const producer = kafka.producer();
  for (const value of values) producer.send(topic, { key: value, value });
  await producer.close();
}

async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setImmediate(resolve));
}

function counting(name: string): Builder {
  const builder = new Builder();
  const words = builder.stream(`${name}-in`, texts).groupBy((word) => word, { key: text });
  words.count({ store: "counts" }).toStream().to(`${name}-out`);
  return builder;
}

/** Reads counts until each word has the expected one. A larger count would mean that a record was counted twice. */
async function expectCounts(name: string, expected: Record<string, number>): Promise<void> {
  await using consumer = kafka.consumer({ topics: `${name}-out`, from: "earliest", key: text, value: int64 });
  const counts = new Map<string, number>();
  for await (const { key, value } of consumer) {
    assert(value <= (expected[key] ?? 0), `${key} has ${value}`);
    counts.set(key, value);
    if (Object.entries(expected).every(([word, count]) => counts.get(word) === count)) return;
  }
}

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`aggregates continue from their previous values after a streams application restarts (${guarantee})`, async () => {
    const name = `counts-${guarantee}`;
    await createTopics(name, 2);
    const first = await start(name, counting(name), { guarantee });
    await send(`${name}-in`, "a", "b", "a");
    await expectCounts(name, { a: 2, b: 1 });
    assert.equal(await first.read<string, number>({ store: "counts" }).get("a"), 2);
    await first.close();
    assert.equal(first.state, "closed");
    await send(`${name}-in`, "a", "c");
    await using _second = await start(name, counting(name), { guarantee });
    await expectCounts(name, { a: 3, b: 1, c: 1 });
  });
}

test("streams instances share the tasks, and the tasks of a closed instance move to the remaining instances", async () => {
  await createTopics("shared", 4);
  const first = await start("shared", counting("shared"));
  await first.running();
  assert.equal(first.tasks.length, 8);
  await using second = await start("shared", counting("shared"), { stateDirectory: join(directory, "second") });
  for await (const _state of second.states()) if (second.tasks.length === 4) break;
  assert.equal(first.tasks.length, 4);
  await send("shared-in", "a", "b", "c", "d", "a");
  await expectCounts("shared", { a: 2, b: 1, c: 1, d: 1 });
  await first.close();
  for await (const _state of second.states()) if (second.tasks.length === 8) break;
  await send("shared-in", "a", "d");
  await expectCounts("shared", { a: 3, b: 1, c: 1, d: 2 });
});

test("a streams instance is not in the state 'running' while it waits for another instance to release tasks", async () => {
  await createTopics("waiting", 4);
  // The first one hears late that it has to give tasks away.
  const change = { type: "group", name: "waiting", set: { "streams.heartbeat.interval.ms": "1000" } } as const;
  for (const { error } of await kafka.admin().configs.alter([change])) assert.equal(error, undefined);
  await using first = await start("waiting", counting("waiting"));
  await first.running();
  await using second = await start("waiting", counting("waiting"), { stateDirectory: join(directory, "second") });
  await second.running();
  assert.equal(second.tasks.length, 4);
});

function failingOn(name: string, bad: string): Builder {
  const builder = new Builder();
  const checked = builder.stream(`${name}-in`, texts).mapValues(
    (value) => {
      if (value === bad) throw new Error(`no ${bad} here`);
      return 1;
    },
    { value: int64 },
  );
  checked.to(`${name}-out`);
  return builder;
}

test("a standby instance takes over a task without restoring its stores again", async () => {
  await createTopics("reserve", 1);
  const change = { type: "group", name: "reserve", set: { "streams.num.standby.replicas": "1" } } as const;
  for (const { error } of await kafka.admin().configs.alter([change])) assert.equal(error, undefined);
  const logged: string[] = [];
  const logger: Logger = {
    ...silentLogger,
    info: (message, fields) => void logged.push(`${message} ${JSON.stringify(fields)}`),
  };
  const first = await start("reserve", counting("reserve"));
  await first.running();
  const second = await start("reserve", counting("reserve"), { stateDirectory: join(directory, "second"), logger });
  // The group decides which instance has which task. The one without the store's task copies it.
  await until(() => [...first.standbys, ...second.standbys].some(({ name }) => name === "1_0"));
  const words = Array.from({ length: 100 }, (_, number) => `word${number}`);
  await send("reserve-in", ...words);
  await expectCounts("reserve", Object.fromEntries(words.map((word) => [word, 1])));
  const copying = second.standbys.length > 0 ? second : first;
  await until(() => copying.standbys.some(({ copied }) => copied === words.length));
  await (copying === second ? first : second).close();
  await send("reserve-in", "word7");
  await expectCounts("reserve", { ...Object.fromEntries(words.map((word) => [word, 1])), word7: 2 });
  if (copying === second) assert(logged.includes('Task 1_0 is ready {"restored":0}'), logged.join("\n"));
  await copying.close();
});

test("a global table is fully loaded before the first record is processed", async () => {
  await createTopics("looked-up", 2);
  const [made] = await kafka
    .admin()
    .topics.create([{ name: "prices", partitions: 3, configs: { "cleanup.policy": "compact" } }]);
  assert.equal(made?.error, undefined);
  await send("prices", "a", "b", "c", "d");
  await send("looked-up-in", "a", "b", "x", "d");
  const builder = new Builder();
  const prices = builder.globalTable("prices", texts);
  builder
    .stream("looked-up-in", texts)
    .join(prices, () => 1, { on: (value) => value, value: int64 })
    .to("looked-up-out");
  await using application = await start("looked-up", builder);
  await expectCounts("looked-up", { a: 1, b: 1, d: 1 });
  assert.equal(await application.read(prices.view).get("c"), "c");
});

test("on every streams instance, locate returns the instance that hosts a key", async () => {
  await createTopics("located", 4);
  const build = () => {
    const builder = new Builder();
    const words = builder.stream("located-in", texts).groupBy((word) => word, { key: text });
    const windows = words.window(tumbling({ sizeMs: 10, graceMs: 0 })).count({ store: "windows" }).view;
    const view: View<string, number> = words.count({ store: "counts" }).view;
    return { builder, view, windows };
  };
  const [one, two] = [build(), build()];
  await using first = await start("located", one.builder, { endpoint: "first:1" });
  const second = { stateDirectory: join(directory, "second"), endpoint: "second:2" };
  await using other = await start("located", two.builder, second);
  const words = ["a", "b", "c", "d", "e", "f", "g", "h"];
  await send("located-in", ...words);
  const locations = (): (string | null)[] => words.map((word) => first.locate(one.view, word));
  await until(() => new Set(locations()).size === 2 && !locations().includes(null));
  await until(() => JSON.stringify(locations()) === JSON.stringify(words.map((word) => other.locate(two.view, word))));
  await Promise.all([first.running(), other.running()]);
  for (const [index, word] of words.entries()) {
    const owner = locations()[index] === "first:1" ? first : other;
    const view = owner === first ? one.view : two.view;
    while ((await owner.read(view).get(word)) !== 1) await new Promise((resolve) => setImmediate(resolve));
    assert.deepEqual(
      [first.hasRows(one.view, word), other.hasRows(two.view, word)],
      [owner === first, owner === other],
    );
    assert.equal(first.locate(one.windows, { key: word, startMs: 10, endMs: 20 }), locations()[index]);
  }
  assert.equal(first.hasRows(one.view), false);
  await other.close();
  await until(() => first.hasRows(one.view));
});

test("one streams instance can request the shutdown of all instances", async () => {
  await createTopics("ended", 1);
  const first = await start("ended", counting("ended"));
  const second = await start("ended", counting("ended"), { stateDirectory: join(directory, "second") });
  await Promise.all([first.running(), second.running()]);
  await send("ended-in", "a", "b");
  await expectCounts("ended", { a: 1, b: 1 });
  await Promise.all([first.stopAll(), second.ended]);
  assert.deepEqual([first.state, second.state], ["closed", "closed"]);
});

test("records of repartition topics are deleted when their offsets are committed", async () => {
  await createTopics("purged", 1);
  await send("purged-in", "a", "b", "c");
  const input = { topic: "purged-in", partition: 0 };
  const purge = new RepartitionTopicPurger({
    kafka,
    logger: silentLogger,
    expired: async () => [],
    committed: () => [{ ...input, offset: 2 }],
  });
  await purge.purge();
  purge.stop();
  const [begin] = await kafka.admin().records.offsets([input], "earliest");
  assert(begin !== undefined && begin.error === undefined);
  assert.equal(begin.offset, 2);
});

test("with exactly-once, processing resumes from the last commit after the transaction was aborted externally", async () => {
  await createTopics("fenced", 1);
  await using _application = await start("fenced", counting("fenced"), { guarantee: "exactly-once" });
  await send("fenced-in", "a");
  await expectCounts("fenced", { a: 1 });
  const { transactions } = kafka.admin();
  const ids = (await transactions.list()).map(({ transactionalId }) => transactionalId);
  const own = ids.find((id) => id.startsWith("fenced-"));
  assert(own !== undefined, ids.join());
  await transactions.fence(own);
  await send("fenced-in", "a", "b");
  await expectCounts("fenced", { a: 2, b: 1 });
});

test("a streams instance skips deleted records of an internal topic and continues with the next available record", async () => {
  await createTopics("deleted", 1);
  const first = await start("deleted", counting("deleted"));
  await send("deleted-in", "a");
  await expectCounts("deleted", { a: 1 });
  await first.close();
  const partition = { topic: "deleted-counts-repartition", partition: 0 };
  await send(partition.topic, "gone", "gone");
  const [end] = await kafka.admin().records.offsets([partition], "latest");
  assert(end !== undefined && end.error === undefined);
  const [deleted] = await kafka.admin().records.delete([{ ...partition, offset: end.offset }]);
  assert.equal(deleted?.error, undefined);
  await send(partition.topic, "b");
  await using _second = await start("deleted", counting("deleted"));
  await expectCounts("deleted", { a: 1, b: 1 });
});

test("a step that throws stops a streams application with the reason, and its record is processed again after a restart", async () => {
  await createTopics("stopped", 1);
  const application = await start("stopped", failingOn("stopped", "b"));
  await send("stopped-in", "a", "b", "c");
  await assert.rejects(application.ended, /mapValues \(\S+\) failed at offset 1 of stopped-in-0: no b here/);
  assert.equal(application.state, "failed");
  await using _fixed = await start("stopped", failingOn("stopped", "nothing"));
  await expectCounts("stopped", { a: 1, b: 1, c: 1 });
});

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`a result that the output topic rejects stops a streams application, and the input is processed again (${guarantee})`, async () => {
    const name = `refused-${guarantee}`;
    await createTopics(name, 1);
    const allow = async (bytes: number): Promise<void> => {
      const set = { "max.message.bytes": String(bytes) };
      const [altered] = await kafka.admin().configs.alter([{ type: "topic", name: `${name}-out`, set }]);
      assert.equal(altered?.error, undefined);
    };
    const builder = new Builder();
    builder.stream(`${name}-in`, texts).to(`${name}-out`);
    const large = "x".repeat(5000);
    await allow(1000);
    const application = await start(name, builder, { guarantee });
    await send(`${name}-in`, "a", large, "b");
    await assert.rejects(application.ended, { code: "MESSAGE_TOO_LARGE" });
    await allow(100_000);
    await using _second = await start(name, builder, { guarantee });
    await using consumer = kafka.consumer({ topics: `${name}-out`, from: "earliest", ...texts });
    await send(`${name}-in`, "c");
    const seen = new Set<string>();
    for await (const { value } of consumer) if (seen.add(value).has("c")) break;
    // With at least once, "b" may have been written already when the application ended.
    assert.deepEqual([...seen].toSorted(), ["a", "b", "c", large]);
  });
}

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`a streams result that the output topic rejects can be handled as a bad record, and other records continue (${guarantee})`, async () => {
    const name = `large-${guarantee}`;
    await createTopics(name, 1);
    await make({ [`${name}-dead`]: 1 });
    const set = { "max.message.bytes": "1000" };
    const [altered] = await kafka.admin().configs.alter([{ type: "topic", name: `${name}-out`, set }]);
    assert.equal(altered?.error, undefined);
    const builder = new Builder();
    builder.stream(`${name}-in`, texts).to(`${name}-out`);
    const onBadRecord = { deadLetterTopic: `${name}-dead` };
    await using application = await start(name, builder, { guarantee, onBadRecord });
    const large = "x".repeat(5000);
    await send(`${name}-in`, "a", large, "b", large, "c");
    const read = async (topic: string, isLast: (values: ReadonlySet<string>) => boolean): Promise<string[]> => {
      await using consumer = kafka.consumer({ topics: topic, from: "earliest", ...texts });
      const seen = new Set<string>();
      for await (const { value, headers } of consumer)
        if (isLast(seen.add(headers["__streams.errors.offset"]?.toString() ?? value))) break;
      return [...seen];
    };
    assert.deepEqual(await read(`${name}-out`, (values) => values.has("c")), ["a", "b", "c"]);
    assert.deepEqual(await read(`${name}-dead`, ({ size }) => size === 2), ["1", "3"]);
    assert.equal(application.state, "running");
  });
}

test("a streams application skips a bad record, or sends it unchanged to the dead letter topic", async () => {
  await createTopics("bad", 1);
  const [made] = await kafka.admin().topics.create([{ name: "dead", partitions: 1 }]);
  assert.equal(made?.error, undefined);
  const onBadRecord = { deadLetterTopic: "dead" };
  await using _application = await start("bad", failingOn("bad", "b"), { onBadRecord });
  await send("bad-in", "a", "b", "c");
  await expectCounts("bad", { a: 1, c: 1 });
  await using consumer = kafka.consumer({ topics: "dead", from: "earliest", ...texts });
  for await (const { key, value, headers } of consumer) {
    assert.deepEqual([key, value], ["b", "b"]);
    assert.equal(headers["__streams.errors.message"]?.toString(), "no b here");
    assert.equal(headers["__streams.errors.offset"]?.toString(), "1");
    break;
  }
});

test("a streams application with a changed topology starts once its old version has stopped, and keeps its aggregates", async () => {
  await createTopics("grown", 1);
  const first = await start("grown", counting("grown"));
  await send("grown-in", "a", "b", "a");
  await expectCounts("grown", { a: 2, b: 1 });
  const grown = counting("grown");
  grown.stream("grown-out", { key: text, value: int64 }).toTable({ store: "newest" });
  await assert.rejects(
    start("grown", grown),
    /new topics: grown-out, grown-newest-changelog\), but 1 of its instances/,
  );
  await first.close();
  await using _second = await start("grown", grown);
  await send("grown-in", "a");
  await expectCounts("grown", { a: 3, b: 1 });
});

test("a streams application starts although its empty group has a stored topology with different co-partition groups", async () => {
  await createTopics("alike", 1);
  const builder = new Builder();
  const rows = builder.table("alike-out", texts);
  builder
    .stream("alike-in", texts)
    .join(rows, (value) => value)
    .to("alike-told", texts);
  const graph = topologyForHeartbeat(builder.topology, "alike");
  assert(graph[0]?.copartitionGroups.length === 1);
  const deadline = new Deadline(kafka.cluster.world.clock, 10_000);
  const heartbeat = { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse };
  const member = { groupId: "alike", memberId: "other", activeTasks: [], standbyTasks: [], warmupTasks: [] };
  const subtopologies = graph.map((each) => ({ ...each, copartitionGroups: [] }));
  const joining = { topology: { epoch: 0, subtopologies }, processId: "other", rebalanceTimeoutMs: 1000 };
  for (const part of [{ memberEpoch: 0, ...joining }, { memberEpoch: -1 }]) {
    const message = () => ({ ...member, ...part });
    const { errorMessage } = await kafka.cluster.send({ group: "alike" }, heartbeat, message, { deadline });
    assert.equal(errorMessage, null);
  }
  await using application = await start("alike", builder);
  await application.running();
});

test("adding a step before an unnamed store fails the start until the store is given its previous name", async () => {
  await createTopics("moved", 1);
  const build = (store?: string): Builder => {
    const builder = new Builder();
    let words = builder.stream("moved-in", texts);
    if (store !== "first") words = words.filter((word) => word !== "b");
    words
      .groupByKey()
      .count(store === undefined || store === "first" ? {} : { store })
      .toStream()
      .to("moved-out");
    return builder;
  };
  const first = await start("moved", build("first"));
  await send("moved-in", "a");
  await expectCounts("moved", { a: 1 });
  await first.close();
  await assert.rejects(start("moved", build()), /set \{ store: "KSTREAM-AGGREGATE-STATE-STORE-0000000001" \} there/);
  await using _second = await start("moved", build("KSTREAM-AGGREGATE-STATE-STORE-0000000001"));
  await send("moved-in", "a", "b");
  await expectCounts("moved", { a: 2 });
});

test("a streams application refuses to start if a generated store name now belongs to another aggregation", async () => {
  await make({ "old-in": 1, "new-in": 1, "taken-out": 1 });
  const countAll = (...topics: string[]): Builder => {
    const builder = new Builder({ key: text, value: text });
    for (const topic of topics) builder.stream(topic).groupByKey().count().toStream().to("taken-out");
    return builder;
  };
  await send("old-in", "a", "a", "a");
  const first = await start("taken", countAll("old-in"));
  await expectCounts("taken", { a: 3 });
  await first.close();
  const both = countAll("new-in", "old-in");
  await assert.rejects(start("taken", both), /use the data of other steps.*STORE-0000000001 belonged to another/);
  await send("new-in", "b", "a");
  await using _second = await start("taken", both, { movedStores: "reset" });
  await using consumer = kafka.consumer({ topics: "taken-out", from: "earliest", key: text, value: int64 });
  const counts: string[] = [];
  for await (const { key, value } of consumer) if (counts.push(`${key} ${value}`) === 5) break;
  assert.deepEqual(counts, ["a 1", "a 2", "a 3", "b 1", "a 1"]);
});

test("a streams application names a missing topic once, and starts when it is created", async () => {
  const warnings: string[] = [];
  const warned = Promise.withResolvers<void>();
  const logger: Logger = { ...silentLogger, warn: (message) => warned.resolve(void warnings.push(message)) };
  const starting = start("awaited", counting("awaited"), { logger });
  await Promise.race([warned.promise, starting]);
  await createTopics("awaited", 1);
  await using _ = await starting;
  assert.deepEqual(warnings, [
    "The application waits for a topic. The topic awaited-in does not exist. Check its name, or create it",
  ]);
});

test("a streams application with an invalid configuration is rejected at the start", async () => {
  await assert.rejects(
    start("nothing", counting("nothing"), { startTimeoutMs: 1000 }),
    /reads a topic that is missing: nothing-in/,
  );
  await kafka.admin().topics.create([
    { name: "two", partitions: 2 },
    { name: "three", partitions: 3 },
  ]);
  const builder = new Builder();
  builder
    .stream("two", texts)
    .join(builder.table("three", texts), (value) => value)
    .to("out", texts);
  await assert.rejects(start("unequal", builder, { startTimeoutMs: 1000 }), /two has 2, three has 3/);
  await assert.rejects(start("no id", counting("a")), /"no id" is not valid in a topic name/);
});

test("a signal ends the start of a streams application, but not a started one", async () => {
  const aborted = { code: "ABORTED" };
  await assert.rejects(start("signal", counting("signal"), { signal: AbortSignal.timeout(100) }), aborted);
  await createTopics("signal", 1);
  await assert.rejects(start("signal", counting("signal"), { signal: AbortSignal.abort() }), aborted);

  await send("signal-in", "a");
  const loading = new AbortController();
  const builder = counting("signal");
  const prepare = (): Promise<void> => new Promise(() => loading.abort());
  await createTopics("signal-global", 1);
  await kafka.producer().send("signal-global-in", { key: "a", value: "1" });
  builder.globalTable("signal-global-in", { key: text, value: { ...text, prepare }, allowExpiry: true });
  await assert.rejects(start("signal", builder, { signal: loading.signal }), aborted);

  const late = new AbortController();
  await using application = await start("signal", counting("signal"), { signal: late.signal });
  late.abort();
  await application.running();
  await kafka.admin().groups.caughtUp("signal");
});

test("a streams application can skip the existing input records at its first start", async () => {
  await createTopics("late", 1);
  await send("late-in", "old");
  const builder = new Builder();
  builder.stream("late-in", { ...texts, from: "latest" }).to("late-out");
  await using application = await start("late", builder);
  await application.running();
  await send("late-in", "new");
  await using consumer = kafka.consumer({ topics: "late-out", from: "earliest", ...texts });
  for await (const { value } of consumer) {
    assert.equal(value, "new");
    return;
  }
});
