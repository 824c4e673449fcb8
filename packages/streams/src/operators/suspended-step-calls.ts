/**
 * Lets a step wait for a promise in the middle of a record, as a step of Kafka Streams blocks its thread.
 *
 * Invariants: the calls of one step never overlap and keep their order; a record is not done while its call waits; the
 * task takes no new record meanwhile, so tables and stream time do not move ahead.
 */
import { Deadline } from "@samsa/client/internals";
import type { OperatorContext } from "./operator.ts";

/** The default of Kafka's `max.poll.interval.ms`. */
export const asyncCallTimeoutMs = 300_000;

export class BlockingAsyncCallQueue {
  readonly #context: OperatorContext;
  /** Each one starts a call that arrived while the step was blocked. */
  readonly #queued: (() => void)[] = [];
  #isWaiting = false;
  #isBlocked = false;
  #closing: AbortController | undefined;

  constructor(context: OperatorContext) {
    this.#context = context;
  }

  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  /** Calls `work` now, or after the calls before it. */
  run<Input>(work: (input: Input) => void, input: Input): void {
    if (!this.#isBlocked) {
      work(input);
      return;
    }
    const resume = this.#context.hold();
    this.#queued.push(() => resume(() => this.#resume(() => work(input))));
  }

  /** Blocks the step until the promise settles, and continues with `next`. A rejection is an error of the record. */
  wait(promise: Promise<unknown>, next: () => void): void {
    this.#isBlocked = true;
    this.#isWaiting = true;
    const resume = this.#context.hold();
    promise.then(
      () => resume(() => this.#resume(next)),
      (error: unknown) =>
        resume(() =>
          this.#resume(() => {
            throw error;
          }),
        ),
    );
  }

  /** Returns a promise that also rejects if the application's call takes too long. */
  limited(call: PromiseLike<unknown>): Promise<unknown> {
    this.#closing ??= new AbortController();
    const deadline = new Deadline(this.#context.clock, asyncCallTimeoutMs, this.#closing.signal);
    return deadline.within(Promise.resolve(call), "the call did not end");
  }

  close(): void {
    this.#queued.length = 0;
    this.#closing?.abort();
  }

  #resume(work: () => void): void {
    this.#isWaiting = false;
    try {
      work();
    } finally {
      if (!this.#isWaiting) {
        const next = this.#queued.shift();
        this.#isBlocked = next !== undefined;
        next?.();
      }
    }
  }
}
