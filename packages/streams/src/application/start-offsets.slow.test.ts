/** Where an application continues if its next offset no longer exists, and what it reports. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder } from "../index.ts";
import { runWithStateStorage } from "./run.ts";
import { StartOffsets } from "./start-offsets.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture({
  "auto.create.topics.enable": "false",
});

type From = "earliest" | "latest" | readonly number[];

async function send(topic: string, ...values: string[]): Promise<void> {
  const producer = kafka.producer();
  for (const value of values) await producer.send(topic, { key: value, value });
  await producer.close();
}

/** Runs an application until its first record, or with `isIdle` until it has started. Returns its gaps and records. */
async function runOnce(topic: string, from: From, isIdle = false): Promise<unknown[]> {
  const events: unknown[] = [];
  const first = Promise.withResolvers<void>();
  const builder = new Builder();
  builder.stream(topic, { key: text, value: text, from }).peek((value) => {
    events.push(value);
    first.resolve();
  });
  await using application = await runWithStateStorage(builder, {
    brokers: node.bootstrapServers,
    applicationId: topic,
    stateDirectory: directory,
    isFromInPast: true,
    onDeleted: ({ offset, nextOffset }) => void events.push([offset, nextOffset]),
  });
  await (isIdle ? application.running() : first.promise);
  return events;
}

for (const from of ["earliest", "latest"] as const)
  test(`an application that began at the ${from} offset of an empty topic reports deleted records, and reads the rest`, async () => {
    await createTopics({ [from]: 1 });
    await runOnce(from, from, true);
    await send(from, "deleted", "kept");
    await kafka.admin().records.delete([{ topic: from, partition: 0, offset: 1 }]);
    assert.deepEqual(await runOnce(from, from), [[0, 1], "kept"]);
  });

test("an application reports it if its given offset was deleted before its first start", async () => {
  await createTopics({ given: 1 });
  await send("given", "old", "deleted", "kept");
  await kafka.admin().records.delete([{ topic: "given", partition: 0, offset: 2 }]);
  assert.deepEqual(await runOnce("given", [1]), [[1, 2], "kept"]);
});

test("an application with a given offset reads a topic that was created again from its beginning", async () => {
  await createTopics({ again: 1 });
  await send("again", "old", "old");
  await runOnce("again", [2], true);
  await kafka.admin().topics.delete(["again"]);
  await createTopics({ again: 1 });
  const gaps = await runOnce("again", [2], true);
  await send("again", "first", "second", "third");
  assert.equal((await runOnce("again", [2]))[0], "first");
  assert.deepEqual(gaps, [[2, 0]]);
});

test("an application whose given offset is beyond the end skips the records before it", async () => {
  await createTopics({ future: 1 });
  await send("future", "0");
  const [first, waiting] = [Promise.withResolvers<unknown>(), Promise.withResolvers<void>()];
  const builder = new Builder();
  builder.stream("future", { key: text, value: text, from: [2] }).peek((value) => first.resolve(value));
  const options = { brokers: node.bootstrapServers, applicationId: "future", stateDirectory: directory };
  await using _application = await runWithStateStorage(builder, { ...options, onDeleted: () => waiting.resolve() });
  await waiting.promise;
  await send("future", "1", "2");
  assert.equal(await first.promise, "2");
});

for (const [name, from, nextOffset] of [
  ["latest", "latest", 2],
  ["given", [1], 1],
] as const)
  test(`an application whose position is beyond the end of a truncated log continues at the ${name} offset`, async () => {
    const topic = `truncated-${name}`;
    await createTopics({ [topic]: 1 });
    await send(topic, "excluded", "second");
    await kafka.admin().groups.alterOffsets(topic, [{ topic, partition: 0, offset: 9 }]);
    const gap = Promise.withResolvers<unknown>();
    const builder = new Builder();
    builder.stream(topic, { key: text, value: text, from }).peek(() => {});
    const options = { brokers: node.bootstrapServers, applicationId: topic, stateDirectory: directory };
    await using _application = await runWithStateStorage(builder, { ...options, onDeleted: gap.resolve });
    assert.deepEqual(await gap.promise, { topic, partition: 0, offset: 9, nextOffset });
  });

test("a running application that began at the latest offset reads a recreated topic from its beginning", async () => {
  await createTopics({ running: 1 });
  await send("running", "old");
  const [values, last] = [[] as unknown[], Promise.withResolvers<void>()];
  const builder = new Builder();
  builder.stream("running", { key: text, value: text, from: "latest" }).peek((value) => {
    if (values.push(value) === 2) last.resolve();
  });
  const options = { brokers: node.bootstrapServers, applicationId: "running", stateDirectory: directory };
  const recreated: string[] = [];
  await using application = await runWithStateStorage(builder, {
    ...options,
    onRecreated: (topic) => void recreated.push(topic),
  });
  await application.running();
  await kafka.admin().topics.delete(["running"]);
  await createTopics({ running: 1 });
  await send("running", "first", "second");
  await last.promise;
  assert.deepEqual([values, recreated], [["first", "second"], ["running"]]);
});

test("a topic that is forgotten while its first reader is being opened is not reported as recreated", async () => {
  await createTopics({ forgotten: 1 });
  const recreated: string[] = [];
  const offsets = new StartOffsets(kafka, silentLogger, new Builder().topology, {
    brokers: node.bootstrapServers,
    applicationId: "forgotten",
    onRecreated: (topic) => void recreated.push(topic),
  });
  const opening = offsets.of(["forgotten"], 0, new AbortController().signal);
  while ((await Promise.race([opening, setImmediate()])) === undefined) offsets.forget(["forgotten"]);
  assert.deepEqual(recreated, []);
});
