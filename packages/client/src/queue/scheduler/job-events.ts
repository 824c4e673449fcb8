/**
 * The records of a queue's scheduler log. A record's key is the id of a job, and its header `samsa.job.event` says in
 * JSON what has happened to that job:
 *
 * ```
 * key "mail-7"   {"kind":"add","group":"acme"}    with the job's value and headers
 * key "mail-7"   {"kind":"start","pass":41}
 * key "mail-7"   {"kind":"complete","pass":41}    with the handler's result
 * ```
 *
 * Events of the whole queue have keys that no id can have. Readers skip records that they do not understand.
 */
import type { HeaderToWrite } from "@samsa/protocol/records";
import { booleanRule, type OptionRules, type OptionValidationRule, wholeNumberRule } from "../../check-options.ts";
import type { ReceivedRecord } from "../../consumer/received-record.ts";

/** The log has one partition, whose order decides each race. */
export const schedulerTopicOf = (queue: string): string => `${queue}.scheduler`;
/** The jobs that may run now, for the share group of the queue. */
export const readyTopicOf = (queue: string): string => `${queue}.scheduler.ready`;

export const eventHeader = "samsa.job.event";
export const controlKey = "\0queue";
export const permitsKey = "\0permits";
export const countsKey = "\0counts";
export const workersKey = "\0workers";

/** The limit of an id and of a group's name, in UTF-8. */
const nameBytesMax = 256;
const priorityMax = 2 ** 30;

/** A job with an id, a group or a priority is run by the scheduler. */
export interface JobScheduling {
  /**
   * The job's id, of at most 256 bytes; a random one by default. While a job with this id waits, `add` creates no second
   * one. While it runs, the added job runs afterwards.
   */
  readonly id?: string;
  /** Groups take turns, and can have limits. The name has at most 256 bytes. By default a job is in no group. */
  readonly group?: string;
  /** Jobs with a lower number start first; 0 by default, which is also the priority of plain jobs. */
  readonly priority?: number;
  /** Gives a waiting job with this id the new value, headers, due time and priority; false by default. */
  readonly replace?: boolean;
}

export const jobNameRule: OptionValidationRule = {
  admits: (name) =>
    typeof name === "string" && /^[^\p{Cc}\p{Cs}]+$/u.test(name) && Buffer.byteLength(name) <= nameBytesMax,
  expected: `a text of 1 to ${nameBytesMax} bytes without control characters`,
};

export const jobSchedulingRules: OptionRules<JobScheduling> = {
  id: jobNameRule,
  group: jobNameRule,
  priority: wholeNumberRule(-priorityMax, priorityMax),
  replace: booleanRule,
};

export const isScheduled = ({ id, group, priority }: JobScheduling): boolean =>
  (id ?? group ?? priority ?? null) !== null;

/** `at` is a due time in milliseconds since 1970. */
export interface AddEvent {
  readonly kind: "add";
  readonly group?: string | undefined;
  readonly priority?: number | undefined;
  readonly at?: number | undefined;
  readonly replace?: boolean | undefined;
}

/**
 * The events of one run. `pass` names the run: it is the scheduler's position in the log when it passed the job on.
 *
 * - `start`: a worker asks to run the job.
 * - `progress`: the worker is alive. A value is the handler's progress.
 * - `complete`, `retry`, `die`: the outcome of the handler.
 * - `release`: the run's worker gives the job back without an outcome.
 * - `doubt`: somebody else voids the pass. If it has started, its worker must soon give a sign.
 * - `expire`: the job goes back as lost, if its worker has been silent for too long.
 */
export type RunEvent = { readonly pass: number } & (
  | { readonly kind: "start"; readonly group?: string | undefined }
  | { readonly kind: "progress" | "release" | "doubt" | "expire" }
  | { readonly kind: "complete"; readonly error?: string | undefined }
  | {
      readonly kind: "retry";
      readonly at: number;
      readonly attempt: number;
      readonly losses: number;
      readonly error?: string | undefined;
    }
  | { readonly kind: "die"; readonly error: string }
);

/**
 * A part of the checkpoint at the offset `basis`. It repeats the value that was at the offset `from`. `state` is the job
 * as it was at `basis`; the copy for a job that follows a running one has none.
 */
export interface CopyEvent {
  readonly kind: "copy";
  readonly basis: number;
  readonly from: number;
  readonly state?: object | undefined;
}

/** `remove` is like `cancel`, but lets a running job continue. */
export type JobEvent = AddEvent | { readonly kind: "cancel" | "remove" } | RunEvent | CopyEvent;

/**
 * - `lead`: a worker becomes the scheduler, which voids the passes of all others.
 * - `checkpoint`: all jobs that were unfinished at `basis` are copied. It repeats the state of the queue at that offset.
 */
export type ControlEvent =
  | { readonly kind: "pause" | "resume" }
  | { readonly kind: "lead"; readonly scheduler: string }
  | { readonly kind: "checkpoint"; readonly basis: number; readonly scheduler: string; readonly isPaused: boolean };

/** A worker asks to start jobs under the queue's rate limit, or gives back a part of the request at the offset `request`. */
export type PermitEvent =
  | { readonly kind: "request"; readonly worker: string; readonly jobs: number }
  | { readonly kind: "retract"; readonly request: number; readonly jobs: number };

/** From this number of jobs on the scheduler publishes its counts, because a replay would take long. */
export const countedJobsMin = 10_000;

export interface CountsEvent {
  readonly kind: "counts";
  readonly pending: number;
  readonly delayed: number;
}

