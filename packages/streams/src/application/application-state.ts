/** The state of an application, and the callers that wait for its changes. */

/**
 * `starting`: the application joins its group. `rebalancing`: some of its tasks are not running yet. `running`: all
 * are. `failed`: it has ended with an error, and `ended` rejects with it.
 */
export type ApplicationState = "starting" | "rebalancing" | "running" | "paused" | "closing" | "closed" | "failed";

export class ApplicationStateTracker {
  #now: ApplicationState = "starting";
  #changed = Promise.withResolvers<void>();

  get now(): ApplicationState {
    return this.#now;
  }

  get isOver(): boolean {
    return this.#now === "closed" || this.#now === "failed";
  }

  set(state: ApplicationState): void {
    if (state === this.#now || this.isOver) return;
    this.#now = state;
    const { resolve } = this.#changed;
    this.#changed = Promise.withResolvers();
    resolve();
  }

  /** Yields the current state, then each new one. A slow reader misses states in between. */
  async *all(): AsyncGenerator<ApplicationState, void, undefined> {
    for (;;) {
      const changed = this.#changed.promise;
      const state = this.#now;
      yield state;
      if (this.isOver && state === this.#now) return;
      await changed;
    }
  }
}
