/** Whatever fails, no record is lost, and with exactly-once none is counted twice. */
import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { int64, Kafka, text } from "@samsa/client";
import { startNode } from "samsa";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { type Application, Builder, type RunOptions, run } from "../index.ts";

// A deleted topic must not be created again by a metadata request.
const {
  node,
  kafka,
  directory,
  createTopics: make,
} = await startApplicationFixture({ "auto.create.topics.enable": "false" });

const texts = { key: text, value: text };

function createTopics(...names: string[]): Promise<void> {
  return make(Object.fromEntries(names.map((name) => [name, 1])));
}

function start(name: string, builder: Builder, options: Partial<RunOptions> = {}): Promise<Application> {
  return run(builder, {
    brokers: node.bootstrapServers,
    applicationId: name,
    stateDirectory: directory,
    ...options,
  });
}

async function send(topic: string, ...values: string[]): Promise<void> {
  const producer = kafka.producer();
  for (const value of values) producer.send(topic, { key: value, value });
  await producer.close();
}

/** Counts the words of `in`, and throws when it has counted the bad one. */
function counting(input: string, output: string, bad?: string): Builder {
  const builder = new Builder();
  const counts = builder.stream(input, texts).groupByKey().count({ store: "counts" });
  const emitted = counts.toStream().peek((_count, key) => {
    if (key === bad) throw new Error(`no ${bad} here`);
  });
  emitted.to(output);
  return builder;
}

/** Returns the emitted counts up to this word. */
async function countsUntil(topic: string, word: string): Promise<Map<string, number>> {
  await using consumer = kafka.consumer({ topics: topic, from: "earliest", key: text, value: int64 });
  const counts = new Map<string, number>();
  for await (const { key, value } of consumer) if (counts.set(key, value).has(word)) break;
  return counts;
}

test("the state store changes of an aborted transaction are rolled back", async () => {
  await createTopics("failed-in", "failed-out");
  await send("failed-in", "a", "a", "b");
  const failing = await start("failed", counting("failed-in", "failed-out", "b"), { guarantee: "exactly-once" });
  await assert.rejects(failing.ended, /no b here/);
  await using _fixed = await start("failed", counting("failed-in", "failed-out"), { guarantee: "exactly-once" });
  assert.deepEqual(Object.fromEntries(await countsUntil("failed-out", "b")), { a: 2, b: 1 });
});

test("a state store whose changelog was deleted starts empty", async () => {
  await createTopics("cleared-in", "cleared-out");
  const first = await start("cleared", counting("cleared-in", "cleared-out"));
  await send("cleared-in", "a", "a", "a", "b");
  assert.deepEqual(Object.fromEntries(await countsUntil("cleared-out", "b")), { a: 3, b: 1 });
  await first.close();
  const [deleted] = await kafka.admin().topics.delete(["cleared-counts-changelog"]);
  assert.equal(deleted?.error, undefined);
  await using _second = await start("cleared", counting("cleared-in", "cleared-out"));
  await send("cleared-in", "a", "c");
  assert.deepEqual(Object.fromEntries(await countsUntil("cleared-out", "c")), { a: 1, b: 1, c: 1 });
});

test("streams instances with only in-memory stores share neither a state directory nor a process id", async () => {
  await createTopics("plain-in", "plain-out");
  const builder = new Builder();
  builder.stream("plain-in", texts).to("plain-out");
  await using _application = await start("plain", builder);
  assert(!(await readdir(directory)).includes("plain"));
});

test("a streams application skips input records that were deleted before they were read", async () => {
  await createTopics("gone-in", "gone-out");
  const first = await start("gone", counting("gone-in", "gone-out"));
  await send("gone-in", "a");
  await countsUntil("gone-out", "a");
  await first.close();
  await send("gone-in", "a", "b", "c");
  const [deleted] = await kafka.admin().records.delete([{ topic: "gone-in", partition: 0, offset: 3 }]);
  assert.equal(deleted?.error, undefined);
  await using _second = await start("gone", counting("gone-in", "gone-out"));
  assert.deepEqual(Object.fromEntries(await countsUntil("gone-out", "c")), { a: 1, c: 1 });
});

test("a streams application commits past transaction markers and aborted records", async () => {
  await createTopics("marked-in", "marked-out");
  await using application = await start("marked", counting("marked-in", "marked-out"));
  const producer = kafka.producer({ transactionalId: "marks" });
  await producer.transaction((transaction) => void transaction.send("marked-in", { key: "a", value: "a" }));
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send("marked-in", { key: "b", value: "b" });
    throw new Error("given up");
  });
  await assert.rejects(aborted, /given up/);
  await producer.close();
  const { groups } = kafka.admin();
  const end = 4;
  for (;;) {
    const [found] = await groups.offsets("marked");
    if (found?.offset === end) break;
  }
  assert.deepEqual(application.tasks, [{ name: "0_0", lag: 0 }]);
});

