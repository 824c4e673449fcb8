/** The durations of one kind of call to a directory, including calls that do not return. */
import type { Clock } from "@samsa/env";

export class CallDurations {
  readonly #clock: Clock;
  #count = 0;
  #sumMs = 0;
  #quickestMs = Number.POSITIVE_INFINITY;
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
    if (durationMs < this.#quickestMs) this.#quickestMs = durationMs;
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

  /** Describes the calls that have ended since it was last called; undefined if there are none. */
  take(): { readonly meanMs: number; readonly quickestMs: number } | undefined {
    const ended = this.#count === 0 ? undefined : { meanMs: this.#sumMs / this.#count, quickestMs: this.#quickestMs };
    this.#count = 0;
    this.#sumMs = 0;
    this.#quickestMs = Number.POSITIVE_INFINITY;
    return ended;
  }
}
