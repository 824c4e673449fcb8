/**
 * Lets the copies of an import's new tables start together, when its statements have stopped coming. Each start costs
 * the table set a commit and a new assignment of all its partitions, and an index is cheapest in a copy's first load.
 */
import type { Clock, Timer } from "@samsa/env";

/** Each statement is a record in the log, so an import's next one follows after a few round trips. */
const quietMs = 250;

export class ImportPause {
  readonly #clock: Clock;
  #current: (PromiseWithResolvers<void> & { readonly names: Set<string> }) | undefined;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves when the copy of this new table may start. */
  hold(name: string): Promise<void> {
    this.#current ??= { ...Promise.withResolvers<void>(), names: new Set() };
    this.#current.names.add(name);
    this.noteChange(name);
    return this.#current.promise;
  }

  /** The statements of other tables delay nothing. */
  noteChange(name: string): void {
    if (!this.#current?.names.has(name)) return;
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(quietMs, () => this.end());
  }

  end(): void {
    this.#timer?.cancel();
    this.#current?.resolve();
    this.#current = undefined;
  }
}
