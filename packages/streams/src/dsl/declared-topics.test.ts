/** Topics from `kafka.topic` as sources and sinks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { int32, json, Kafka, text } from "@samsa/client";
import { Builder, test as drive } from "../index.ts";

const kafka = new Kafka({ brokers: "127.0.0.1:9092" });
const orders = kafka.topic("orders", { value: json<{ product: string; count: number }>() });
const prices = kafka.topic("prices", { value: int32 });
const totals = kafka.topic("totals", { value: json<number>() });

test("declared topics give the same topology as their names, and their types replace the builder's", () => {
  const declared = new Builder({ value: text });
  declared
    .stream(orders)
    .join(declared.table(prices), ({ count }, cents) => count * cents)
    .to(totals);
  declared.globalTable(kafka.topic("rates"));
  const named = new Builder({ key: text, value: text });
  named
    .stream("orders")
    .join(named.table("prices"), () => "")
    .to("totals");
  named.globalTable("rates");
  assert.equal(declared.describe(), named.describe());

  const driver = drive(declared);
  driver.topic(prices).send({ key: "book", value: 1200 });
  driver.topic("orders", orders).send({ key: "book", value: { product: "book", count: 2 } });
  assert.partialDeepStrictEqual(driver.read(totals), [{ key: "book", value: 2400 }]);
});

test("a declared sink refuses a result that its topic cannot read back", () => {
  const builder = new Builder();
  builder
    .stream(prices)
    .mapValues((cents) => cents / 0)
    .to(totals);
  assert.throws(
    () => drive(builder).topic("prices").send({ key: "book", value: 1 }),
    /Infinity, which JSON would write as null/,
  );
});
