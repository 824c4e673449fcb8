/**
 * Lets handlers wait for the heartbeat that is due. The membership sends it by a timer, which a loop over handlers that
 * never wait for anything would delay. And a member whose heartbeats fail must not continue, because others may already
 * have its partitions.
 */
export class HeartbeatWaiters {
  readonly #intervalMs: number;
  #dueMs = Number.POSITIVE_INFINITY;
  #next = Promise.withResolvers<void>();

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** `nowMs` is by `performance.now`. */
  isOverdue(nowMs: number): boolean {
    return nowMs > this.#dueMs;
  }

  next(): Promise<void> {
    return this.#next.promise;
  }

  /** Called when the coordinator has accepted a join or a heartbeat. */
  accepted(): void {
    this.suspend();
    this.#dueMs = performance.now() + this.#intervalMs;
  }

  /** Nobody waits until the next `accepted`. */
  suspend(): void {
    this.#dueMs = Number.POSITIVE_INFINITY;
    this.#next.resolve();
    this.#next = Promise.withResolvers();
  }
}
