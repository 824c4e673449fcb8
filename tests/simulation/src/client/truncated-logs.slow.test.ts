/**
 * Unclean elections during reads: the new leader has fewer records than were read, and then gets others at the same
 * offsets. Each reader gets every record of the final log once and in order, whatever lost records it has read before.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { type ConsumerOptions, Kafka, silentLogger, text } from "@samsa/client";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { follow, type TextConsumer } from "./one-node.ts";

const topic = "orders";
const seeds = seedsOf(2);
const eventsMax = 20_000_000;
const rounds = 2;

const settings = {
  "offsets.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "3",
  "group.initial.rebalance.delay.ms": "0",
  "group.consumer.min.heartbeat.interval.ms": "100",
  "group.consumer.heartbeat.interval.ms": "100",
  "group.consumer.assignment.interval.ms": "0",
};

const kinds: Record<string, Partial<ConsumerOptions<Buffer, string>>> = {
  alone: {},
  classic: { group: "classic" },
  consumer: { group: "consumer", protocol: "consumer" },
};

/** A reader that can be closed and opened again. */
class Reader {
  readonly read: string[] = [];
  readonly #options: ConsumerOptions<Buffer, string>;
  readonly #kafka: Kafka;
  #consumer: TextConsumer | undefined;
  #over: Promise<void> = Promise.resolve();

  constructor(kafka: Kafka, options: Partial<ConsumerOptions<Buffer, string>>) {
    this.#kafka = kafka;
    this.#options = { topics: topic, from: "earliest", value: text, ...options };
  }

  open(): void {
    const consumer = this.#kafka.consumer(this.#options) as unknown as TextConsumer;
    this.#consumer = consumer;
    const { read, over } = follow(consumer, this.read);
    assert.equal(read, this.read);
    this.#over = over;
  }

  get mayComeAgain(): boolean {
    return this.#options.group !== undefined;
  }

  async close(): Promise<void> {
    await this.#consumer?.close();
    await this.#over;
  }
}

async function play(simulation: Simulation): Promise<void> {
  const { clock, random } = simulation.world("director");
  const sleep = (ms: number) => new Promise<void>((resolve) => void clock.setTimer(ms, resolve));
  const until = async (what: string, holds: () => boolean | Promise<boolean>): Promise<void> => {
    for (const endMs = clock.monotonicMs() + 60_000; !(await holds()); await sleep(20))
      assert(clock.monotonicMs() < endMs, what);
  };
  const cluster = new SimulatedCluster(simulation, {
    nodes: { 1: ["broker", "controller"], 2: ["broker"], 3: ["broker"] },
    settings,
  });
  const connect = (host: string) =>
    new Kafka({ brokers: cluster.bootstrapServers, world: simulation.world(host), logger: silentLogger });
  await cluster.start();
  const kafka = connect("writer");
  const configs = { "unclean.leader.election.enable": "true", "min.insync.replicas": "1" };
  const [made] = await kafka.admin().topics.create([{ name: topic, assignments: [[2, 3]], configs }]);
  assert.equal(made?.error, undefined);
  const producer = kafka.producer();
  const log: string[] = [];
  const write = async (what: string, count: number): Promise<void> => {
    for (let number = 0; number < count; number++) {
      const value = `${what} ${number}`;
      const { offset } = await producer.send(topic, { value });
      log.length = offset;
      log.push(value);
    }
  };
  const leader = async (): Promise<number> => {
    const [described] = await kafka.admin().topics.describe([topic]);
    return described?.error === undefined ? (described?.partitions[0]?.leader ?? -1) : -1;
  };
  const readers = Object.values(kinds).map((options, at) => new Reader(connect(`reader-${at}`), options));
  for (const reader of readers) reader.open();
  for (let round = 0; round < rounds; round++) {
    await write(`${round} on both`, 1 + random.integer(20));
    const first = await leader();
    const second = 5 - first;
    await cluster.stop(second);
    await write(`${round} on one`, 1 + random.integer(20));
    const away = readers.filter((reader) => reader.mayComeAgain && random.integer(2) === 0);
    if (random.integer(4) > 0)
      await until("all records are read", () => readers.every(({ read }) => read.at(-1) === log.at(-1)));
    for (const reader of away) await reader.close();
    cluster.kill(first);
    await cluster.start([second]);
    await until("the other replica leads", async () => (await leader()) === second);
    if (random.integer(2) === 0) await sleep(random.integer(2000));
    await write(`${round} anew`, 1 + random.integer(40));
    for (const reader of away) reader.open();
    await until("all records are read", () => readers.every(({ read }) => read.at(-1) === log.at(-1)));
    await cluster.start([first]);
    await until("both replicas are in sync", () => cluster.isWhole);
  }
  const there = new Set(log);
  for (const reader of readers) {
    await reader.close();
    assert.deepEqual(
      reader.read.filter((value) => there.has(value)),
      log,
    );
  }
  await kafka.close();
  await cluster.stopAll();
}

for (const seed of seeds) {
  test(`consumers resume at the diverging offset after a log truncation (seed ${seed})`, () => {
    const simulation = createSimulation({ seed });
    return simulation.settle(play(simulation), { eventsMax });
  });
}
