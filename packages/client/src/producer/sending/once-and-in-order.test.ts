/**
 * An idempotent producer with brokers that lose requests and responses, read or respond too late, throttle, refuse
 * batches for a while or for good, also some that they have stored, and hand over their partitions. Every acknowledged
 * record is stored once, in order, and at the offset that was returned; no record is stored twice. `SAMSA_SEEDS=500`
 * runs that many seeds.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { Kafka } from "../../kafka.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { SentRecord } from "../delivery.ts";
import { type BatchFault, FakeCluster } from "../testing/fake-cluster.ts";

const eventsMax = 3_000_000;
const topics = ["orders", "bills"];
const records = 300;
/** The largest size of a batch. Producers make larger ones, which have to be split. */
const billsBytesMax = 120;
const requestTimeoutMs = 2000;
/** A leader responds so for records that are in its log when it is replaced or its followers are slow. */
const afterAppend = [
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.KAFKA_STORAGE_ERROR,
  errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  errorCode.REQUEST_TIMED_OUT,
];
const seeds = seedsOf(8);

interface Outcome {
  readonly value: string;
  readonly sent: SentRecord | undefined;
  readonly error: unknown;
}

for (const seed of seeds) {
  test(`under random faults, acknowledged records are stored once and in order (seed ${seed})`, async () => {
    const simulation = createSimulation({ seed });
    const run = runProducer(simulation);
    const { cluster, outcomes } = await simulation.settle(run, { eventsMax });
    compare(cluster, outcomes);
  });
}

async function runProducer(simulation: Simulation) {
  const { clock, random } = simulation.world("director");
  const sleep = (ms: number) => new Promise<void>((resolve) => void clock.setTimer(ms, resolve));
  const cluster = await FakeCluster.start(simulation, 2);
  for (const topic of topics) cluster.create(topic, [0, 1]);
  let isHealthy = false;
  const chance = (times: number, of: number) => !isHealthy && random.integer(of) < times;
  cluster.fault = ({ topic, sizeInBytes, values }): BatchFault => {
    if (topic === "bills" && sizeInBytes > billsBytesMax) return errorCode.MESSAGE_TOO_LARGE;
    if (chance(1, 12)) return "response lost";
    if (chance(1, 12)) return "request lost";
    if (chance(1, 12)) return errorCode.NOT_ENOUGH_REPLICAS;
    if (chance(1, 12)) return { storedWithError: afterAppend[random.integer(afterAppend.length)] ?? 0 };
    if (chance(1, 12)) return [random.integer(values.length)];
    return chance(1, 20) ? errorCode.INVALID_RECORD : "stored";
  };
  cluster.pace = () => {
    if (chance(1, 40)) return { readAfterMs: random.integer(2 * requestTimeoutMs) };
    if (chance(1, 40)) return { respondAfterMs: random.integer(2 * requestTimeoutMs) };
    return chance(1, 40) ? { throttleTimeMs: random.integer(2 * requestTimeoutMs) } : {};
  };
  const world = simulation.world("producer");
  const kafka = new Kafka({ brokers: cluster.bootstrap, world, requestTimeoutMs });
  const deliveryTimeoutMs = random.integer(2) === 0 ? 700 : 120_000;
  const producer = kafka.producer({ batchBytes: 200, deliveryTimeoutMs });
  const outcomes: Promise<Outcome>[] = [];
  const isBursty = random.integer(2) === 0;
  for (let number = 0; number < records; number++) {
    const value = `#${number}`;
    const topic = topics[random.integer(2)] ?? "";
    outcomes.push(
      producer.send(topic, { value, partition: random.integer(2) }).then(
        (sent) => ({ value, sent, error: undefined }),
        (error: unknown) => ({ value, sent: undefined, error }),
      ),
    );
    // A burst fills more batches of a partition than may be in flight.
    if (random.integer(isBursty ? 100 : 4) === 0) await sleep(random.integer(40));
    if (chance(1, 60)) moveLeader(cluster, random.integer(4));
  }
  isHealthy = true;
  const settled = await Promise.all(outcomes);
  for (const topic of topics)
    for (const partition of [0, 1]) {
      const last = await lastOf(() => producer.send(topic, { value: `last of ${partition}`, partition }));
      assert.equal(last.offset + 1, cluster.topics.get(topic)?.[partition]?.log.length);
    }
  await kafka.close();
  return { cluster, outcomes: settled };
}

/** The broker may still be processing earlier requests, or throttle the producer. */
async function lastOf(send: () => Promise<SentRecord>): Promise<SentRecord> {
  for (let tries = 1; ; tries++) {
    const sent = await send().catch((error: unknown) => {
      if (tries === 20) throw error;
    });
    if (sent !== undefined) return sent;
  }
}

function moveLeader(cluster: FakeCluster, index: number): void {
  const partition = cluster.topics.get(topics[index >> 1] ?? "")?.[index & 1];
  assert(partition !== undefined);
  partition.leader = 1 - partition.leader;
}

function compare(cluster: FakeCluster, outcomes: readonly Outcome[]): void {
  const logs = [...cluster.topics.values()].flat();
  const indexes = new Map<string, string>();
  for (const { topic, index, log } of logs) {
    for (const [offset, value] of log.entries()) {
      const label = `${topic}-${index}@${offset}`;
      assert(!indexes.has(value) || value.startsWith("last"), `${value} is at ${indexes.get(value)} and at ${label}`);
      indexes.set(value, label);
    }
    const numbers = log.filter((value) => value.startsWith("#")).map((value) => Number(value.slice(1)));
    assert.deepEqual(
      numbers,
      numbers.toSorted((a, b) => a - b),
      `${topic}-${index} is in order`,
    );
  }
  for (const { value, sent, error } of outcomes) {
    if (sent === undefined) assert(KafkaError.is(error), String(error));
    else if (sent.offset >= 0)
      assert.equal(indexes.get(value), `${sent.topic}-${sent.partition}@${sent.offset}`, value);
    else assert(indexes.has(value), `${value} is there`);
  }
}
