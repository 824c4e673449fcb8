/**
 * Schedules the writing of changes to disk. One merge runs at a time. It lets other work run in between, but writes at
 * least twice as fast as new changes arrive, so that the memory for changes is bounded.
 */
import type { Clock } from "@samsa/env";

/** About two milliseconds of work. */
const bytesPerTurn = 64 * 1024;

export class StateFlushScheduler {
  readonly #clock: Clock;
  #last: Promise<void> = Promise.resolve();
  /** The number of bytes written to the stores of all tasks so far. */
  changedBytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs the merge after all earlier ones. */
  run(merge: () => Promise<void>): Promise<void> {
    const result = this.#last.then(merge);
    this.#last = result.catch(() => {});
    return result;
  }

  /**
   * Returns a function to call after each row. If it returns a promise, the merge must await it before the next row.
   */
  startTurns(): (writtenBytes: number) => Promise<void> | undefined {
    let turnBytes = bytesPerTurn;
    let written = 0;
    return (writtenBytes) => {
      written += writtenBytes;
      if (written < turnBytes) return undefined;
      const before = this.changedBytes;
      return new Promise((resolve) =>
        this.#clock.defer(() => {
          written = 0;
          turnBytes = bytesPerTurn + 2 * (this.changedBytes - before);
          resolve();
        }),
      );
    };
  }
}
