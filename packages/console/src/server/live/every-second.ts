/** Repeats a request to the cluster, one second after each response, until the signal aborts. */
import type { Clock } from "@samsa/env";

const intervalMs = 1000;

export async function pollEverySecond(clock: Clock, signal: AbortSignal, poll: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    await poll();
    await pause(clock, signal);
  }
}

function pause(clock: Clock, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = clock.setTimer(intervalMs, end);
    signal.addEventListener("abort", end);
  });
}
