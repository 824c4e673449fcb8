/** Notices a source that stands still. An idle source yields nothing either, so this applies only to those that report that they are alive. */
import type { TaskContext } from "./task-context.ts";

export class SourceStallWatch {
  readonly #watch: TaskContext["watch"];
  #isEnabled = false;
  #hasEnded = false;
  #cancel = (): void => {};

  constructor(watch: TaskContext["watch"]) {
    this.#watch = watch;
  }

  readonly reportAlive = (): void => {
    this.#isEnabled = true;
    this.restart();
  };

  restart(): void {
    this.suspend();
    if (!this.#isEnabled || this.#hasEnded) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#cancel = resolve;
    void this.#watch(promise, "The source is waiting for its database.");
  }

  /** The source is not to blame while it waits for Kafka. */
  suspend(): void {
    this.#cancel();
  }

  end(): void {
    this.#hasEnded = true;
    this.suspend();
  }
}
