/**
 * Limits how many threads of libuv's pool each kind of work may use. The pool's own queue has no priorities. So large
 * amounts of work wait here instead, and a write or a sync always gets a thread soon
 * (docs/internals/event-loop.md#the-pools-threads).
 *
 * Invariant: at most half of the threads read files and at most a quarter compute (but at least one each); the others
 * are for writes, syncs and directory operations.
 */
import type { ThreadPool, ThreadPoolCallback, ThreadPoolTask } from "../thread-pool.ts";
import { realClock } from "./clock.ts";
import { RealWorkerThreads } from "./workers/worker-threads.ts";

/** As in libuv: four threads by default, at most 1024. */
const threads = Math.min(Math.max(1, Number(process.env.UV_THREADPOOL_SIZE ?? 4) || 4), 1024);

type Start = (leave: () => void) => void;

/** The number of started entries at the front of the queue after which they are removed. */
const begunMax = 1024;

/**
 * Limits the concurrency of one kind of operation; further ones wait in order. The callers limit how many there are.
 * Started entries are cleared at once, so that their buffers can be freed even if the queue never becomes empty.
 */
export class ThreadPoolLimiter {
  #free: number;
  #waiting: (Start | undefined)[] = [];
  /** The number of entries of `#waiting` that have started. */
  #begun = 0;
  readonly #leave = (): void => {
    const next = this.#waiting[this.#begun];
    if (next === undefined) {
      this.#free++;
      return;
    }
    this.#waiting[this.#begun++] = undefined;
    if (this.#begun === this.#waiting.length) {
      this.#waiting = [];
      this.#begun = 0;
    } else if (this.#begun >= begunMax) {
      this.#waiting = this.#waiting.slice(this.#begun);
      this.#begun = 0;
    }
    next(this.#leave);
  };

  constructor(slots: number) {
    this.#free = Math.max(1, Math.floor(slots));
  }

  /**
   * Calls `start` as soon as there is a free slot, possibly synchronously. `start` must call `leave` once, when its
   * operation is done.
   */
  enter(start: Start): void {
    if (this.#free === 0) {
      this.#waiting.push(start);
      return;
    }
    this.#free--;
    start(this.#leave);
  }

  /** The length of the queue, including started entries that are not removed yet. */
  get queued(): number {
    return this.#waiting.length;
  }
}

export const fileReadLimiter = new ThreadPoolLimiter(threads / 2);

const computingLane = new ThreadPoolLimiter(threads / 4);

export const realThreadPool: ThreadPool = {
  run<T>(work: ThreadPoolTask<T>, done: ThreadPoolCallback<T>): void {
    computingLane.enter((leave) =>
      work.start((error, result) => {
        leave();
        done(error, result);
      }),
    );
  },
  openWorkers: (program, logger) => new RealWorkerThreads(program, realClock, logger),
};
