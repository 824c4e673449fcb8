/** Keyed topics on Apache Kafka and on Samsa, with a producer of librdkafka, which hashes keys differently. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { run } from "../processes.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";

let setup: NodeSetup;
let broker: RunningBroker;
let kafka: Kafka;

before(async () => {
  setup = await setUpNode({ properties: { "num.partitions": "4" } });
  broker = await startBroker(brokerUnderTest, setup);
  kafka = new Kafka({ brokers: setup.bootstrap });
});

after(async () => {
  await kafka?.close();
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

const keys = Array.from({ length: 12 }, (_, index) => `key-${index}`);

function produce(topic: string, value: string, ...settings: string[]): Promise<unknown> {
  const options = ["-P", "-b", setup.bootstrap, "-t", topic, "-K", ":", ...settings.flatMap((each) => ["-X", each])];
  return run("kcat", options, { input: keys.map((key) => `${key}:${value}\n`).join("") });
}

test("the keys of librdkafka's partitioner are found with every codec, until another partitioner splits them", async () => {
  await kafka.admin().topics.create([{ name: "existing" }]);
  const topic = kafka.topic("existing", { keyed: true });
  const codecs = ["none", "gzip", "snappy", "lz4", "zstd"];
  const followed = topic.follow("key-0");
  for (const codec of codecs) {
    await produce("existing", codec, `compression.codec=${codec}`);
    assert.equal((await followed.next()).value?.value, codec);
  }
  await followed.return?.();
  const partitions: (number | undefined)[] = [];
  for (const key of keys) {
    assert.deepEqual(
      (await topic.history(key)).map(({ value }) => value),
      codecs,
    );
    partitions.push((await topic.last(key))?.partition);
  }
  const sent = await topic.send(keys.map((key) => ({ key, value: "ours" })));
  const isSplit = sent.map(({ partition }, index) => partition !== partitions[index]);
  assert(isSplit.includes(true) && isSplit.includes(false));
  for (const [index, key] of keys.entries())
    if (isSplit[index]) await assert.rejects(topic.last(key), { code: "KEY_IN_SEVERAL_PARTITIONS" });
    else assert.equal((await topic.last(key))?.value, "ours");
});

test("a new keyed topic keeps its records, and only Samsa accepts append and refuses another partitioner", async () => {
  const topic = kafka.topic("created", { keyed: true });
  assert.equal(await topic.last("key-0"), undefined);
  const [described] = await kafka
    .admin()
    .configs.describe([{ type: "topic", name: "created" }], { keys: ["retention.ms"] });
  assert.equal(described?.configs?.[0]?.value, "-1");
  await produce("created", "theirs", "partitioner=murmur2_random");
  const appending = topic.append("key-0", ["ours"], { after: (await topic.last("key-0"))?.offset ?? null });
  if (brokerUnderTest === "apache-kafka")
    return await assert.rejects(appending, { code: "UNSUPPORTED_VERSION", message: /append to created needs Samsa/ });
  await appending;
  assert.deepEqual(
    (await topic.history("key-0")).map(({ value }) => value),
    ["theirs", "ours"],
  );
  await assert.rejects(produce("created", "misplaced"), /Delivery failed/);
});
