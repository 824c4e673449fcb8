/**
 * Lets the copies of an import's new tables start together, once the import's statements have stopped coming. The
 * copies share one task, in which each start costs a commit and a new assignment of all partitions. Waiting also lets
 * an index be built in a copy's first load, where it is cheapest.
 */
import type { Clock, Timer } from "@samsa/env";

/** The pause that ends an import. Its statements are records in a log, so each follows after a few round trips. */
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
