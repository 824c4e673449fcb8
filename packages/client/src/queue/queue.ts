/**
 * A queue of jobs with delays, retries and dead jobs, over three ordinary topics.
 *
 * ```ts
 * await mails.add(mail, { delayMs: 60_000 });
 * await mails.work(({ value, signal }) => send(value, signal));
 * ```
 *
 * Invariants: each added job succeeds or becomes dead. It can run twice after a failure, and its id never changes. No
 * job starts early by its worker's clock.
 */

import type { Logger, World } from "@samsa/env";
import { successful } from "../admin/requests/requests.ts";
import { checkOption, checkOptions, requiredRule } from "../check-options.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import { nonEmptyNameRule } from "../consumer/consumer-option-rules.ts";
import { backoffAfter, Sleepers } from "../consumer/running/backoff.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { copyRecord, validateHeaders, validateKeyOrValue } from "../producer/placing/encoded-record.ts";
import { json } from "../values/json.ts";
import { createTypeHeaderAppender } from "../values/type-headers.ts";
import { encodeValue, textOrBytes, type ValueType } from "../values/value-type.ts";
import { type DeadJob, DeadJobs, type DeadJobsOptions, type Removal } from "./dead-jobs.ts";
import { deadTopicOf, delayedTopicOf, type JobToWrite, refuseJobHeaders } from "./job-record.ts";
import { errorCharactersMax } from "./job-runner.ts";
import { JobWriter, jobProducerOptions } from "./job-writer.ts";
import { readRanges } from "./offset-ranges.ts";
import {
  type AddJobOptions,
  addJobOptionRules,
  type EmptyQueueOptions,
  type Job,
  type QueueOptions,
  queueOptionRules,
  recurringJobRules,
  type WorkOptions,
  workOptionRules,
} from "./queue-options.ts";
import {
  configureQueueGroup,
  createQueueTopics,
  isSamsaCluster,
  recreateDeletedTopics,
  refuseTopicOfEvents,
} from "./queue-setup.ts";
import { type QueueCounts, readQueueCounts } from "./queue-state.ts";
import { QueueWorker, type StoppableWorker } from "./queue-worker.ts";
import { parseSchedule, type Schedule } from "./recurring-jobs.ts";
import { withRemovalLock } from "./removal-markers.ts";

export interface QueueContext {
  readonly kafka: Kafka;
  readonly world: World;
  readonly logger: Logger;
  /** The workers of all queues of the client. */
  readonly workers: Set<StoppableWorker>;
  readonly closed: (queue: Queue<never>) => void;
}

/** The room for the error in UTF-8, the other headers of a retry and of a trace, and the header of the batch. */
const reservedBytes = 3 * errorCharactersMax + 1096;
const idBytes = 16;
const idsAtOnce = 256;
/** The time for jobs that are being stored, after the deadline of `close`. */
const closeGraceMs = 2000;
const startBackoffMs = 500;
/** The wait before a worker's next start stops doubling after so many attempts. */
const startDoublingsMax = 4;

/** Adds and runs jobs. `kafka.queue()` creates it. */
export class Queue<Value, Input = never> {
  /** The name that `kafka.queue` got. */
  readonly name: string;
  /** @internal */
  readonly valueType: ValueType<Value>;
  readonly #context: QueueContext;
  readonly #completeHeaders: (headers: JobToWrite["headers"]) => JobToWrite["headers"];
  readonly #writer: JobWriter;
  readonly #dead: DeadJobs;
  /** Aborts when `close` waits no longer for jobs that are being stored. */
  readonly #givingUp = new AbortController();
  readonly #workers = new Set<QueueWorker<Value>>();
  readonly #sleepers: Sleepers;
  #setUp: Promise<number> | undefined;
  /** Known when the topics exist. */
  #recordBytesMax: number | undefined;
  /** Random bytes for the next ids. */
  #random: Buffer = Buffer.alloc(0);
  #closing: Promise<void> | undefined;

