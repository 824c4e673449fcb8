/**
 * Reads a queue's scheduler log without following it: one key, the state of the queue, or all unfinished jobs.
 *
 * A replay begins at the last checkpoint, so it costs what the unfinished jobs cost. It reads the checkpoint twice: for
 * the jobs as they were at its basis, and then for the events that were written between their copies.
 */
import { successful } from "../../admin/requests/requests.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import type { Kafka } from "../../kafka.ts";
import type { RawKeyRecord } from "../../keys/key-page.ts";
import { KeyReader } from "../../keys/key-reader.ts";
import { type PartitionRange, readRange, readRanges } from "../offset-ranges.ts";
import { controlKey, isControlEntry, type LogEntry, readEntry, schedulerTopicOf } from "./job-events.ts";
import { readCopiedJob } from "./job-status.ts";
import { applyToControl, initialControl, type QueueControl, UnfinishedJobs } from "./log-state.ts";

export interface KeyRange {
  readonly from?: number;
  /** The end of the log by default. */
  readonly to?: number | undefined;
  readonly newestFirst?: boolean;
}

export const entriesOf = (records: readonly RawKeyRecord[]): LogEntry[] =>
  records.flatMap((record) => readEntry({ ...record, headerList: record.headers }) ?? []);

export class LogReader {
  readonly #kafka: Kafka;
  readonly #topic: string;
  readonly #keys: KeyReader;

  constructor(kafka: Kafka, queue: string) {
    this.#kafka = kafka;
    this.#topic = schedulerTopicOf(queue);
    this.#keys = new KeyReader(kafka.cluster, (deadline) => kafka.cluster.topic(this.#topic, deadline));
  }

  /** The committed part of the log; undefined if the topic is missing. */
  async range(): Promise<PartitionRange | undefined> {
    return (await readRanges(this.#kafka.admin(), this.#topic, { isolation: "read_committed" }))[0];
  }

  /** The first offset from this time on; undefined if there is none. */
  async offsetAt(timeMs: number): Promise<number | undefined> {
    const partitions = [{ topic: this.#topic, partition: 0 }];
    const [found] = successful(await this.#kafka.admin().records.offsets(partitions, Math.max(0, timeMs)));
    return found === undefined || found.offset < 0 ? undefined : found.offset;
  }

  async *key(key: string, { from = 0, to, newestFirst }: KeyRange, deadline: Deadline): AsyncGenerator<LogEntry> {
    const target = await this.#keys.target(Buffer.from(key), () => this.#kafka.requestDeadline(deadline));
    const pages = this.#keys.range(target, { partition: 0, from, to }, { newestFirst, isContinued: false });
    for await (const records of pages) yield* entriesOf(records);
  }

  /** The state of the queue before the offset `to`. */
  async control(to: number | undefined, deadline: Deadline): Promise<QueueControl> {
    const entries = [];
    let control = initialControl;
    let basis: number | undefined;
    for await (const entry of this.key(controlKey, { to, newestFirst: true }, deadline)) {
      if (basis !== undefined && entry.offset < basis) break;
      if (!isControlEntry(entry)) continue;
      const { event } = entry;
      entries.push(entry);
      if (basis !== undefined || event.kind !== "checkpoint") continue;
      basis = event.basis;
      control = { ...control, scheduler: event.scheduler, isPaused: event.isPaused };
    }
    return entries.reduceRight(applyToControl, control);
  }

  /** Yields the entries in the range that are not deleted. */
  async *entries(range: PartitionRange, deadline: Deadline): AsyncGenerator<LogEntry[]> {
    for await (const records of readRange(this.#kafka, range)) {
      deadline.throwIfEnded(`reading ${this.#topic}`);
      yield records.flatMap((record) => readEntry(record) ?? []);
    }
  }

  /** The jobs at the end of the range. `control` is the state of the queue there. */
  async replay(range: PartitionRange, { checkpoint }: QueueControl, deadline: Deadline): Promise<UnfinishedJobs> {
    const jobs = new UnfinishedJobs();
    const start = Math.max(range.start, checkpoint?.basis ?? 0);
    for await (const entries of this.entries({ ...range, start, end: checkpoint?.end ?? 0 }, deadline))
      for (const entry of entries) {
        const copied = readCopiedJob(entry);
        if (copied !== undefined && copied.basis === checkpoint?.basis) jobs.set(entry.key, copied.job);
      }
    for await (const entries of this.entries({ ...range, start }, deadline))
      for (const entry of entries) jobs.apply(entry);
    return jobs;
  }
}
