/** How jobs are stored: the topics of a queue, the headers of a job, and the levels of delays. */
import type { HeaderToWrite } from "@samsa/protocol/records";
import type { ReceivedRecord, RecordHeaders } from "../consumer/received-record.ts";
import { KafkaError } from "../kafka-error.ts";

export const delayedTopicOf = (queue: string): string => `${queue}.delayed`;
export const deadTopicOf = (queue: string): string => `${queue}.dead`;
export const removedTopicOf = (queue: string): string => `${queue}.dead.removed`;
export const recurringTopicOf = (queue: string): string => `${queue}.recurring`;

/** The due time of a recurring job, in milliseconds since 1970. Unlike `samsa.job.at`, a retry keeps it. */
export const dueTimeHeader = "samsa.recurring.at";

export const errorCharactersMax = 1000;
/**
 * The room that a new job leaves for the error in UTF-8, the other headers of a retry and of a trace, and the header of
 * the batch. A larger job would become dead at its first retry.
 */
export const retryHeaderBytes: number = 3 * errorCharactersMax + 1096;

/** Each level is a partition of the topic for delayed jobs. */
export const delayLevels = 20;
/** The longest time that a job stays in a level. */
export const holdMsOf = (level: number): number => 125 * 2 ** level;

/** The highest level that does not hold a job for longer than `leftMs`. */
export function levelOf(leftMs: number): number {
  return Math.max(0, Math.min(delayLevels - 1, Math.floor(Math.log2(leftMs / holdMsOf(0)))));
}

export type StoredJob = ReceivedRecord<Buffer | null, Buffer | null>;

/** The headers `samsa.job.*`. All are optional, so that any producer can add jobs. */
export interface JobFields {
  readonly id: string;
  /** When the job is due, in milliseconds since 1970; 0 if it has no delay. */
  readonly at: number;
  readonly attempt: number;
  /** The error of the last failed attempt. */
  readonly error: string | undefined;
  /** The stacks of that error and of its causes. Only dead jobs have it. */
  readonly stack?: string | undefined;
  /** The job may have killed a worker, so it runs alone. */
  readonly isSuspect?: boolean;
  readonly group?: string | undefined;
  /** Exactly the jobs of the scheduler have one, so a dead job returns there. */
  readonly priority?: number | undefined;
  /** The record is no job, but asks for a call of `onDead`. The job became dead after so many attempts. */
  readonly deadAfter?: number | undefined;
}

export interface JobToWrite extends JobFields {
  /** The current time by default. */
  readonly timestamp?: number;
  /** A copy of a stored job stays in that job's trace. */
  readonly isCopy?: true;
  readonly key: Buffer | null;
  readonly value: string | Uint8Array | null;
  /** Without those of the fields. */
  readonly headers: readonly HeaderToWrite[];
}

const prefix = "samsa.job.";

/** A header that is not a positive number counts as missing. */
export function readJobFields({ partition, offset, headers }: StoredJob): JobFields {
  const positive = (bytes: Buffer | null | undefined): number | undefined => {
    const number = Math.ceil(Number(bytes?.toString()));
    return Number.isSafeInteger(number) && number > 0 ? number : undefined;
  };
  const priority = headers["samsa.job.priority"];
  return {
    id: headers["samsa.job.id"]?.toString() || `${partition}-${offset}`,
    at: positive(headers["samsa.job.at"]) ?? 0,
    attempt: positive(headers["samsa.job.attempt"]) ?? 1,
    error: headers["samsa.job.error"]?.toString(),
    stack: headers["samsa.job.stack"]?.toString(),
    isSuspect: headers["samsa.job.suspect"] !== undefined,
    group: headers["samsa.job.group"]?.toString(),
    priority: priority ? Number(priority.toString()) | 0 : undefined,
    deadAfter: positive(headers["samsa.job.dead.after"]),
  };
}

export function copyJob(record: StoredJob, changes: Partial<JobFields> = {}): JobToWrite {
  const { key, value, headerList } = record;
  return { key, value, headers: withoutJobHeaders(headerList), isCopy: true, ...readJobFields(record), ...changes };
}

export function withoutJobHeaders(headers: readonly HeaderToWrite[]): HeaderToWrite[] {
  return headers.filter(({ key }) => !key.startsWith(prefix));
}

/** The queue writes these headers itself, so one that the caller has given would have no effect. */
export function refuseJobHeaders(caller: string, headers: readonly HeaderToWrite[]): void {
  const own = headers.find(({ key }) => key.startsWith(prefix));
  if (own === undefined) return;
  const message = `${caller}: the header ${own.key} is refused, because the queue sets the headers ${prefix}* itself`;
  throw new KafkaError("BAD_OPTION", message);
}

/** A handler can read the queue's own headers by name. They are not enumerable, so it can pass the others to `add`. */
export function headersForHandler({ headers }: StoredJob): RecordHeaders {
  for (const key in headers) if (key.startsWith(prefix)) Object.defineProperty(headers, key, { enumerable: false });
  return headers;
}

export function headersOfJob(job: JobToWrite): HeaderToWrite[] {
  const { headers, id, at, attempt, error, stack, isSuspect, group, priority, deadAfter } = job;
  const all = [...headers, { key: "samsa.job.id", value: id }];
  if (at > 0) all.push({ key: "samsa.job.at", value: String(at) });
  if (attempt > 1) all.push({ key: "samsa.job.attempt", value: String(attempt) });
  if (error !== undefined) all.push({ key: "samsa.job.error", value: error });
  if (stack !== undefined) all.push({ key: "samsa.job.stack", value: stack });
  if (isSuspect) all.push({ key: "samsa.job.suspect", value: "true" });
  if (group !== undefined) all.push({ key: "samsa.job.group", value: group });
  if (priority !== undefined) all.push({ key: "samsa.job.priority", value: String(priority) });
  if (deadAfter !== undefined) all.push({ key: "samsa.job.dead.after", value: String(deadAfter) });
  return all;
}
