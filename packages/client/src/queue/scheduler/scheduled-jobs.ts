/** Looks up, lists and cancels the jobs of a queue's scheduler. It reads the log, so it needs no worker, and creates nothing. */
import { Deadline } from "../../cluster/deadline.ts";
import type { Kafka } from "../../kafka.ts";
import { createRecordOrigin, prepareDeserialization } from "../../values/prepare-record.ts";
import { bytes, decodeValue, type ValueType } from "../../values/value-type.ts";
import {
  countedJobsMin,
  countsKey,
  type EventContent,
  isJobEntry,
  type JobEvent,
  type LogEntry,
  schedulerTopicOf,
} from "./job-events.ts";
import type { JobState } from "./job-state.ts";
import { type FoundJob, isFinal, JobHistory, type JobStatus, stateOfJob } from "./job-status.ts";
import { fetchRecords, JobValues } from "./job-values.ts";
import { entriesOf, type KeyRange, LogReader } from "./read-log.ts";
import { findSchedulerTopics } from "./scheduler-topics.ts";

/** The scheduler publishes its counts every second. */
const countsAgeMsMax = 5000;
/** How often `follow` looks for the log, until the queue has one. */
const missingTopicMs = 1000;
/** Each check replays the log, so the checks get rarer. */
const dueJobsPollMs = { first: 20, max: 500 };

/** The unfinished jobs of one group. */
export interface JobGroup {
  readonly group: string;
  /** Jobs that are due, including the running ones. */
  readonly pending: number;
  /** Jobs that wait for their time or their next attempt. */
  readonly delayed: number;
  readonly running: number;
}

export class ScheduledJobs {
  readonly #kafka: Kafka;
  readonly #queue: string;
  readonly #reader: LogReader;

  constructor(kafka: Kafka, queue: string) {
    this.#kafka = kafka;
    this.#queue = queue;
    this.#reader = new LogReader(kafka, queue);
  }

