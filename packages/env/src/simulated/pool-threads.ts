/**
 * The threads that the asynchronous file calls and the computations of one simulated process share, like libuv's.
 *
 * Invariants: a job holds one thread for its whole duration; jobs start in the order of their submission.
 */
import { type CallKind, ThreadShares, threadsNeeded } from "../thread-shares.ts";
import type { HostProcess, SimulationTimeline } from "./timeline.ts";

/** The settings and statistics of a host's pool. They survive its processes. */
export interface PoolThreadsControl {
  /** May be changed before the work is submitted. */
  threadCount: number;
  /** The longest time that a job has waited for a thread. A test may reset it. */
  longestWaitMs: number;
}

export interface PoolJob {
  /** The name of its event in the trace. */
  readonly kind: string;
  /** Called when the job gets its thread. */
  drawDurationUs(): number;
  finish(): void;
}

/** As `samsa start` with one log directory. */
export const defaultThreadCount = threadsNeeded(1);

export class PoolThreads {
  readonly #timeline: SimulationTimeline;
  readonly #process: HostProcess;
  readonly #control: PoolThreadsControl;
  readonly #queue: { readonly job: PoolJob; readonly submittedUs: number }[] = [];
  #busyCount = 0;
  #shares: ThreadShares | undefined;

  constructor(timeline: SimulationTimeline, process: HostProcess, control: PoolThreadsControl) {
    this.#timeline = timeline;
    this.#process = process;
    this.#control = control;
  }

  /** They divide the threads that the pool has at their first use. */
  get shares(): ThreadShares {
    this.#shares ??= new ThreadShares(this.#control.threadCount);
    return this.#shares;
  }

  /** Submits a file call when its share has room. */
  submitCall(path: string, kind: CallKind, job: PoolJob): void {
    this.shares.of(path)[kind].enter((leave) => {
      const finish = (): void => {
        leave();
        job.finish();
      };
      this.submit({ ...job, finish });
    });
  }

  /** A process that has ended is not called back. */
  submit(job: PoolJob): void {
    if (!this.#process.alive) return;
    this.#queue.push({ job, submittedUs: this.#timeline.nowUs });
    this.#startQueued();
  }

  #startQueued(): void {
    const control = this.#control;
    while (this.#busyCount < control.threadCount) {
      const next = this.#queue.shift();
      if (next === undefined) return;
      const { job, submittedUs } = next;
      control.longestWaitMs = Math.max(control.longestWaitMs, (this.#timeline.nowUs - submittedUs) / 1000);
      this.#busyCount++;
      this.#timeline.schedule(this.#process, job.kind, job.drawDurationUs(), () => {
        this.#busyCount--;
        this.#startQueued();
        job.finish();
      });
    }
  }
}
