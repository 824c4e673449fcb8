/** A timer as a promise. */
import type { Clock } from "../clock.ts";

export interface SleepOptions {
  /** The timer does not keep the process alive. */
  readonly background?: boolean;
  /** Ends the sleep early. The promise resolves then, too. */
  readonly signal?: AbortSignal | undefined;
}

export function sleep(clock: Clock, delayMs: number, options: SleepOptions = {}): Promise<void> {
  const { signal } = options;
  if (signal === undefined) return new Promise((resolve) => void clock.setTimer(delayMs, resolve, options));
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = clock.setTimer(delayMs, end, options);
    signal.addEventListener("abort", end);
  });
}
