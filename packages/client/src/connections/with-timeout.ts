/** Waits for work until its timeout. */
import type { Clock } from "@samsa/env";
import type { KafkaError } from "../kafka-error.ts";

export interface TimeoutOptions<T> {
  readonly timeoutMs: number;
  /** Returns by how many milliseconds all timeouts were extended so far. */
  readonly putOffMs?: () => number;
  /** Receives a result that has arrived after the timeout. */
  readonly late: (result: T) => void;
  readonly error: () => KafkaError;
}

export function withTimeout<T>(clock: Clock, work: Promise<T>, options: TimeoutOptions<T>): Promise<T> {
  const { timeoutMs, putOffMs = () => 0, late, error } = options;
  return new Promise((resolve, reject) => {
    let isOver = false;
    let countedMs = putOffMs();
    const end = (): void => {
      const moreMs = putOffMs() - countedMs;
      countedMs += moreMs;
      if (moreMs > 0) {
        timer = clock.setTimer(moreMs, end);
        return;
      }
      isOver = true;
      reject(error());
    };
    let timer = clock.setTimer(timeoutMs, end);
    work.then(
      (result) => {
        timer.cancel();
        if (isOver) late(result);
        else resolve(result);
      },
      (failure: unknown) => {
        timer.cancel();
        reject(failure);
      },
    );
  });
}
