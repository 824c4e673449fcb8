/**
 * Combines concurrent requests for the same work (syncing a directory, writing a checkpoint). Requests that arrive
 * while it is running share the next run, which covers all their earlier changes.
 */
export class CoalescedTask {
  readonly #work: () => Promise<void>;
  #last: Promise<void> = Promise.resolve();
  /** The next run, if it is already requested. */
  #next: Promise<void> | undefined;

  constructor(work: () => Promise<void>) {
    this.#work = work;
  }

  /** Rejects if the work does. */
  run(): Promise<void> {
    if (this.#next !== undefined) return this.#next;
    const next = this.#last.then(() => {
      this.#next = undefined;
      return this.#work();
    });
    this.#next = next;
    this.#last = next.catch(() => {});
    return next;
  }
}
