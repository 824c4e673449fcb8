/**
 * Notices handlers that neither return nor call `heartbeat`. kafkajs sends no heartbeats then, and liveness checks rely
 * on the missing `HEARTBEAT` events.
 */
import type { Logger } from "../api/basics.ts";

/** A batch in progress. */
export interface HandlerProgress {
  readonly topic: string;
  readonly partition: number;
  /** When its handler last returned or called `heartbeat`, by `performance.now`. */
  aliveMs: number;
}

export class HungHandlerDetector {
  readonly batches: Set<HandlerProgress> = new Set();
  readonly #timeoutMs: number;
  readonly #logger: Logger;
  readonly #logged = new WeakSet<HandlerProgress>();

  constructor(timeoutMs: number, logger: Logger) {
    this.#timeoutMs = timeoutMs;
    this.#logger = logger;
  }

  /** Returns whether a handler hangs, and warns once for each batch. */
  check(): boolean {
    const hung = [...this.batches].filter(({ aliveMs }) => performance.now() - aliveMs > this.#timeoutMs);
    for (const batch of hung.filter((each) => !this.#logged.has(each))) {
      this.#logged.add(batch);
      this.#logger.warn(
        `A handler has neither returned nor called heartbeat() for ${this.#timeoutMs} ms (rebalanceTimeout). HEARTBEAT events stop until it does`,
        { topic: batch.topic, partition: batch.partition },
      );
    }
    return hung.length > 0;
  }
}