/** Each member of the election writes this after each rebalance, so that the scheduler knows the slots of all workers. */
export interface JoinEvent {
  readonly kind: "join";
  readonly member: string;
  readonly concurrency: number;
}

export type LogEvent = JobEvent | ControlEvent | PermitEvent | CountsEvent | JoinEvent;

/** A record of the log with its event. The timestamp is from the broker's clock. */
export interface LogEntry<Event extends LogEvent = LogEvent> {
  readonly key: string;
  readonly event: Event;
  readonly offset: number;
  readonly timestamp: number;
  readonly value: Buffer | null;
  readonly headers: ReceivedRecord<unknown, unknown>["headerList"];
}

export interface EventContent {
  readonly value: string | Uint8Array | null;
  /** Without those that begin with `samsa.job.`. */
  readonly headers: readonly HeaderToWrite[];
}

export interface EventRecord extends EventContent {
  readonly topic: string;
  readonly partition: 0;
  readonly key: string;
}

const noContent: EventContent = { value: null, headers: [] };

export function recordOfEvent(
  queue: string,
  key: string,
  event: LogEvent,
  content: EventContent = noContent,
): EventRecord {
  const headers = [...content.headers, { key: eventHeader, value: JSON.stringify(event) }];
  return { topic: schedulerTopicOf(queue), partition: 0, key, value: content.value, headers };
}

/** `at` is the due time in milliseconds since 1970, or 0 without a delay. */
export function recordOfAdd(
  queue: string,
  job: EventContent & { readonly id: string; readonly at: number },
  {
    group,
    priority,
    replace,
  }: { readonly [Name in "group" | "priority" | "replace"]?: JobScheduling[Name] | undefined },
): EventRecord {
  // JSON leaves out the defaults.
  const fields = { group: group || undefined, priority: priority || undefined, at: job.at || undefined };
  return recordOfEvent(queue, job.id, { kind: "add", ...fields, replace: replace || undefined }, job);
}

export const recordOfCancel = (queue: string, id: string): EventRecord => recordOfEvent(queue, id, { kind: "cancel" });

type Check = (value: unknown) => boolean;
const whole: Check = Number.isSafeInteger;
const text: Check = (value) => typeof value === "string";
const flag: Check = booleanRule.admits;
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);

const jobFields: Readonly<Record<JobEvent["kind"], Readonly<Record<string, Check>>>> = {
  add: { group: optional(text), priority: optional(whole), at: optional(whole), replace: optional(flag) },
  cancel: {},
  remove: {},
  start: { pass: whole, group: optional(text) },
  progress: { pass: whole },
  expire: { pass: whole },
  complete: { pass: whole, error: optional(text) },
  retry: { pass: whole, at: whole, attempt: whole, losses: whole, error: optional(text) },
  die: { pass: whole, error: text },
  release: { pass: whole },
  doubt: { pass: whole },
  copy: { basis: whole, from: whole },
};

const toChecks = (kinds: Readonly<Record<string, Readonly<Record<string, Check>>>>) =>
  new Map(Object.entries(kinds).map(([kind, fields]) => [kind, Object.entries(fields)]));

const jobChecks = toChecks(jobFields);
const checksByKey = new Map([
  [
    controlKey,
    toChecks({
      pause: {},
      resume: {},
      lead: { scheduler: text },
      checkpoint: { basis: whole, scheduler: text, isPaused: flag },
    }),
  ],
  [permitsKey, toChecks({ request: { worker: text, jobs: whole }, retract: { request: whole, jobs: whole } })],
  [countsKey, toChecks({ counts: { pending: whole, delayed: whole } })],
  [workersKey, toChecks({ join: { member: text, concurrency: whole } })],
]);

export const isJobEntry = (entry: LogEntry): entry is LogEntry<JobEvent> => !entry.key.startsWith("\0");
export const isControlEntry = (entry: LogEntry): entry is LogEntry<ControlEvent> => entry.key === controlKey;
export const isPermitEntry = (entry: LogEntry): entry is LogEntry<PermitEvent> => entry.key === permitsKey;

type Parsed = Readonly<Record<string, unknown>> | undefined;

/** The jobs of one round have equal passes and events, which follow each other. */
let lastParsed: { readonly text: string; readonly object: Parsed } = { text: "", object: undefined };

/** Returns undefined for other JSON, and for text that is none. Several callers can get the same object. */
export function parseObject(json: Buffer | null | undefined): Parsed {
  const text = json?.toString() ?? "";
  if (text === lastParsed.text) return lastParsed.object;
  try {
    const parsed: unknown = JSON.parse(text);
    lastParsed = { text, object: typeof parsed === "object" && parsed !== null ? (parsed as Parsed) : undefined };
    return lastParsed.object;
  } catch {
    return undefined;
  }
}

export type LogRecord = Pick<
  ReceivedRecord<Buffer | string | null, Buffer | null>,
  "key" | "value" | "offset" | "timestamp" | "headerList"
>;

/** Returns undefined if the record is no event. Any program can have written it. */
export function readEntry({ key: bytes, value, offset, timestamp, headerList }: LogRecord): LogEntry | undefined {
  const key = bytes?.toString();
  const event = parseObject(headerList.findLast((header) => header.key === eventHeader)?.value);
  if (!key || event === undefined) return undefined;
  const checks = (key.startsWith("\0") ? checksByKey.get(key) : jobChecks)?.get(event.kind as string);
  if (!checks?.every(([name, check]) => check(event[name]))) return undefined;
  return { key, event: event as unknown as LogEvent, offset, timestamp, value, headers: headerList };
}
