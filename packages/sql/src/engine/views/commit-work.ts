/**
 * Paces the work that a view does before a commit. That work is a generator, and its caller calls `afterYield` after
 * each yield. The work pauses when its time slice is over, so that the event loop can run, or when the producer has no
 * room. It is aborted if the view stops, or if its transaction would time out.
 */
import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";
import type { ProcessingLog } from "../records/graph-context.ts";

export interface CommitWorkOptions {
  readonly clock: Clock;
  readonly outputRoom: () => Promise<void> | undefined;
  readonly log: ProcessingLog;
  /** Aborts when the view is dropped, or its server stops. */
  readonly closing: AbortSignal | undefined;
}

/** One change of a view in stages can have very many results, which belong to one transaction. */
export const viewTransactionTimeoutMs = 60_000;
/** Yields between two looks at the clock. */
const yieldsPerCheck = 16;
/** Shorter work is finished and committed when the view closes. */
const closingMsMax = 250;
const tooLong = `The results of one commit take more than ${viewTransactionTimeoutMs / 1000} s, which is the timeout of its transaction. Check the conditions of the view's joins. With TASKS = 1 a join can take any time.`;

export class CommitWork {
  /** The time of the work up to its last pause, without the waits for the brokers. */
  elapsedMs = 0;
  readonly #options: CommitWorkOptions;
  readonly #slice: TimeSlice;
  #countedMs: number;
  #yields = 0;
  /** The brokers count the timeout from the transaction's first record. */
  #firstWriteMs = Number.POSITIVE_INFINITY;

  constructor(options: CommitWorkOptions) {
    this.#options = options;
    this.#slice = new TimeSlice(options.clock, foregroundSliceMs);
    this.#countedMs = options.clock.monotonicMs();
  }

  /** Returns a promise if the work must wait. Throws if the transaction must be aborted. */
  afterYield(): Promise<void> | undefined {
    if (++this.#yields % yieldsPerCheck > 0) return undefined;
    const { clock, outputRoom } = this.#options;
    const room = outputRoom();
    if (room === undefined && !this.#slice.isOver) return undefined;
    this.#check(clock.monotonicMs());
    if (room === undefined) return this.#slice.pause();
    this.#firstWriteMs = Math.min(this.#firstWriteMs, this.elapsedMs);
    return room.then(() => {
      this.#countedMs = clock.monotonicMs();
    });
  }

  #check(nowMs: number): void {
    const { closing, log } = this.#options;
    const beforeMs = this.elapsedMs;
    this.elapsedMs += nowMs - this.#countedMs;
    this.#countedMs = nowMs;
    if (closing?.aborted && this.elapsedMs > closingMsMax)
      throw new Error("The view stops, and discards the work since its last commit.");
    if (this.elapsedMs <= viewTransactionTimeoutMs) return;
    if (beforeMs <= viewTransactionTimeoutMs) log({ doing: "computing the view", reason: tooLong });
    if (this.elapsedMs - this.#firstWriteMs > viewTransactionTimeoutMs) throw new Error(tooLong);
  }
}
