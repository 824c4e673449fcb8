/** The fold of a whole scheduler log: the state of the queue, and its unfinished jobs without their values. */
import { type ControlEvent, isJobEntry, type LogEntry } from "./job-events.ts";
import { applyToJob, bytesOfEntry, type JobState } from "./job-state.ts";

export interface QueueControl {
  /** Only the passes of this scheduler may start. */
  readonly scheduler: string;
  readonly isPaused: boolean;
  /** The last complete checkpoint: the offset whose state it has, and the offset and the time of its end. */
  readonly checkpoint: { readonly basis: number; readonly end: number; readonly timestamp: number } | undefined;
}

export const initialControl: QueueControl = { scheduler: "", isPaused: false, checkpoint: undefined };

export function applyToControl(control: QueueControl, entry: LogEntry<ControlEvent>): QueueControl {
  const { event, offset, timestamp } = entry;
  if (event.kind === "lead") return { ...control, scheduler: event.scheduler };
  if (event.kind !== "checkpoint") return { ...control, isPaused: event.kind === "pause" };
  if (event.basis < (control.checkpoint?.basis ?? 0)) return control;
  return { ...control, checkpoint: { basis: event.basis, end: offset, timestamp } };
}

export class UnfinishedJobs {
  readonly jobs: Map<string, JobState> = new Map();
  /** The size of the unfinished jobs, and of all applied entries. */
  jobBytes = 0;
  logBytes = 0;
  onChange: ((before: JobState | undefined, after: JobState | undefined) => void) | undefined;

  apply(entry: LogEntry): void {
    this.logBytes += bytesOfEntry(entry);
    if (isJobEntry(entry)) this.set(entry.key, applyToJob(this.jobs.get(entry.key), entry));
  }

  set(id: string, job: JobState | undefined): void {
    const before = this.jobs.get(id);
    if (job === before) return;
    if (job === undefined) this.jobs.delete(id);
    else this.jobs.set(id, job);
    this.jobBytes += bytesOf(job) - bytesOf(before);
    this.onChange?.(before, job);
  }
}

const bytesOf = (job: JobState | undefined): number => (job?.bytes ?? 0) + (job?.next?.bytes ?? 0);
