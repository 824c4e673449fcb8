/**
 * The thread pool of a simulated host: runs the work synchronously when its duration is over. A process that has ended
 * meanwhile is not called back.
 */
import type { ThreadPool, ThreadPoolCallback, ThreadPoolTask } from "../thread-pool.ts";
import type { ThreadShares } from "../thread-shares.ts";
import type { WorkerProgram, WorkerThreads } from "../worker-threads.ts";
import type { PoolThreads } from "./pool-threads.ts";
import type { HostProcess, SimulationTimeline } from "./timeline.ts";
import { SimulatedWorkerThreads } from "./worker-threads.ts";

const workUs = { min: 50, max: 3000 };

export class SimulatedThreadPool implements ThreadPool {
  readonly #timeline: SimulationTimeline;
  readonly #process: HostProcess;
  readonly #threads: PoolThreads;

  constructor(timeline: SimulationTimeline, process: HostProcess, threads: PoolThreads) {
    this.#threads = threads;
    this.#timeline = timeline;
    this.#process = process;
  }

  get shares(): ThreadShares {
    return this.#threads.shares;
  }

  ping(done: () => void): void {
    this.#threads.submit({ kind: "ping", drawDurationUs: () => 0, finish: done });
  }

  openWorkers<Request, Response>(program: WorkerProgram<Request, Response>): WorkerThreads<Request, Response> {
    return new SimulatedWorkerThreads(program, this.#timeline, this.#process);
  }

  run<T>(work: ThreadPoolTask<T>, done: ThreadPoolCallback<T>): void {
    const finish = (): void => {
      let result: T;
      try {
        result = work.now();
      } catch (error) {
        done(Error.isError(error) ? error : new Error(String(error)), undefined);
        return;
      }
      done(undefined, result);
    };
    this.#threads.submit({ kind: "thread pool", drawDurationUs: () => this.#timeline.prng.within(workUs), finish });
  }
}
