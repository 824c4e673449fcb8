/** One node and its clients in virtual time, for tests that go through one fault after the other. */
import assert from "node:assert/strict";
import { type Consumer, Kafka, type KafkaOptions } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { PendingPromises } from "../pending.ts";
import { SimulatedNode } from "../simulated-node.ts";

const settings = {
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
  "auto.create.topics.enable": "false",
  "connections.max.idle.ms": "10000",
  "group.initial.rebalance.delay.ms": "0",
  "group.min.session.timeout.ms": "100",
  "group.consumer.min.heartbeat.interval.ms": "100",
  "group.consumer.heartbeat.interval.ms": "100",
  "group.consumer.assignment.interval.ms": "0",
  "log.cleaner.backoff.ms": "100",
};

export class OneNode {
  readonly simulation: Simulation;
  readonly node: SimulatedNode;
  #observer: Kafka | undefined;

  /** `changes`: broker configuration, by Kafka's keys. */
  constructor(changes: Readonly<Record<string, string>> = {}, nodeLogger: Logger = silentLogger) {
    this.simulation = createSimulation({ seed: 1, logger: (host) => (host === "node" ? nodeLogger : silentLogger) });
    this.node = new SimulatedNode(this.simulation, {
      host: "node",
      directories: ["/data"],
      pending: new PendingPromises(),
      settings: { ...settings, ...changes },
    });
  }

  /** A client without any faults. */
  get kafka(): Kafka {
    assert(this.#observer !== undefined, "the node has been started");
    return this.#observer;
  }

  play<Result>(playing: () => Promise<Result>): Promise<Result> {
    return this.simulation.settle(playing(), { eventsMax: 5_000_000 });
  }

  start(): Promise<void> {
    return this.play(async () => {
      await this.node.format();
      await this.node.start();
      this.#observer = this.connect();
    });
  }

  stop(): Promise<void> {
    return this.play(async () => {
      await this.#observer?.close();
      await this.node.stop();
    });
  }

  connect(options: Partial<KafkaOptions> = {}): Kafka {
    const { host, port } = this.node.address;
    return new Kafka({ brokers: `${host}:${port}`, world: this.simulation.world("client"), ...options });
  }

  readonly sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => void this.simulation.world("client").clock.setTimer(ms, resolve));

  readonly until = async (what: string, holds: () => boolean, withinMs = 30_000): Promise<void> => {
    const endMs = this.simulation.nowMs + withinMs;
    for (; !holds(); await this.sleep(5)) assert(this.simulation.nowMs < endMs, `${what}, within ${withinMs} ms`);
  };

  /** Writes the records `0`, `1` … to each partition. */
  async createTopic(
    name: string,
    records: number,
    { partitions = 1, configs = {} }: { readonly partitions?: number; readonly configs?: Record<string, string> } = {},
  ): Promise<void> {
    const [made] = await this.kafka.admin().topics.create([{ name, partitions, configs }]);
    assert.equal(made?.error, undefined);
    await this.write(name, 0, records, partitions);
  }

  async write(topic: string, from: number, to: number, partitions = 1): Promise<void> {
    const producer = this.kafka.producer();
    for (const value of numbers(from, to))
      for (let partition = 0; partition < partitions; partition++) await producer.send(topic, { value, partition });
    await producer.close();
  }
}

export type TextConsumer = Consumer<Buffer | null, string>;

/** Collects the records of the consumer until it is closed. */
export function follow(consumer: AsyncIterable<{ readonly value: string }>, read: string[] = []) {
  const over = (async () => {
    for await (const { value } of consumer) read.push(value);
  })();
  return { read, over };
}

export function numbers(from: number, to: number): string[] {
  return Array.from({ length: to - from }, (_, index) => `${from + index}`);
}