test("a streams application that starts at the latest offset misses no record produced after its first start", async () => {
  await createTopics("late-in", "late-out");
  const builder = (): Builder => {
    const late = new Builder();
    late.stream("late-in", { ...texts, from: "latest" }).to("late-out");
    return late;
  };
  await send("late-in", "old");
  const first = await start("late", builder());
  await first.running();
  await first.close();
  await send("late-in", "new");
  await using _second = await start("late", builder());
  await using consumer = kafka.consumer({ topics: "late-out", from: "earliest", ...texts });
  for await (const { value } of consumer) {
    assert.equal(value, "new");
    break;
  }
});

test("an undeserializable record of a global table fails the start, or is skipped if so configured", async () => {
  await createTopics("broken-in", "broken-out", "broken-table");
  await send("broken-table", "no number");
  const builder = new Builder();
  const table = builder.globalTable("broken-table", { key: text, value: int64, allowExpiry: true });
  const joined = builder.stream("broken-in", texts).join(table, (value) => value, { on: (value) => value });
  joined.to("broken-out", texts);
  await assert.rejects(start("broken", builder), /the global table of broken-table failed at offset 0/);
  await using application = await start("broken", builder, { onBadRecord: "skip" });
  await application.running();
});

test("a streams application whose input topic is deleted fails with the reason", async () => {
  await createTopics("deleted-in", "deleted-out");
  const application = await start("deleted", counting("deleted-in", "deleted-out"));
  await application.running();
  const [deleted] = await kafka.admin().topics.delete(["deleted-in"]);
  assert.equal(deleted?.error, undefined);
  await assert.rejects(application.ended, /Source topics deleted-in are missing/);
});

test("a streams application closes and releases its state directory although a processor's close throws", async () => {
  const [made] = await kafka.admin().topics.create([{ name: "closing-in", partitions: 2 }]);
  assert.equal(made?.error, undefined);
  const builder = new Builder();
  const close = (): never => {
    throw new Error("it cannot end");
  };
  const counts = builder.stream("closing-in", texts).groupByKey().count({ store: "counts" }).toStream();
  counts.process(() => ({ process() {}, close }));
  const first = await start("closing", builder);
  await first.running();
  await first.close();
  await first.ended;
  // The directory is free again.
  const second = await start("closing", builder);
  await second.close();
});

test("a streams application's close returns in time when the brokers are unreachable", {
  timeout: 30_000,
}, async () => {
  const alone = await startNode();
  await using client = new Kafka({ brokers: alone.bootstrapServers });
  for (const { error } of await client.admin().topics.create([{ name: "away-in" }, { name: "away-out" }]))
    assert.equal(error, undefined);
  const builder = counting("away-in", "away-out");
  const { bootstrapServers: brokers } = alone;
  const application = await run(builder, { brokers, applicationId: "away", stateDirectory: directory });
  await client.producer().send("away-in", { key: "a", value: "a" });
  await client.admin().groups.caughtUp("away");
  await alone.stop();
  await application.close({ timeoutMs: 100 });
  assert.equal(application.state, "closed");
});

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`a streams application resumes after its broker restarts (${guarantee})`, { timeout: 60_000 }, async () => {
    const dataDirectory = join(directory, `broker of ${guarantee}`);
    const before = await startNode({ directory: dataDirectory });
    const { port, bootstrapServers: brokers } = before;
    await using client = new Kafka({ brokers });
    for (const { error } of await client.admin().topics.create([{ name: "back-in" }, { name: "back-out" }]))
      assert.equal(error, undefined);
    const builder = counting("back-in", "back-out");
    const options = { brokers, applicationId: `back-${guarantee}`, stateDirectory: directory, guarantee };
    const application = await run(builder, options);
    const sendAndRead = async (word: string): Promise<number | undefined> => {
      await client.producer().send("back-in", { key: word, value: word });
      await using consumer = client.consumer({ topics: "back-out", from: "earliest", key: text, value: int64 });
      const counts = new Map<string, number>();
      for await (const { key, value } of consumer) if (counts.set(key, value).has(word)) break;
      return counts.get("a");
    };
    assert.equal(await sendAndRead("a"), 1);
    await before.stop();
    await using _after = await startNode({ directory: dataDirectory, port });
    await client.producer().send("back-in", { key: "a", value: "a" });
    assert.equal(await sendAndRead("b"), 2);
    assert.equal(application.state, "running");
    await application.close();
  });
}
