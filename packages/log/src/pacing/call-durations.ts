/** The durations of one kind of call to a directory, including calls that do not return. */
import type { Clock } from "@samsa/env";

export class CallDurations {
  readonly #clock: Clock;
  #count = 0;
  #sumMs = 0;
  #running = 0;
  #progressMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** For how long calls have been running without any of them ending. */
  get stalledMs(): number {
    return this.#running === 0 ? 0 : this.#clock.monotonicMs() - this.#progressMs;
  }

  add(durationMs: number): void {
    this.#count++;
    this.#sumMs += durationMs;
  }

  async measure(call: () => Promise<void>): Promise<void> {
    const startMs = this.#clock.monotonicMs();
    if (this.#running++ === 0) this.#progressMs = startMs;
    try {
      await call();
    } finally {
      this.#running--;
      this.#progressMs = this.#clock.monotonicMs();
      this.add(this.#progressMs - startMs);
    }
  }

  /** The mean of the calls that have ended since it was last taken; undefined if there are none. */
  takeMeanMs(): number | undefined {
    const meanMs = this.#count === 0 ? undefined : this.#sumMs / this.#count;
    this.#count = 0;
    this.#sumMs = 0;
    return meanMs;
  }
}
