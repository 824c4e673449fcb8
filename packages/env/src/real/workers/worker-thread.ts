/**
 * One worker thread, from both sides. Inputs are copied into slots of memory that the two sides share.
 *
 * Invariants: a thread responds in the order of its jobs; a slot is reused only after its response; an idle thread does
 * not keep the process alive.
 */
import { constants, getPriority, setPriority } from "node:os";
import { performance } from "node:perf_hooks";
import { parentPort, Worker, workerData } from "node:worker_threads";
import { messageOf } from "../../common/errors.ts";
import type { WorkerProgram } from "../../worker-threads.ts";

/** Enough to keep a thread busy during a long turn of the event loop. */
export const jobsPerThreadMax = 8;
/** Only pages that were written use physical memory. A larger input is cloned with its message. */
const slotBytes = 2 * 1024 * 1024;

type JobMessage<Request> = [input: number | Uint8Array, length: number, request: Request];
type ResponseMessage<Response> = [response: Response, busyMs: number] | "ready";

export interface WorkerJob<Request, Response> {
  readonly inputs: readonly Buffer[];
  readonly request: Request;
  readonly done: (response: Response | undefined) => void;
}

interface WorkerThreadEvents {
  /** The thread has started, or has finished a job. */
  available(busyMs: number): void;
  exited(reason: string): void;
}

export class WorkerThread<Request, Response> {
  isReady = false;
  jobsStarted = 0;
  readonly #worker: Worker;
  readonly #memory = Buffer.from(new SharedArrayBuffer(jobsPerThreadMax * slotBytes));
  /** Positions in the memory. The last one freed is used first, because it is in the CPU's cache. */
  readonly #freeSlots = Array.from({ length: jobsPerThreadMax }, (_, index) => index * slotBytes);
  readonly #running: { readonly slot: number; readonly job: WorkerJob<Request, Response> }[] = [];

  /** Throws if the runtime refuses a thread. */
  constructor(entry: URL, events: WorkerThreadEvents) {
    // The program's preloaded modules, such as tracers, would start again in each thread.
    const env = { ...process.env, NODE_OPTIONS: "" };
    const resourceLimits = { maxYoungGenerationSizeMb: 3 };
    this.#worker = new Worker(entry, { workerData: this.#memory.buffer, execArgv: [], env, resourceLimits });
    let reason: string | undefined;
    this.#worker.on("message", (message: ResponseMessage<Response>) => this.#receive(message, events));
    this.#worker.on("error", (error) => {
      reason = messageOf(error);
    });
    this.#worker.on("exit", (code) => {
      events.exited(reason ?? `exit code ${code}`);
      for (const { job } of this.#running.splice(0)) job.done(undefined);
    });
  }

  get jobCount(): number {
    return this.#running.length;
  }

  /** The thread must be ready, and have fewer than `jobsPerThreadMax` jobs. */
  run(job: WorkerJob<Request, Response>): void {
    const slot = this.#freeSlots.pop() as number;
    if (this.#running.push({ slot, job }) === 1) this.#worker.ref();
    this.jobsStarted++;
    let length = 0;
    for (const input of job.inputs) {
      // `fill` uses memcpy. `set` and `copy` write shared memory with atomic stores, unaligned data byte by byte.
      if (length + input.length <= slotBytes) this.#memory.fill(input, slot + length, slot + length + input.length);
      length += input.length;
    }
    const message: JobMessage<Request> = [length <= slotBytes ? slot : Buffer.concat(job.inputs), length, job.request];
    this.#worker.postMessage(message);
  }

  #receive(message: ResponseMessage<Response>, events: WorkerThreadEvents): void {
    this.isReady = true;
    const finished = this.#running.shift();
    if (finished !== undefined) this.#freeSlots.push(finished.slot);
    events.available(message === "ready" ? 0 : message[1]);
    if (this.#running.length === 0) this.#worker.unref();
    if (message !== "ready") finished?.job.done(message[0]);
  }

  terminate(): void {
    void this.#worker.terminate();
  }
}

/** Runs the jobs of this thread until it is terminated. */
export function serveWorkerProgram<Request, Response>(program: WorkerProgram<Request, Response>): void {
  const port = parentPort;
  if (port === null) throw new Error(`${program.name} runs only as a worker thread`);
  const memory = workerData as SharedArrayBuffer;
  // Every later copy out of shared memory would be slow.
  const own = Buffer.allocUnsafeSlow(slotBytes);
  yieldToEventLoop();
  port.on("message", ([input, length, request]: JobMessage<Request>) => {
    const startMs = performance.now();
    const bytes =
      typeof input === "number"
        ? own.fill(Buffer.from(memory, input, length), 0, length).subarray(0, length)
        : Buffer.from(input.buffer, input.byteOffset, length);
    const response = program.handle(bytes, request);
    const message: ResponseMessage<Response> = [response, performance.now() - startMs];
    port.postMessage(message, ArrayBuffer.isView(response) ? [response.buffer as ArrayBuffer] : []);
  });
  port.postMessage("ready");
}

/**
 * When all cores are busy, the event loop must go first, because it feeds the threads. Only Linux has a priority for each
 * thread; elsewhere the call would change the whole process.
 */
function yieldToEventLoop(): void {
  try {
    if (process.platform === "linux") setPriority(Math.min(getPriority() + 5, constants.priority.PRIORITY_LOW));
  } catch {
    // A sandbox may forbid it.
  }
}
