/**
 * Reads and removes the dead jobs of a queue. A log can only lose its oldest records, so a later job gets a removal
 * marker. If the other jobs are few, or markers are not permitted, those are written again instead, with their order and
 * their timestamps.
 *
 * Invariant: a job that is kept or retried is deleted or marked only after its copy is acknowledged, or while a newer
 * dead job with its id stands for it.
 */
import { successful } from "../admin/requests/requests.ts";
import type { CallOptions, Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { copyJob, deadTopicOf, readJobFields, type StoredJob } from "./job-record.ts";
import type { JobWriter } from "./job-writer.ts";
import { type PartitionRange, readRange, readRanges } from "./offset-ranges.ts";
import { isSamsaCluster } from "./queue-setup.ts";
import { deleteObsoleteMarkers, prepareMarkers, readRemovedOffsets, writeMarker } from "./removal-markers.ts";
import { recordOfAdd } from "./scheduler/job-events.ts";

/** A job that gets no further attempt, with its last error. */
export interface DeadJob {
  readonly id: string;
  readonly group?: string;
  readonly attempts: number;
  /** The message of the last error. */
  readonly error: string;
  /** The stacks of that error and of its causes; null if the job had no room for them. */
  readonly stack: string | null;
  /** When it became dead, in milliseconds since 1970. */
  readonly timestamp: number;
  /** The first 2,000 bytes of the value, as UTF-8. */
  readonly value: string | null;
}

/** Selects dead jobs of a queue. */
export interface DeadJobsOptions extends CallOptions {
  /** Returns only the jobs with these ids. */
  readonly ids?: readonly string[];
  /** 100 by default. */
  readonly jobsMax?: number;
}

/** A partition of the dead topic. */
interface DeadRange extends PartitionRange {
  /** The offsets of the jobs with a removal marker. */
  readonly removed: ReadonlySet<number>;
}

interface RemovalPlan {
  /** The part of the partition that has the chosen jobs, and the jobs that are written again. */
  readonly range: DeadRange;
  /** The new log start offset. Other jobs below it are written again, and chosen jobs from it on get markers. */
  readonly deleteBelow: number;
}

export interface Removal {
  readonly action: "retry" | "discard";
  /** A client whose ACLs lack their topic does not see markers. `keptBytes` would be written again without them. */
  readonly allowsMarkers?: (keptBytes: number) => boolean;
}

const shownValueBytesMax = 2000;
const backupCheckMs = 1000;
/** Writing so much again is as fast as a marker, and needs no further topic. */
const rewrittenBytesMax = 65_536;
/** The last change of each client. Two at once would each keep the job that the other one removes. */
const lastChanges = new WeakMap<Kafka, Promise<unknown>>();

export class DeadJobs {
  readonly #kafka: Kafka;
  readonly #queue: string;
  readonly #topic: string;
  readonly #writer: JobWriter;
  readonly #prepareScheduler: () => Promise<unknown>;

  constructor(kafka: Kafka, queue: string, writer: JobWriter, prepareScheduler: () => Promise<unknown>) {
    this.#prepareScheduler = prepareScheduler;
    this.#kafka = kafka;
    this.#queue = queue;
    this.#topic = deadTopicOf(queue);
    this.#writer = writer;
  }

  async read({ ids, jobsMax = 100 }: DeadJobsOptions, deadline: Deadline): Promise<DeadJob[]> {
    const wanted = ids && new Set(ids);
    const jobs: DeadJob[] = [];
    for await (const job of this.scan(deadline)) {
      if (jobs.length >= jobsMax) break;
      if (wanted?.has(job.id) !== false) jobs.push(job);
    }
    return jobs;
  }

  /** Yields the dead jobs that have the text, in upper or lower case, the oldest first. */
  async *scan(deadline: Deadline, text = ""): AsyncGenerator<DeadJob> {
    const wanted = text.toLowerCase();
    const hasText = (part: string | Buffer | null | undefined) => part?.toString().toLowerCase().includes(wanted);
    for (const range of await this.#readRanges())
      for await (const records of this.#batches(range, deadline))
        for (const record of records) {
          const { id, group, attempt, error = "", stack = null } = readJobFields(record);
          if (wanted !== "" && ![id, group, error, stack, record.value].some(hasText)) continue;
          const value = record.value?.toString("utf8", 0, shownValueBytesMax) ?? null;
          yield { id, ...(group && { group }), attempts: attempt, error, stack, timestamp: record.timestamp, value };
        }
  }

  /** Resolves with the number of removed jobs. */
  remove(ids: readonly string[] | "all", removal: Removal, deadline: Deadline): Promise<number> {
    const wanted = ids === "all" ? undefined : new Set(ids);
    const removing = Promise.resolve(lastChanges.get(this.#kafka)).then(() => this.#remove(wanted, removal, deadline));
    lastChanges.set(
      this.#kafka,
      removing.catch(() => {}),
    );
    return removing;
  }

  /** Deletes the jobs with markers from the log, and writes the others again. Resolves with the number deleted. */
  async purge(deadline: Deadline): Promise<number> {
    if (await isSamsaCluster(this.#kafka.cluster)) this.#writer.useLargeBatches();
    const ranges = (await this.#readRanges()).filter(({ removed }) => removed.size > 0);
    for (const range of ranges) await this.#apply({ range, deleteBelow: range.end }, () => false, "discard", deadline);
    if (ranges.length > 0) await deleteObsoleteMarkers(this.#kafka, this.#queue);
    return ranges.reduce((sum, { removed }) => sum + removed.size, 0);
  }

  async countMarked(): Promise<number> {
    return (await this.#readRanges()).reduce((sum, { removed }) => sum + removed.size, 0);
  }

  async #remove(
    ids: ReadonlySet<string> | undefined,
    { action, allowsMarkers = (keptBytes) => keptBytes > rewrittenBytesMax }: Removal,
    deadline: Deadline,
  ): Promise<number> {
    const isChosen = (record: StoredJob): boolean => ids?.has(readJobFields(record).id) ?? true;
    if (await isSamsaCluster(this.#kafka.cluster)) this.#writer.useLargeBatches();
    const ranges = await this.#readRanges();
    let count = 0;
    for (const range of ranges) {
      if (range.start === range.end) continue;
      const plan =
        ids === undefined
          ? { range, deleteBelow: range.end }
          : await this.#plan(range, isChosen, allowsMarkers, deadline);
      if (plan !== undefined) count += await this.#apply(plan, isChosen, action, deadline);
    }
    // Obsolete markers do no harm, so a failure is left to the next call.
    if (ranges.some(({ removed }) => removed.size > 0))
      await deleteObsoleteMarkers(this.#kafka, this.#queue).catch(() => {});
    return count;
  }

  /** Returns undefined if no job is chosen. */
  async #plan(
    range: DeadRange,
    isChosen: (record: StoredJob) => boolean,
    allowsMarkers: (keptBytes: number) => boolean,
    deadline: Deadline,
  ): Promise<RemovalPlan | undefined> {
    let chosen: { readonly start: number; readonly end: number } | undefined;
    let firstKept = range.end;
    let keptBytes = 0;
    for await (const records of this.#batches(range, deadline))
      for (const record of records)
        if (isChosen(record)) chosen = { start: chosen?.start ?? record.offset, end: record.offset + 1 };
        else {
          firstKept = Math.min(firstKept, record.offset);
          keptBytes += sizeOf(record);
        }
    if (chosen === undefined) return undefined;
    const keepsOthers =
      chosen.end <= firstKept ||
      (allowsMarkers(keptBytes) && (await prepareMarkers(this.#kafka, this.#queue, this.#writer)));
    return keepsOthers ? { range: { ...range, ...chosen }, deleteBelow: firstKept } : { range, deleteBelow: range.end };
  }

  /** Resolves with the number of removed jobs. */
  async #apply(
    { range, deleteBelow }: RemovalPlan,
    isChosen: (record: StoredJob) => boolean,
    action: "retry" | "discard",
    deadline: Deadline,
  ): Promise<number> {
    const writer = this.#writer;
    // This deletes nothing, but fails without the permission, and during a long backup. Otherwise each call would add
    // the jobs again.
    successful(
      await this.#kafka.admin().records.delete([{ topic: this.#topic, partition: range.partition, offset: 0 }]),
    );
    const outdated = action === "retry" ? await this.#findOutdated(range, isChosen, deadline) : undefined;
    let count = 0;
    let deleted = 0;
    for await (const records of this.#batches(range, deadline)) {
      const copies = records.map(async (record) => {
        const isDeleted = record.offset < deleteBelow;
        if (isChosen(record)) {
          count++;
          if (action === "retry" && !outdated?.has(record.offset)) await this.#addAgain(record);
          if (!isDeleted) await writeMarker(writer, this.#queue, range, record.offset);
        } else if (isDeleted) await writer.write({ ...copyJob(record), timestamp: record.timestamp }, true);
      });
      await Promise.all(copies);
      const end = (records.at(-1) as StoredJob).offset + 1;
      // A later failure or timeout must not bring these jobs back.
      const offset = Math.min(end, deleteBelow);
      if (offset > deleted) await this.#deleteBelow(range.partition, offset, deadline);
      deleted = offset;
    }
    if (deleteBelow > deleted) await this.#deleteBelow(range.partition, deleteBelow, deadline);
    return count;
  }

  /**
   * The offsets of the scheduled jobs whose id has died again later. Only one job with an id can wait, so the oldest value
   * would otherwise run instead of the newest.
   */
  async #findOutdated(
    range: DeadRange,
    isChosen: (record: StoredJob) => boolean,
    deadline: Deadline,
  ): Promise<ReadonlySet<number>> {
    const newest = new Map<string, number>();
    const outdated = new Set<number>();
    for await (const records of this.#batches(range, deadline))
      for (const record of records) {
        const { id, priority } = readJobFields(record);
        if (priority === undefined || !isChosen(record)) continue;
        const earlier = newest.get(id);
        if (earlier !== undefined) outdated.add(earlier);
        newest.set(id, record.offset);
      }
    return outdated;
  }

  async #addAgain(record: StoredJob): Promise<unknown> {
    const job = copyJob(record, { attempt: 1, at: 0, error: undefined, stack: undefined });
    if (job.priority === undefined) return this.#writer.write(job);
    await this.#prepareScheduler();
    return this.#writer.writeEvent(recordOfAdd(this.#queue, job, job));
  }

  /** The copies are written, so this outwaits a backup that has started meanwhile. */
  async #deleteBelow(partition: number, offset: number, deadline: Deadline): Promise<void> {
    const { records } = this.#kafka.admin();
    while (successful(await records.deleteUnlessHeld([{ topic: this.#topic, partition, offset }])).length === 0) {
      deadline.throwIfEnded(`waiting for a backup of ${this.#topic}`);
      await deadline.sleep(backupCheckMs);
    }
  }

  async #readRanges(): Promise<DeadRange[]> {
    const ranges = await readRanges(this.#kafka.admin(), this.#topic);
    const removed = await readRemovedOffsets(this.#kafka, this.#queue, ranges);
    return ranges.map((range) => ({ ...range, removed: removed.get(range.partition) ?? new Set() }));
  }

  /** Yields the jobs without a removal marker, the oldest first. */
  async *#batches(range: DeadRange, deadline: Deadline): AsyncGenerator<readonly StoredJob[]> {
    for await (const records of readRange(this.#kafka, range)) {
      deadline.throwIfEnded(`reading ${this.#topic}`);
      const jobs = records.filter(({ offset }) => !range.removed.has(offset));
      if (jobs.length > 0) yield jobs;
    }
  }
}

function sizeOf({ key, value, headerList }: StoredJob): number {
  const headerBytes = headerList.reduce((sum, header) => sum + header.key.length + (header.value?.length ?? 0), 0);
  return (key?.length ?? 0) + (value?.length ?? 0) + headerBytes;
}
