/**
 * The state of one unfinished job, as the fold of its events. Everybody who reads the log gets the same result.
 *
 * ```
 * (none) ─add→ waiting ─start→ running ─complete, die→ (none), or the job that was added meanwhile
 *                 ↑ │             │
 *                 │ └cancel→ (none)
 *                 └───────────────┘ retry, release, expire
 * ```
 *
 * Invariants: a start counts only if nothing has voided its pass, and the other events of a run count only while that run
 * is the current one. So the late records of a frozen worker or scheduler change nothing.
 */
import type { AddEvent, JobEvent, LogEntry, RunEvent } from "./job-events.ts";

/** A worker reports each running job this often. */
export const signIntervalMs = 10_000;
/** A run without a sign for this time has lost its worker. The default lock of a share group is shorter. */
export const silenceMsMax = 45_000;
/** The time for a sign after a doubt. A lost lock alone ends no run, because a broker's restart loses all of them. */
export const answerMsMax = 4000;

export interface Run {
  readonly pass: number;
  /** The broker's time of the worker's last event. A doubt moves it back. */
  readonly signMs: number;
  /** What follows if the run ends without an outcome or asks for a retry. */
  readonly afterwards: "retry" | "cancel" | "replace";
}

export interface JobState {
  readonly id: string;
  /** Empty without a group. The schedule replaces it with an equal string that the group's jobs share. */
  group: string;
  readonly priority: number;
  /** When the job is due, in milliseconds since 1970; 0 if it has no delay. */
  readonly at: number;
  /** The job's place in its group: the offset of the add that created it. */
  readonly order: number;
  /** The record with the job's value and headers, and its size. */
  readonly valueOffset: number;
  readonly bytes: number;
  /** Lower passes can no longer start the job. */
  readonly voidBelow: number;
  /** The number of the current or next attempt. */
  readonly attempt: number;
  /** How often a worker was lost with the job since it last ended by itself; -1 if the job has never started. */
  readonly losses: number;
  readonly run: Run | undefined;
  /** The job that was added with this id while this one ran. */
  readonly next: JobState | undefined;
  /** For the heap that has the job. It is no part of the state. */
  slot: number;
}

/** The key, the event and the framing of a typical record. */
const recordOverheadBytes = 100;

export const hasStarted = (job: JobState): boolean => job.losses >= 0;
export const isSilent = (run: Run, nowMs: number): boolean => nowMs - run.signMs >= silenceMsMax;

export function bytesOfEntry({ value, headers }: LogEntry): number {
  let bytes = recordOverheadBytes + (value?.length ?? 0);
  // The last header is the event.
  for (let index = 0; index < headers.length - 1; index++) bytes += headers[index]?.value?.length ?? 0;
  return bytes;
}

/**
 * The passes below the result are void after this entry. It does not depend on the job's state, so a worker can judge
 * its own start from the recent entries alone. An add that is due voids nothing, or a busy id would never start.
 */
export function voidsBelow({ event, offset }: LogEntry<JobEvent>): number {
  if (event.kind === "start" || event.kind === "release" || event.kind === "doubt")
    return Math.min(event.pass, offset) + 1;
  const isPostponed = event.kind === "add" && event.replace === true && event.at !== undefined;
  return isPostponed || event.kind === "cancel" || event.kind === "remove" ? offset + 1 : 0;
}

/** Returns the same object if nothing changes, and undefined if no unfinished job has the id. */
export function applyToJob(job: JobState | undefined, entry: LogEntry<JobEvent>): JobState | undefined {
  const { event } = entry;
  if (job === undefined) return event.kind === "add" ? createJob(entry, event) : undefined;
  const changed = change(job, entry);
  const voidBelow = Math.max(job.voidBelow, voidsBelow(entry));
  return changed === undefined || changed.voidBelow >= voidBelow ? changed : { ...changed, voidBelow };
}

