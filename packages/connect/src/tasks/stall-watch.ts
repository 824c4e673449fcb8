/** Notices a source that stands still. An idle source yields nothing either, so this applies only to those that report that they are alive. */
import type { Clock } from "@samsa/env";
import type { TaskContext } from "./task-context.ts";

/** A source can report each of its events, so not each report gets a new timer. */
const restartMsMin = 1000;

export class SourceStallWatch {
  readonly #watch: TaskContext["watch"];
  readonly #clock: Clock;
  #isEnabled = false;
  #hasEnded = false;
  #current: { readonly sinceMs: number; readonly cancel: () => void } | undefined;

  constructor(watch: TaskContext["watch"], clock: Clock) {
    this.#watch = watch;
    this.#clock = clock;
  }

  readonly reportAlive = (): void => {
    this.#isEnabled = true;
    this.restart();
  };

  restart(): void {
    if (!this.#isEnabled || this.#hasEnded) return;
    const nowMs = this.#clock.monotonicMs();
    if (this.#current !== undefined && nowMs - this.#current.sinceMs < restartMsMin) return;
    this.suspend();
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#current = { sinceMs: nowMs, cancel: resolve };
    void this.#watch(promise, "The source is waiting for its database.");
  }

  /** The source is not to blame while it waits for Kafka. */
  suspend(): void {
    this.#current?.cancel();
    this.#current = undefined;
  }

  end(): void {
    this.#hasEnded = true;
    this.suspend();
  }
}