  /** Whether the queue has the scheduler's topics, and this user may see them. */
  async isUsed(): Promise<boolean> {
    return (await findSchedulerTopics(this.#kafka.admin(), this.#queue)) === "found";
  }

  async isPaused(deadline: Deadline): Promise<boolean> {
    return (await this.isUsed()) && (await this.#reader.control(undefined, deadline)).isPaused;
  }

  /** Whether the log is so new that running workers may not have found it. */
  async isNew(ageMs: number): Promise<boolean> {
    return (await this.#reader.offsetAt(this.#nowMs - ageMs)) === 0;
  }

  async get(id: string, deadline: Deadline): Promise<JobStatus | undefined> {
    return (await this.exists()) ? (await this.#readHistory(id, {}, deadline)).status(this.#nowMs) : undefined;
  }

  /** A page that follows a job must not get its value, so only this status has it. */
  async getWithValue<Value>(
    id: string,
    type: ValueType<Value>,
    deadline: Deadline,
  ): Promise<FoundJob<Value> | undefined> {
    if (!(await this.exists())) return undefined;
    const history = await this.#readHistory(id, {}, deadline);
    const status = history.status(this.#nowMs);
    if (status === undefined) return undefined;
    const [raw] = await fetchRecords(this.#kafka, this.#queue, history.valueOffset, deadline);
    if (raw === undefined) return { ...status, value: undefined };
    await prepareDeserialization({ key: bytes, value: type }, raw);
    try {
      const origin = createRecordOrigin(type, "value", raw.headers);
      return { ...status, value: decodeValue(type, raw.value, () => "the job", origin) };
    } catch {
      // The status of such a job says why it has failed.
      return { ...status, value: undefined };
    }
  }

  /** Resolves when each job that is due now has had its attempt. `onProgress` gets the number of those that have not. */
  async awaitDueAttempts(deadline: Deadline, onProgress: (jobs: number) => void): Promise<void> {
    const readAttempts = async (): Promise<Set<string>> => {
      const jobs = [...(await this.list(deadline)).values()].flatMap((job) => (job.next ? [job, job.next] : job));
      const nowMs = this.#nowMs;
      const due = jobs.filter((job) => stateOfJob(job, nowMs) !== "delayed");
      return new Set(due.map(({ order, attempt }) => `${order} ${attempt}`));
    };
    let pollMs = dueJobsPollMs.first;
    for (let left = await readAttempts(); left.size > 0; left = left.intersection(await readAttempts())) {
      onProgress(left.size);
      await deadline.sleep(pollMs);
      deadline.throwIfEnded("the wait");
      pollMs = Math.min(dueJobsPollMs.max, 2 * pollMs);
    }
  }

  /** Whether the job was waiting just before the offset. */
  async wasWaiting(id: string, offset: number, deadline: Deadline): Promise<boolean> {
    const from = (await this.#reader.control(offset, deadline)).checkpoint?.basis ?? 0;
    const { job } = await this.#readHistory(id, { from, to: offset }, deadline);
    return job !== undefined && job.run === undefined;
  }

  /** Ends after a final status, when the signal aborts, or when the client closes. */
  async *follow(id: string, signal: AbortSignal): AsyncGenerator<JobStatus, void> {
    const { clock } = this.#kafka.cluster.world;
    const stopping = (): Deadline => new Deadline(clock, Number.POSITIVE_INFINITY, signal);
    while (!signal.aborted && !(await this.exists()))
      await stopping()
        .sleep(missingTopicMs)
        .catch(() => {});
    const ending = new AbortController();
    const topic = (await this.#kafka.keys()).topic(schedulerTopicOf(this.#queue));
    const pages = topic.follow(Buffer.from(id), { partition: 0, signal: AbortSignal.any([signal, ending.signal]) });
    try {
      // An empty page ends the history.
      const earlier: LogEntry<JobEvent>[] = [];
      for (let page = await pages.next(); page.value?.length !== 0; page = await pages.next()) {
        if (page.done) return;
        earlier.push(...entriesOf(page.value).filter(isJobEntry).map(withoutJobValue));
      }
      const history = new JobHistory(earlier.splice(0));
      let last: string | undefined;
      let entries: LogEntry<JobEvent>[] = [];
      for (let next: ReturnType<typeof pages.next> | undefined; !signal.aborted;) {
        const status = history.status(this.#nowMs);
        const text = JSON.stringify(status);
        if (status !== undefined && text !== last) yield status;
        if (status !== undefined && isFinal(status)) return;
        last = text;
        if (entries.length === 0) {
          let hasArrived = false;
          next ??= pages.next();
          const arriving = next.then(() => (hasArrived = true));
          await stopping().wait(arriving, history.nextChangeMs(this.#nowMs) - this.#nowMs);
          if (!hasArrived) continue;
          const page = await next;
          if (page.done) return;
          [entries, next] = [entriesOf(page.value).filter(isJobEntry), undefined];
        }
        const entry = entries.shift();
        if (entry !== undefined) history.apply(entry);
      }
    } finally {
      ending.abort();
      await pages.return().catch(() => {});
    }
  }

  /** The unfinished jobs by their ids. It reads the log from its last checkpoint on. */
  async list(deadline: Deadline): Promise<ReadonlyMap<string, JobState>> {
    const range = (await this.isUsed()) ? await this.#reader.range() : undefined;
    if (range === undefined) return new Map();
    return (await this.#reader.replay(range, await this.#reader.control(range.end, deadline), deadline)).jobs;
  }

  /** The values and headers of these jobs, by their `valueOffset`. */
  readValues(jobs: readonly JobState[], deadline: Deadline): Promise<ReadonlyMap<number, EventContent>> {
    const offsets = jobs.map(({ valueOffset }) => valueOffset);
    return new JobValues(this.#kafka, this.#queue).read(offsets, deadline);
  }

  async count(deadline: Deadline): Promise<{ readonly pending: number; readonly delayed: number }> {
    if (!(await this.isUsed())) return { pending: 0, delayed: 0 };
    const from = await this.#reader.offsetAt(this.#nowMs - countsAgeMsMax);
    if (from !== undefined)
      for await (const { event } of this.#reader.key(countsKey, { from, newestFirst: true }, deadline)) {
        if (event.kind === "counts" && event.pending + event.delayed >= countedJobsMin) return event;
        break;
      }
    const groups = await this.groups(deadline);
    const sum = (name: "pending" | "delayed"): number => groups.reduce((total, group) => total + group[name], 0);
    return { pending: sum("pending"), delayed: sum("delayed") };
  }

  /** The largest group comes first. The jobs without a group have the empty name. */
  async groups(deadline: Deadline): Promise<JobGroup[]> {
    const jobs = await this.list(deadline);
    const groups = new Map<string, { -readonly [Name in keyof JobGroup]: JobGroup[Name] }>();
    const nowMs = this.#nowMs;
    for (const first of jobs.values())
      for (let job: JobState | undefined = first; job !== undefined; job = job.next) {
        const counts = groups.getOrInsertComputed(job.group, (group) => ({
          group,
          pending: 0,
          delayed: 0,
          running: 0,
        }));
        const state = stateOfJob(job, nowMs);
        counts[state === "delayed" ? "delayed" : "pending"]++;
        if (state === "running") counts.running++;
      }
    return [...groups.values()].sort((one, other) => other.pending + other.delayed - one.pending - one.delayed);
  }

  get #nowMs(): number {
    return this.#kafka.cluster.world.clock.nowMs();
  }

  /** Unlike `isUsed`, it rejects if this user may not see the log, because the job may well exist. */
  async exists(): Promise<boolean> {
    const topic = schedulerTopicOf(this.#queue);
    if (this.#kafka.cluster.metadata.topics.has(topic)) return true;
    const [{ error } = {}] = await this.#kafka.admin().topics.describe([topic]);
    if (error !== undefined && error.code !== "UNKNOWN_TOPIC_OR_PARTITION") throw error;
    return error === undefined;
  }

  async #readHistory(id: string, range: KeyRange, deadline: Deadline): Promise<JobHistory> {
    const entries: LogEntry<JobEvent>[] = [];
    for await (const entry of this.#reader.key(id, range, deadline))
      if (isJobEntry(entry)) entries.push(withoutJobValue(entry));
    return new JobHistory(entries, range.from);
  }
}

/** An id can have many records in a day, and a status needs none of the job's values. */
function withoutJobValue(entry: LogEntry<JobEvent>): LogEntry<JobEvent> {
  return entry.event.kind === "add" || entry.event.kind === "copy" ? { ...entry, value: null, headers: [] } : entry;
}
