/** Counts the events of the last 50 to 100 milliseconds. */
import type { Clock } from "@samsa/env";

const periodMs = 50;

export class RecentCount {
  readonly #clock: Clock;
  #period = 0;
  #current = 0;
  #previous = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(): void {
    this.#advance();
    this.#current++;
  }

  get count(): number {
    this.#advance();
    return this.#previous + this.#current;
  }

  #advance(): void {
    const period = Math.floor(this.#clock.monotonicMs() / periodMs);
    if (period === this.#period) return;
    this.#previous = period === this.#period + 1 ? this.#current : 0;
    this.#current = 0;
    this.#period = period;
  }
}
