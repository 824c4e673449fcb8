/**
 * The interface for long computations outside of the event loop's thread.
 *
 * Invariants: `run` calls back once, never synchronously; tasks may finish in a different order than they were started.
 * The input of a task must not change until it has called back.
 */
import type { Logger } from "./logger.ts";
import type { ThreadShares } from "./thread-shares.ts";
import type { WorkerProgram, WorkerThreads } from "./worker-threads.ts";

/** Either `error` or `result` is set. */
export type ThreadPoolCallback<T> = (error: Error | undefined, result: T | undefined) => void;

/** A computation in two forms with the same result. */
export interface ThreadPoolTask<T> {
  /** Starts it in a pool thread. Calls back once, never synchronously. */
  start(done: ThreadPoolCallback<T>): void;
  /**
   * Computes the result synchronously. For simulations, which must not depend on other threads. Throws the error that
   * `start` would pass to its callback.
   */
  now(): T;
}

export interface ThreadPool {
  /** @internal The file system's asynchronous calls use the same threads. */
  readonly shares: ThreadShares;
  /** @internal The program that embeds the node can occupy all threads, for any time. */
  readonly isBorrowed?: boolean;
  /** @internal Calls back when a thread was free. It bypasses all shares, so it shows how long a call waits in the pool. */
  ping(done: () => void): void;
  /**
   * @internal Returns for how long the event loop's thread has been ready to run and without a core, in all. Undefined
   * where that is not known.
   */
  loopWaitMs?(): number | undefined;
  run<T>(work: ThreadPoolTask<T>, done: ThreadPoolCallback<T>): void;
  /** Starts no thread yet. */
  openWorkers<Request, Response>(
    program: WorkerProgram<Request, Response>,
    logger: Logger,
  ): WorkerThreads<Request, Response>;
}
