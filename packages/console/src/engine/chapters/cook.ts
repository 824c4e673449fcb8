/** A group member in chapter 10: takes one order after the other, and works on each for a while. */
import { type Consumer, KafkaError, text } from "@samsa/client";
import type { SimulationEnvironment } from "../stage.ts";

export interface ConsumedOrder {
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
}

export interface OrderConsumerOptions {
  readonly host: string;
  readonly group: string;
  readonly topic: string;
  /** How long an order takes. */
  readonly workMs: number;
  readonly finished: (order: ConsumedOrder) => void;
}

export class SimulatedOrderConsumer {
  /** The current order. */
  inHand: ConsumedOrder | undefined;
  /** Finished orders that could not be committed, because the group had reassigned the partition. */
  readonly refused: ConsumedOrder[] = [];
  readonly #consumer: Consumer<Buffer | null, string>;

  constructor(stage: SimulationEnvironment, { host, group, topic, workMs, finished }: OrderConsumerOptions) {
    this.#consumer = stage.client(host).consumer({
      group,
      topics: topic,
      value: text,
      from: "earliest",
      protocol: "consumer",
      autoCommit: false,
      // Fetches one order at a time, so that the others visibly wait in their partition.
      fetchBytesMax: 1,
    });
    const { clock } = stage.simulation.world(host);
    void this.#work((done) => void clock.setTimer(workMs, done), finished);
  }

  get partitions(): number[] {
    return this.#consumer.assignment.map(({ partition }) => partition).sort((a, b) => a - b);
  }

  async #work(busy: (done: () => void) => void, finished: (order: ConsumedOrder) => void): Promise<void> {
    for await (const record of this.#consumer) {
      const { partition, offset, value } = record;
      const order = { partition, offset, value };
      this.inHand = order;
      await new Promise<void>(busy);
      finished(order);
      this.inHand = undefined;
      await this.#consumer.commit(record).catch((error: unknown) => {
        if (!KafkaError.is(error)) throw error;
        this.refused.push(order);
      });
    }
  }
}
