/** The errors that a table reports when it cannot read its topic. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Kafka, KafkaError } from "@samsa/client";
import { SourceTopicReader } from "./source-topic-reader.ts";

test("a search by timestamp that times out names the topic and remote storage", async () => {
  const admin = {
    topics: { describe: async () => [{ id: "1", partitions: [{ partition: 0 }] }] },
    records: { offsets: () => Promise.reject(new KafkaError("TIMED_OUT", "describing topics timed out")) },
  };
  const reader = new SourceTopicReader({ admin: () => admin } as unknown as Kafka, { topic: "orders", topicId: "1" });
  await assert.rejects(reader.offsetsAt(1000), /search by timestamp in orders fails\. Remote storage/);
  await assert.rejects(reader.startOffsets(), /describing topics/);
});
