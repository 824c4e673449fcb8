/**
 * Admits the appends of one directory to the thread pool. Its queue is first in, first out, so a request for a hundred
 * partitions would delay every other producer's append. Large writes therefore wait here, and small ones pass them.
 */
import { ConcurrencyLimit } from "../long-work/concurrency-limit.ts";
import { MemoryBudget } from "../long-work/memory-budget.ts";

/** Each keeps a file open, so they must fit into the descriptors that the file cache leaves. */
const writesMax = 128;
const largeWriteBytesMin = 32 * 1024;
/** The page cache takes this much in a few milliseconds. */
const largeBytesMax = 4 * 1024 * 1024;
/** This many run at a time whatever their size. */
const largeWritesMin = 4;

export class PooledWrites {
  readonly #writes = new ConcurrencyLimit(writesMax);
  readonly #largeBytes = new MemoryBudget(largeBytesMax);

  run(bytes: number, write: () => Promise<void>): Promise<void> {
    if (bytes < largeWriteBytesMin) return this.#writes.run(write);
    const counted = Math.min(bytes, largeBytesMax / largeWritesMin);
    return new Promise<void>((resolve) =>
      this.#largeBytes.take(counted, () => resolve(this.#writes.run(write))),
    ).finally(() => this.#largeBytes.release(counted));
  }
}
