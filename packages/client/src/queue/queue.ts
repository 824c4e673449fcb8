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
import type { PartitionBehind } from "../admin/groups/group-waiter.ts";
import { abortSignalRule, checkOption, checkOptions, requiredRule } from "../check-options.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import { nonEmptyNameRule } from "../consumer/consumer-option-rules.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { closableIterator } from "../keys/closable-iterator.ts";
import { type HttpRequest, type HttpResponse, splitHttpArguments } from "../keys/http-exchange.ts";
import { json } from "../values/json.ts";
import type { ValueType } from "../values/value-type.ts";
import { type DeadJob, DeadJobs, type DeadJobsOptions, type Removal } from "./dead-jobs.ts";
import { emptyQueue } from "./empty-queue.ts";
import { PlainJobIds } from "./job-ids.ts";
import { JobSender } from "./job-sender.ts";
import { JobWriter, jobProducerOptions } from "./job-writer.ts";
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
  type TransactionalCancelOptions,
  type WorkOptions,
} from "./queue-options.ts";
import { type QueueCounts, readQueueCounts } from "./queue-state.ts";
import { QueueTopics } from "./queue-topics.ts";
import type { StoppableWorker } from "./queue-worker.ts";
import { QueueWorkers } from "./queue-workers.ts";
import { withRemovalLock } from "./removal-markers.ts";
import { controlKey, jobNameRule, recordOfEvent, schedulerTopicOf } from "./scheduler/job-events.ts";
import { type FoundJob, isFinal, type JobStatus } from "./scheduler/job-status.ts";
import { awaitPausedWorkers } from "./scheduler/paused-workers.ts";
import { type JobGroup, ScheduledJobs } from "./scheduler/scheduled-jobs.ts";

export interface QueueContext {
  readonly kafka: Kafka;
  readonly world: World;
  readonly logger: Logger;
  /** The workers of all queues of the client. */
  readonly workers: Set<StoppableWorker>;
  readonly closed: (queue: Queue<never>) => void;
}

/** The time for jobs that are being stored, after the deadline of `close`. */
const closeGraceMs = 2000;

/** Adds and runs jobs. `kafka.queue()` creates it. */
export class Queue<Value, Input = never> {
  /** The name that `kafka.queue` got. */
  readonly name: string;
  /** @internal */
  readonly valueType: ValueType<Value>;
  readonly #context: QueueContext;
  readonly #writer: JobWriter;
  readonly #topics: QueueTopics;
  readonly #plainIds: PlainJobIds;
  readonly #sender: JobSender<Value>;
  readonly #workers: QueueWorkers<Value>;
  readonly #dead: DeadJobs;
  readonly #scheduled: ScheduledJobs;
  /** Aborts when `close` waits no longer for jobs that are being stored. */
  readonly #givingUp = new AbortController();
  /** Aborts at the first call of `close`. */
  readonly #closed = new AbortController();
  #closing: Promise<void> | undefined;

  /** @internal */
  constructor(context: QueueContext, name: string, options: QueueOptions<Value>) {
    const { kafka, world, logger, workers } = context;
    checkOption("kafka.queue", "name", name, requiredRule(nonEmptyNameRule));
    checkOptions("kafka.queue", options as QueueOptions<never>, queueOptionRules);
    this.name = name;
    this.#context = context;
    this.valueType = options.value ?? json<Value>();
    const writer = new JobWriter(name, kafka.producer(jobProducerOptions), world, logger);
    const topics = new QueueTopics(kafka, name, writer, logger);
    const shared = { queue: name, kafka, world, logger, writer, topics, type: this.valueType };
    this.#writer = writer;
    this.#topics = topics;
    this.#plainIds = new PlainJobIds(name);
    this.#sender = new JobSender({ ...shared, plainIds: this.#plainIds });
    this.#workers = new QueueWorkers({ ...shared, sender: this.#sender, workers });
    this.#dead = new DeadJobs(kafka, name, writer, () => topics.create("scheduled"));
    this.#scheduled = new ScheduledJobs(kafka, name);
  }

