/** Applications on a node with large stores, large records, busy keys and added partitions. */
import assert from "node:assert/strict";
import { watch } from "node:fs";
import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { type Application, Builder } from "../index.ts";
import type { InternalRunOptions } from "./options.ts";
import { runWithStateStorage } from "./run.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture({
  "message.max.bytes": "10000000",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": "100",
});
const texts = { key: text, value: text };
const waiting = { timeout: 60_000 };

function start(
  applicationId: string,
  builder: Builder,
  options: Partial<InternalRunOptions> = {},
): Promise<Application> {
  const brokers = node.bootstrapServers;
  return runWithStateStorage(builder, {
    applicationId,
    brokers,
    stateDirectory: directory,
    logger: silentLogger,
    ...options,
  });
}

/** Returns the committed values up to the first one that is `last`. */
async function valuesUntil(topic: string, last: string): Promise<string[]> {
  await using consumer = kafka.consumer({ topics: topic, from: "earliest", value: text });
  const values: string[] = [];
  for await (const { value } of consumer) {
    values.push(value);
    if (value === last) break;
  }
  return values;
}

const numbers = (length: number): string[] => Array.from({ length }, (_, number) => String(number));

async function sendWithOneKey(topic: string, values: readonly string[]): Promise<void> {
  await using producer = kafka.producer();
  for (const value of values) producer.send(topic, { key: "busy", value });
}

test("a store that is far behind its changelog is sorted, gets the latest value of each key, and keeps its position", async (t) => {
  const changelog = "behind-rows-changelog";
  await createTopics({ "behind-in": 1, [changelog]: 1 });
  const expected = new Map<string, string>();
  await using producer = kafka.producer();
  for (let number = 0; number < 40_000; number++) {
    const [key, value] = [String((number * 7919) % 15_001), number % 7 === 0 ? null : String(number)];
    if (value === null) expected.delete(key);
    else expected.set(key, value);
    producer.send(changelog, { key, value });
  }
  await producer.flush();
  await kafka.admin().groups.alterOffsets("behind", [{ topic: "behind-in", partition: 0, offset: 0 }]);
  const builder = new Builder(texts);
  const { view } = builder.table<string, string>("behind-in", { store: "rows" });
  const restored: unknown[] = [];
  const info = (message: string, fields?: Readonly<Record<string, unknown>>): void => {
    if (message.endsWith("is ready")) restored.push(fields?.restored);
  };
  const taskDirectory = join(directory, "behind", "0_0");
  await mkdir(taskDirectory, { recursive: true });
  const written = new Set<string | null>();
  const watcher = watch(taskDirectory, (_event, name) => written.add(name));
  t.after(() => watcher.close());
  for (let starts = 0; starts < 2; starts++) {
    await using application = await start("behind", builder, { logger: { ...silentLogger, info } });
    await application.running();
    const rows = new Map<string, string>();
    for await (const [key, value] of application.read(view).range()) rows.set(key, value);
    assert.deepEqual(rows, expected);
    assert.deepEqual(await readdir(taskDirectory), ["data.mdb", "lock.mdb"]);
  }
  assert.deepEqual(restored, [40_000, 0]);
  await t.waitFor(() => assert(written.has("0.sorting"), "the rows were not sorted"), waiting);
});

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`the output has every update of a key, and the changelog one for each commit (${guarantee})`, async () => {
    const name = `updates-${guarantee}`;
    await createTopics({ [`${name}-in`]: 1, [`${name}-out`]: 1 });
    await sendWithOneKey(`${name}-in`, numbers(2000));
    const builder = new Builder(texts);
    const grouped = builder.stream<string, string>(`${name}-in`).groupByKey();
    const latest = grouped.reduce((_, value) => value, { store: "latest" });
    latest.toStream().to(`${name}-out`);
    await using _application = await start(name, builder, { guarantee });
    assert.deepEqual(await valuesUntil(`${name}-out`, "1999"), numbers(2000));
    const changes = await valuesUntil(`${name}-latest-changelog`, "1999");
    assert(changes.length < 100, `${changes.length} changes`);
  });

  test(`a record of 2 MB reaches a store and a topic that allow it (${guarantee})`, async () => {
    const name = `large-${guarantee}`;
    await createTopics({ [`${name}-in`]: 1, [`${name}-out`]: 1 });
    const value = "x".repeat(2_000_000);
    await kafka.producer({ requestBytesMax: 10_000_000 }).send(`${name}-in`, { key: "a", value });
    const builder = new Builder(texts);
    builder.table(`${name}-in`, { store: "rows" }).toStream().to(`${name}-out`);
    await using application = await start(name, builder, { guarantee });
    for (const topic of [`${name}-out`, `${name}-rows-changelog`])
      assert.deepEqual(await Promise.race([valuesUntil(topic, value), application.ended]), [value]);
  });
}

