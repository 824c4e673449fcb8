/**
 * Runs the work of partitions, a limited number at a time, and retries it after errors as kafkajs does: the other
 * waiting partitions have their turn, and then all wait for the backoff. The retries are counted from one rebalance to
 * the next, not for each record.
 *
 * Invariant: a partition never has two jobs at once, even if they belong to different generations.
 */
import { errorIfRetriesExhausted, type RetryPolicy, retryBackoffMs } from "../common/retries.ts";
import type { AssignedPartition } from "./generation.ts";

export interface BatchDispatcherOptions {
  readonly concurrency: number;
  readonly retry: RetryPolicy;
  /** Returns undefined if the partition has nothing to do. The job begins after this turn of microtasks. */
  readonly jobOf: (partition: AssignedPartition) => (() => Promise<void>) | undefined;
  /** Called when fetching may continue. */
  readonly progressed: () => void;
  /** Called after an error which indicates that the group has changed. */
  readonly doubted: () => void;
  readonly crashed: (error: Error) => void;
}

const groupErrorTypes = new Set([
  "REBALANCE_IN_PROGRESS",
  "ILLEGAL_GENERATION",
  "UNKNOWN_MEMBER_ID",
  "NOT_COORDINATOR_FOR_GROUP",
]);

export class BatchDispatcher {
  readonly #options: BatchDispatcherOptions;
  readonly #waiting = new Set<AssignedPartition>();
  /** The running jobs by the names of their partitions. They never reject. */
  readonly #jobs = new Map<string, Promise<void>>();
  readonly #errors: unknown[] = [];
  #backoff: NodeJS.Timeout | undefined;
  #retryCount = 0;
  #state: "new" | "running" | "stopped" = "new";

  constructor(options: BatchDispatcherOptions) {
    this.#options = options;
  }

  get isHealthy(): boolean {
    return this.#state === "running" && this.#errors.length === 0 && this.#backoff === undefined;
  }

  has(partition: AssignedPartition): boolean {
    return this.#waiting.has(partition) || this.#jobs.has(partition.name);
  }

  add(partition: AssignedPartition): void {
    this.#waiting.add(partition);
    this.#dispatch();
  }

  start(): void {
    if (this.#state === "new") this.#state = "running";
    this.#dispatch();
  }

  stop(): void {
    this.#state = "stopped";
    clearTimeout(this.#backoff);
  }

  resetRetries(): void {
    this.#retryCount = 0;
  }

  /** Resolves when the running jobs have ended. */
  async idle(): Promise<void> {
    while (this.#jobs.size > 0) await Promise.all(this.#jobs.values());
  }

  #dispatch(): void {
    if (this.#state !== "running" || this.#backoff !== undefined) return;
    const { concurrency, jobOf, progressed } = this.#options;
    for (const partition of this.#waiting) {
      if (this.#jobs.size >= concurrency) break;
      if (this.#jobs.has(partition.name)) continue;
      this.#waiting.delete(partition);
      const job = jobOf(partition);
      if (job !== undefined) this.#run(partition.name, job);
    }
    if (this.#errors.length === 0) progressed();
    else if (this.#jobs.size === 0) this.#recover();
  }

  #run(name: string, job: () => Promise<void>): void {
    const running = Promise.resolve()
      .then(job)
      .catch((error: unknown) => void this.#errors.push(error))
      .then(() => {
        this.#jobs.delete(name);
        this.#dispatch();
      });
    this.#jobs.set(name, running);
  }

  #recover(): void {
    const { retry, doubted, crashed } = this.#options;
    const errors = this.#errors.splice(0);
    const counted = errors.filter((error) => !groupErrorTypes.has((error as { readonly type: string })?.type));
    if (counted.length < errors.length) doubted();
    const final = counted.length === 0 ? undefined : errorIfRetriesExhausted(retry, this.#retryCount, counted[0]);
    if (final !== undefined) {
      this.stop();
      crashed(final);
      return;
    }
    this.#backoff = setTimeout(
      () => {
        this.#backoff = undefined;
        this.#dispatch();
      },
      retryBackoffMs(retry, counted.length === 0 ? 0 : this.#retryCount++),
    );
  }
}
