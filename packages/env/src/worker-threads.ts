/**
 * The interface for running a pure function of our own on other cores.
 *
 * Invariants: `run` calls back once, never synchronously, and in any order; a thread gets a copy of the input, so it
 * cannot change the caller's memory.
 */

export interface WorkerProgram<Request, Response> {
  /** The entry file without its extension. It passes this object to `serveWorkerProgram`. */
  readonly name: string;
  /** `import.meta.url` of a module beside the entry file. */
  readonly moduleUrl: string;
  /** Request and response are cloned. A response that is a Uint8Array is transferred, with its whole ArrayBuffer. */
  handle(input: Buffer, request: Request): Response;
}

export interface WorkerThreads<Request, Response> {
  /** The available cores are a limit, too. */
  threadsMax: number;
  readonly threadCount: number;
  /** A new job would wait for several others. */
  readonly hasBacklog: boolean;
  /** The time that all threads have spent on jobs. */
  readonly busyMs: number;
  /**
   * Counts work of this size that the event loop could do itself. Returns true if the process is busy and a thread is
   * ready for it. `coresMin`: with fewer cores, handing this work over does not pay.
   */
  shouldOffload(bytes: number, coresMin?: number): boolean;
  /**
   * Calls `handle` with the concatenated `inputs`, which must not change until `done` is called. The response is
   * undefined if the thread has died or could not start; the caller must then do the work itself.
   */
  run(inputs: readonly Buffer[], request: Request, done: (response: Response | undefined) => void): void;
  /** Ends the threads. Unfinished jobs get undefined. */
  close(): void;
}
