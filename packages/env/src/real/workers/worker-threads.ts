/**
 * Starts worker threads when they are needed, distributes jobs among them, and ends idle ones.
 *
 * Invariant: a job waits only while a thread is running or starting.
 */
import type { Clock } from "../../clock.ts";
import { messageOf } from "../../common/errors.ts";
import type { Logger } from "../../logger.ts";
import type { WorkerProgram, WorkerThreads } from "../../worker-threads.ts";
import { LoadMeter } from "./load-meter.ts";
import { jobsPerThreadMax, type WorkerJob, WorkerThread } from "./worker-thread.ts";

const idleMsMax = 60_000;
/** The delay after a thread has died. It doubles until a job succeeds, because a missing entry file stays missing. */
const firstRetryMs = 1000;

export class RealWorkerThreads<Request, Response> implements WorkerThreads<Request, Response> {
  threadsMax = 1;
  busyMs = 0;
  readonly #program: WorkerProgram<Request, Response>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #cores: number;
  readonly #load = new LoadMeter(processCpuMs);
  #threads: WorkerThread<Request, Response>[] = [];
  /** The callers limit the number of their jobs. */
  readonly #waiting: WorkerJob<Request, Response>[] = [];
  #retryMs = firstRetryMs;
  #nextStartMs = 0;

  constructor(program: WorkerProgram<Request, Response>, clock: Clock, logger: Logger, cores: number) {
    this.#cores = cores;
    this.#program = program;
    this.#clock = clock;
    this.#logger = logger;
  }

  get threadCount(): number {
    return this.#threads.length;
  }

  get hasBacklog(): boolean {
    return this.#waiting.length > 0;
  }

  shouldOffload(bytes: number, coresMin = 2): boolean {
    if (this.#cores < coresMin || !this.#load.isBusy(bytes, this.#clock.monotonicMs())) return false;
    if (this.#threads.length === 0) this.#start();
    return this.#threads[0]?.isReady === true;
  }

  run(inputs: readonly Buffer[], request: Request, done: (response: Response | undefined) => void): void {
    this.#waiting.push({ inputs, request, done });
    this.#dispatch();
  }

  close(): void {
    this.#nextStartMs = Number.POSITIVE_INFINITY;
    for (const thread of this.#threads.splice(0)) thread.terminate();
    this.#dispatch();
  }

  #dispatch(): void {
    while (this.#waiting.length > 0) {
      const thread = this.#leastBusy();
      if (thread === undefined || thread.jobCount >= 2) this.#start();
      if (thread === undefined || thread.jobCount === jobsPerThreadMax) break;
      thread.run(this.#waiting.shift() as WorkerJob<Request, Response>);
    }
    if (this.#threads.length > 0) return;
    for (const { done } of this.#waiting.splice(0)) this.#clock.defer(() => done(undefined));
  }

  /** Prefers the first threads, so that the others become idle when the load or `threadsMax` falls. */
  #leastBusy(): WorkerThread<Request, Response> | undefined {
    let best: WorkerThread<Request, Response> | undefined;
    for (const thread of this.#threads.slice(0, this.threadsMax))
      if (thread.isReady && (best === undefined || thread.jobCount < best.jobCount)) best = thread;
    return best;
  }

  /** Starts one thread at a time. */
  #start(): void {
    if (this.#threads.length >= Math.min(this.threadsMax, this.#cores)) return;
    if (this.#threads.at(-1)?.isReady === false || this.#clock.monotonicMs() < this.#nextStartMs) return;
    try {
      const thread: WorkerThread<Request, Response> = new WorkerThread(entryUrl(this.#program), {
        available: (busyMs) => {
          this.busyMs += busyMs;
          if (busyMs > 0) this.#retryMs = firstRetryMs;
          this.#dispatch();
        },
        exited: (reason) => {
          if (this.#remove(thread)) this.#failed(reason);
          this.#dispatch();
        },
      });
      this.#threads.push(thread);
      this.#endWhenIdle(thread);
    } catch (error) {
      this.#failed(messageOf(error));
    }
  }

  #endWhenIdle(thread: WorkerThread<Request, Response>): void {
    const { jobsStarted } = thread;
    const check = (): void => {
      if (thread.jobCount > 0 || thread.jobsStarted > jobsStarted) this.#endWhenIdle(thread);
      else if (this.#remove(thread)) thread.terminate();
    };
    this.#clock.setTimer(idleMsMax, check, { background: true });
  }

  /** Returns false if it was removed before. */
  #remove(thread: WorkerThread<Request, Response>): boolean {
    const before = this.#threads.length;
    this.#threads = this.#threads.filter((other) => other !== thread);
    return this.#threads.length < before;
  }

  #failed(problem: string): void {
    this.#logger.warn("a worker thread failed, so the event loop does its work", { problem, retryMs: this.#retryMs });
    this.#nextStartMs = this.#clock.monotonicMs() + this.#retryMs;
    this.#retryMs *= 2;
  }
}

function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** In the package, entry files are one directory above the code that they share. */
function entryUrl({ name, moduleUrl }: WorkerProgram<never, unknown>): URL {
  if (moduleUrl.endsWith(".ts")) return new URL(`${name}.ts`, moduleUrl);
  return new URL(`${/\/chunks\/[^/]+$/.test(moduleUrl) ? "../" : ""}${name}.cjs`, moduleUrl);
}
