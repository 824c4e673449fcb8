/**
 * A fetch may wait for half a minute on a quiet topic, as those of web pages do. Nobody else waits for that: each of
 * these tests would take as long.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import type { Consumer } from "../../consumer/consumer.ts";
import { Kafka } from "../../kafka.ts";
import { text } from "../../values/value-type.ts";

/** Far above the timeout of a test, which therefore fails if it waits for a fetch. */
const fetchWaitMsMax = 3_600_000;
let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  kafka = new Kafka({ brokers: node.bootstrapServers });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

/** Starts a loop, and returns once its consumer waits for more records. */
async function read(consumer: Consumer<unknown, string>, until: string): Promise<readonly string[]> {
  const values: string[] = [];
  const reading = Promise.withResolvers<void>();
  void (async () => {
    for await (const { value } of consumer) {
      values.push(value);
      if (value === until) reading.resolve();
    }
  })().catch(reading.reject);
  await reading.promise;
  // The next fetch is under way as soon as the loop requests the next record.
  for (let turn = 0; turn < 10; turn++) await new Promise((resolve) => setImmediate(resolve));
  return values;
}

async function has(values: readonly string[], value: string): Promise<void> {
  while (!values.includes(value)) await new Promise((resolve) => setImmediate(resolve));
}

test("a seek or a resumed partition interrupts a long-polling fetch", async () => {
  const topic = "quiet";
  await kafka.admin().topics.create([{ name: topic, partitions: 2 }]);
  const producer = kafka.producer();
  await producer.send(topic, { value: "a", partition: 0 });
  const consumer = kafka.consumer({ topics: topic, from: "earliest", value: text, fetchWaitMsMax });
  const values = await read(consumer, "a");
  await consumer.seek({ topic, partition: 0, offset: 0 });
  while (values.length < 2) await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(values, ["a", "a"]);
  consumer.pause([{ topic, partition: 1 }]);
  await producer.send(topic, { value: "b", partition: 1 });
  await producer.send(topic, { value: "c", partition: 0 });
  await has(values, "c");
  assert(!values.includes("b"));
  consumer.resume();
  await has(values, "b");
  await consumer.close();
});

test("a new record or a newly subscribed topic ends a long-polling fetch", async () => {
  const topic = "growing";
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  const producer = kafka.producer();
  await producer.send(topic, { value: "a" });
  const consumer = kafka.consumer({ topics: topic, group: "g", from: "earliest", value: text, fetchWaitMsMax });
  const values = await read(consumer, "a");
  await producer.send(topic, { value: "b" });
  await has(values, "b");
  await kafka.admin().topics.create([{ name: "other", partitions: 1 }]);
  await producer.send("other", { value: "c" });
  consumer.subscribe([topic, "other"]);
  await has(values, "c");
  await consumer.close();
});
