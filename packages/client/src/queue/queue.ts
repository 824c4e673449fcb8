/**
 * A queue of jobs with delays, retries and dead jobs, over three ordinary topics. Jobs with an id, a group or a priority
 * go through the scheduler, which has two more.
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
import { abortSignalRule, checkOption, checkOptions, requiredRule } from "../check-options.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import { nonEmptyNameRule } from "../consumer/consumer-option-rules.ts";
import { backoffAfter, Sleepers } from "../consumer/running/backoff.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { closableIterator } from "../keys/closable-iterator.ts";
import { type HttpRequest, type HttpResponse, splitHttpArguments } from "../keys/http-exchange.ts";
import { copyRecord, validateHeaders, validateKeyOrValue } from "../producer/placing/encoded-record.ts";
import { json } from "../values/json.ts";
import { createTypeHeaderAppender } from "../values/type-headers.ts";
import { encodeValue, textOrBytes, type ValueType } from "../values/value-type.ts";
import { type DeadJob, DeadJobs, type DeadJobsOptions, type Removal } from "./dead-jobs.ts";
import { deadTopicOf, delayedTopicOf, type JobToWrite, refuseJobHeaders, retryHeaderBytes } from "./job-record.ts";
import { JobWriter, jobProducerOptions, type PlacedJob } from "./job-writer.ts";
import { readRanges } from "./offset-ranges.ts";
import {
  type AddJobOptions,
  addJobOptionRules,
  cancelOptionRules,
  type EmptyQueueOptions,
  type FollowJobOptions,
  groupsOptionRules,
  type Job,
  type JobGroupsOptions,
  type QueueOptions,
  queueOptionRules,
  rateRules,
  recurringJobRules,
  type TransactionalCancelOptions,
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
import {
  controlKey,
  type EventRecord,
  isScheduled,
  jobNameRule,
  recordOfAdd,
  recordOfCancel,
  recordOfEvent,
} from "./scheduler/job-events.ts";
import { isFinal, type JobStatus, stateOfJob } from "./scheduler/job-status.ts";
import { type JobGroup, ScheduledJobs } from "./scheduler/scheduled-jobs.ts";
import { announceSchedulerTopics, discoveryMs } from "./scheduler/scheduled-work.ts";
import { createSchedulerTopics, recreateDeletedSchedulerTopics } from "./scheduler/scheduler-topics.ts";

export interface QueueContext {
  readonly kafka: Kafka;
  readonly world: World;
  readonly logger: Logger;
  /** The workers of all queues of the client. */
  readonly workers: Set<StoppableWorker>;
  readonly closed: (queue: Queue<never>) => void;
}

