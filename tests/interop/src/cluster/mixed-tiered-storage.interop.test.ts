/**
 * Tiered topics in a cluster of both kinds, with one folder as the object store. Each kind leads in turn, while the other
 * is away for so long that its next records are in the store alone.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Kafka, text } from "@samsa/client";
import { tieredProperties } from "../directories/tiered-properties.ts";
import type { BrokerKind } from "../targets.ts";
import { longTimeoutSettings, RunningCluster } from "./running-cluster.ts";

const kinds = new Map<number, BrokerKind>([
  [1, "samsa"],
  [2, "apache-kafka"],
  [3, "samsa"],
]);
/** The topic's replicas: one of each kind. */
const replicas = [1, 2] as const;
const topic = "orders";
const recordsPerRound = 6000;
const value = "v".repeat(500);
const configs = {
  "remote.storage.enable": "true",
  "segment.bytes": "1048576",
  "retention.ms": "-1",
  "local.retention.bytes": "1048576",
  "min.insync.replicas": "1",
};

async function write(kafka: Kafka, round: number, expected: string[]): Promise<void> {
  const producer = kafka.producer();
  const values = Array.from({ length: recordsPerRound }, (_, index) => `${round} ${index} ${value}`);
  for (let from = 0; from < values.length; from += 500)
    await Promise.all(values.slice(from, from + 500).map((each) => producer.send(topic, { value: each })));
  await producer.close();
  expected.push(...values);
}

async function read(kafka: Kafka, count: number): Promise<string[]> {
  const seen: string[] = [];
  for await (const record of kafka.consumer({ topics: topic, from: "earliest", value: text })) {
    seen.push(record.value ?? "");
    if (seen.length === count) break;
  }
  return seen;
}

async function offset(kafka: Kafka, at: "earliest-local" | "latest-tiered"): Promise<number> {
  const [found] = await kafka.admin().records.offsets([{ topic, partition: 0 }], at);
  return found?.offset ?? -1;
}

async function leaderOf(kafka: Kafka): Promise<number> {
  const [described] = await kafka.admin().topics.describe([topic]);
  return described?.partitions?.[0]?.leader ?? -1;
}

async function until(isTrue: () => Promise<boolean>): Promise<void> {
  while (!(await isTrue())) await pause(200);
}

test("Samsa and Apache Kafka brokers share one tiered topic, and all records are read once and in order", async () => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-tiered-"));
  const cluster = await RunningCluster.start({
    nodes: kinds.size,
    kinds,
    properties: {
      ...longTimeoutSettings,
      ...tieredProperties(folder),
      "rlmm.config.remote.log.metadata.topic.replication.factor": "3",
    },
  });
  const expected: string[] = [];
  try {
    await using kafka = new Kafka({ brokers: cluster.bootstrap, timeoutMs: 30_000 });
    await kafka.admin().topics.create([{ name: topic, assignments: [[...replicas]], configs }]);
    for (const [round, away] of [1, 2, 1, 2].entries()) {
      const leader = replicas.find((id) => id !== away);
      await (round < 2 ? cluster.stop(away) : cluster.kill(away));
      await until(async () => (await leaderOf(kafka)) === leader);
      const before = expected.length;
      await write(kafka, round, expected);
      // What the other node needs next is no longer in the leader's files.
      await until(async () => (await offset(kafka, "earliest-local")) > before + 1000);
      assert.deepEqual(await read(kafka, expected.length), expected, `round ${round}: led by ${leader}`);
      await cluster.start(away, kinds.get(away));
      await cluster.whenInSync(kafka, [topic]);
    }
    assert((await offset(kafka, "latest-tiered")) > 3 * recordsPerRound);
  } finally {
    await cluster.close();
    rmSync(folder, { recursive: true });
  }
});
