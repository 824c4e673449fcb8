/** Topics and the whole cluster, with a real node. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { describeCluster } from "../operations/cluster/describe-cluster.ts";
import { readThroughput } from "../operations/cluster/read-throughput.ts";
import { countLag } from "../operations/groups/count-lag.ts";
import { addPartitions } from "../operations/topics/add-partitions.ts";
import { changeSetting } from "../operations/topics/change-setting.ts";
import { createTopic } from "../operations/topics/create-topic.ts";
import { deleteTopic } from "../operations/topics/delete-topic.ts";
import { describeSettings } from "../operations/topics/describe-settings.ts";
import { emptyTopic } from "../operations/topics/empty-topic.ts";
import { measureTopics } from "../operations/topics/measure-topics.ts";
import { readTopicSizes } from "../operations/topics/read-topic-sizes.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";

let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({ topics: { orders: 2 } });
  const producer = running.context.kafka.producer();
  const nowMs = Date.now();
  // Twenty records with a timestamp three minutes ago, and five with the current time.
  for (let index = 0; index < 25; index++)
    producer.send("orders", {
      value: "x".repeat(100),
      partition: index % 2,
      timestamp: index < 20 ? nowMs - 180_000 : nowMs,
    });
  await producer.flush();
});

after(() => running?.[Symbol.asyncDispose]());

test("a topic's activity is measured from the timestamps of its records", async () => {
  const { context } = running;
  const [orders, gone] = await measureTopics.handle(context, { topics: ["orders", "gone"] });
  assert.equal(orders?.recordsOfLastMinute, 5);
  assert.equal(orders?.retention["cleanup.policy"], "delete");
  assert.equal(gone?.recordsOfLastMinute, null);
  const { written } = await readThroughput.handle(context, {});
  const old = written.filter(({ records }) => records >= 20);
  assert.equal(old.length, 1);
  const { topics, missing } = await readTopicSizes.handle(context, {});
  assert((topics.find(({ name }) => name === "orders")?.bytes ?? 0) > 2500);
  assert.deepEqual(missing, []);
});

test("the console creates, alters, empties and deletes a topic, and gives the reason if a change is refused", async () => {
  const { context } = running;
  const { health, brokers } = await describeCluster.handle(context, {});
  assert.deepEqual([health.state, brokers.length, brokers[0]?.isServing], ["good", 1, true]);
  const topic = "paid";
  assert.deepEqual(await createTopic.handle(context, { name: topic, partitions: 1, configs: {} }), []);
  assert.deepEqual(await createTopic.handle(context, { name: topic, configs: {} }), [
    { code: "TOPIC_ALREADY_EXISTS", message: "creating topic paid failed: Topic 'paid' already exists." },
  ]);
  assert.deepEqual(await addPartitions.handle(context, { topic, partitions: 3 }), []);
  const { changes } = await describeCluster.handle(context, {});
  assert.deepEqual(
    changes.map(({ sentence }) => sentence),
    ["Topic paid was created."],
  );
  const change = { type: "topic", name: topic, setting: "retention.ms" } as const;
  assert.deepEqual(await changeSetting.handle(context, { ...change, value: "1000" }), []);
  const settings = await describeSettings.handle(context, { type: "topic", name: topic });
  const withoutEffect = (all: typeof settings): string[] =>
    all.filter((each) => !each.hasEffect).map(({ name }) => name);
  assert.deepEqual(withoutEffect(settings).sort(), ["compression.lz4.level", "preallocate"]);
  const ofBroker = withoutEffect(await describeSettings.handle(context, { type: "broker", name: "1" }));
  assert.deepEqual(
    ["num.network.threads", "num.replica.fetchers", "num.io.threads"].map((name) => ofBroker.includes(name)),
    [true, true, false],
  );
  const retention = settings.find(({ name }) => name === "retention.ms");
  assert.deepEqual([retention?.value, retention?.source], ["1000", "DYNAMIC_TOPIC_CONFIG"]);
  assert.match((await changeSetting.handle(context, { ...change, value: "soon" }))[0]?.message ?? "", /retention\.ms/);
  assert.deepEqual(await emptyTopic.handle(context, { topic: "orders" }), []);
  const lag = { topic: "orders", partition: 0, from: 0, to: 13 };
  const [counted] = await countLag.handle(context, { partitions: [lag] });
  assert.deepEqual(counted, { name: "orders-0", withoutRecord: 13, isExact: true });
  assert.deepEqual(await deleteTopic.handle(context, { topic }), []);
});

test("the console adds partitions to a compacted topic only if moving its keys is accepted", async () => {
  const { context } = running;
  const change = { topic: "members", partitions: 2 };
  await createTopic.handle(context, { name: "members", partitions: 1, configs: { "cleanup.policy": "compact" } });
  assert.match((await addPartitions.handle(context, change))[0]?.message ?? "", /members is compacted/);
  assert.deepEqual(await addPartitions.handle(context, { ...change, moveKeys: true }), []);
});
