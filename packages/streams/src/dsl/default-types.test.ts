/** Types of keys and values that are specified once, or not at all. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { int64, json, text } from "@samsa/client";
import { test as drive } from "../testing/test-driver.ts";
import { tumbling } from "./aggregations/windows.ts";
import { Builder } from "./builder.ts";

interface Order {
  readonly customer: string;
  readonly cents: number;
}

function turnoverOf(builder: Builder): void {
  const customers = builder.table("customers", { key: text, value: json<{ readonly city: string }>() });
  builder
    .stream("orders", { key: text, value: json<Order>() })
    .rekey((order) => order.customer)
    .join(customers, (order, customer) => ({ ...order, city: customer.city }))
    .groupBy((order) => order.city, { name: "by-city" })
    .window(tumbling({ sizeMs: 60_000, graceMs: 10_000 }), { emit: "close" })
    .aggregate(
      () => 0,
      (sum, order) => sum + order.cents,
      { store: "turnover", value: int64 },
    )
    .toStream()
    .to("turnover");
}

test("the builder's default types are used when a step changes keys and values without declaring types", () => {
  const builder = new Builder({ key: text, value: json() });
  turnoverOf(builder);
  const driver = drive(builder);
  driver.topic("customers").send({ key: "alice", value: { city: "Rome" } });
  const order = (cents: number, timestamp: number): void =>
    driver.topic("orders").send({ key: "1", value: { customer: "alice", cents }, timestamp });
  order(500, 1000);
  order(300, 59_000);
  order(100, 70_000);
  const [emitted] = driver.read<{ readonly key: string }, number>("turnover");
  assert.deepEqual([emitted?.key, emitted?.value], [{ key: "Rome", startMs: 0, endMs: 60_000 }, 800]);
});

test("without default types, building a topology fails and names the step that lacks a type", () => {
  assert.throws(
    () => turnoverOf(new Builder()),
    /the store turnover needs a type for its keys: set \{ key: … \} there/,
  );
});

test("the builder's default types are used for a source topic without declared types", () => {
  const builder = new Builder({ key: text, value: text });
  const names = builder.table("names");
  const places = builder.globalTable("places");
  builder
    .stream("words")
    .join(names, (word, name) => `${word} ${name}`)
    .join(places, (words, place) => `${words} ${place}`, { on: (_words, key) => key })
    .to("out");
  builder.graph().source("plain", "plain-in").sink("plain-sink", "plain-out", { from: "plain" });
  const driver = drive(builder);
  for (const topic of ["places", "names", "words", "plain-in"]) driver.topic(topic).send({ key: "a", value: topic });
  const valuesOf = (topic: string): unknown[] => driver.read(topic).map(({ value }) => value);
  assert.deepEqual([valuesOf("out"), valuesOf("plain-out")], [["words names places"], ["plain-in"]]);
  assert.throws(() => new Builder().stream("words"), /the topic words needs a type for its keys/);
});
