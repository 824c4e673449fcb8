/**
 * The metadata of topics that are read or written is refreshed, even if it first came with a response about all topics.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import { Deadline } from "./deadline.ts";

test("a metadata refresh updates the topics that the client uses, but not topics that it has only listed", async () => {
  await using node = await startNode({ topics: { written: 1, read: 1, other: 1 } });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const { cluster } = kafka;
  const deadline = new Deadline(cluster.world.clock, 30_000);
  await cluster.allTopics(deadline);
  await kafka.producer().send("written", { value: "a book" });
  const failed = (): void => {};
  const reader = kafka.partitionReader({}, { arrived() {}, outOfRange() {}, failed });
  reader.add({ topic: "read", partition: 0, offset: 0 });
  await using other = new Kafka({ brokers: node.bootstrapServers });
  const more = ["written", "read", "other"].map((name) => ({ name, partitions: 2 }));
  for (const { error } of await other.admin().topics.addPartitions(more)) assert.equal(error, undefined);
  await cluster.refresh(deadline);
  const countOf = (topic: string) => cluster.metadata.topics.get(topic)?.partitions.length;
  assert.deepEqual(["written", "read", "other"].map(countOf), [2, 2, 1]);
  reader.close();
});
