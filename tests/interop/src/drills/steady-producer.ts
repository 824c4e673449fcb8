/** An application that keeps writing during a drill. The keys of its records are 0, 1, 2 and so on. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, type KafkaOptions, silentLogger } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";

const intervalMs = 20;

export class SteadyProducer {
  acknowledgedCount = 0;
  readonly #sending: Promise<void>;
  #isStopped = false;

  constructor(brokers: string, topic: string, options: Partial<KafkaOptions> = {}) {
    this.#sending = this.#send({ ...options, brokers }, topic);
    this.#sending.catch(() => {});
  }

  /** Resolves when another record is acknowledged. Rejects if a send has failed. */
  async progress(): Promise<void> {
    const before = this.acknowledgedCount;
    await Promise.race([this.#sending, eventuallyEquals(() => this.acknowledgedCount > before, true)]);
  }

  /** Resolves with the number of acknowledged records. Rejects if a send has failed. */
  async stop(): Promise<number> {
    this.#isStopped = true;
    await this.#sending;
    return this.acknowledgedCount;
  }

  async #send(options: KafkaOptions, topic: string): Promise<void> {
    await using kafka = new Kafka({ ...options, logger: silentLogger });
    const producer = kafka.producer();
    for (; !this.#isStopped; await sleep(intervalMs)) {
      await producer.send(topic, { key: String(this.acknowledgedCount), value: "an order" });
      this.acknowledgedCount++;
    }
  }
}

/** The keys of a topic's records, in ascending order. */
export async function readKeys(brokers: string, topic: string, options: Partial<KafkaOptions> = {}): Promise<number[]> {
  await using kafka = new Kafka({ ...options, brokers, logger: silentLogger });
  const keys: number[] = [];
  for await (const { key } of kafka.consumer({ topics: topic, from: "earliest", until: "end" })) keys.push(Number(key));
  return keys.sort((one, other) => one - other);
}

/** Each key from `first` up to `end` must be there once. */
export function assertKeys(keys: readonly number[], first: number, end: number): void {
  assert(end > first, "no record was acknowledged");
  assert.deepEqual(
    keys,
    Array.from({ length: end - first }, (_, index) => first + index),
  );
}
