/** The workers of one queue object: starts each of them, also while the brokers are down, and stops them all. */
import { checkOptions } from "../check-options.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { backoffAfter, Sleepers } from "../consumer/running/backoff.ts";
import { KafkaError } from "../kafka-error.ts";
import type { JobRunnerContext } from "./job-runner.ts";
import type { JobSender } from "./job-sender.ts";
import { type Job, rateRules, recurringJobRules, type WorkOptions, workOptionRules } from "./queue-options.ts";
import { configureQueueGroup, isSamsaCluster } from "./queue-setup.ts";
import type { QueueTopics } from "./queue-topics.ts";
import { QueueWorker, type StoppableWorker } from "./queue-worker.ts";
import { parseSchedule, type Schedule } from "./recurring-jobs.ts";

const startBackoffMs = 500;
/** The wait before a worker's next start stops doubling after so many attempts. */
const startDoublingsMax = 4;

export interface QueueWorkersContext<Value> extends JobRunnerContext<Value> {
  readonly topics: QueueTopics;
  readonly sender: JobSender<Value>;
  /** The workers of all queues of the client. */
  readonly workers: Set<StoppableWorker>;
}

export class QueueWorkers<Value> {
  readonly #context: QueueWorkersContext<Value>;
  readonly #running = new Set<QueueWorker<Value>>();
  readonly #sleepers: Sleepers;
  #isStopping = false;

  constructor(context: QueueWorkersContext<Value>) {
    this.#context = context;
    this.#sleepers = new Sleepers(context.world.clock);
  }

  /** Whether the caller belongs to the handler of a running job. */
  get isCalling(): boolean {
    return this.#running.values().some(({ isCalling }) => isCalling);
  }

  /** Runs one more worker until `stop`. */
  async run(handler: (job: Job<Value>) => unknown, options: WorkOptions<unknown>): Promise<void> {
    const { queue, world, logger, topics, sender } = this.#context;
    checkOptions("queue.work", options, workOptionRules);
    for (const name of ["rate", "groupRate"] as const)
      if (options[name]) checkOptions(`queue.work: ${name}`, options[name], rateRules);
    if (this.#isStopping) throw new KafkaError("CLOSED", "the queue is closed");
    const schedules: Schedule[] = [];
    for (const [name, job] of Object.entries(options.recurring ?? {})) {
      checkOptions(`queue.work: the recurring job ${name}`, job, recurringJobRules);
      const value = (job.value === undefined ? {} : job.value) as Value;
      schedules.push(await parseSchedule(name, job, sender.createJob(value, {}), world.clock.nowMs()));
    }
    // Brokers can also fail between the setup and the first requests of the worker.
    for (let attempt = 1; !this.#isStopping; attempt++) {
      let worker: QueueWorker<Value> | undefined;
      try {
        const waitsLongWhenIdle = await this.#prepare(schedules);
        if (options.rate) await topics.create("scheduled");
        if (this.#isStopping) return;
        worker = new QueueWorker({ ...this.#context, waitsLongWhenIdle, schedules }, handler, options);
        return await this.#untilEnded(worker);
      } catch (error) {
        if (this.#isStopping && worker === undefined) return;
        if (!KafkaError.is(error) || !error.retriable) throw error;
        if (this.#isStopping) return;
        logger.warn("A worker could not start, which will be retried", { queue, error });
        await this.#sleepers.sleep(backoffAfter(Math.min(attempt, startDoublingsMax), startBackoffMs, world.random));
      }
    }
  }

  /** Never rejects. */
  stop(deadline: Deadline): Promise<unknown> {
    this.#isStopping = true;
    this.#sleepers.wakeAll();
    return Promise.all(Array.from(this.#running, (worker) => worker.stop(deadline)));
  }

  /** Resolves with whether the worker's fetches may wait long. */
  async #prepare(schedules: readonly Schedule[]): Promise<boolean> {
    const { kafka, queue, logger, topics, sender } = this.#context;
    const recordBytesMax = await topics.create("plain");
    for (const { job } of schedules) sender.checkSize(job, recordBytesMax);
    const refusal = await configureQueueGroup(kafka.admin(), queue);
    if (refusal !== undefined) logger.warn(refusal.message);
    // Apache Kafka does not read from a connection while its fetch waits, so that fetch could acquire jobs after its
    // worker has stopped.
    return isSamsaCluster(kafka.cluster);
  }

  #untilEnded(worker: QueueWorker<Value>): Promise<void> {
    const { workers } = this.#context;
    this.#running.add(worker);
    workers.add(worker);
    return worker.ended.finally(() => {
      this.#running.delete(worker);
      workers.delete(worker);
    });
  }
}
