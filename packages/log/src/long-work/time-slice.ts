/**
 * Divides long work into time slices, so that it never blocks the event loop for long: the caller checks after each
 * small step whether the slice is over.
 *
 * Invariant: a slice ends after `sliceMs` of work; other events are handled before the next one starts.
 */
import type { Clock } from "@samsa/env";

const sliceMs = 1;

export class EventLoopTimeSlice {
  readonly #clock: Clock;
  #startedMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedMs = clock.monotonicMs();
  }

  get isOver(): boolean {
    return this.#clock.monotonicMs() - this.#startedMs >= sliceMs;
  }

  /** Starts a new slice after other events were handled. */
  begin(): void {
    this.#startedMs = this.#clock.monotonicMs();
  }

  async pause(): Promise<void> {
    await new Promise<void>((resolve) => this.#clock.defer(resolve));
    this.begin();
  }
}
