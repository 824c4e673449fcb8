/**
 * The new views of a server take turns at their first load, for one transaction each. Reading all at once, each would
 * hold a buffer and commit a few records at a time, and small flushes cost more reads and merges.
 */
import type { Clock } from "@samsa/env";

interface LoadingTask {
  notify(): void;
}

/** One computes while the other waits for the brokers. */
const concurrency = 2;
/** A view that is paused, or waits for a partition, then loses its turn. Each sample of the sources wakes the others. */
const turnMsMax = 5000;
/** A view with fewer records left needs no turn, so it does not wait for large ones. */
export const loadRecordsMin = 10_000;

export class LoadTurns {
  readonly #clock: Clock;
  /** In the order of their requests, with the time when their turn expires; undefined while they wait. */
  readonly #queue = new Map<LoadingTask, number | undefined>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** If it returns false, the task is notified when it has its turn. */
  request(task: LoadingTask): boolean {
    this.#advance();
    if (!this.#queue.has(task)) {
      this.#queue.set(task, undefined);
      this.#advance();
    }
    return !this.isWaiting(task);
  }

  isWaiting(task: LoadingTask): boolean {
    return this.#queue.has(task) && this.#queue.get(task) === undefined;
  }

  /** A waiting task keeps its place, because it also commits to renew its offsets. */
  committed(task: LoadingTask): void {
    if (!this.isWaiting(task)) this.remove(task);
  }

  remove(task: LoadingTask): void {
    if (this.#queue.delete(task)) this.#advance();
  }

  #advance(): void {
    const nowMs = this.#clock.monotonicMs();
    let running = 0;
    for (const [task, expiresMs] of this.#queue) {
      if (expiresMs !== undefined && expiresMs <= nowMs) this.#queue.delete(task);
      else if (++running > concurrency) return;
      else if (expiresMs === undefined) {
        this.#queue.set(task, nowMs + turnMsMax);
        task.notify();
      }
    }
  }
}
