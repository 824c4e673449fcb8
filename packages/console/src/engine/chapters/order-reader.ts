/** A consumer that takes one order after the other, and commits only on request. */
import { type Consumer, text } from "@samsa/client";
import type { SimulationEnvironment } from "../stage.ts";

export interface Order {
  readonly offset: number;
  readonly value: string;
}

export interface OrderReaderOptions {
  readonly host: string;
  readonly group: string;
  readonly topic: string;
}

export class OrderReader {
  readonly #consumer: Consumer<Buffer, string>;
  readonly #orders: AsyncGenerator<Order, void, undefined>;

  /** Starts at the group's committed offset. */
  constructor(stage: SimulationEnvironment, { host, group, topic }: OrderReaderOptions) {
    const partitions = [{ topic, partition: 0 }];
    this.#consumer = stage
      .client(host)
      .consumer({ group, partitions, value: text, from: "earliest", autoCommit: false });
    this.#orders = this.#consumer[Symbol.asyncIterator]();
  }

  async take(): Promise<Order> {
    const { value } = await this.#orders.next();
    if (value === undefined) throw new Error("The consumer is closed, so it cannot read another order.");
    return { offset: value.offset, value: value.value };
  }

  /** Resolves when the broker has stored `next` as the committed offset. */
  commit(topic: string, next: number): Promise<void> {
    return this.#consumer.commitOffsets([{ topic, partition: 0, offset: next }]);
  }
}
