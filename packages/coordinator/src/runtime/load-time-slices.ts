/**
 * Divides the loads of a topic's coordinators into time slices. They take turns, so a small partition does not wait for
 * a large one.
 *
 * Invariant: one slice starts in each turn of the event loop, however many partitions load.
 */
import type { Clock } from "@samsa/env";

const sliceMs = 5;
/** Reading the clock costs as much as skipping a record. */
const stepsPerCheck = 16;

export class LoadTimeSlices {
  readonly #clock: Clock;
  #last: Promise<void> = Promise.resolve();
  #endMs = 0;
  #steps = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call it after each small step. */
  isOver(): boolean {
    this.#steps = (this.#steps + 1) % stepsPerCheck;
    return this.#steps === 0 && this.#clock.monotonicMs() >= this.#endMs;
  }

  /** Resolves when the caller's next slice starts. */
  next(): Promise<void> {
    this.#last = this.#last.then(async () => {
      await new Promise<void>((resolve) => this.#clock.defer(resolve));
      this.#endMs = this.#clock.monotonicMs() + sliceMs;
    });
    return this.#last;
  }
}
