/** The application's functions for partitions that come and go. They run one after the other. */
import { CallContext } from "#callers";
import type { TopicPartition } from "../../offsets/topic-partition.ts";
import type { ConsumerOptions } from "../consumer-options.ts";

export type RebalanceCallbackOptions = Pick<ConsumerOptions<never, never>, "onAssigned" | "onRevoked" | "onLost">;

export class RebalanceCallbacks {
  readonly #options: RebalanceCallbackOptions;
  readonly #failed: (error: unknown) => void;
  /** Inside of a function: ends the wait for it. */
  readonly #letGo = new CallContext<() => void>();
  #last: Promise<void> = Promise.resolve();
  /** Ends the wait for the function that is running. */
  #release = (): void => {};

  constructor(options: RebalanceCallbackOptions, failed: (error: unknown) => void) {
    this.#options = options;
    this.#failed = failed;
  }

  /** Delays the functions that are called from now on. The promise must not reject. */
  waitFor(preparing: Promise<void>): void {
    this.#last = this.#last.then(() => preparing);
  }

  /** Resolves when the function has ended. It never rejects: an error of the function ends the loop. */
  call(name: keyof RebalanceCallbackOptions, partitions: readonly TopicPartition[]): Promise<void> {
    const callback = this.#options[name] ?? (name === "onLost" ? this.#options.onRevoked : undefined);
    if (callback !== undefined && partitions.length > 0)
      this.#last = this.#last.then(() => this.#run(async () => callback(partitions)));
    return this.#last;
  }

  #run(callback: () => Promise<unknown>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#release = resolve;
    void this.#letGo
      .run(resolve, callback)
      .catch(this.#failed)
      .then(() => resolve());
    return promise;
  }

  /** When one of the functions closes the consumer and awaits that, each would wait for the end of the other. */
  releaseCaller(): void {
    this.#letGo.current?.();
  }

  /** Ends the wait, whoever the caller is. */
  release(): void {
    this.#release();
  }
}