  /** @internal */
  constructor(context: QueueContext, name: string, options: QueueOptions<Value>) {
    const { kafka, world, logger } = context;
    checkOption("kafka.queue", "name", name, requiredRule(nonEmptyNameRule));
    checkOptions("kafka.queue", options as QueueOptions<never>, queueOptionRules);
    this.name = name;
    this.#context = context;
    this.valueType = options.value ?? json<Value>();
    this.#completeHeaders = createTypeHeaderAppender({ key: textOrBytes, value: this.valueType });
    this.#writer = new JobWriter(name, kafka.producer(jobProducerOptions), world, logger);
    this.#sleepers = new Sleepers(world.clock);
    this.#dead = new DeadJobs(kafka, name, this.#writer);
  }

  /**
   * Resolves with the job's id when the job is stored. The first call creates the queue's topics. After an abort or a
   * timeout the job may still be stored.
   * @example
   * await mails.add({ to: "ann@example.org" }, { delayMs: 60_000 });
   */
  add(value: Value | Input, options: AddJobOptions = {}): Promise<string> {
    const transaction = options?.transaction;
    if (transaction?.sendEncoded === undefined) return this.#add(value as Value, options);
    // The transaction waits for the job, also if nobody awaits it.
    return transaction.including(() => this.#add(value as Value, options));
  }

  async #add(value: Value, options: AddJobOptions): Promise<string> {
    checkOptions("queue.add", options, addJobOptionRules);
    const deadline = (options.timeoutMs ?? options.signal) === undefined ? undefined : this.#deadline(options);
    deadline?.check();
    let job = this.#createJob(value, options);
    let recordBytesMax = this.#recordBytesMax;
    if (recordBytesMax === undefined) {
      // The caller may change the bytes while the topics are created.
      const { value: bytes, headers = [] } = copyRecord({ ...job, topic: this.name, partition: 0, timestamp: 0 });
      job = { ...job, value: bytes, headers };
      const creating = this.#createTopics();
      recordBytesMax = await (deadline?.within(creating, `the topics of ${this.name} were not found`) ?? creating);
    }
    this.#checkSize(job, recordBytesMax - reservedBytes);
    const { topic, record } = this.#writer.place(job);
    const sending = options.transaction?.sendEncoded(topic, record);
    if (sending === undefined) await this.#writer.write(job, false, deadline?.remaining);
    else await (deadline?.within(sending, `a job for ${this.name} was not stored`) ?? sending);
    return job.id;
  }

