/** What `get` and `follow` say about a job, from the events of its key. */
import type { JobEvent, LogEntry } from "./job-events.ts";
import { applyToJob, isSilent, type JobState, restoreJob, silenceMsMax } from "./job-state.ts";

/** The log keeps a finished job for this time. */
export const finishedJobMs = 86_400_000;

/** The state of a job that has an id, a group or a priority. */
export interface JobStatus {
  readonly id: string;
  /** A `delayed` job waits for its time or its next attempt. The last three states are final. */
  readonly state: "waiting" | "delayed" | "running" | "completed" | "dead" | "cancelled";
  readonly group?: string;
  readonly priority: number;
  /** The attempts so far, including a running one. */
  readonly attempts: number;
  /** When a delayed job is due, in milliseconds since 1970. */
  readonly dueAtMs?: number;
  /** What the handler has last passed to `progress`. */
  readonly progress?: unknown;
  /** What the handler of a completed job has returned. */
  readonly result?: unknown;
  /** The message of the last failed attempt. For a completed job, it says why the result is missing. */
  readonly error?: string;
  /** When the job was last changed, in milliseconds since 1970. */
  readonly changedAtMs: number;
}

/** A job as `get` returns it. */
export interface FoundJob<Value> extends JobStatus {
  /** The value that `add` got. It is undefined if it cannot be deserialized. */
  readonly value: Value | undefined;
}

type Details = Pick<JobStatus, "progress" | "result" | "error">;

export const isFinal = ({ state }: JobStatus): boolean =>
  state === "completed" || state === "dead" || state === "cancelled";

export function stateOfJob({ run, at }: JobState, nowMs: number): "waiting" | "delayed" | "running" {
  if (run !== undefined) return isSilent(run, nowMs) ? "waiting" : "running";
  return at > nowMs ? "delayed" : "waiting";
}

export function statusOfJob(job: JobState, nowMs: number): Omit<JobStatus, "changedAtMs"> {
  const { id, group, priority, attempt, at } = job;
  const state = stateOfJob(job, nowMs);
  const attempts = state === "running" ? attempt : attempt - 1;
  return { id, state, ...(group && { group }), priority, attempts, ...(state === "delayed" && { dueAtMs: at }) };
}

export class JobHistory {
  #job: JobState | undefined;
  #ended: JobStatus | undefined;
  #details: Details = {};
  #changedAtMs = 0;
  #endedValueOffset = -1;

  /**
   * `entries` are those from the offset `from` on that the log still has. The oldest may be deleted, so the newest
   * checkpoint sets the state. A former scheduler can write the copy of an older checkpoint at any time.
   */
  constructor(entries: readonly LogEntry<JobEvent>[] = [], from = 0) {
    let copied: ReturnType<typeof readCopiedJob>;
    for (const each of entries.map(readCopiedJob))
      if (each !== undefined && each.basis >= (copied?.basis ?? from)) copied = each;
    for (const entry of entries) {
      if (copied !== undefined && entry.offset >= copied.basis) {
        this.#job = copied.job;
        this.#changedAtMs ||= entry.timestamp;
        copied = undefined;
      }
      this.apply(entry);
    }
  }

  /** The unfinished job with this id. */
  get job(): JobState | undefined {
    return this.#job;
  }

  /** The record with the value of the job that `status` describes. */
  get valueOffset(): number {
    return this.#job?.valueOffset ?? this.#endedValueOffset;
  }

  apply(entry: LogEntry<JobEvent>): void {
    const { event, timestamp } = entry;
    const before = this.#job;
    const after = applyToJob(before, entry);
    this.#job = after;
    if (after === before || event.kind === "copy") return;
    if (event.kind === "progress" && entry.value === null) return;
    const isOtherJob = after?.valueOffset !== before?.valueOffset;
    if (isOtherJob || event.kind === "progress" || after?.run?.pass !== before?.run?.pass)
      this.#changedAtMs = timestamp;
    if (event.kind === "progress") this.#details = { ...this.#details, ...parseValue("progress", entry) };
    if ("error" in event && event.error !== undefined) this.#details = { ...this.#details, error: event.error };
    if (before !== undefined && after === undefined) {
      this.#ended = this.#endOf(before, entry);
      this.#endedValueOffset = before.valueOffset;
    }
    if (isOtherJob) this.#details = {};
  }

  status(nowMs: number): JobStatus | undefined {
    const job = this.#job;
    if (job === undefined) return nowMs - this.#changedAtMs < finishedJobMs ? this.#ended : undefined;
    if (job.run?.afterwards === "cancel" && isSilent(job.run, nowMs) && job.next === undefined)
      return { ...this.#finalStatus(job), state: "cancelled", ...this.#details };
    return { ...statusOfJob(job, nowMs), ...this.#details, changedAtMs: this.#changedAtMs };
  }

  /** When the status changes next without an event. */
  nextChangeMs(nowMs: number): number {
    const run = this.#job?.run;
    const timeMs = run === undefined ? (this.#job?.at ?? 0) : run.signMs + silenceMsMax;
    return timeMs > nowMs ? timeMs : Number.POSITIVE_INFINITY;
  }

  #endOf(job: JobState, entry: LogEntry<JobEvent>): JobStatus {
    const { event } = entry;
    const status = this.#finalStatus(job);
    if (event.kind !== "complete")
      return { ...status, state: event.kind === "die" ? "dead" : "cancelled", ...this.#details };
    const { error: _earlier, ...details } = this.#details;
    return { ...status, ...details, ...parseValue("result", entry), ...(event.error && { error: event.error }) };
  }

  #finalStatus({ id, group, priority, attempt, run }: JobState): JobStatus {
    const attempts = run === undefined ? attempt - 1 : attempt;
    return { id, state: "completed", ...(group && { group }), priority, attempts, changedAtMs: this.#changedAtMs };
  }
}

export function readCopiedJob({
  key,
  event,
}: LogEntry): { readonly basis: number; readonly job: JobState } | undefined {
  if (event.kind !== "copy") return undefined;
  const job = restoreJob(key, event.state);
  return job && { basis: event.basis, job };
}

function parseValue(name: "progress" | "result", { value }: LogEntry): Details {
  try {
    return value === null ? {} : { [name]: JSON.parse(value.toString()) };
  } catch {
    return {};
  }
}
