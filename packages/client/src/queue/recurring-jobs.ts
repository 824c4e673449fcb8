/**
 * Adds the recurring jobs of a queue at their due times. Each worker tries, and the first one succeeds.
 *
 * Invariant: a worker reads the state only after it has taken the queue's transactional id, and commits the jobs together
 * with the next state. A worker that has read an older state is fenced, so no due time gets two jobs.
 */
import { noRetention } from "../admin/keep-records.ts";
import { successful } from "../admin/requests/requests.ts";
import { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import type { DelayMoverContext } from "./delay-mover.ts";
import { type DueTimes, formatDueTime, parseDueTimes } from "./due-times.ts";
import { dueTimeHeader, headersOfJob, type JobToWrite, recurringTopicOf } from "./job-record.ts";
import { jobProducerOptions } from "./job-writer.ts";
import type { RecurringJob } from "./queue-options.ts";
import { readStoredSchedules, type StoredSchedule } from "./recurring-state.ts";

/** A timer does not follow the wall clock, as after a suspend. */
const sleepMsMax = 10_000;
/** Workers wait a random part of this time, so that most find the job added. It doubles while they fence each other. */
const spreadMsMin = 200;
const spreadMsMax = 10_000;
const transactionJobsMax = 100;
/** The state keeps the names that other workers may have, up to this number. */
const storedNamesMax = 2000;
/** The queue waits so long if the last worker is killed in a transaction. */
const transactionTimeoutMs = 15_000;

export interface Schedule {
  readonly name: string;
  /** The expression and its time zone. */
  readonly rule: string;
  readonly times: DueTimes;
  readonly missed: "all" | "last";
  readonly job: JobToWrite;
}

/** By name. */
type State = ReadonlyMap<string, Omit<StoredSchedule, "name">>;

export async function parseSchedule(
  name: string,
  { cron, timeZone = "UTC", missed = "all" }: RecurringJob<unknown>,
  job: JobToWrite,
  nowMs: number,
): Promise<Schedule> {
  const times = await parseDueTimes(`queue.work: the recurring job ${name}`, cron, timeZone, nowMs);
  return { name, rule: `${cron} ${timeZone}`, times, missed, job };
}

export class RecurringJobs {
  readonly #context: DelayMoverContext;
  readonly #schedules: readonly Schedule[];
  readonly #topic: string;
  readonly #startMs: number;
  /** By name, from the last state that had this worker's expression. */
  readonly #seenUntilMs = new Map<string, number>();

  constructor(context: DelayMoverContext, schedules: readonly Schedule[]) {
    this.#context = context;
    this.#schedules = schedules;
    this.#topic = recurringTopicOf(context.queue);
    this.#startMs = context.world.clock.nowMs();
  }

  /** Runs until the signal aborts. Rejects if the cluster refuses the worker, since no job would ever be added. */
  async run(signal: AbortSignal): Promise<void> {
    const { world, logger, queue } = this.#context;
    const stopping = new Deadline(world.clock, Number.POSITIVE_INFINITY, signal);
    const sleep = (delayMs: number) => stopping.sleep(delayMs).catch(() => {});
    for (let spreadMs = spreadMsMin; !signal.aborted; await sleep(world.random.integer(spreadMs))) {
      try {
        const nextMs = await stopping.within(this.#addDueJobs(signal), "the recurring jobs were not added");
        spreadMs = spreadMsMin;
        while (!signal.aborted && world.clock.nowMs() < nextMs)
          await sleep(Math.min(sleepMsMax, nextMs - world.clock.nowMs()));
      } catch (error) {
        if (signal.aborted) return;
        const code = KafkaError.is(error) ? error.code : "";
        if (/AUTHORIZATION_FAILED|POLICY_VIOLATION|INVALID_TOPIC|TOO_LARGE/.test(code))
          throw this.#refusal(error as KafkaError);
        // Two workers that try at once fence each other, with various errors.
        const level = spreadMs < spreadMsMax ? "debug" : "warn";
        logger[level]("Recurring jobs could not be added, which will be retried", { queue, error });
        spreadMs = Math.min(2 * spreadMs, spreadMsMax);
      }
    }
  }

  #refusal(error: KafkaError): KafkaError {
    if (!error.code.endsWith("AUTHORIZATION_FAILED")) return error;
    const needs = `READ, WRITE and DELETE on the topic ${this.#topic}, CREATE unless it exists, and WRITE on the transactional id ${this.#topic}`;
    return new KafkaError(error.code, `Recurring jobs need ${needs}: ${error.message}`, { cause: error });
  }

  /** Resolves with the next due time. */
  async #addDueJobs(signal: AbortSignal): Promise<number> {
    const { kafka, queue, world } = this.#context;
    const known = await this.#readState();
    if (this.#nextMs(known) > world.clock.nowMs()) return this.#nextMs(known);
    signal.throwIfAborted();
    await using producer = kafka.producer({
      ...jobProducerOptions,
      transactionalId: this.#topic,
      transactionTimeoutMs,
    });
    // An id fences nobody until it is used.
    await producer.transaction(() => {}, { signal });
    const stored = await this.#readState();
    const nowMs = world.clock.nowMs();
    if (this.#nextMs(stored) > nowMs) return this.#nextMs(stored);
    const { jobs, state } = this.#plan(stored, nowMs);
    const value = JSON.stringify(Array.from(state, ([name, entry]) => ({ name, ...entry })).slice(-storedNamesMax));
    const { offset } = await producer.transaction(
      async (transaction) => {
        await Promise.all(jobs.map((job) => transaction.send(queue, { value: job.value, headers: headersOfJob(job) })));
        return await transaction.send(this.#topic, { value, partition: 0 });
      },
      { signal },
    );
    successful(await kafka.admin().records.deleteUnlessHeld([{ topic: this.#topic, partition: 0, offset }]));
    return this.#nextMs(this.#remember(state));
  }

  /** A job that is new or changed must be stored at once, so that its first time can be made up for. */
  #nextMs(state: State): number {
    const times = this.#schedules.map((each) =>
      this.#seenUntilMs.has(each.name) ? each.times.after(this.#untilMs(each, state)) : 0,
    );
    return Math.min(...times);
  }

  /** The times of a changed expression before this worker's start were never missed. */
  #untilMs({ name, rule }: Schedule, state: State): number {
    const stored = state.get(name);
    return stored?.rule === rule
      ? stored.untilMs
      : Math.max(stored?.untilMs ?? 0, this.#seenUntilMs.get(name) ?? 0, this.#startMs);
  }

  #plan(stored: State, nowMs: number): { readonly jobs: readonly JobToWrite[]; readonly state: State } {
    const jobs: JobToWrite[] = [];
    const state = new Map(stored);
    for (const schedule of this.#schedules) {
      const { name, rule, times, missed, job } = schedule;
      let untilMs = this.#untilMs(schedule, stored);
      if (missed === "last") untilMs = Math.max(untilMs, (times.upTo(nowMs) ?? 0) - 1);
      for (let at = times.after(untilMs); at <= nowMs && jobs.length < transactionJobsMax; at = times.after(at)) {
        const headers = [...job.headers, { key: dueTimeHeader, value: String(at) }];
        jobs.push({ ...job, id: `${name}@${formatDueTime(at)}`, at, headers });
        untilMs = at;
      }
      state.delete(name);
      state.set(name, { rule, untilMs });
    }
    return { jobs, state };
  }

  async #createTopic(): Promise<void> {
    const topic = { name: this.#topic, partitions: 1, configs: noRetention };
    const [{ error } = {}] = await this.#context.kafka
      .admin()
      .topics.tryCreate([topic], { waitForQuota: "within-timeout" });
    if (error !== undefined && error.code !== "TOPIC_ALREADY_EXISTS") throw error;
  }

  async #readState(): Promise<State> {
    const entries = await readStoredSchedules(this.#context.kafka, this.#context.queue);
    if (entries === undefined) {
      await this.#createTopic();
      // A broker that does not know the topic yet is no proof that it is empty.
      throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `the topic ${this.#topic} was missing`);
    }
    return this.#remember(new Map(entries.map(({ name, ...entry }) => [name, entry])));
  }

  #remember(state: State): State {
    for (const { name, rule } of this.#schedules) {
      const stored = state.get(name);
      if (stored?.rule === rule) this.#seenUntilMs.set(name, stored.untilMs);
    }
    return state;
  }
}
