/** Repeats a request to the cluster, one second after each response, until the signal aborts. */
import { type Clock, sleep } from "@samsa/env";

const intervalMs = 1000;

export async function pollEverySecond(clock: Clock, signal: AbortSignal, poll: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    await poll();
    await sleep(clock, intervalMs, { signal });
  }
}
