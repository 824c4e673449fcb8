/** Each record that a share group rejects gets a dead letter, whatever its size and wherever it is stored. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, nullable, text } from "@samsa/client";
import { sleep } from "@samsa/env";
import { createSimulation, SimulatedBucket } from "@samsa/env/simulated";
import { SimulatedCluster } from "../../simulated/index.ts";

const settings = {
  "offsets.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "1",
  "share.coordinator.state.topic.num.partitions": "1",
  "remote.log.storage.system.enable": "true",
  "remote.log.manager.task.interval.ms": "200",
  "log.retention.check.interval.ms": "500",
};

interface Stage {
  readonly kafka: Kafka;
  readonly cluster: SimulatedCluster;
  readonly sleep: (ms: number) => Promise<void>;
}

/** The dead letter topic is on broker 4 alone, and takes batches of 20,000 bytes. */
function withGroup(configs: Record<string, string>, work: (stage: Stage) => Promise<void>): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const bucket = new SimulatedBucket();
  const cluster = new SimulatedCluster(simulation, {
    nodes: { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"], 4: ["broker"] },
    settings,
    remoteStorage: { open: ({ clock }) => bucket.from(clock), prefix: "", topic: { partitions: 1 } },
  });
  const world = simulation.world("client");
  const all = async (): Promise<void> => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
    const admin = kafka.admin();
    await admin.cluster.updateFeatures([{ name: "share.version", level: 2 }]);
    const ofLetters = { "errors.deadletterqueue.group.enable": "true", "max.message.bytes": "20000" };
    await admin.topics.create([
      { name: "jobs", assignments: [[1]], configs },
      { name: "dlq.jobs", assignments: [[4]], configs: ofLetters },
    ]);
    const set = {
      "share.auto.offset.reset": "earliest",
      "errors.deadletterqueue.topic.name": "dlq.jobs",
      "errors.deadletterqueue.copy.record.enable": "true",
    };
    await admin.configs.alter([{ type: "group", name: "g", set }]);
    await work({ kafka, cluster, sleep: (ms) => sleep(world.clock, ms) });
    await kafka.close();
    await cluster.stopAll();
  };
  return simulation.settle(all(), { eventsMax: 100_000 });
}

async function produce(kafka: Kafka, values: readonly string[]): Promise<void> {
  const producer = kafka.producer({ compression: "gzip" });
  await Promise.all(values.map((value) => producer.send("jobs", { value })));
}

/** Rejects the records in one acknowledgement. The member stays in the group. */
async function reject(kafka: Kafka, count: number, topics = "jobs"): Promise<void> {
  const consumer = kafka.shareConsumer({ group: "g", topics, autoAccept: false });
  const iterator = consumer[Symbol.asyncIterator]();
  const records = [];
  while (records.length < count) {
    const next = await iterator.next();
    if (next.done !== true) records.push(next.value);
  }
  for (const record of records) record.reject();
  await consumer.flush();
}

async function letters(kafka: Kafka, count: number): Promise<(string | null)[]> {
  const values: (string | null)[] = [];
  for await (const { value } of kafka.consumer({ topics: "dlq.jobs", from: "earliest", value: nullable(text) }))
    if (values.push(value) === count) break;
  return values;
}

const numbered = (count: number, length: number): string[] =>
  Array.from({ length: count }, (_, index) => String(index).padEnd(length, "."));

test("dead letters that exceed max.message.bytes together are written in several batches", () =>
  withGroup({}, async ({ kafka }) => {
    // The small ones exceed it by their headers.
    const values = [...numbered(50, 5000), ...numbered(200, 5)];
    await produce(kafka, values);
    await reject(kafka, values.length);
    assert.deepEqual(await letters(kafka, values.length), values);
  }));

test("a dead letter above max.message.bytes is compressed, and has only headers if it is still too large", () =>
  withGroup({}, async ({ kafka, cluster }) => {
    const noise = cluster.simulation.world("noise").random.bytes(30_000).toString("base64");
    const repetitive = "x".repeat(100_000);
    await produce(kafka, [repetitive, noise, "last"]);
    await reject(kafka, 3);
    assert.deepEqual(await letters(kafka, 3), [repetitive, null, "last"]);
  }));

test("a dead letter includes the original value even if the record is in remote storage", () =>
  withGroup(
    { "remote.storage.enable": "true", "internal.segment.bytes": "1024", "local.retention.bytes": "1" },
    async ({ kafka, sleep }) => {
      const values = numbered(30, 100);
      for (const value of values) await produce(kafka, [value]);
      const localStart = async (): Promise<number> =>
        (await kafka.admin().records.offsets([{ topic: "jobs", partition: 0 }], "earliest-local"))[0]?.offset ?? 0;
      while ((await localStart()) < 10) await sleep(200);
      await reject(kafka, values.length);
      assert.deepEqual(await letters(kafka, values.length), values);
    },
  ));

test("dead letters are written even if the dead letter topic has no leader for a minute", () =>
  withGroup({}, async ({ kafka, cluster, sleep }) => {
    await produce(kafka, ["a", "b"]);
    await cluster.stop(4);
    await reject(kafka, 2);
    await sleep(60_000);
    await cluster.start([4]);
    assert.deepEqual(await letters(kafka, 2), ["a", "b"]);
  }));

test("a dead letter that its own group rejects gets no further letter", () =>
  withGroup({}, async ({ kafka }) => {
    await kafka.producer().send("dlq.jobs", { value: "letter" });
    await reject(kafka, 1, "dlq.jobs");
    await produce(kafka, ["job"]);
    await reject(kafka, 1);
    assert.deepEqual(await letters(kafka, 2), ["letter", "job"]);
  }));

test("dead letters do not expire, unless their topic has its own retention", () =>
  withGroup({}, async ({ kafka, sleep }) => {
    const { configs } = kafka.admin();
    const topic = { type: "topic", name: "dlq.jobs" } as const;
    const retentionAfterLetter = async (): Promise<string | null | undefined> => {
      await produce(kafka, ["bad"]);
      for await (const record of kafka.shareConsumer({ group: "g", topics: "jobs" })) {
        record.reject();
        break;
      }
      await sleep(1000);
      return (await configs.describe([topic], { keys: ["retention.ms"] }))[0]?.configs?.[0]?.value;
    };
    assert.equal(await retentionAfterLetter(), "-1");
    await configs.alter([{ ...topic, set: { "retention.ms": "5000000" }, remove: ["retention.bytes"] }]);
    assert.equal(await retentionAfterLetter(), "5000000");
    await kafka.admin().topics.delete([topic.name]);
    await configs.alter([
      { type: "broker", name: "", set: { "errors.deadletterqueue.auto.create.topics.enable": "true" } },
    ]);
    assert.equal(await retentionAfterLetter(), "-1");
  }));
