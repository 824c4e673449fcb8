/** One call of `work`: it runs the due jobs, moves the delayed ones, adds the recurring ones, and may be the scheduler. */
import { Deadline } from "../cluster/deadline.ts";
import { defaultBackoffMs } from "../consumer/running/backoff.ts";
import { defaultConcurrency } from "../consumer/running/retries.ts";
import type { RecordInProgress } from "../share-consumer/locked-records.ts";
import { DelayMover, type DelayMoverContext } from "./delay-mover.ts";
import { removeFinishedJobs } from "./finished-jobs.ts";
import { PlainJob } from "./held-job.ts";
import { JobRunner, type JobRunnerContext, type JobSource } from "./job-runner.ts";
import type { Job, WorkOptions } from "./queue-options.ts";
import { RecurringJobs, type Schedule } from "./recurring-jobs.ts";
import { readyTopicOf } from "./scheduler/job-events.ts";
import { PassedJob } from "./scheduler/passed-job.ts";
import { ScheduledWork } from "./scheduler/scheduled-work.ts";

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
  readonly #scheduled: ScheduledWork;
  readonly #concurrency: number;
  readonly #stopping = new AbortController();
  readonly #abandoned = Promise.withResolvers<void>();
  #leaving: Promise<void> | undefined;
  #handingOver: Promise<void> | undefined;

  constructor(
    context: QueueWorkerContext<Value>,
    handler: (job: Job<Value>) => unknown,
    options: WorkOptions<unknown>,
  ) {
    const concurrency = options.concurrency ?? defaultConcurrency;
    // Null stands for the default too.
    const limits = {
      groupConcurrency: options.groupConcurrency ?? undefined,
      groupRate: options.groupRate ?? undefined,
      rate: options.rate ?? undefined,
    };
    this.#context = context;
    this.#concurrency = concurrency;
    this.#scheduled = new ScheduledWork(context, { ...limits, concurrency });
    context.writer.writesNotices ||= typeof options.onDead === "function";
    this.#runner = new JobRunner(context, this.#scheduled, handler, {
      onDead: options.onDead,
      concurrency,
      attempts: options.attempts ?? 10,
      backoffMs: options.backoffMs ?? defaultBackoffMs,
      handlerTimeoutMs: options.handlerTimeoutMs ?? options.timeoutMs ?? 900_000,
      onBadJob: options.onBadJob ?? "dead",
    });
    this.ended = this.#run();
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

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    const { queue, writer, schedules } = this.#context;
    const plain = { isOpen: () => true, hold: (taken: RecordInProgress) => new PlainJob(writer, taken) };
    const plainJobs = this.#runJobsOf(queue, plain, () => this.#stopping.abort());
    // If one of them fails, the others end too.
    const outcomes = await Promise.allSettled([
      plainJobs,
      this.#scheduled.run(signal, () => this.#runPasses(plainJobs)),
      this.#moveDelayedJobs(signal).finally(() => this.#stopping.abort()),
      schedules.length > 0 &&
        new RecurringJobs(this.#context, schedules).run(signal).finally(() => this.#stopping.abort()),
    ]);
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }

  #runPasses(plainJobs: Promise<void>): Promise<void> {
    const { follower, margin } = this.#scheduled;
    const hold = (taken: RecordInProgress): PassedJob | Promise<void> => {
      const job = new PassedJob(this.#context, follower, margin, taken);
      return job.isVoid ? job.release().then((isStored) => void taken.settle(isStored ? "accept" : "release")) : job;
    };
    // A stopping worker keeps this member to its end, because without it the worker would seem to ignore a pause.
    const stay = (): unknown => this.#stopping.signal.aborted && plainJobs.catch(() => {});
    return this.#runJobsOf(readyTopicOf(this.#context.queue), { isOpen: () => follower.isOpen, hold }, stay);
  }

  /** Each topic has its own member in the share group, so that neither waits behind the jobs of the other. */
  async #runJobsOf(topic: string, source: Omit<JobSource, "consumer">, beforeLeaving: () => unknown): Promise<void> {
    const { kafka, queue, waitsLongWhenIdle } = this.#context;
    const consumer = kafka.shareConsumer({
      group: queue,
      topics: topic,
      configureGroup: false,
      handlerTimeoutMs: 0,
      fetchBytesMax: Math.max(fetchBytesMin, Math.min(this.#concurrency, 1024) * fetchBytesPerSlot),
    });
    const running = this.#runner.runJobsOf({ ...source, consumer }, waitsLongWhenIdle, this.#stopping.signal);
    await Promise.race([running, this.#abandoned.promise]).finally(async () => {
      await beforeLeaving();
      await this.#handingOver;
      await consumer.close();
    });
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