  /**
   * Resolves with the job's id when the job is stored. The first call creates the queue's topics. After an abort or a
   * timeout the job may still be stored. To look the job up or to cancel it later, give it an `id`.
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
    const refusal = this.#plainIds.findAddRefusal(options);
    if (refusal !== undefined) throw new KafkaError("BAD_OPTION", `queue.add: ${refusal}`);
    return await this.#sender.add(value, options, deadline);
  }

  /** Cancels a job if the transaction commits. The outcome is not known before that. */
  cancel(id: string, options: TransactionalCancelOptions): Promise<void>;
  /**
   * Cancels a job that has an id, a group or a priority. Resolves with true if the job was waiting, and so will not start.
   * A running job gives false: its signal aborts, and it gets no further attempt. It rejects for the id of a plain job.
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
    this.#checkId("queue.cancel", id);
    checkOptions("queue.cancel", options as TransactionalCancelOptions, cancelOptionRules);
    const { transaction } = options;
    const deadline = this.#deadline(options);
    deadline.check();
    const offset = await this.#sender.cancel(id, transaction, deadline);
    return transaction ? undefined : this.#scheduled.wasWaiting(id, offset, deadline);
  }

  /**
   * Returns the state and the value of a job that has an id, a group or a priority, until a day after its end. It needs no
   * worker, and rejects for the id of a plain job.
   * @example
   * const job = await mails.get("reminder-7");
   * console.log(job?.state, job?.attempts);
   */
  async get(id: string, options: CallOptions = {}): Promise<FoundJob<Value> | undefined> {
    this.#checkId("queue.get", id);
    return this.#within(options, "read", (deadline) => this.#scheduled.getWithValue(id, this.valueType, deadline));
  }

  /**
   * Yields the state of a job, and then each change. It ends when the job is completed, dead or cancelled, and waits for
   * a job that does not exist yet. It throws for the id of a plain job.
   * @example
   * for await (const { state, progress } of mails.follow("reminder-7")) console.log(state, progress);
   */
  follow(id: string, options: FollowJobOptions = {}): AsyncGenerator<JobStatus, void> {
    return closableIterator((closed) => this.#follow(id, options, closed));
  }

  async *#follow(id: string, options: FollowJobOptions, closed: AbortSignal): AsyncGenerator<JobStatus, void> {
    this.#checkId("queue.follow", id);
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
    this.#checkId("queue.respond", id);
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

  /**
   * No worker starts a job until `resume`. Running jobs continue, and jobs can still be added. It rejects if a worker does
   * not read the pause, which then holds for the other workers.
   */
  async pause(options: CallOptions = {}): Promise<void> {
    await this.#within(options, "paused", async (deadline) => {
      await this.#topics.create("scheduled");
      await this.#writer.writeEvent(recordOfEvent(this.name, controlKey, { kind: "pause" }));
      await awaitPausedWorkers(this.#context.kafka, this.name, deadline);
    });
  }

  /** Ends a pause. */
  async resume(options: CallOptions = {}): Promise<void> {
    await this.#within(options, "resumed", async () => {
      if (!this.#topics.attempts.has("scheduled") && !(await this.#scheduled.exists())) return;
      await this.#topics.create("scheduled");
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
  work(handler: (job: Job<Value>) => unknown, options: WorkOptions<Value | Input> = {}): Promise<void> {
    return this.#workers.run(handler, options);
  }

  /**
   * For `admin.groups.caughtUp`.
   * @internal
   */
  awaitScheduledJobs(deadline: Deadline, onProgress: (behind: PartitionBehind) => void): Promise<void> {
    return this.#scheduled.awaitDueAttempts(deadline, (records) =>
      onProgress({ topic: schedulerTopicOf(this.name), partition: 0, records }),
    );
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
   * Like `deadJobs`, for a tool that searches all of them without keeping them in memory. `text` is looked for in
   * the id, the group, the error, the stack and the whole value.
   * @internal
   */
  scanDeadJobs(text?: string): AsyncIterable<DeadJob> {
    return this.#dead.scan(this.#deadline({}), text);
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
    const context = { ...this.#context, queue: this.name, writer: this.#writer };
    return this.#within(options, "deleted", (deadline) => emptyQueue(context, only, deadline));
  }

  /**
   * Starts no further job, and waits until the running ones end or time out. After `timeoutMs` their signals abort,
   * and other workers get them. It can be called several times. In a handler it does not wait.
   */
  async close(options: CallOptions = {}): Promise<void> {
    const deadline = this.#deadline(options);
    const stopping = this.#workers.stop(deadline);
    this.#closing ??= stopping.then(() => this.#closeWriter());
    this.#closed.abort();
    const closing = this.#closing;
    const limited = stopping.then(async () => {
      await deadline.wait(closing);
      await this.#deadline({ timeoutMs: closeGraceMs }).wait(closing);
      this.#givingUp.abort();
      await closing;
    });
    if (this.#workers.isCalling) limited.catch(() => {});
    else await limited;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Jobs that wait for the topics are still written. */
  async #closeWriter(): Promise<void> {
    const { signal } = this.#givingUp;
    const settingUp = [...this.#topics.attempts.values()];
    if (settingUp.length > 0) await this.#deadline({ signal }).wait(Promise.allSettled(settingUp));
    await this.#writer.close(signal).finally(() => this.#context.closed(this as unknown as Queue<never>));
  }

  #checkId(caller: string, id: unknown): void {
    checkOption(caller, "id", id, requiredRule(jobNameRule));
    const refusal = this.#plainIds.findRefusal(id as string);
    if (refusal !== undefined) throw new KafkaError("BAD_OPTION", `${caller}: ${refusal}`);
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
}
