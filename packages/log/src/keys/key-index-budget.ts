/** The limits that the key indexes of a node share, so that their memory does not grow with the partitions. */
import { scaledBudget, type World } from "@samsa/env";
import { MemoryBudget } from "../long-work/memory-budget.ts";

/** Above this cost of all entries in memory, an index writes a run as soon as it has its equal share. */
const sharedBytesDefault = 16 * 1024 * 1024;
/** At this multiple, indexes stop taking entries, and read them from the log later. */
const hardLimitFactor = 4;
/** How many tasks of each kind run at a time. Each needs a few megabytes. */
const tasksMax = { load: 8, build: 4, write: 4, merge: 2, scan: 16 };

export type KeyIndexTask = keyof typeof tasksMax;

export class KeyIndexBudget {
  /** See `RecentKeys.costBytes`. */
  costBytes = 0;
  indexCount = 0;
  readonly #sharedBytes: number;
  readonly #tasks = new Map(Object.entries(tasksMax).map(([task, count]) => [task, new MemoryBudget(count)]));

  constructor(world: Pick<World, "memoryScale">, sharedBytes = sharedBytesDefault) {
    this.#sharedBytes = scaledBudget(world, sharedBytes);
  }

  /** Whether an index with entries of this cost should write them to a run. */
  isWriteDue(ownBytes: number): boolean {
    const shares = this.costBytes > this.#sharedBytes ? Math.max(4, this.indexCount) : 4;
    return ownBytes * shares >= this.#sharedBytes;
  }

  hasRoom(ownBytes: number): boolean {
    return 2 * ownBytes < this.#sharedBytes && this.costBytes < hardLimitFactor * this.#sharedBytes;
  }

  async run<T>(task: KeyIndexTask, work: () => Promise<T>): Promise<T> {
    const slots = this.#tasks.get(task) as MemoryBudget;
    await new Promise<void>((resolve) => slots.take(1, resolve));
    try {
      return await work();
    } finally {
      slots.release(1);
    }
  }
}
