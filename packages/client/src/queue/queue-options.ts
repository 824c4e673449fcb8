/** The options of a queue, of its jobs and of its workers, and the rules for them. */

import {
  abortSignalRule,
  booleanRule,
  callOptionRules,
  functionRule,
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
import { delayRule } from "./retry-later.ts";
import { type JobScheduling, jobSchedulingRules } from "./scheduler/job-events.ts";
import type { JobRate } from "./scheduler/schedule.ts";

/** The options of `kafka.queue`. */
export interface QueueOptions<Value, Input = never> {
  /** The type of the jobs' values; `json()` by default. */
  readonly value?: ValueType<Value, Input>;
}

/** The options of `queue.add`. */
export interface AddJobOptions extends CallOptions, JobScheduling {
  /** The job does not start before this time has passed; 0 by default. */
  readonly delayMs?: number;
  /** The headers of the job's record. Names that start with `samsa.job.` are refused. */
  readonly headers?: RecordToSend<never, never>["headers"];
  /** The job is added only if this transaction commits. The types of its producer do not matter. */
  // biome-ignore lint/suspicious/noExplicitAny: no other type admits the transactions of all producers.
  readonly transaction?: Transaction<any, any>;
}

/** The options of `queue.cancel` in a transaction. */
export interface TransactionalCancelOptions extends CallOptions {
  /** The job is cancelled only if this transaction commits. */
  readonly transaction: NonNullable<AddJobOptions["transaction"]>;
}

/** The options of `queue.follow`. */
export interface FollowJobOptions {
  /** Ends the loop without an error. By default only the end of the job, or `kafka.close()`, does. */
  readonly signal?: AbortSignal;
}

/** The options of `queue.groups`. */
export interface JobGroupsOptions extends CallOptions {
  /** Returns only so many of the largest groups; 100 by default. */
  readonly groupsMax?: number;
}

/** A job that has become dead, as `onDead` gets it. */
export interface DeadJobNotice<Value> {
  readonly id: string;
  /** Undefined if the value cannot be deserialized. */
  readonly value: Value | undefined;
  readonly headers: RecordHeaders;
  readonly group?: string;
  readonly attempts: number;
  /** The message of the last error. */
  readonly error: string;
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
  /**
   * The number of jobs of one group that run at a time, in all workers together. With 1 they run in order. There is no
   * limit by default.
   */
  readonly groupConcurrency?: number;
  /** Limits the starts of the queue's jobs, in all workers together. There is no limit by default. */
  readonly rate?: JobRate;
  /** Limits the starts of each group's jobs, in all workers together. There is no limit by default. */
  readonly groupRate?: JobRate;
  /**
   * Called at least once for each job that becomes dead, in any worker. If it throws, it is retried like a job. By default
   * a dead job is only logged.
   */
  onDead?(job: DeadJobNotice<Value>): unknown;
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
  /** The group that `add` got. */
  readonly group?: string;
  /** Stores up to 4 KiB of JSON for `get` and `follow`. It does nothing for a job without an id, a group or a priority. */
  readonly progress: (progress: unknown) => void;
  /** The time for which a recurring job was added, in milliseconds since 1970. Other jobs have none. */
  readonly dueAtMs?: number;
  /** Aborts at the timeout, at `cancel`, and when the job's lock is lost, because another worker may then run the job. */
  readonly signal: AbortSignal;
}

const recurringJobsMax = 1000;

export const queueOptionRules: OptionRules<QueueOptions<never>> = { value: objectRule };

/** The scheduler's log has the starts of a day, and a worker remembers those of one period. */
export const rateRules: OptionRules<JobRate> = {
  jobs: requiredRule(wholeNumberRule(1, 1_000_000)),
  perMs: requiredRule(wholeNumberRule(1, 86_400_000)),
};

export const cancelOptionRules: OptionRules<TransactionalCancelOptions> = {
  ...callOptionRules,
  transaction: objectRule,
};
export const groupsOptionRules: OptionRules<JobGroupsOptions> = { ...callOptionRules, groupsMax: minimumRule(0) };

export const addJobOptionRules: OptionRules<AddJobOptions> = {
  ...jobSchedulingRules,
  delayMs: delayRule,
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
  groupConcurrency: wholeNumberRule(1),
  rate: objectRule,
  groupRate: objectRule,
  onDead: functionRule,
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