/** A transaction waits for calls only if its results were sent early, as they are when they fill the memory. */
const shortTransactions = { transactionTimeoutMs: 1500, holdsResults: false } as const;

test("the calls of a busy key fit into transactions, so none is repeated", async () => {
  await createTopics({ "busy-in": 1, "busy-out": 1 });
  await sendWithOneKey("busy-in", numbers(40));
  let calls = 0;
  const builder = new Builder(texts);
  const call = (value: string): Promise<string> => {
    assert(++calls <= 40, "a call is repeated");
    return setTimeout(60, value);
  };
  builder.stream<string, string>("busy-in").mapAsync(call, { concurrency: 20 }).to("busy-out");
  await using application = await start("busy", builder, shortTransactions);
  assert.deepEqual(await Promise.race([valuesUntil("busy-out", "39"), application.ended]), numbers(40));
});

test("after a transaction has timed out behind a slow step, the next ones take fewer records", async () => {
  await createTopics({ "slow-in": 1, "slow-out": 1 });
  await using producer = kafka.producer();
  for (const value of numbers(30)) producer.send("slow-in", { key: value, value });
  const builder = new Builder(texts);
  builder
    .stream<string, string>("slow-in")
    .mapAsync((value) => setTimeout(20, value), { concurrency: 30, value: text })
    .peek(() => setTimeout(80))
    .to("slow-out");
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  await using _application = await start("slow", builder, { ...shortTransactions, logger });
  assert.deepEqual(await valuesUntil("slow-out", "29"), numbers(30));
  assert.match(warnings.join(), /A commit failed/);
});

test("an application whose transactions keep timing out has a problem until it commits", async (t) => {
  await createTopics({ "stuck-in": 1, "stuck-out": 1 });
  await sendWithOneKey("stuck-in", ["a"]);
  let callMs = 100;
  const builder = new Builder(texts);
  builder
    .stream<string, string>("stuck-in")
    .flatMapValues(() => numbers(8), { value: text })
    .peek(() => setTimeout(callMs))
    .to("stuck-out");
  await using application = await start("stuck", builder, { ...shortTransactions, transactionTimeoutMs: 300 });
  await t.waitFor(() => assert.match(application.problem ?? "", /^Its commits keep failing: /), waiting);
  const isStalledInGroup = async () => (await kafka.admin().groups.describe(["stuck"]))[0]?.members?.[0]?.isStalled;
  await t.waitFor(async () => assert.equal(await isStalledInGroup(), true), waiting);
  callMs = 0;
  assert.deepEqual(await valuesUntil("stuck-out", "7"), numbers(8));
  await t.waitFor(() => assert.equal(application.problem, undefined), waiting);
  await t.waitFor(async () => assert.equal(await isStalledInGroup(), undefined), waiting);
});

test("an application at latest skips the old records of all partitions, and none of an added one", async (t) => {
  await createTopics({ growing: 4 });
  const producer = kafka.producer();
  for (const partition of [0, 1, 2, 3]) await producer.send("growing", { value: "old", partition });
  const values: string[] = [];
  const builder = new Builder(texts);
  builder.stream<string, string>("growing", { from: "latest" }).forEach((value) => void values.push(value));
  const { groups, topics } = kafka.admin();
  {
    await using _first = await start("growing", builder);
    await t.waitFor(async () => assert.equal((await groups.offsets("growing")).length, 4), waiting);
  }
  // A missing offset alone does not make a partition new.
  await groups.deleteOffsets("growing", [{ topic: "growing", partition: 3 }]);
  await topics.addPartitions([{ name: "growing", partitions: 6 }]);
  for (const partition of [4, 5]) await producer.send("growing", { value: `added ${partition}`, partition });
  await using _second = await start("growing", builder);
  await groups.caughtUp("growing");
  await t.waitFor(() => assert.deepEqual(values.toSorted(), ["added 4", "added 5"]), waiting);
});
