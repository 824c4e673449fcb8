/** One call of `work`: a share consumer that runs the due jobs, and a consumer that moves the delayed ones. */
import type { Deadline } from "../cluster/deadline.ts";
import { defaultBackoffMs, defaultConcurrency } from "../consumer/running/retries.ts";
import type { ShareConsumer } from "../share-consumer/share-consumer.ts";
import { DelayMover, type DelayMoverContext } from "./delay-mover.ts";
import { JobRunner, type JobRunnerContext } from "./job-runner.ts";
import type { Job, WorkOptions } from "./queue-options.ts";

/** A fetch reads this much of the log, however few jobs it acquires. */
const fetchBytesMin = 32_768;
const fetchBytesPerSlot = 1024;

/** What `kafka.close()` needs of a worker. */
export type StoppableWorker = Pick<QueueWorker<unknown>, "stop" | "isCalling">;

export class QueueWorker<Value> {
  /** Resolves when the worker has ended after `stop`. Rejects if it cannot read its topics. */
  readonly ended: Promise<void>;
  readonly #runner: JobRunner<Value>;
  readonly #stopping = new AbortController();
  readonly #abandoned = Promise.withResolvers<void>();
  #handingOver: Promise<void> | undefined;

  constructor(
    context: JobRunnerContext<Value> & DelayMoverContext,
    handler: (job: Job<Value>) => unknown,
    options: WorkOptions,
  ) {
    const { kafka, queue } = context;
    const concurrency = options.concurrency ?? defaultConcurrency;
    const fetchBytesMax = Math.max(fetchBytesMin, Math.min(concurrency, 1024) * fetchBytesPerSlot);
    const consumer = kafka.shareConsumer({ group: queue, topics: queue, handlerTimeoutMs: 0, fetchBytesMax });
    this.#runner = new JobRunner(context, consumer, handler, {
      concurrency,
      attempts: options.attempts ?? 10,
      backoffMs: options.backoffMs ?? defaultBackoffMs,
      timeoutMs: options.timeoutMs ?? 900_000,
    });
    this.ended = this.#run(consumer, new DelayMover(context), concurrency);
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
    await ended;
  }

  async #run(consumer: ShareConsumer<unknown, unknown>, mover: DelayMover, concurrency: number): Promise<void> {
    const { signal } = this.#stopping;
    const stopped = new Promise((resolve) => signal.addEventListener("abort", resolve));
    const running = consumer.runUndecoded((taken) => this.#runner.run(taken), concurrency, signal);
    // If one of the two fails, the other ends too.
    const outcomes = await Promise.allSettled([
      Promise.race([running, this.#abandoned.promise]).finally(async () => {
        this.#stopping.abort();
        await this.#handingOver;
        await consumer.close();
      }),
      mover.run().finally(() => this.#stopping.abort()),
      stopped.then(() => mover.close()),
    ]);
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }
}
