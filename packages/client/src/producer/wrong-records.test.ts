/**
 * When a caller passes a wrong value by mistake, the record is refused with the name of the value, and the next one
 * arrives.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { RecordToSend } from "./producer.ts";
import { producerOptionRules } from "./producer-options.ts";
import { withProducerFixture } from "./testing/producer-fixture.ts";

type AnyRecord = RecordToSend<string, string>;

const wrong: readonly (readonly [what: string, topic: unknown, record: unknown, code: string, message: RegExp])[] = [
  ["no topic", undefined, { value: "x" }, "BAD_VALUE", /topic name undefined/],
  ["an empty topic", "", { value: "x" }, "BAD_VALUE", /topic name ""/],
  ["a topic that cannot be", "my orders", { value: "x" }, "BAD_VALUE", /topic name "my orders"/],
  ["a topic too long", "x".repeat(40_000), { value: "x" }, "BAD_VALUE", /249 at most/],
  ["no record", "orders", undefined, "BAD_VALUE", /a record for orders/],
  ["a text in place of a record", "orders", "hello", "BAD_VALUE", /a record for orders/],
  ["a value that is a number", "orders", { value: 5 }, "BAD_VALUE", /the value of a record for orders is 5/],
  ["a value that is an object", "orders", { value: { id: 5 } }, "BAD_VALUE", /the value .* is an object/],
  ["a key that is a number", "orders", { key: 7, value: "x" }, "BAD_VALUE", /the key of a record for orders is 7/],
  ["words of 16 bits", "orders", { value: new Uint16Array(3) }, "BAD_VALUE", /the value/],
  ["headers that are a text", "orders", { value: "x", headers: "a" }, "BAD_VALUE", /the headers/],
  ["headers in a Map", "orders", { value: "x", headers: new Map([["a", "b"]]) }, "BAD_VALUE", /the headers/],
  ["a header without a value", "orders", { value: "x", headers: { trace: undefined } }, "BAD_VALUE", /header trace/],
  ["a header that is a number", "orders", { value: "x", headers: { trace: 5 } }, "BAD_VALUE", /header trace .* is 5/],
  ["a header without a name", "orders", { value: "x", headers: [{ value: "b" }] }, "BAD_VALUE", /no key/],
  ["a header that is nothing", "orders", { value: "x", headers: [undefined] }, "BAD_VALUE", /no key/],
  ["a timestamp that is a Date", "orders", { value: "x", timestamp: new Date(0) }, "BAD_VALUE", /the timestamp/],
  ["a timestamp that is none", "orders", { value: "x", timestamp: Number.NaN }, "BAD_VALUE", /the timestamp .* NaN/],
  ["a timestamp before 1970", "orders", { value: "x", timestamp: -5 }, "BAD_VALUE", /the timestamp .* -5/],
  [
    "a partition with a fraction",
    "orders",
    { value: "x", partition: 0.5 },
    "BAD_OPTION",
    /partition 0.5 does not exist/,
  ],
  ["a partition that is a text", "orders", { value: "x", partition: "0" }, "BAD_OPTION", /partitions 0 to 0/],
  ["a partition below 0", "orders", { value: "x", partition: -1 }, "BAD_OPTION", /partition -1 does not exist/],
  ["a partition that is not there", "orders", { value: "x", partition: 9 }, "BAD_OPTION", /partition 9 does not exist/],
  ["a partition of no number", "orders", { value: "x", partition: 1e300 }, "BAD_OPTION", /partitions 0 to 0/],
  ["a partitioner that throws", "orders", { value: "x", partition: () => assert.fail("no") }, "BAD_OPTION", /orders/],
  [
    "a partitioner that gives none",
    "orders",
    { value: "x", partition: () => Number.NaN },
    "BAD_OPTION",
    /partition NaN does not exist/,
  ],
];

for (const isKnown of [false, true]) {
  test(`the producer rejects an invalid record without affecting other records, ${isKnown ? "after" : "before"} its topic's metadata is known`, () =>
    withProducerFixture(async ({ cluster, kafka }) => {
      const [orders] = cluster.create("orders", [0]);
      const producer = kafka.producer<string, string>();
      if (isKnown) await producer.send("orders", { value: "first" });
      const outcomes = wrong.map(async ([what, topic, record, code, message]) => {
        const sending = (async () => producer.send(topic as string, record as AnyRecord))();
        await assert.rejects(sending, { name: "KafkaError", code, message }, what);
      });
      await producer.send("orders", { value: "last" });
      await Promise.all(outcomes);
      await producer.flush();
      assert.deepEqual(orders?.log, isKnown ? ["first", "last"] : ["last"]);
      await kafka.close();
    }));
}

test("the producer rounds a fractional record timestamp to whole milliseconds", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    cluster.create("times", [0]);
    const producer = kafka.producer();
    const times = [1_700_000_000_000, 1_699_999_900_000.5, 1_700_000_100_000.25];
    const sent = await Promise.all(times.map((timestamp) => producer.send("times", { value: "x", timestamp })));
    assert.deepEqual(
      sent.map(({ timestamp }) => timestamp),
      times.map(Math.round),
    );
  }));

test("modifying a buffer after send does not change the record", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    const [orders] = cluster.create("orders", [0]);
    const producer = kafka.producer();
    const value = Buffer.from("before");
    const sent = producer.send("orders", { value });
    value.write("after!");
    await sent;
    assert.deepEqual(orders?.log, ["before"]);
  }));

test("an invalid producer option is rejected with its name", () =>
  withProducerFixture(async ({ kafka }) => {
    const wrong = {
      key: "text",
      acks: 2,
      compression: "brotli",
      compressionLevel: 100,
      idempotent: "yes",
      lingerMs: -1,
      batchBytes: 0.5,
      requestBytesMax: "1 MB",
      bufferBytes: 0,
      deliveryTimeoutMs: Number.NaN,
      partitioner: "random",
      transactionalId: "",
      transactionTimeoutMs: 1e12,
    };
    for (const [name, value] of Object.entries(wrong))
      assert.throws(() => kafka.producer({ [name]: value }), {
        code: "BAD_OPTION",
        message: new RegExp(`: ${name} is `),
      });
    assert.throws(() => kafka.producer({ compression: "gzip", compressionLevel: 12 }), { code: "BAD_OPTION" });
    assert.throws(() => kafka.producer({ transactionalId: "a", acks: 1 }), { code: "BAD_OPTION" });
  }));

test("a send of several records rejects only the invalid record", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    const [orders] = cluster.create("orders", [0]);
    const producer = kafka.producer();
    const sent = await producer.send("orders", [{ value: "a" }, { key: "k", value: "b" }]);
    assert.deepEqual(
      sent.map(({ offset }) => offset),
      [0, 1],
    );
    assert.deepEqual(await producer.send("orders", []), []);
    const wrong = [{ value: "c" }, { value: 5 as unknown as string }, { value: "d" }];
    await assert.rejects(producer.send("orders", wrong), { code: "BAD_VALUE", message: /is 5/ });
    await producer.flush();
    producer.send("orders", wrong);
    await assert.rejects(producer.flush(), { code: "BAD_VALUE" }, "nobody has asked");
    assert.deepEqual(orders?.log, ["a", "b", "c", "d", "c", "d"]);
  }));

test("the manual documents every producer option", () => {
  const manual = readFileSync(join(import.meta.dirname, "../../../../docs/reference/api/client.md"), "utf8");
  const options = manual.split("### ").find((section) => section.startsWith("ProducerOptions")) ?? "";
  for (const name of Object.keys(producerOptionRules)) assert(options.includes(`| \`${name}?:`), name);
});
