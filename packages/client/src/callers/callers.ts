/** Knows for what the running code was called. In Node an `AsyncLocalStorage` follows every call and every promise. */
import { AsyncLocalStorage } from "node:async_hooks";

/** Whether `current` finds the mark wherever the code was called from. */
export const isCallContextReliable = true;

export class CallContext<Mark> {
  readonly #marks = new AsyncLocalStorage<Mark>();

  /** The mark of the running code. */
  get current(): Mark | undefined {
    return this.#marks.getStore();
  }

  /** Marks the work, with all that it calls or starts. */
  run<Result>(mark: Mark, work: () => Promise<Result>): Promise<Result> {
    return this.#marks.run(mark, work);
  }

  /** Called by a getter: marks the function that reads it, from there on. */
  markReader(mark: Mark): void {
    this.#marks.enterWith(mark);
  }
}