const idBytes = 16;
const idsAtOnce = 256;
/** The time for jobs that are being stored, after the deadline of `close`. */
const closeGraceMs = 2000;
/** The time in which running workers find the new topics of the scheduler, and read them. */
const noticeMs = discoveryMs + 1000;
const removalsAtOnce = 5000;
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
  readonly #scheduled: ScheduledJobs;
  /** Aborts when `close` waits no longer for jobs that are being stored. */
  readonly #givingUp = new AbortController();
  /** Aborts at the first call of `close`. */
  readonly #closed = new AbortController();
  readonly #workers = new Set<QueueWorker<Value>>();
  readonly #sleepers: Sleepers;
  #setUp: Promise<number> | undefined;
  #schedulerSetUp: Promise<number> | undefined;
  #hasScheduler = false;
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
    this.#dead = new DeadJobs(kafka, name, this.#writer, () => this.#createSchedulerTopics());
    this.#scheduled = new ScheduledJobs(kafka, name);
  }

  /**
   * Resolves with the job's id when the job is stored. The first call creates the queue's topics. After an abort or a
   * timeout the job may still be stored.
   * @example
   * await mails.add({ to: "ann@example.org" }, { delayMs: 60_000 });
   * await mails.add({ to: "bob@example.org" }, { id: "reminder-7", group: "acme" });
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
    if (options.replace && (options.id ?? null) === null)
      throw new KafkaError("BAD_OPTION", "queue.add: replace needs the id of the job that it replaces");
    const needsScheduler = isScheduled(options);
    const { group, priority, replace, transaction } = options;
    let job = this.#createJob(value, options);
    let recordBytesMax = needsScheduler && !this.#hasScheduler ? undefined : this.#recordBytesMax;
    if (recordBytesMax === undefined) {
      // The caller may change the bytes while the topics are created.
      const { value: bytes, headers = [] } = copyRecord({ ...job, topic: this.name, partition: 0, timestamp: 0 });
      job = { ...job, value: bytes, headers };
      recordBytesMax = await this.#awaitTopics(
        needsScheduler ? this.#createSchedulerTopics() : this.#createTopics(),
        deadline,
      );
    }
    const nameBytes = needsScheduler ? Buffer.byteLength(job.id) + Buffer.byteLength(group ?? "") : 0;
    this.#checkSize(job, recordBytesMax - retryHeaderBytes - nameBytes);
    const placed = needsScheduler
      ? placeEvent(recordOfAdd(this.name, job, { group, priority, replace }))
      : this.#writer.place(job);
    await this.#send(placed, transaction, deadline);
    return job.id;
  }

  /** All calls continue in the order in which they were made, with a deadline or without. */
  #awaitTopics(creating: Promise<number>, deadline: Deadline | undefined): Promise<number> {
    return deadline?.within(creating, `the topics of ${this.name} were not found`) ?? creating.then((bytes) => bytes);
  }

  #send(placed: PlacedJob, transaction: AddJobOptions["transaction"], deadline: Deadline | undefined) {
    const sending = transaction?.sendEncoded(placed.topic, placed.record);
    if (sending === undefined) return this.#writer.send(placed, deadline?.remaining);
    return deadline?.within(sending, `a job for ${this.name} was not stored`) ?? sending;
  }

  /** Cancels a job if the transaction commits. The outcome is not known before that. */
  cancel(id: string, options: TransactionalCancelOptions): Promise<void>;
  /**
   * Cancels a job that has an id, a group or a priority. Resolves with true if the job was waiting, and so will not start.
   * A running job gives false: its signal aborts, and it gets no further attempt.
   * @example
   * if (await mails.cancel("reminder-7")) console.log("No reminder is sent.");
   */
  cancel(id: string, options?: CallOptions): Promise<boolean>;
  cancel(id: string, options: Partial<TransactionalCancelOptions> = {}): Promise<unknown> {
    const transaction = options?.transaction;
    if (transaction?.sendEncoded === undefined) return this.#cancel(id, options);
    return transaction.including(() => this.#cancel(id, options));
  }

  async #cancel(id: string, options: Partial<TransactionalCancelOptions>): Promise<boolean | undefined> {
    checkOption("queue.cancel", "id", id, requiredRule(jobNameRule));
    checkOptions("queue.cancel", options as TransactionalCancelOptions, cancelOptionRules);
    const { transaction } = options;
    const deadline = this.#deadline(options);
    deadline.check();
    // A later `add` must not overtake the cancellation, so both wait for the topics in the same way.
    if (!this.#hasScheduler) await this.#awaitTopics(this.#createSchedulerTopics(), deadline);
    const { offset } = await this.#send(placeEvent(recordOfCancel(this.name, id)), transaction, deadline);
    return transaction ? undefined : this.#scheduled.wasWaiting(id, offset, deadline);
  }

  /**
   * Returns the state of a job that has an id, a group or a priority, until a day after its end. It needs no worker.
   * @example
   * const job = await mails.get("reminder-7");
   * console.log(job?.state, job?.attempts);
   */
  async get(id: string, options: CallOptions = {}): Promise<JobStatus | undefined> {
    checkOption("queue.get", "id", id, requiredRule(jobNameRule));
    return this.#within(options, "read", (deadline) => this.#scheduled.get(id, deadline));
  }

  /**
   * Yields the state of a job, and then each change. It ends when the job is completed, dead or cancelled, and waits for
   * a job that does not exist yet.
   * @example
   * for await (const { state, progress } of mails.follow("reminder-7")) console.log(state, progress);
   */
  follow(id: string, options: FollowJobOptions = {}): AsyncGenerator<JobStatus, void> {
    return closableIterator((closed) => this.#follow(id, options, closed));
  }

  async *#follow(id: string, options: FollowJobOptions, closed: AbortSignal): AsyncGenerator<JobStatus, void> {
    checkOption("queue.follow", "id", id, requiredRule(jobNameRule));
    checkOptions("queue.follow", options, { signal: abortSignalRule });
    yield* this.#scheduled.follow(id, AbortSignal.any([this.#closed.signal, closed, options.signal ?? []].flat()));
  }

  /**
   * Answers a request with the states that `follow` yields, as server-sent events. The route must check that its user may
   * see the job, including its result and its error.
   * @example
   * const GET = (request: Request) => mails.respond(request, "reminder-7");
   */
  respond(request: Request, id: string): Promise<Response>;
  /** The same for `node:http`, Express and Fastify. It resolves when the response has ended. */
  respond(request: HttpRequest, response: HttpResponse, id: string): Promise<void>;
  async respond(...given: readonly unknown[]): Promise<unknown> {
    const [exchange, id] = splitHttpArguments("queue.respond", given);
    checkOption("queue.respond", "id", id, requiredRule(jobNameRule));
    const { eventStreams } = await this.#context.kafka.keys();
    return eventStreams.respond(exchange, (_lastEventId, signal) => this.#eventsOf(id as string, signal));
  }

  /** Each event has the whole state, so a page that reconnects needs no position. */
  async *#eventsOf(id: string, signal: AbortSignal): AsyncGenerator<{ readonly data: JobStatus }> {
    for await (const data of this.follow(id, { signal })) {
      yield { data };
      if (isFinal(data)) return;
    }
    // The end of the events would tell the page that the job has ended.
    throw new KafkaError("CLOSED", "the queue is closed");
  }

  /** No worker starts a job until `resume`. Running jobs continue, and jobs can still be added. */
  async pause(options: CallOptions = {}): Promise<void> {
    await this.#within(options, "paused", async (deadline) => {
      await this.#createSchedulerTopics();
      await this.#writer.writeEvent(recordOfEvent(this.name, controlKey, { kind: "pause" }));
      if (!(await this.#scheduled.isNew(noticeMs))) return;
      const [group] = await this.#context.kafka.admin().shareGroups.describe([this.name]);
      if (group?.error?.code !== "GROUP_ID_NOT_FOUND" && group?.members?.length !== 0) await deadline.sleep(noticeMs);
    });
  }

  /** Ends a pause. */
  async resume(options: CallOptions = {}): Promise<void> {
    await this.#within(options, "resumed", async () => {
      if (this.#schedulerSetUp === undefined && !(await this.#scheduled.exists())) return;
      await this.#createSchedulerTopics();
      await this.#writer.writeEvent(recordOfEvent(this.name, controlKey, { kind: "resume" }));
    });
  }

  /** Whether the queue is paused. */
  isPaused(options: CallOptions = {}): Promise<boolean> {
    return this.#within(options, "read", (deadline) => this.#scheduled.isPaused(deadline));
  }

  /** Returns the groups that have unfinished jobs, the largest first. It reads all those jobs. */
  async groups(options: JobGroupsOptions = {}): Promise<JobGroup[]> {
    checkOptions("queue.groups", options, groupsOptionRules);
    const groups = await this.#within(options, "counted", (deadline) => this.#scheduled.groups(deadline));
    return groups.filter(({ group }) => group !== "").slice(0, options.groupsMax ?? 100);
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
    for (const name of ["rate", "groupRate"] as const)
      if (options[name]) checkOptions(`queue.work: ${name}`, options[name], rateRules);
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
        if (options.rate) await this.#createSchedulerTopics();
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
    for (const { job } of schedules) this.#checkSize(job, recordBytesMax - retryHeaderBytes);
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
      if (only !== "dead") await this.#removeScheduledJobs(only, deadline);
      for (const topic of chosen) {
        const ends = (await readRanges(admin, topic)).map(({ partition, end }) => ({ topic, partition, offset: end }));
        deadline.throwIfEnded(`emptying ${topic}`);
        successful(await admin.records.delete(ends));
      }
      return only ? { pending: 0, delayed: 0, dead: 0, [only]: counts[only] } : counts;
    });
  }

  async #removeScheduledJobs(only: "pending" | "delayed" | undefined, deadline: Deadline): Promise<void> {
    const jobs = await this.#scheduled.list(deadline);
    const nowMs = this.#context.world.clock.nowMs();
    const removals: Promise<unknown>[] = [];
    for (const first of jobs.values()) {
      const job = first.run === undefined ? first : first.next;
      if (job === undefined || (only && (stateOfJob(job, nowMs) === "delayed") !== (only === "delayed"))) continue;
      deadline.throwIfEnded(`emptying ${this.name}`);
      removals.push(this.#writer.writeEvent(recordOfEvent(this.name, job.id, { kind: "remove" })));
      if (removals.length === removalsAtOnce) await Promise.all(removals.splice(0));
    }
    await Promise.all(removals);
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
    this.#closed.abort();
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
    const settingUp = [this.#setUp, this.#schedulerSetUp].filter((each) => each !== undefined);
    if (settingUp.length > 0) await this.#deadline({ signal }).wait(Promise.allSettled(settingUp));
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

  #createSchedulerTopics(): Promise<number> {
    this.#schedulerSetUp ??= this.#setUpScheduler().catch((error: unknown) => {
      this.#schedulerSetUp = undefined;
      throw error;
    });
    return this.#schedulerSetUp;
  }

  async #setUpScheduler(): Promise<number> {
    const { kafka, logger } = this.#context;
    const bytesMax = await this.#createTopics();
    await createSchedulerTopics(kafka, this.name, bytesMax);
    recreateDeletedSchedulerTopics(kafka, this.name, logger);
    announceSchedulerTopics(kafka);
    this.#hasScheduler = true;
    return bytesMax;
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

  #createJob(value: Value, { id, delayMs, headers }: AddJobOptions): JobToWrite {
    const { clock } = this.#context.world;
    const what = (): string => `a job for ${this.name}`;
    const given = validateHeaders(headers, this.name) ?? [];
    refuseJobHeaders("queue.add", given);
    return {
      id: id ?? this.#createId(),
      at: delayMs !== undefined && delayMs > 0 ? clock.nowMs() + Math.ceil(delayMs) : 0,
      attempt: 1,
      error: undefined,
      key: null,
      value: validateKeyOrValue(encodeValue(this.valueType, value, what), what),
      headers: this.#completeHeaders([...given]),
    };
  }

  #createId(): string {
    if (this.#random.length === 0) this.#random = this.#context.world.random.bytes(idBytes * idsAtOnce);
    const id = this.#random.toString("hex", 0, idBytes);
    this.#random = this.#random.subarray(idBytes);
    return id;
  }

  #checkSize({ value, headers }: JobToWrite, bytesMax: number): void {
    const sizeOf = (part: JobToWrite["value"]): number => (part === null ? 0 : Buffer.byteLength(part));
    let bytes = sizeOf(value);
    // Each of a header's two lengths takes up to five bytes.
    for (const header of headers) bytes += sizeOf(header.key) + sizeOf(header.value) + 10;
    if (bytes <= bytesMax) return;
    const message = `a job for ${this.name} has ${bytes} bytes, but at most ${bytesMax} are allowed: max.message.bytes of its topics, less ${retryHeaderBytes} for the headers of retries`;
    throw new KafkaError("MESSAGE_TOO_LARGE", message);
  }
}

const placeEvent = ({ topic, partition, key, value, headers }: EventRecord): PlacedJob => ({
  topic,
  record: { partition, key, value, headers },
});
