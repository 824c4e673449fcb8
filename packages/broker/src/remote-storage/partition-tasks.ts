/**
 * Runs the tasks that copy and remove segments.
 *
 * Invariants: one task for each partition at a time, and at most `tasksMax` in all; the others wait for their turn; a
 * failed task is retried with exponential backoff, and delays no other partition.
 */
import { backoffMs, type Clock } from "@samsa/env";
import type { TieredPartition } from "@samsa/tiered";
import { tieredPartitionKey } from "./remote-log-metadata-cache.ts";

export interface RemoteLogTask {
  readonly partition: TieredPartition;
  readonly run: () => Promise<void>;
  /** The partition is led elsewhere, or the node stops: an error means nothing. */
  readonly isOver: () => boolean;
}

export interface RemoteLogTaskQueueOptions {
  readonly clock: Clock;
  /** `remote.log.manager.copier.thread.pool.size`: the number of partitions that are copied at once. */
  readonly tasksMax: () => number;
  readonly failed: (partition: TieredPartition, error: unknown, delayMs: number) => void;
}

const retryMs = { min: 1000, max: 300_000 };

interface Failures {
  readonly retries: number;
  /** `Clock.monotonicMs` */
  readonly untilMs: number;
}

export class RemoteLogTaskQueue {
  readonly #options: RemoteLogTaskQueueOptions;
  readonly #waiting = new Map<string, RemoteLogTask>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #failures = new Map<string, Failures>();

  constructor(options: RemoteLogTaskQueueOptions) {
    this.#options = options;
  }

  /** Whether the last task of any partition has failed. */
  get areFailing(): boolean {
    return this.#failures.size > 0;
  }

  /** Does nothing if the partition has a task already, or if its last one failed just now. */
  add(task: RemoteLogTask): void {
    const key = tieredPartitionKey(task.partition);
    const isDue = (this.#failures.get(key)?.untilMs ?? 0) <= this.#options.clock.monotonicMs();
    if (!isDue || this.#running.has(key)) return;
    this.#waiting.set(key, task);
    this.#startNext();
  }

  #startNext(): void {
    for (const [key, task] of this.#waiting) {
      if (this.#running.size >= this.#options.tasksMax()) return;
      this.#waiting.delete(key);
      if (task.isOver()) continue;
      const running = this.#run(key, task).finally(() => {
        this.#running.delete(key);
        this.#startNext();
      });
      this.#running.set(key, running);
    }
  }

  /** Never rejects. */
  async #run(key: string, { partition, run, isOver }: RemoteLogTask): Promise<void> {
    const { clock, failed } = this.#options;
    try {
      await run();
      this.#failures.delete(key);
    } catch (error) {
      const before = this.#failures.get(key);
      this.#failures.delete(key);
      if (isOver()) return;
      const retries = before === undefined ? 0 : before.retries + 1;
      const delayMs = backoffMs(retryMs, retries);
      this.#failures.set(key, { retries, untilMs: clock.monotonicMs() + delayMs });
      failed(partition, error, delayMs);
    }
  }

  /** Resets the pause after failures: the partition has made progress, or is not this node's to copy any more. */
  forget(partition: TieredPartition): void {
    this.#failures.delete(tieredPartitionKey(partition));
  }

  /** Resolves when no task is running. */
  async settled(): Promise<void> {
    this.#waiting.clear();
    await Promise.all(this.#running.values());
  }
}
