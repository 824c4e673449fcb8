/**
 * A semaphore that lets only a few views of a server read a backlog, for one transaction each. Reading all at once,
 * each would hold a buffer and commit a few records at a time, and small flushes cost more reads and merges.
 */
import type { Clock } from "@samsa/env";

interface ReadingTask {
  readonly isStopped: boolean;
  notify(): void;
}

/** Each has its own permits, so a view that has readers never waits for a new one. */
export type BacklogKind = "firstLoad" | "laterStep";

interface Permit {
  readonly kind: BacklogKind;
  /** Undefined while the task waits. */
  expiresMs: number | undefined;
}

/** One computes while the other waits for the brokers. */
const concurrency = 2;
/** A view that waits for a partition then loses its permit. Each sample of the sources wakes the others. */
const permitMsMax = { reading: 5000, committing: 20_000 };
/** A view with fewer records left needs no permit, so it does not wait for large ones. */
export const permitRecordsMin = 10_000;

export class ReadPermits {
  readonly #clock: Clock;
  /** In the order of the requests. */
  readonly #queue = new Map<ReadingTask, Permit>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** If it returns false, the task is notified when it has its permit. Without a kind it needs none. */
  request(task: ReadingTask, kind: BacklogKind | undefined): boolean {
    if (kind === undefined) {
      if (this.isWaiting(task)) this.remove(task);
      return true;
    }
    this.#advance();
    if (!this.#queue.has(task)) {
      this.#queue.set(task, { kind, expiresMs: undefined });
      this.#advance();
    }
    return !this.isWaiting(task);
  }

  isWaiting(task: ReadingTask): boolean {
    return this.#queue.has(task) && this.#queue.get(task)?.expiresMs === undefined;
  }

  /** Most of the work is done before the commit, and a further view would make it slower still. */
  committing(task: ReadingTask): void {
    const permit = this.#queue.get(task);
    if (permit?.expiresMs !== undefined) permit.expiresMs = this.#clock.monotonicMs() + permitMsMax.committing;
  }

  /** A waiting task keeps its place, because it also commits to renew its offsets. */
  committed(task: ReadingTask): void {
    if (!this.isWaiting(task)) this.remove(task);
  }

  remove(task: ReadingTask): void {
    if (this.#queue.delete(task)) this.#advance();
  }

  #advance(): void {
    const nowMs = this.#clock.monotonicMs();
    const counts = { firstLoad: 0, laterStep: 0 };
    for (const [task, permit] of this.#queue) {
      if (task.isStopped || (permit.expiresMs !== undefined && permit.expiresMs <= nowMs)) this.#queue.delete(task);
      else if (++counts[permit.kind] <= concurrency && permit.expiresMs === undefined) {
        permit.expiresMs = nowMs + permitMsMax.reading;
        task.notify();
      }
    }
  }
}
