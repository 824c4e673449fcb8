/** Topics and groups that move from one cluster to another. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type ConsumedRecord, Kafka, silentLogger } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { openTestWorker, type TestWorker } from "../../testing/open-worker.ts";
import { fastMirrorSettings } from "../../testing/two-clusters.ts";
import { MirrorTargetTopics, type MirrorTargetTopicsOptions } from "./target-topics.ts";

let old: RunningNode;
let target: RunningNode;
let kafka: Kafka;
let opened: TestWorker;
before(async () => {
  [old, target] = await Promise.all([startNode(), startNode()]);
  kafka = new Kafka({ brokers: old.bootstrapServers, logger: silentLogger });
  opened = await openTestWorker(target.bootstrapServers, { defaults: { "value.converter": "json" } });
});
after(async () => {
  await opened[Symbol.asyncDispose]();
  await kafka.close();
  await Promise.all([old.stop(), target.stop()]);
});

async function copied(topic: string, count: number): Promise<ConsumedRecord<Buffer | null, Buffer | null>[]> {
  await using client = new Kafka({ brokers: target.bootstrapServers, logger: silentLogger });
  const records: ConsumedRecord<Buffer | null, Buffer | null>[] = [];
  for await (const record of client.consumer({ topics: topic, from: "earliest" }))
    if (records.push(record) === count) break;
  return records;
}

test("mirrored records keep partition, key, headers, value and timestamp; new partitions and configs are synced", async () => {
  const { topics, configs } = kafka.admin();
  await topics.create([{ name: "orders", partitions: 2, configs: { "retention.ms": "86400000000" } }]);
  const producer = kafka.producer();
  const bytes = Buffer.from([0, 255, 128]);
  const timestamp = Date.now() - 5000;
  const headers = [
    { key: "a", value: bytes },
    { key: "a", value: null },
  ];
  await producer.send("orders", { key: "k", value: bytes, partition: 1, timestamp, headers });
  await producer.send("orders", { key: null, value: null, partition: 1, timestamp });
  await opened.worker.configure("moved", {
    "source.cluster.bootstrap.servers": old.bootstrapServers,
    "tasks.max": "2",
    ...fastMirrorSettings,
  });
  const [first, second] = await copied("orders", 2);
  assert.deepEqual(
    [first?.partition, first?.key?.toString(), first?.value, first?.headerList, first?.timestamp],
    [1, "k", bytes, headers, timestamp],
  );
  assert.deepEqual([second?.partition, second?.key, second?.value], [1, null, null]);

  await topics.addPartitions([{ name: "orders", partitions: 3 }]);
  await configs.alter([{ type: "topic", name: "orders", set: { "max.message.bytes": "2000000" } }]);
  await producer.send("orders", { value: "new", partition: 2 });
  const partitionsOf = async () => (await opened.kafka.admin().topics.describe(["orders"]))[0];
  for (let found = await partitionsOf(); ; found = await partitionsOf())
    if (found !== undefined && found.error === undefined && found.partitions.length === 3) break;
  const third = (await copied("orders", 3)).find(({ partition }) => partition === 2);
  assert.equal(third?.value?.toString(), "new");
  const valuesOf = async () => {
    const [found] = await opened.kafka.admin().configs.describe([{ type: "topic", name: "orders" }]);
    assert.ok(found !== undefined && found.error === undefined);
    const own = found.configs.filter(({ source }) => source === "DYNAMIC_TOPIC_CONFIG");
    return Object.fromEntries(own.map(({ name, value }) => [name, value]));
  };
  while ((await valuesOf())["max.message.bytes"] !== "2000000");
  assert.equal((await valuesOf())["retention.ms"], "86400000000");
  await producer.close();
});

test("the mirror does not copy the state of a restore to the target topic", async () => {
  await kafka.admin().topics.create([
    {
      name: "restored",
      configs: { "samsa.restore.unfinished": "a backup", "samsa.retention.resume.timestamp": "1" },
    },
  ]);
  const [described] = await kafka.admin().topics.describe(["restored"]);
  const targets = new MirrorTargetTopics({
    source: kafka,
    target: opened.kafka,
    config: { "config.properties.exclude": [], "use.defaults.from": "target", "replication.factor": 1 },
    policy: { remoteTopic: () => "restored-copy" },
    logger: silentLogger,
  } as unknown as MirrorTargetTopicsOptions);
  await targets.require([{ name: "restored", id: described?.id, partitions: 1 }]);
  await kafka.admin().topics.delete(["restored"]);
  const [copy] = await opened.kafka.admin().configs.describe([{ type: "topic", name: "restored-copy" }]);
  assert.deepEqual(
    copy?.configs?.filter(({ source }) => source === "DYNAMIC_TOPIC_CONFIG"),
    [],
  );
});

test("a consumer group resumes in the target cluster at its translated offsets", async () => {
  await kafka.admin().topics.create([{ name: "events", partitions: 1 }]);
  const producer = kafka.producer({ transactionalId: "events" });
  // Each transaction has a marker in the log, so the offsets of the clusters differ.
  for (let first = 0; first < 30; first += 10)
    await producer.transaction((transaction) => {
      for (let number = first; number < first + 10; number++) transaction.send("events", { value: String(number) });
    });
  await producer
    .transaction((transaction) => {
      transaction.send("events", { value: "aborted" });
      throw new Error("no");
    })
    .catch(() => {});
  const readWith = async (client: Kafka, count: number) => {
    const consumer = client.consumer({ group: "billing", topics: "events", from: "earliest" });
    const values: string[] = [];
    for await (const { value } of consumer) if (values.push(String(value)) === count) break;
    await consumer.close();
    return values;
  };
  assert.equal((await readWith(kafka, 30)).length, 30);
  const { groups } = opened.kafka.admin();
  // The loop was left while it had the last record, which therefore counts as not processed.
  const last = (await copied("events", 30)).at(-1);
  const hasArrived = async () => {
    const [committed] = await groups.offsets("billing");
    return committed !== undefined && committed.error === undefined && committed.offset === last?.offset;
  };
  while (!(await hasArrived()));
  await producer.transaction((transaction) => {
    transaction.send("events", { value: "next" });
  });
  assert.deepEqual(await readWith(opened.kafka, 2), ["29", "next"]);
  await producer.close();
});

test("a reverse mirror that keeps topic names does not start until the forward mirror has stopped", async () => {
  await using back = await openTestWorker(old.bootstrapServers);
  await back.worker.configure("back", {
    "source.cluster.bootstrap.servers": target.bootstrapServers,
    ...fastMirrorSettings,
  });
  await back.reaches("back", "RESTARTING", 0);
  assert.match(back.worker.storage.statuses.tasks("back").get(0)?.trace ?? "", /copy every record again and again/);
  await opened.worker.setTarget("moved", "STOPPED");
  await opened.reaches("moved", "STOPPED");
  await back.reaches("back", "RUNNING", 0);
  await opened.kafka.admin().topics.create([{ name: "last" }]);
  const isCopied = async () => (await kafka.admin().topics.list()).some(({ name }) => name === "last");
  while (!(await isCopied()));
  // Each worker has topics of the same names, which are not copied.
  assert.deepEqual([opened.worker.names, back.worker.names], [["moved"], ["back"]]);
});

test("mirroring a cluster into itself is refused", async () => {
  const config = { "connector.class": "mirror", "source.cluster.bootstrap.servers": target.bootstrapServers };
  await assert.rejects(opened.worker.configure("self", config), /The source is the worker's own cluster/);
});

test("a pattern does not copy the configurations of connectors, and their name does", async () => {
  await using producer = kafka.producer();
  for (const topic of ["connect-configs", "connect-status", "connect-four"])
    await producer.send(topic, { key: "key", value: "1" });
  await opened.worker.configure("services", {
    "source.cluster.bootstrap.servers": old.bootstrapServers,
    ...fastMirrorSettings,
    "replication.policy.class": "DefaultReplicationPolicy",
    "source.cluster.alias": "old",
    topics: "connect-.*,connect-status",
  });
  for (const topic of ["old.connect-four", "old.connect-status"]) await copied(topic, 1);
  assert.ok((await opened.kafka.admin().topics.list()).every(({ name }) => name !== "old.connect-configs"));
});
