/** What follows a failed attempt. Web pages load it only with `run`. */
import type { Clock, Random } from "@samsa/env";
import { isPermanentError } from "./retries.ts";

export const defaultBackoffMs = 1000;
const backoffMsMax = 3_600_000;

/** Continues the word "because". */
export function reasonForGivingUp(error: unknown): string {
  return isPermanentError(error) ? "its error is permanent" : "its last attempt failed";
}

/** Returns the wait after the failure of this attempt. */
export function backoffAfter(attempt: number, backoffMs: number, random: Random): number {
  const doubledMs = Math.ceil(Math.min(backoffMsMax, backoffMs * 2 ** Math.min(attempt - 1, 32)));
  return doubledMs + random.integer(Math.floor(doubledMs / 4) + 1);
}

/** Any number of waits that end together. An AbortSignal would warn about more than ten listeners. */
export class Sleepers {
  readonly #clock: Clock;
  readonly #wakers = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        this.#wakers.delete(wake);
        resolve();
      };
      const timer = this.#clock.setTimer(delayMs, wake);
      this.#wakers.add(wake);
    });
  }

  wakeAll(): void {
    for (const wake of this.#wakers) wake();
  }
}
