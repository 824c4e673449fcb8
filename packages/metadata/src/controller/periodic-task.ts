/** A task that the active controller runs at an interval until it is cancelled. */
import type { Clock, Timer } from "@samsa/env";

export interface PeriodicTaskOptions {
  readonly intervalMs: number;
  /** Returns true if there is more to do; the task then continues after a short pause. */
  readonly run: () => boolean;
}

/** The pause before a task with more to do continues. */
const turnMs = 10;

export class PeriodicTask {
  readonly #clock: Clock;
  readonly #options: PeriodicTaskOptions;
  #timer: Timer | undefined;
  #dueMs = 0;

  /** The first run is after one interval. */
  constructor(clock: Clock, options: PeriodicTaskOptions) {
    this.#clock = clock;
    this.#options = options;
    this.#runIn(options.intervalMs);
  }

  /** Brings the next run forward, and never delays it. */
  runWithin(delayMs = turnMs): void {
    if (this.#clock.monotonicMs() + delayMs < this.#dueMs) this.#runIn(delayMs);
  }

  cancel(): void {
    this.#timer?.cancel();
  }

  #runIn(delayMs: number): void {
    const run = (): void => {
      this.#runIn(this.#options.intervalMs);
      if (this.#options.run()) this.runWithin();
    };
    this.cancel();
    this.#dueMs = this.#clock.monotonicMs() + delayMs;
    this.#timer = this.#clock.setTimer(delayMs, run, { background: true });
  }
}
