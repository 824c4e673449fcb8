/**
 * How long a worker may take from asking for a start to calling the handler. A worker that was frozen or cut off in between
 * must ask again, or its late starts would come on top of the later ones of the others.
 *
 * Invariant: the margin doubles while starts are late, so jobs also start over a slow link or in a busy process.
 */
import type { Clock } from "@samsa/env";
import type { JobRate } from "./schedule.ts";

/** The margin is halved after this time without a start that has needed a quarter of it. */
const calmMs = 10_000;

export const marginMsOf = ({ perMs }: JobRate): number => Math.max(50, perMs / 20);

export class StartMargin {
  readonly #clock: Clock;
  readonly #msMin: number;
  #ms: number;
  #changedMs = 0;

  constructor(clock: Clock, msMin: number) {
    this.#clock = clock;
    this.#msMin = msMin;
    this.#ms = msMin;
  }

  /** Call it when the request is sent. The result says whether a start would be late now. */
  begin(): () => boolean {
    const sentMs = this.#clock.monotonicMs();
    const marginMs = this.#ms;
    return () => {
      const nowMs = this.#clock.monotonicMs();
      const isLate = nowMs - sentMs > marginMs;
      if (nowMs - sentMs > marginMs / 4) this.#set(Math.max(this.#ms, isLate ? 2 * marginMs : 0));
      else if (nowMs - this.#changedMs >= calmMs) this.#set(Math.max(this.#msMin, this.#ms / 2));
      return isLate;
    };
  }

  #set(ms: number): void {
    this.#ms = ms;
    this.#changedMs = this.#clock.monotonicMs();
  }
}
