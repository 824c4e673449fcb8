/** The options of a queue, of its jobs and of its workers, and the rules for them. */

import {
  abortSignalRule,
  booleanRule,
  isObject,
  minimumRule,
  type OptionRules,
  objectRule,
  oneOfRule,
  requiredRule,
  stringRule,
  wholeNumberRule,
} from "../check-options.ts";
import type { CallOptions } from "../cluster/deadline.ts";
import type { RecordHeaders } from "../consumer/received-record.ts";
import type { RecordToSend } from "../producer/producer.ts";
import type { Transaction } from "../producer/transactions/transaction.ts";
import type { ValueType } from "../values/value-type.ts";
import type { QueueCounts } from "./queue-state.ts";

/** The options of `kafka.queue`. */
export interface QueueOptions<Value, Input = never> {
  /** The type of the jobs' values; `json()` by default. */
  readonly value?: ValueType<Value, Input>;
}

/** The options of `queue.add`. */
export interface AddJobOptions extends CallOptions {
  /** The job does not start before this time has passed; 0 by default. */
  readonly delayMs?: number;
  /** The headers of the job's record. Names that start with `samsa.job.` are refused. */
  readonly headers?: RecordToSend<never, never>["headers"];
  /** The job is added only if this transaction commits. The types of its producer do not matter. */
  // biome-ignore lint/suspicious/noExplicitAny: no other type admits the transactions of all producers.
  readonly transaction?: Transaction<any, any>;
}

/** A job that the workers of a queue add at each due time. */
export interface RecurringJob<Value = unknown> {
  /** The due times, such as `30 2 * * *`: minute, hour, day, month and weekday. A sixth field in front has the second. */
  readonly cron: string;
  /** The time zone of `cron`, such as `Europe/Oslo`; UTC by default. */
  readonly timeZone?: string;
  /** The value of each job; `{}` by default. */
  readonly value?: Value;
  /** Which due times get a job afterwards, if no worker ran then: `all` by default, or only the `last` one. */
  readonly missed?: "all" | "last";
}

/** The options of `queue.work`. */
export interface WorkOptions<Value = never> {
  /** The number of jobs that this worker runs at a time; 10 by default. */
  readonly concurrency?: number;
  /** After so many failed attempts a job is dead; 10 by default. */
  readonly attempts?: number;
  /** The wait before the second attempt; one second by default. It doubles up to an hour, plus up to 25% jitter. */
  readonly backoffMs?: number;
  /** An attempt fails after this time; 15 minutes by default. 0 means no limit. */
  readonly handlerTimeoutMs?: number;
  /** Another name for `handlerTimeoutMs`. It has the same default. */
  readonly timeoutMs?: number;
  /**
   * What follows if a job cannot be deserialized. With `dead` (the default) it is dead at once. With `retry` it fails an
   * attempt, so that a worker of a newer version can run it.
   */
  readonly onBadJob?: "dead" | "retry";
  /**
   * By default finished jobs are deleted every five seconds, up to the oldest one that is unfinished or that another
   * group has yet to read. With false they stay, for a reader without a group.
   */
  readonly removeFinished?: boolean;
  /**
   * Jobs that are added once for each due time, however many workers have them, by their names. There are none by
   * default. Such a job has the id `NAME@TIME`.
   */
  readonly recurring?: Readonly<Record<string, RecurringJob<Value>>>;
}

/** Selects the jobs that are deleted from a queue. */
export interface EmptyQueueOptions extends CallOptions {
  /** Deletes only the jobs in this state. By default all jobs are deleted. */
  readonly only?: keyof QueueCounts;
}

/** A job of a queue, as its handler gets it. */
export interface Job<Value> {
  /** The same in all attempts, and after a redrive. */
  readonly id: string;
  readonly value: Value;
  readonly headers: RecordHeaders;
  /** 1 for the first attempt. */
  readonly attempt: number;
  /** The time for which a recurring job was added, in milliseconds since 1970. Other jobs have none. */
  readonly dueAtMs?: number;
  /** Aborts at the timeout, and when the job's lock is lost, because another worker may then run the job. */
  readonly signal: AbortSignal;
}

/** A hundred years. */
const delayMsMax = 3_155_760_000_000;
const recurringJobsMax = 1000;

export const queueOptionRules: OptionRules<QueueOptions<never>> = { value: objectRule };

export const addJobOptionRules: OptionRules<AddJobOptions> = {
  // A time in the past is valid, as in `dueAt - Date.now()`.
  delayMs: { admits: (ms) => Number.isFinite(ms) && Number(ms) <= delayMsMax, expected: "at most a hundred years" },
  headers: objectRule,
  transaction: objectRule,
  timeoutMs: minimumRule(0),
  signal: abortSignalRule,
};

export const workOptionRules: OptionRules<WorkOptions<unknown>> = {
  concurrency: wholeNumberRule(1),
  attempts: minimumRule(1),
  backoffMs: minimumRule(0),
  handlerTimeoutMs: minimumRule(0),
  timeoutMs: minimumRule(0),
  onBadJob: oneOfRule("dead", "retry"),
  removeFinished: booleanRule,
  recurring: {
    admits: (jobs) =>
      isObject(jobs) &&
      Object.keys(jobs).length <= recurringJobsMax &&
      Object.keys(jobs).every((name) => /^[\w.:-]{1,100}$/.test(name)),
    expected: `an object with at most ${recurringJobsMax} names, each of at most 100 letters, digits and . : _ -`,
  },
};

export const recurringJobRules: OptionRules<RecurringJob> = {
  cron: requiredRule(stringRule),
  timeZone: stringRule,
  value: { admits: () => true, expected: "anything" },
  missed: oneOfRule("all", "last"),
};
