/** Waits for work until its timeout. */
import type { Clock } from "@samsa/env";
import type { KafkaError } from "../kafka-error.ts";

export interface TimeoutOptions<T> {
  readonly timeoutMs: number;
  /** Returns by how many milliseconds all timeouts were extended so far. */
  readonly putOffMs?: () => number;
  /** Returns for how many milliseconds the work has made no progress. The timeout starts again with any progress. */
  readonly stalledMs?: () => number;
  /** Receives a result that has arrived after the timeout. */
  readonly late: (result: T) => void;
  readonly error: () => KafkaError;
}

export function withTimeout<T>(clock: Clock, work: Promise<T>, options: TimeoutOptions<T>): Promise<T> {
  const { timeoutMs, putOffMs = () => 0, stalledMs = () => timeoutMs, late, error } = options;
  return new Promise((resolve, reject) => {
    let state: "waiting" | "settled" | "timed out" = "waiting";
    let countedMs = putOffMs();
    const end = (): void => {
      if (state !== "waiting") return;
      const moreMs = Math.max(putOffMs() - countedMs, timeoutMs - stalledMs());
      countedMs = putOffMs();
      if (moreMs > 0) {
        timer = clock.setTimer(moreMs, endSoon);
        return;
      }
      state = "timed out";
      reject(error());
    };
    // Timers fire before sockets are read, so after a pause of this process the response may be there already.
    const endSoon = (): void => clock.defer(end);
    let timer = clock.setTimer(timeoutMs, endSoon);
    work.then(
      (result) => {
        timer.cancel();
        if (state === "timed out") late(result);
        else resolve(result);
        state = "settled";
      },
      (failure: unknown) => {
        timer.cancel();
        state = "settled";
        reject(failure);
      },
    );
  });
}
