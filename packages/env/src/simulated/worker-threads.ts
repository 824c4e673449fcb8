/** The worker threads of a simulated host. The seed decides which work they get, how long it takes, and when one dies. */
import type { WorkerProgram, WorkerThreads } from "../worker-threads.ts";
import type { HostProcess, SimulationTimeline } from "./timeline.ts";

const jobUs = { min: 50, max: 3000 };
const busyProbability = 0.5;
const deathProbability = 0.1;

export class SimulatedWorkerThreads<Request, Response> implements WorkerThreads<Request, Response> {
  threadsMax = 1;
  threadCount = 0;
  busyMs = 0;
  #jobCount = 0;
  readonly #program: WorkerProgram<Request, Response>;
  readonly #timeline: SimulationTimeline;
  readonly #process: HostProcess;

  constructor(program: WorkerProgram<Request, Response>, timeline: SimulationTimeline, process: HostProcess) {
    this.#program = program;
    this.#timeline = timeline;
    this.#process = process;
  }

  get hasBacklog(): boolean {
    return this.#jobCount >= 2;
  }

  shouldOffload(): boolean {
    return this.#timeline.prng.chance(busyProbability);
  }

  run(inputs: readonly Buffer[], request: Request, done: (response: Response | undefined) => void): void {
    if (!this.#process.alive) return;
    const { prng } = this.#timeline;
    const durationUs = prng.within(jobUs);
    this.threadCount = 1;
    this.#jobCount++;
    this.#timeline.schedule(this.#process, "worker thread", durationUs, () => {
      this.#jobCount--;
      this.busyMs += durationUs / 1000;
      const hasDied = this.threadCount === 0 || prng.chance(deathProbability);
      done(hasDied ? undefined : this.#program.handle(Buffer.concat(inputs), request));
    });
  }

  close(): void {
    this.threadCount = 0;
  }
}
