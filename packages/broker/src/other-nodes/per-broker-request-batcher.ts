/**
 * Collects items for other brokers and sends each broker one request at a time. Items that are added in the same turn,
 * or while a request is in progress, are sent together, since a broker handles the requests of a connection one after
 * the other.
 */
import type { Clock } from "@samsa/env";

export interface PerBrokerRequestBatcherOptions<Item> {
  readonly clock: Clock;
  /** The number of items in one request. */
  readonly itemsMax: number;
  /** Resolves when the broker has responded, or never will. Never rejects. */
  readonly send: (brokerId: number, items: readonly Item[]) => Promise<void>;
}

export class PerBrokerRequestBatcher<Item> {
  readonly #options: PerBrokerRequestBatcherOptions<Item>;
  /** The waiting items by broker id. */
  readonly #waiting = new Map<number, Item[]>();

  constructor(options: PerBrokerRequestBatcherOptions<Item>) {
    this.#options = options;
  }

  add(brokerId: number, item: Item): void {
    const waiting = this.#waiting.get(brokerId);
    if (waiting === undefined) {
      const first = [item];
      this.#waiting.set(brokerId, first);
      this.#options.clock.defer(() => void this.#sendAll(brokerId, first));
    } else waiting.push(item);
  }

  async #sendAll(brokerId: number, waiting: Item[]): Promise<void> {
    const { itemsMax, send } = this.#options;
    while (waiting.length > 0) await send(brokerId, waiting.splice(0, itemsMax));
    this.#waiting.delete(brokerId);
  }
}
