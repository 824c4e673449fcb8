/** Joins on a node, with matching rows in different partitions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json, text } from "@samsa/client";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder } from "../dsl/builder.ts";
import type { Application } from "./application.ts";
import { run } from "./run.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture();

const texts = { key: text, value: text };

function start(applicationId: string, builder: Builder): Promise<Application> {
  return run(builder, { brokers: node.bootstrapServers, applicationId, stateDirectory: directory });
}

async function send(topic: string, records: Record<string, string>): Promise<void> {
  const producer = kafka.producer();
  for (const [key, value] of Object.entries(records)) producer.send(topic, { key, value });
  await producer.close();
}

/** Reads until the latest value of each key is the expected one. */
async function expectRows(topic: string, expected: Record<string, string>): Promise<void> {
  await using consumer = kafka.consumer({ topics: topic, from: "earliest", ...texts });
  const rows = new Map<string, string>();
  for await (const { key, value } of consumer) {
    rows.set(key, value);
    if (Object.entries(expected).every(([each, row]) => rows.get(each) === row)) return;
  }
}

async function produce(topic: string, records: Record<string, string>, timestamp: number): Promise<void> {
  const producer = kafka.producer();
  for (const [key, value] of Object.entries(records)) producer.send(topic, { key, value, timestamp, partition: 0 });
  await producer.close();
}

const names = Array.from({ length: 20 }, (_, number) => `name${number}`);

test("a global table is fully loaded before the first join, and then receives updates from its topic", async () => {
  await createTopics({ visits: 2, greetings: 1 });
  await kafka.admin().topics.create([{ name: "people", partitions: 3, configs: { "cleanup.policy": "compact" } }]);
  await send("people", Object.fromEntries(names.map((name) => [name, name.toUpperCase()])));
  await send("visits", Object.fromEntries(names.map((name, number) => [`visit${number}`, name])));
  const builder = new Builder();
  const people = builder.globalTable("people", texts);
  const visits = builder.stream("visits", texts);
  visits.join(people, (name, person) => `${name} is ${person}`, { on: (name) => name }).to("greetings", texts);
  await using application = await start("greeting", builder);
  const greetings = names.map((name, number) => [`visit${number}`, `${name} is ${name.toUpperCase()}`]);
  await expectRows("greetings", Object.fromEntries(greetings));
  await send("people", { name3: "somebody else" });
  while ((await application.read(people.view).get("name3")) !== "somebody else")
    await new Promise((resolve) => setImmediate(resolve));
  await send("visits", { again: "name3" });
  await expectRows("greetings", { again: "name3 is somebody else" });
});

test("a foreign-key join works across partitions when either side changes, also after a restart", async () => {
  await createTopics({ orders: 3, customers: 2, bills: 1 });
  const builder = new Builder();
  const orders = builder.table("orders", texts);
  const bill = (customer: string, city: string | null): string => `${customer} in ${city}`;
  const options = { ...texts, on: (customer: string) => customer };
  orders.leftJoin(builder.table("customers", texts), bill, options).toStream().to("bills");
  const first = await start("billing", builder);
  const customerOf = (number: number): string => names[number % 5] ?? "";
  await send("orders", Object.fromEntries(names.map((_, number) => [`order${number}`, customerOf(number)])));
  await expectRows(
    "bills",
    Object.fromEntries(names.map((_, number) => [`order${number}`, `${customerOf(number)} in null`])),
  );
  // Subscriptions from before the restart must still get changes.
  await first.close();
  await using _second = await start("billing", builder);
  await send("customers", Object.fromEntries(names.slice(0, 5).map((name) => [name, `city of ${name}`])));
  const bills = names.map((_, number) => [`order${number}`, `${customerOf(number)} in city of ${customerOf(number)}`]);
  await expectRows("bills", Object.fromEntries(bills));
  await send("orders", { order7: "name4" });
  await expectRows("bills", { order7: "name4 in city of name4" });
});

test("a stream-stream join matches records in the window, and emits unmatched records when the window closes", async () => {
  await createTopics({ questions: 2, answers: 2, talks: 1 });
  const builder = new Builder();
  const answers = builder.stream("answers", texts);
  const talk = (question: string, response: string | null): string => `${question} ${response}`;
  const within = { withinMs: 1000, graceMs: 0 };
  builder.stream("questions", texts).leftJoin(answers, talk, within).to("talks", texts);
  const first = await start("talking", builder);
  await produce("questions", { a: "why?", b: "where?" }, 1000);
  await produce("answers", { a: "because" }, 1500);
  await expectRows("talks", { a: "why? because" });
  await first.close();
  await using _second = await start("talking", builder);
  await produce("questions", { c: "who?" }, 9000);
  await expectRows("talks", { b: "where? null" });
});

test("a global table loads if a later record replaces each bad one", async () => {
  await kafka.admin().topics.create([{ name: "rates", partitions: 1, configs: { "cleanup.policy": "compact" } }]);
  await createTopics({ lookups: 1, found: 1 });
  const builder = new Builder();
  const rates = builder.globalTable("rates", { key: text, value: json<number>() });
  builder
    .stream("lookups", texts)
    .join(rates, (_, rate) => String(rate), { on: (key) => key })
    .to("found", texts);
  await send("rates", { a: "{", b: "{" });
  await send("rates", { a: "1" });
  await assert.rejects(start("refused", builder), /the global table of rates/);
  await send("rates", { b: "2" });
  await using _application = await start("pricing", builder);
  await send("lookups", { first: "a", second: "b" });
  await expectRows("found", { first: "1", second: "2" });
});
