/**
 * Detects when a loop takes longer for a record than the application allows. It checks only occasionally, so that it
 * costs next to nothing for each record.
 */
import type { Clock, Timer } from "@samsa/env";

const looksPerLimit = 4;

export class HandlerTimeout {
  readonly #clock: Clock;
  readonly #limitMs: number;
  readonly #exceeded: () => void;
  #timer: Timer | undefined;
  /** Counts the records that were passed to the loop. */
  #given = 0;
  #isInHand = false;

  /** With `limitMs` 0 there is no limit. */
  constructor(clock: Clock, limitMs: number, exceeded: () => void) {
    this.#clock = clock;
    this.#limitMs = limitMs;
    this.#exceeded = exceeded;
  }

  given(): void {
    this.#given++;
    this.#isInHand = true;
    if (this.#limitMs > 0 && this.#timer === undefined) this.#watch(this.#given, 1);
  }

  done(): void {
    this.#isInHand = false;
  }

  #watch(before: number, times: number): void {
    this.#timer = this.#clock.setTimer(
      this.#limitMs / looksPerLimit,
      () => {
        this.#timer = undefined;
        if (!this.#isInHand) return;
        if (this.#given !== before) this.#watch(this.#given, 1);
        else if (times <= looksPerLimit) this.#watch(before, times + 1);
        else this.#exceeded();
      },
      { background: true },
    );
  }
}