function change(job: JobState, entry: LogEntry<JobEvent>): JobState | undefined {
  const { event, offset, timestamp } = entry;
  const { run, next } = job;
  switch (event.kind) {
    case "add":
      return add(job, entry, event);
    case "cancel":
      return run && { ...job, run: { ...run, afterwards: "cancel" }, next: undefined };
    case "remove":
      return run && { ...job, next: undefined };
    case "copy":
      if (next?.valueOffset === event.from) return { ...job, next: { ...next, valueOffset: offset } };
      return job.valueOffset === event.from ? { ...job, valueOffset: offset } : job;
    case "start": {
      // A higher pass comes from a restored topic, and names another history.
      if (event.pass < job.voidBelow || event.pass > offset) return job;
      // An earlier run can only be from a former scheduler. Its worker has seen that, and has not called the handler.
      const started: Run = { pass: event.pass, signMs: timestamp, afterwards: "retry" };
      return { ...job, run: started, losses: Math.max(0, job.losses), voidBelow: event.pass + 1 };
    }
    default:
      return run?.pass === event.pass ? changeRun(job, run, event, timestamp) : job;
  }
}

function add(job: JobState, entry: LogEntry, event: AddEvent): JobState {
  const { run, next } = job;
  if (run === undefined) return event.replace ? replace(job, createJob(entry, event)) : job;
  if (!event.replace) return next === undefined ? { ...job, next: createJob(entry, event) } : job;
  const added = createJob(entry, event);
  const afterwards = run.afterwards === "cancel" ? "cancel" : "replace";
  return { ...job, run: { ...run, afterwards }, next: next === undefined ? added : replace(next, added) };
}

function changeRun(job: JobState, run: Run, event: RunEvent, timestamp: number): JobState | undefined {
  if (event.kind === "progress") return { ...job, run: { ...run, signMs: timestamp } };
  if (event.kind === "doubt") {
    const signMs = timestamp + answerMsMax - silenceMsMax;
    return signMs < run.signMs ? { ...job, run: { ...run, signMs } } : job;
  }
  if (event.kind === "expire" && !isSilent(run, timestamp)) return job;
  if (event.kind === "complete" || event.kind === "die" || run.afterwards === "cancel") return job.next;
  if (run.afterwards === "replace" && job.next !== undefined) return replace(job, job.next);
  if (event.kind === "retry")
    return { ...job, run: undefined, at: event.at, attempt: event.attempt, losses: event.losses };
  return { ...job, run: undefined, losses: job.losses + Number(event.kind === "expire") };
}

const replace = ({ group, order, voidBelow }: JobState, added: JobState): JobState => ({
  ...added,
  group,
  order,
  voidBelow,
});

export function createJob(entry: LogEntry, { group = "", priority = 0, at = 0 }: Omit<AddEvent, "kind">): JobState {
  const { key: id, offset } = entry;
  return {
    id,
    group,
    priority,
    at,
    order: offset,
    valueOffset: offset,
    bytes: bytesOfEntry(entry),
    voidBelow: offset + 1,
    attempt: 1,
    losses: -1,
    run: undefined,
    next: undefined,
    slot: -1,
  };
}

/** The form in which a checkpoint stores a job. */
export function storeJob({ id: _id, slot: _slot, next, ...fields }: JobState): object {
  return { ...fields, next: next && storeJob(next) };
}

/** Returns undefined if `stored` is not from `storeJob`. */
export function restoreJob(id: string, stored: unknown, isNext = false): JobState | undefined {
  const { group, priority, at, order, valueOffset, bytes, voidBelow, attempt, losses, run, next } = (stored ??
    {}) as JobState;
  const numbers = [priority, at, order, valueOffset, bytes, voidBelow, attempt, losses];
  if (run !== undefined) numbers.push(run?.pass, run?.signMs);
  if (typeof group !== "string" || !numbers.every(Number.isSafeInteger)) return undefined;
  return {
    id,
    group,
    priority,
    at,
    order,
    valueOffset,
    bytes,
    voidBelow,
    attempt,
    losses,
    run,
    next: isNext || next === undefined ? undefined : restoreJob(id, next, true),
    slot: -1,
  };
}
