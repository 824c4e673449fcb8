/** One call of `work`: it runs the due jobs, moves the delayed ones, and adds the recurring ones. */
import { Deadline } from "../cluster/deadline.ts";
import { defaultBackoffMs } from "../consumer/running/backoff.ts";
import { defaultConcurrency } from "../consumer/running/retries.ts";
import type { ShareConsumer } from "../share-consumer/share-consumer.ts";
import { DelayMover, type DelayMoverContext } from "./delay-mover.ts";
import { removeFinishedJobs } from "./finished-jobs.ts";
import { JobRunner, type JobRunnerContext } from "./job-runner.ts";
import type { Job, WorkOptions } from "./queue-options.ts";
import { RecurringJobs, type Schedule } from "./recurring-jobs.ts";

/** A fetch reads this much of the log, however few jobs it acquires. */
const fetchBytesMin = 32_768;
const fetchBytesPerSlot = 1024;
/** How long a worker may take to hand over its jobs and leave its groups, after the deadline of its stop. */
const leaveMsMax = 3000;

export interface QueueWorkerContext<Value> extends JobRunnerContext<Value>, DelayMoverContext {
  /** See the share consumer's setting. */
  readonly waitsLongWhenIdle: boolean;
  readonly schedules: readonly Schedule[];
}

/** What `kafka.close()` needs of a worker. */
export type StoppableWorker = Pick<QueueWorker<unknown>, "stop" | "isCalling">;

export class QueueWorker<Value> {
  /** Resolves when the worker has ended after `stop`. Rejects if it cannot read its topics. */
  readonly ended: Promise<void>;
  readonly #context: QueueWorkerContext<Value>;
  readonly #runner: JobRunner<Value>;
  readonly #stopping = new AbortController();
  readonly #abandoned = Promise.withResolvers<void>();
  #leaving: Promise<void> | undefined;
  #handingOver: Promise<void> | undefined;

  constructor(
    context: QueueWorkerContext<Value>,
    handler: (job: Job<Value>) => unknown,
    options: WorkOptions<unknown>,
  ) {
    const { kafka, queue } = context;
    this.#context = context;
    const concurrency = options.concurrency ?? defaultConcurrency;
    const fetchBytesMax = Math.max(fetchBytesMin, Math.min(concurrency, 1024) * fetchBytesPerSlot);
    const consumer = kafka.shareConsumer({
      group: queue,
      topics: queue,
      configureGroup: false,
      handlerTimeoutMs: 0,
      fetchBytesMax,
    });
    this.#runner = new JobRunner(context, consumer, handler, {
      concurrency,
      attempts: options.attempts ?? 10,
      backoffMs: options.backoffMs ?? defaultBackoffMs,
      handlerTimeoutMs: options.handlerTimeoutMs ?? options.timeoutMs ?? 900_000,
      onBadJob: options.onBadJob ?? "dead",
    });
    this.ended = this.#run(consumer, concurrency);
    if (options.removeFinished !== false)
      void removeFinishedJobs(context, () => this.#runner.receivedJobs, this.#stopping.signal);
  }

  get isCalling(): boolean {
    return this.#runner.isCalling;
  }

  /** Waits for the running jobs. At the deadline their signals abort, and other workers get them. Never rejects. */
  async stop(deadline: Deadline): Promise<void> {
    this.#stopping.abort();
    const ended = this.ended.catch(() => {});
    await deadline.within(ended, "the jobs did not end").catch(() => {
      this.#handingOver ??= this.#runner.abandon();
      this.#abandoned.resolve();
    });
    this.#leaving ??= new Deadline(this.#context.world.clock, leaveMsMax).wait(ended);
    await this.#leaving;
  }

  async #run(consumer: ShareConsumer<unknown, unknown>, concurrency: number): Promise<void> {
    const { signal } = this.#stopping;
    const { waitsLongWhenIdle, schedules } = this.#context;
    const running = consumer.runUndecoded(this.#runner, { concurrency, waitsLongWhenIdle }, signal);
    // If one of them fails, the others end too.
    const outcomes = await Promise.allSettled([
      Promise.race([running, this.#abandoned.promise]).finally(async () => {
        this.#stopping.abort();
        await this.#handingOver;
        await consumer.close();
      }),
      this.#moveDelayedJobs(signal).finally(() => this.#stopping.abort()),
      schedules.length > 0 &&
        new RecurringJobs(this.#context, schedules).run(signal).finally(() => this.#stopping.abort()),
    ]);
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }

  /** A mover ends by itself when its topic is created again. */
  async #moveDelayedJobs(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const mover = new DelayMover(this.#context);
      const close = (): void => void mover.close().catch(() => {});
      signal.addEventListener("abort", close);
      await mover.run().finally(() => {
        signal.removeEventListener("abort", close);
        return mover.close();
      });
    }
  }
}
