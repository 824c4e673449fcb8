/** Commands on a node: sent by the application and by others, refused, repeated, and without a response. */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { int64, Kafka, text } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { type Application, Builder, CommandRefused, CommandSender, type CommandTarget, run } from "../index.ts";

let node: RunningNode;
let kafka: Kafka;
let directory: string;
let application: Application;

/** Counters that go up by what a command says, but never by nothing. */
const counters = {
  initial: () => 0,
  decide(by: number): number[] {
    if (by === 0) throw new Error("nothing to count");
    return [by];
  },
  evolve: (count: number, by: number) => count + by,
};
const types = { id: text, command: int64, event: int64, state: int64 };
const target: CommandTarget<string, number, number> = { name: "counters", types };

before(async () => {
  directory = await mkdtemp(join(tmpdir(), "samsa-streams-"));
  node = await startNode({
    properties: {
      "group.streams.initial.rebalance.delay.ms": "0",
      "group.streams.heartbeat.interval.ms": "100",
      "group.streams.min.heartbeat.interval.ms": "100",
    },
  });
  const { bootstrapServers: brokers } = node;
  kafka = new Kafka({ brokers });
  const builder = new Builder();
  const { states } = builder.decider("counters", counters, types, { partitions: 3 });
  states.toStream().to("counts");
  const options = { brokers, applicationId: "counting", stateDirectory: directory };
  await assert.rejects(
    run(builder, { ...options, guarantee: "at-least-once" }),
    /counters processes commands, so it cannot run with \{ guarantee: "at-least-once" \}/,
  );
  application = await run(builder, options);
});

after(async () => {
  await application?.close();
  await kafka?.close();
  await node?.stop();
  await rm(directory, { recursive: true, force: true });
});

test("sending an event sourcing command returns its events, or throws the reason for the refusal", async () => {
  assert.deepEqual(await application.send(target, "a", 3), [3]);
  const elsewhere = new CommandSender(kafka, target);
  const ids = Array.from({ length: 50 }, (_, index) => `id${index}`);
  const events = await Promise.all(ids.map((id, index) => elsewhere.send(id, index + 1)));
  assert.deepEqual(
    events.flat(),
    ids.map((_id, index) => index + 1),
  );
  await assert.rejects(elsewhere.send("a", 0), new CommandRefused("nothing to count"));
});

test("an event sourcing command that is sent twice with the same id is executed once", async () => {
  const elsewhere = new CommandSender(kafka, target);
  for (const sender of [application.send.bind(application, target), elsewhere.send.bind(elsewhere)])
    assert.deepEqual(await sender("again", 5, { commandId: "the same" }), [5]);
  await application.send(target, "again", 1);
  await using consumer = kafka.consumer({ topics: "counts", from: "earliest", key: text, value: int64 });
  const counts: number[] = [];
  for await (const { key, value } of consumer) {
    if (key === "again") counts.push(value);
    if (value === 6 && key === "again") break;
  }
  assert.deepEqual(counts, [5, 6]);
});

test("concurrent calls with one commandId share the result of their aggregate, and each has its own signal", async () => {
  const cancel = new AbortController();
  const options = { commandId: "concurrent" };
  const aborted = application.send(target, "one", 5, { ...options, signal: cancel.signal });
  const calls = [application.send(target, "one", 5, options), application.send(target, "one", 6, options)];
  calls.push(application.send(target, "other", 7, options));
  cancel.abort();
  await assert.rejects(aborted, { code: "ABORTED" });
  assert.deepEqual(await Promise.all(calls), [[5], [5], [7]]);
  assert.equal(await application.read({ store: "counters-states" }).get("one"), 5);
});

test("a command that is aborted while its sender connects is not sent", async () => {
  const sender = new CommandSender(kafka, target);
  const cancel = new AbortController();
  const aborted = sender.send("aborted", 5, { signal: cancel.signal });
  cancel.abort();
  await assert.rejects(aborted, { code: "ABORTED" });
  await sender.send("aborted", 1);
  assert.equal(await application.read({ store: "counters-states" }).get("aborted"), 1);
});

test("a consumer's handler gets the response to its command while the client closes", async () => {
  await kafka.producer().send("requests", { value: "one" });
  const closing = new Kafka({ brokers: node.bootstrapServers });
  const sender = new CommandSender(closing, target);
  await sender.send("closing", 1);
  const started = Promise.withResolvers<void>();
  let events: readonly number[] = [];
  const running = closing.consumer({ group: "requests", topics: "requests", from: "earliest" }).run(async () => {
    started.resolve();
    events = await sender.send("closing", 2);
  });
  await started.promise;
  await Promise.all([closing.close(), running]);
  assert.deepEqual(events, [2]);
});

test("sending an event sourcing command fails if no application responds", async () => {
  const nobody = new CommandSender(kafka, { name: "nobody", types });
  await assert.rejects(nobody.send("a", 1), {
    code: "UNKNOWN_TOPIC_OR_PARTITION",
    message: /the topic nobody-answers\S* does not exist/,
  });
  const signal = AbortSignal.abort();
  await assert.rejects(application.send(target, "a", 1, { signal }), { code: "ABORTED" });
});

test("closing the client rejects the event sourcing commands that await a response", async () => {
  const topics = ["silent-commands", "silent-answers"].map((name) => ({ name, partitions: 1 }));
  for (const { error } of await kafka.admin().topics.create(topics)) assert.equal(error, undefined);
  const other = new Kafka({ brokers: node.bootstrapServers });
  const sending = assert.rejects(new CommandSender(other, { name: "silent", types }).send("a", 1), { code: "CLOSED" });
  await using consumer = kafka.consumer({ topics: "silent-commands", from: "earliest" });
  for await (const _command of consumer) break;
  await other.close();
  await sending;
});
