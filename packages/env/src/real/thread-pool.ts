/** libuv's thread pool (docs/internals/event-loop.md#the-pools-threads). */
import { access, openSync, readSync } from "node:fs";
import { availableParallelism } from "node:os";
import { ConcurrencyLimit } from "../common/concurrency-limit.ts";
import type { ThreadPool, ThreadPoolCallback, ThreadPoolTask } from "../thread-pool.ts";
import { ThreadShares } from "../thread-shares.ts";
import { realClock } from "./clock.ts";
import { RealWorkerThreads } from "./workers/worker-threads.ts";

/** As in libuv: four threads by default, at most 1024. */
const threads = Math.min(Math.max(1, Number(process.env.UV_THREADPOOL_SIZE ?? 4) || 4), 1024);

/** Shared by all worlds of the process. */
const computing = new ConcurrencyLimit(Math.min(threads / 4, Math.max(2, availableParallelism() / 2), 4));

/** It stays open, because a busy node reads it before most of its writes. Each thread has its own. */
let schedstat: { readonly descriptor: number; readonly bytes: Buffer } | undefined;

/** Only Linux has the file. Its second number is in nanoseconds. */
function loopWaitMs(): number | undefined {
  if (process.platform !== "linux") return undefined;
  try {
    schedstat ??= { descriptor: openSync("/proc/thread-self/schedstat", "r"), bytes: Buffer.alloc(64) };
    const { descriptor, bytes } = schedstat;
    const length = readSync(descriptor, bytes, 0, bytes.length, 0);
    return Number(bytes.toString("latin1", 0, length).split(" ")[1]) / 1e6;
  } catch {
    return undefined;
  }
}

/** `cores`: how many cores the worker threads may use, together with the event loop. */
export function createRealThreadPool(cores: number = availableParallelism()): ThreadPool {
  return {
    shares: new ThreadShares(threads),
    // An empty path fails without asking a disk.
    ping: (done) => access("", () => done()),
    loopWaitMs,
    run<T>(work: ThreadPoolTask<T>, done: ThreadPoolCallback<T>): void {
      computing.enter((leave) =>
        work.start((error, result) => {
          leave();
          done(error, result);
        }),
      );
    },
    openWorkers: (program, logger) => new RealWorkerThreads(program, realClock, logger, cores),
  };
}