  /**
   * Calls `handler` for each due job until `close()`. A job whose handler throws is retried after a backoff, and is
   * dead after its last attempt or a `PermanentError`. The worker waits for brokers that are down, also at its start.
   * @example
   * await mails.work(({ value, signal }) => sendMail(value.to, signal), { concurrency: 5 });
   */
  async work(handler: (job: Job<Value>) => unknown, options: WorkOptions<Value | Input> = {}): Promise<void> {
    const { kafka, world, logger } = this.#context;
    checkOptions("queue.work", options, workOptionRules);
    if (this.#closing !== undefined) throw new KafkaError("CLOSED", "the queue is closed");
    const schedules: Schedule[] = [];
    for (const [name, job] of Object.entries(options.recurring ?? {})) {
      checkOptions(`queue.work: the recurring job ${name}`, job, recurringJobRules);
      const value = (job.value === undefined ? {} : job.value) as Value;
      schedules.push(await parseSchedule(name, job, this.#createJob(value, {}), world.clock.nowMs()));
    }
    // Brokers can also fail between the setup and the first requests of the worker.
    for (let attempt = 1; this.#closing === undefined; attempt++) {
      let worker: QueueWorker<Value> | undefined;
      try {
        const waitsLongWhenIdle = await this.#prepareWorker(schedules);
        if (this.#closing !== undefined) return;
        const context = { kafka, world, logger, queue: this.name, writer: this.#writer, type: this.valueType };
        worker = new QueueWorker({ ...context, waitsLongWhenIdle, schedules }, handler, options);
        return await this.#untilEnded(worker);
      } catch (error) {
        if (this.#closing !== undefined && worker === undefined) return;
        if (!KafkaError.is(error) || !error.retriable) throw error;
        if (this.#closing !== undefined) return;
        logger.warn("A worker could not start, which will be retried", { queue: this.name, error });
        await this.#sleepers.sleep(backoffAfter(Math.min(attempt, startDoublingsMax), startBackoffMs, world.random));
      }
    }
  }

  /** Resolves with whether the worker's fetches may wait long. */
  async #prepareWorker(schedules: readonly Schedule[]): Promise<boolean> {
    const { kafka, logger } = this.#context;
    const recordBytesMax = await this.#createTopics();
    for (const { job } of schedules) this.#checkSize(job, recordBytesMax - reservedBytes);
    const refusal = await configureQueueGroup(kafka.admin(), this.name);
    if (refusal !== undefined) logger.warn(refusal.message);
    // Apache Kafka does not read from a connection while its fetch waits, so that fetch could acquire jobs after its
    // worker has stopped.
    return isSamsaCluster(kafka.cluster);
  }

  #untilEnded(worker: QueueWorker<Value>): Promise<void> {
    const { workers } = this.#context;
    this.#workers.add(worker);
    workers.add(worker);
    return worker.ended.finally(() => {
      this.#workers.delete(worker);
      workers.delete(worker);
    });
  }

  /** Returns the numbers of pending, delayed and dead jobs. */
  counts(options: CallOptions = {}): Promise<QueueCounts> {
    return this.#within(options, "counted", () => readQueueCounts(this.#context.kafka, this.name));
  }

  /** Returns the oldest dead jobs, with their errors. */
  deadJobs(options: DeadJobsOptions = {}): Promise<DeadJob[]> {
    return this.#within(options, "read", (deadline) => this.#dead.read(options, deadline));
  }

  /**
   * Like `deadJobs`, for a tool that searches all of them without keeping them in memory.
   * @internal
   */
  scanDeadJobs(): AsyncIterable<DeadJob> {
    return this.#dead.scan(this.#deadline({}));
  }

  /** Makes the jobs that are dead now pending again, with all their attempts. Resolves with their number. */
  redrive(options: CallOptions = {}): Promise<number> {
    return this.#within(options, "redriven", (deadline) => this.#dead.remove("all", { action: "retry" }, deadline));
  }

  /** Makes the dead jobs with these ids pending again, with all their attempts. Resolves with the number found. */
  retry(ids: string | readonly string[], options: CallOptions = {}): Promise<number> {
    return this.#within(options, "retried", (deadline) =>
      this.#dead.remove([ids].flat(), { action: "retry" }, deadline),
    );
  }

  /** Deletes the dead jobs with these ids. Resolves with the number found. */
  discard(ids: string | readonly string[], options: CallOptions = {}): Promise<number> {
    return this.#within(options, "discarded", (deadline) =>
      this.#dead.remove([ids].flat(), { action: "discard" }, deadline),
    );
  }

  /**
   * Like `retry` or `discard`, for a tool that does not know whether the queue's application may read markers.
   * @internal
   */
  async removeDeadJobs(ids: readonly string[], removal: Required<Removal>): Promise<number> {
    return this.#locked(() => this.#dead.remove(ids, removal, this.#deadline({})));
  }

  /**
   * Deletes the dead jobs with removal markers from their log, and resolves with their number.
   * @internal
   */
  async purgeMarkedJobs({ dryRun }: { readonly dryRun: boolean }): Promise<number> {
    return dryRun ? this.#dead.countMarked() : this.#locked(() => this.#dead.purge(this.#deadline({})));
  }

  /** Deletes the pending, delayed and dead jobs, and resolves with their numbers. Running jobs continue. */
  empty({ only, ...options }: EmptyQueueOptions = {}): Promise<QueueCounts> {
    const admin = this.#context.kafka.admin();
    const topics = { delayed: delayedTopicOf(this.name), pending: this.name, dead: deadTopicOf(this.name) };
    return this.#within(options, "deleted", async (deadline) => {
      await refuseTopicOfEvents(admin, this.name);
      // This is the order in which jobs move.
      const chosen = only ? [topics[only]] : [topics.delayed, topics.pending, topics.dead];
      // This deletes nothing, but waits for a backup. If a later deletion waited, its jobs would move to an emptied topic.
      const partitions = (await Promise.all(chosen.map((topic) => readRanges(admin, topic)))).flat();
      successful(await admin.records.delete(partitions.map((each) => ({ ...each, offset: 0 }))));
      const counts = await readQueueCounts(this.#context.kafka, this.name);
      for (const topic of chosen) {
        const ends = (await readRanges(admin, topic)).map(({ partition, end }) => ({ topic, partition, offset: end }));
        deadline.throwIfEnded(`emptying ${topic}`);
        successful(await admin.records.delete(ends));
      }
      return only ? { pending: 0, delayed: 0, dead: 0, [only]: counts[only] } : counts;
    });
  }

  /**
   * Starts no further job, and waits until the running ones end or time out. After `timeoutMs` their signals abort,
   * and other workers get them. It can be called several times. In a handler it does not wait.
   */
  async close(options: CallOptions = {}): Promise<void> {
    const deadline = this.#deadline(options);
    const workers = [...this.#workers];
    const stopping = Promise.all(workers.map((worker) => worker.stop(deadline)));
    this.#closing ??= stopping.then(() => this.#closeWriter());
    this.#sleepers.wakeAll();
    const closing = this.#closing;
    const limited = stopping.then(async () => {
      await deadline.wait(closing);
      await this.#deadline({ timeoutMs: closeGraceMs }).wait(closing);
      this.#givingUp.abort();
      await closing;
    });
    if (workers.some(({ isCalling }) => isCalling)) limited.catch(() => {});
    else await limited;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Jobs that wait for the topics are still written. */
  async #closeWriter(): Promise<void> {
    const { signal } = this.#givingUp;
    if (this.#setUp !== undefined) await this.#deadline({ signal }).wait(this.#setUp.catch(() => {}));
    await this.#writer.close(signal).finally(() => this.#context.closed(this as unknown as Queue<never>));
  }

  #locked(work: () => Promise<number>): Promise<number> {
    return withRemovalLock(this.#context.kafka, this.name, this.#writer, work);
  }

  /** Without a timeout, each request has that of the client. */
  #deadline({ timeoutMs, signal }: CallOptions): Deadline {
    return new Deadline(this.#context.world.clock, timeoutMs ?? Number.POSITIVE_INFINITY, signal);
  }

  /** `done` ends the sentence "the jobs were not …". */
  async #within<Result>(
    options: CallOptions,
    done: string,
    work: (deadline: Deadline) => Promise<Result>,
  ): Promise<Result> {
    const deadline = this.#deadline(options);
    deadline.check();
    return deadline.within(work(deadline), `the jobs of ${this.name} were not ${done}`);
  }

  #createTopics(): Promise<number> {
    this.#setUp ??= this.#setUpTopics().catch((error: unknown) => {
      this.#setUp = undefined;
      throw error;
    });
    return this.#setUp;
  }

