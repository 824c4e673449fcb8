/** Copies records between topics of a real node. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { murmur2PartitionForKey } from "@samsa/client/internals";
import { readRecords } from "../operations/records/read-records.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";
import { collectFeedStates } from "../testing/follow-feed.ts";
import { copyRecords } from "./copy-records.ts";

let running: ConsoleTestNode;

before(async () => {
  const topics = { dead: 2, orders: 3, small: 1, again: 2 };
  running = await startConsoleTestNode({ topics, properties: { "log.message.timestamp.type": "CreateTime" } });
  const producer = running.context.kafka.producer();
  for (let index = 0; index < 3000; index++)
    producer.send("dead", {
      key: `customer-${index % 7}`,
      value: JSON.stringify({ index, city: index % 3 === 0 ? "Oslo" : "Lima" }),
      headers: [
        { key: "reason", value: "timeout" },
        { key: "reason", value: null },
      ],
      timestamp: 1000 + index,
      partition: index % 2,
    });
  await producer.flush();
});

after(() => running?.[Symbol.asyncDispose]());

const start = (partitions: number) => Array.from({ length: partitions }, (_, partition) => ({ partition, offset: 0 }));

async function recordsOf(topic: string, partitions: number) {
  const input = { topic, from: start(partitions), direction: "newer" as const, limit: 1000 };
  const { records } = await readRecords.handle(running.context, input);
  return records.map((record) => ({
    ...record,
    key: Buffer.from(record.key?.base64 ?? "", "base64").toString(),
    index: JSON.parse(Buffer.from(record.value?.base64 ?? "", "base64").toString()).index as number,
  }));
}

test("the console copies search matches to another topic, partitioned by key, with headers and in order", async () => {
  const input = { topic: "dead", from: start(2), filter: "city = Oslo", to: "orders" };
  const last = (await collectFeedStates(copyRecords, running.context, input)).at(-1);
  assert.deepEqual(last, { written: 1000, searched: 3000, total: 3000, isDone: true });
  const copies = await recordsOf("orders", 3);
  assert.equal(copies.length, 1000);
  for (const { partition, key, index, headers, timestamp } of copies) {
    assert.equal(partition, murmur2PartitionForKey(Buffer.from(key), 3));
    assert.equal(key, `customer-${index % 7}`);
    assert.deepEqual(
      headers.map(({ name, value }) => [name, value?.size]),
      [
        ["reason", 7],
        ["reason", undefined],
      ],
    );
    assert(timestamp > 10_000, "a copy has a time of its own");
  }
  for (const partition of [0, 1, 2]) {
    const order = copies.filter((copy) => copy.partition === partition).map(({ index }) => index);
    assert.deepEqual(
      order,
      order.toSorted((a, b) => a - b),
    );
  }
});

test("the console can copy a topic's newest records with their partitions and timestamps", async () => {
  const options = { newest: 10, keepsPartition: true, keepsTime: true };
  await collectFeedStates(copyRecords, running.context, { topic: "dead", from: start(2), to: "again", ...options });
  const copies = await recordsOf("again", 2);
  assert.deepEqual(
    copies.map(({ partition, index, timestamp }) => [partition, index, timestamp]),
    Array.from({ length: 10 }, (_, at) => [at % 2, 2990 + at, 3990 + at]),
  );
});

test("the console's copy of records fails with the reason if the copy is impossible", async () => {
  const copy = (to: string, options: object = {}) =>
    collectFeedStates(copyRecords, running.context, { topic: "dead", from: start(2), to, ...options });
  await assert.rejects(copy("missing"), { code: "UNKNOWN_TOPIC_OR_PARTITION" });
  await assert.rejects(copy("small", { keepsPartition: true }), /small has no partition 1/);
  await running.context.admin.configs.alter([{ type: "topic", name: "small", set: { "max.message.bytes": "50" } }]);
  await assert.rejects(
    copy("small", { newest: 2 }),
    /offset 1499 in partition 0 was refused: The record is larger than max.message.bytes of the topic allows. 0 records/,
  );
});
