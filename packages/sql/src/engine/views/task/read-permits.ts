/**
 * A semaphore that lets only a few views of a server read a backlog, for one transaction each. If all views read at
 * once, each view would hold a buffer and commit only a few records at a time. Such small flushes cost more reads and
 * merges.
 */
import type { Clock } from "@samsa/env";

interface ReadingTask {
  readonly isStopped: boolean;
  notify(): void;
}

/** Each kind has its own permits, so a view that already has readers never waits for a new view's first load. */
export type BacklogKind = "firstLoad" | "laterStep";

interface Permit {
  readonly kind: BacklogKind;
  /** Undefined while the task waits. */
  expiresMs: number | undefined;
}

/** One view computes while the other view waits for the brokers. */
const concurrency = 2;
/** A permit expires, so that a view which waits for a partition cannot block others. Each sample wakes the others. */
const permitMsMax = { reading: 5000, committing: 20_000 };
/** A view with fewer unread records needs no permit, so it does not wait for views with large backlogs. */
export const permitRecordsMin = 10_000;

export class ReadPermits {
  readonly #clock: Clock;
  /** In the order of the requests. */
  readonly #queue = new Map<ReadingTask, Permit>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** After a result of false, the task is notified when it gets its permit. Without a kind, no permit is needed. */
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

  /** Extends the permit, because most of the work happens in the commit, and a further view would slow that down. */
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