  async #setUpTopics(): Promise<number> {
    const { kafka, logger } = this.#context;
    await refuseTopicOfEvents(kafka.admin(), this.name);
    const bytesMax = await createQueueTopics(kafka, this.name, logger);
    if (await isSamsaCluster(kafka.cluster)) this.#writer.useLargeBatches();
    this.#recordBytesMax = bytesMax;
    recreateDeletedTopics(kafka, this.name, logger);
    return bytesMax;
  }

  #createJob(value: Value, { delayMs, headers }: AddJobOptions): JobToWrite {
    const { clock, random } = this.#context.world;
    const what = (): string => `a job for ${this.name}`;
    const given = validateHeaders(headers, this.name) ?? [];
    refuseJobHeaders("queue.add", given);
    if (this.#random.length === 0) this.#random = random.bytes(idBytes * idsAtOnce);
    const id = this.#random.toString("hex", 0, idBytes);
    this.#random = this.#random.subarray(idBytes);
    return {
      id,
      at: delayMs !== undefined && delayMs > 0 ? clock.nowMs() + Math.ceil(delayMs) : 0,
      attempt: 1,
      error: undefined,
      key: null,
      value: validateKeyOrValue(encodeValue(this.valueType, value, what), what),
      headers: this.#completeHeaders([...given]),
    };
  }

  #checkSize({ value, headers }: JobToWrite, bytesMax: number): void {
    const sizeOf = (part: JobToWrite["value"]): number => (part === null ? 0 : Buffer.byteLength(part));
    let bytes = sizeOf(value);
    // Each of a header's two lengths takes up to five bytes.
    for (const header of headers) bytes += sizeOf(header.key) + sizeOf(header.value) + 10;
    if (bytes <= bytesMax) return;
    const message = `a job for ${this.name} has ${bytes} bytes, but at most ${bytesMax} are allowed: max.message.bytes of its topics, less ${reservedBytes} for the headers of retries`;
    throw new KafkaError("MESSAGE_TOO_LARGE", message);
  }
}
