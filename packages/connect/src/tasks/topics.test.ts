/** Tests the creation of topics in a cluster that refuses a setting. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Kafka, KafkaError } from "@samsa/client";
import { MissingTopicCreator, type NewTopicSettings } from "./topics.ts";

const size = { "max.message.bytes": "83886080" };

/** Returns the settings that the topic gets in a cluster whose policy refuses `size`. */
async function create(settings: Pick<NewTopicSettings, "configs" | "optionalConfigs">): Promise<unknown> {
  let created: unknown;
  const topics = {
    describe: async () => [{ error: { code: "UNKNOWN_TOPIC_OR_PARTITION" } }],
    async tryCreate([{ configs }]: [NewTopicSettings]) {
      if ("max.message.bytes" in configs) return [{ error: new KafkaError("POLICY_VIOLATION", "It is too large.") }];
      created = configs;
      return [{}];
    },
  };
  const kafka = { admin: () => ({ topics }) } as unknown as Kafka;
  await new MissingTopicCreator(kafka, () => ({ partitions: 1, replicationFactor: 1, ...settings })).require("orders");
  return created;
}

test("a topic is created without the optional settings that its cluster refuses, but never without others", async () => {
  const configs = { "cleanup.policy": "compact" };
  assert.deepEqual(await create({ configs: {}, optionalConfigs: configs }), configs);
  assert.deepEqual(await create({ configs, optionalConfigs: size }), configs);
  await assert.rejects(create({ configs: size, optionalConfigs: size }), { code: "POLICY_VIOLATION" });
});
