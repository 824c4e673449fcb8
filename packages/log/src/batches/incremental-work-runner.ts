/**
 * Runs work that yields, within the limits of each event loop turn (turn-budget.ts): validating appends, searching
 * and compacting stored batches.
 *
 * Invariant: work ends exactly once, even if it is abandoned; a buffer that a pool thread reads is kept until the
 * thread is done.
 */
import type { Clock } from "@samsa/env";
import type { TurnBudget } from "../long-work/turn-budget.ts";
import type { StorageContext } from "../storage-context.ts";
import { decompressedBatchBytesMax } from "./batch-decompression.ts";
import {
  type IncrementalWork,
  type IncrementalWorkPause,
  LargeBatchMemory,
  largeBatchBytesPerStep,
  type MemoryAllocator,
  MemoryBudgetPause,
  type OtherThreads,
  ThreadPoolPause,
} from "./large-batch.ts";

export interface IncrementalWorkContext extends OtherThreads {
  readonly clock: Clock;
  readonly turns: TurnBudget;
}

interface PausingWorkEnd<T> {
  /** Returns the outcome if the work throws. */
  failed(error: unknown): T;
  /** Called once. */
  ended(outcome: T): void;
}

export class IncrementalWorkRunner<T> {
  readonly #tools: IncrementalWorkContext;
  readonly #work: IncrementalWork<T>;
  readonly #end: PausingWorkEnd<T>;
  #abandoned: { readonly outcome: T } | undefined;
  readonly #resume = (): void => this.go();

  constructor(tools: IncrementalWorkContext, work: IncrementalWork<T>, end: PausingWorkEnd<T>) {
    this.#tools = tools;
    this.#work = work;
    this.#end = end;
  }

  /**
   * Cancels the work, which ends with `outcome`. A buffer that a pool thread reads is kept until the thread is done.
   */
  abandon(outcome: T): void {
    this.#abandoned = { outcome };
  }

  /** Runs until the work has to wait. */
  go(): void {
    const { clock, turns } = this.#tools;
    let atMs = clock.monotonicMs();
    for (;;) {
      if (turns.isSpent && this.#abandoned === undefined) {
        turns.wait(this.#resume);
        return;
      }
      const pause = this.#next();
      const nowMs = clock.monotonicMs();
      turns.spend(largeBatchBytesPerStep, nowMs - atMs);
      atMs = nowMs;
      if (pause === undefined) return;
      if (pause instanceof ThreadPoolPause) {
        this.#wait(pause);
        return;
      }
      if (pause instanceof MemoryBudgetPause && this.#waitsForMemory(pause)) return;
    }
  }

  /** Memory may be returned in the middle of other work, so in that case this continues in a later turn. */
  #waitsForMemory(pause: MemoryBudgetPause): boolean {
    const { turns } = this.#tools;
    let isNow = true;
    turns.memory.take(pause.bytes, () => {
      pause.isGranted = true;
      if (!isNow) turns.wait(this.#resume);
    });
    isNow = false;
    return !pause.isGranted;
  }

  #wait(pause: ThreadPoolPause): void {
    pause.start(this.#tools, (error, result) => {
      pause.error = error;
      pause.result = result;
      this.go();
    });
  }

  /** Returns undefined if the work has ended. */
  #next(): IncrementalWorkPause | undefined {
    let outcome: T;
    try {
      const { value, done } =
        this.#abandoned === undefined ? this.#work.next() : this.#work.return(this.#abandoned.outcome);
      if (done !== true) return value;
      outcome = value;
    } catch (error) {
      outcome = this.#end.failed(error);
    }
    this.#end.ended(outcome);
    return undefined;
  }
}

/** Returns memory tools that respect the node's limits. */
export function createMemoryAllocator({ pool, turnBudget }: StorageContext): MemoryAllocator {
  return {
    takeMemory: (sizeInBytes) => pool.take(sizeInBytes),
    releaseReserved: (bytes) => turnBudget.memory.release(bytes),
  };
}

/** Runs `work` on a stored batch in steps and releases its memory at the end. Rejects with whatever it throws. */
export function processLargeBatch<T>(
  context: StorageContext,
  work: (memory: LargeBatchMemory) => IncrementalWork<T>,
): Promise<T> {
  const { world, batchThreads, turnBudget: turns } = context;
  const memory = new LargeBatchMemory(createMemoryAllocator(context), decompressedBatchBytesMax);
  function* withMemory(): IncrementalWork<T | Promise<T>> {
    try {
      return yield* work(memory);
    } finally {
      memory.release();
    }
  }
  return new Promise((resolve) => {
    const end = { failed: (error: unknown) => Promise.reject<T>(error), ended: resolve };
    new IncrementalWorkRunner<T | Promise<T>>(
      { clock: world.clock, threads: world.threads, batchThreads, turns },
      withMemory(),
      end,
    ).go();
  });
}
