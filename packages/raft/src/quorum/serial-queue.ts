/**
 * Runs one task at a time, in order. A synchronous task runs at once if nothing is in progress, so that a single voter
 * never waits for a promise.
 *
 * Invariant: after a failure no further task is started.
 */
export class SerialQueue {
  readonly #failed: (error: unknown) => void;
  #queue: (() => void | Promise<void>)[] = [];
  #isBusy = false;
  #hasFailed = false;
  #waiting: (() => void)[] = [];

  constructor(failed: (error: unknown) => void) {
    this.#failed = failed;
  }

  take(work: () => void | Promise<void>): void {
    if (this.#isBusy) this.#queue.push(work);
    else this.#begin(work);
  }

  /** Like `take`, but returns the result. Rejects if the task fails. */
  taken<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.take(async () => {
        try {
          resolve(await work());
        } catch (error) {
          reject(error);
          throw error;
        }
      });
    });
  }

  /** Resolves when no task is in progress. */
  idle(): Promise<void> {
    return this.#isBusy ? new Promise((resolve) => this.#waiting.push(resolve)) : Promise.resolve();
  }

  #begin(work: () => void | Promise<void>): void {
    if (this.#hasFailed) return;
    const ending = work();
    if (ending === undefined) return;
    this.#isBusy = true;
    ending.then(
      () => {
        this.#isBusy = false;
        this.#next();
      },
      (error: unknown) => {
        this.#isBusy = false;
        this.#hasFailed = true;
        this.#queue = [];
        this.#failed(error);
        this.#resolveIdle();
      },
    );
  }

  #next(): void {
    while (!this.#isBusy) {
      const work = this.#queue.shift();
      if (work === undefined) {
        this.#resolveIdle();
        return;
      }
      this.#begin(work);
    }
  }

  #resolveIdle(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resolve of waiting) resolve();
  }
}
