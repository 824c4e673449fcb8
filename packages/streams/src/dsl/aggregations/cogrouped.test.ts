/**
 * These tests show what applications see of totals over several streams. The totals themselves are compared with Kafka
 * Streams in testing/kafka-streams.test.ts.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { int32, int64, text } from "@samsa/client";
import { Builder, test as drive } from "../../index.ts";

test("cogroup aggregates streams of different value types into one table, each with its own aggregator", () => {
  const builder = new Builder();
  const clicks = builder.stream("clicks", { key: text, value: int32 }).groupByKey();
  const orders = builder.stream("orders", { key: text, value: text }).groupBy((customer) => customer, { key: text });
  const scores = clicks
    .cogroup<number>((score, count) => score + count)
    .cogroup(orders, (score, _order, customer) => score + 10 * customer.length);
  scores
    .aggregate(() => 0, { value: int64 })
    .toStream()
    .to("scores");
  const driver = drive(builder);
  driver.topic("clicks").send({ key: "ann", value: 3 });
  driver.topic("orders").send({ key: "1", value: "ann" });
  assert.deepEqual(
    driver.read("scores").map(({ key, value }) => [key, value]),
    [
      ["ann", 3],
      ["ann", 33],
    ],
  );
});

test("cogroup rejects a stream that is added twice, and two repartition topics with the same name", () => {
  const stream = new Builder().stream("in", { key: text, value: text });
  const byKey = stream.groupByKey();
  const add = (all: string, value: string): string => all + value;
  assert.throws(() => byKey.cogroup(add).cogroup(byKey, add), /would be added to the same aggregate twice/);
  const byValue = () => stream.groupBy((value) => value, { key: text });
  const both = byValue().cogroup(add).cogroup(byValue(), add);
  assert.throws(() => both.aggregate(() => "", { value: text }), /use groupBy\(…, \{ name \}\)/);
});
