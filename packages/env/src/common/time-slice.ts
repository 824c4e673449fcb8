/**
 * Divides long work into time slices, so that it never blocks the event loop for long: the caller checks after each
 * small step whether the slice is over. Awaiting promises alone would block timers and sockets.
 *
 * Invariant: other events are handled before the next slice starts. Tasks that share an instance take turns, so one
 * slice starts at a time, however many tasks there are.
 */
import type { Clock } from "../clock.ts";

/** For background work beside produce and fetch requests. */
const backgroundSliceMs = 1;
/** For work that somebody waits for, such as a query. */
export const foregroundSliceMs = 5;
const stepsPerCheck = 16;

export class TimeSlice {
  readonly #clock: Clock;
  readonly #sliceMs: number;
  #endMs = 0;
  #steps = 0;
  #lastPause: Promise<void> = Promise.resolve();

  constructor(clock: Clock, sliceMs: number = backgroundSliceMs) {
    this.#clock = clock;
    this.#sliceMs = sliceMs;
    this.begin();
  }

  get isOver(): boolean {
    return this.#clock.monotonicMs() >= this.#endMs;
  }

  /** Like `isOver`, for steps that cost no more than reading the clock. */
  isOverAfterStep(): boolean {
    this.#steps = (this.#steps + 1) % stepsPerCheck;
    return this.#steps === 0 && this.isOver;
  }

  /** Starts a new slice, after the caller has waited for something else. */
  begin(): void {
    this.#endMs = this.#clock.monotonicMs() + this.#sliceMs;
  }

  /** Resolves when the caller's next slice starts. */
  pause(): Promise<void> {
    this.#lastPause = this.#lastPause.then(async () => {
      await new Promise<void>((resolve) => this.#clock.defer(resolve));
      this.begin();
    });
    return this.#lastPause;
  }
}
