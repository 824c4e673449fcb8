/** Splits long work into short turns, so that the event loop can serve other requests in between. */
import type { Clock } from "@samsa/env";

const turnMsMax = 10;

export class EventLoopYielder {
  readonly #clock: Clock;
  #beganMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#beganMs = clock.monotonicMs();
  }

  /** Whether the turn is over. Then `next` must be awaited. */
  get isOver(): boolean {
    return this.#clock.monotonicMs() - this.#beganMs > turnMsMax;
  }

  async next(): Promise<void> {
    await new Promise<void>((resolve) => this.#clock.defer(resolve));
    this.#beganMs = this.#clock.monotonicMs();
  }
}
