/**
 * Gives the appends of a directory their turns in its share of the thread pool. They wait here and not in the share,
 * because there each would keep a file open. The metadata log has its own turns, also inside a log directory.
 */
import { ConcurrencyLimit } from "@samsa/env";

/** Smaller appends pass those from this size on, both on the event loop and in the pool. */
export const largeAppendBytes = 32 * 1024;

export class AppendThreads {
  readonly #all: ConcurrencyLimit;
  readonly #large: ConcurrencyLimit;

  constructor(threads: number) {
    this.#all = new ConcurrencyLimit(threads);
    this.#large = new ConcurrencyLimit(threads / 2);
  }

  /** Calls `start` when a thread is free. Large appends get half of the threads, so that small ones pass them. */
  enter(sizeInBytes: number, start: (leave: () => void) => void): void {
    if (sizeInBytes < largeAppendBytes) {
      this.#all.enter(start);
      return;
    }
    this.#large.enter((leaveLarge) =>
      this.#all.enter((leave) =>
        start(() => {
          leave();
          leaveLarge();
        }),
      ),
    );
  }
}
