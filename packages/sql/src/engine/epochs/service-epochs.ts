/**
 * The entry to this folder: one server's registry of consistent views and stored tables, and of the epochs that they
 * share. A read uses the registry to request an epoch, to find the steps of a common epoch, and to wait for them.
 *
 *     EpochWriter ─▶ EpochLog ─▶ TrackedView ─▶ ViewTask ─▶ progress topic ─▶ TrackedView on each server
 *     decides when   has the     makes barriers  takes the                    has the published steps
 *                    epochs      of epochs       step
 *
 * A step *fits* an epoch if the step has read its sources exactly to the epoch's ends. So the last step of an idle view
 * fits many epochs. `docs/internals/agreement.md` has the protocol between the servers.
 */

import type { Kafka } from "@samsa/client";
import {
  Deadline,
  fetchHighWatermarks,
  SourceBoundaries,
  type TopicEnds,
  type ViewProgress,
} from "@samsa/client/internals";
import type { Clock, Logger } from "@samsa/env";
import { type DataSource, kindInWords } from "../../language/sources/source.ts";
import { Mutex } from "../topics/mutex.ts";
import { type Epoch, type EpochEnds, fitsEpoch, stepsAt } from "../views/task/barriers.ts";
import { ReadPermits } from "../views/task/read-permits.ts";
import { ViewTaskMoved } from "../views/task/result-snapshot.ts";
import type { CommitParts } from "./commit-log.ts";
import { EpochLog } from "./epoch-log.ts";
import { EpochPacing } from "./epoch-pacing.ts";
import { EpochWriter, quietIntervalMs } from "./epoch-writer.ts";
import { LogTails } from "./log-tails.ts";
import { SourceIds } from "./source-ids.ts";
import type { TrackedQuery } from "./tracked-query.ts";
import type { TrackedView } from "./tracked-view.ts";

/** An outage must not delay a report of how current a view is. */
const confirmMsMax = 250;
/** Longer than the failover of a broker, and shorter than the timeout of the commit's transaction. */
const recordTimeoutMs = 15_000;

export class ServiceEpochs {
  /** The versions of views and the copies of stored tables that reads use, by `viewKeyOf`. */
  readonly views: Map<string, TrackedView> = new Map();
  /** All versions and copies, including those that are being built or have just been replaced. */
  readonly versions: Set<TrackedView> = new Set();
  /** Includes the queries of views in stages, which can lie between a consistent view and its original sources. */
  readonly queries: Set<TrackedQuery> = new Set();
  readonly sourceIds: SourceIds = new SourceIds(this.queries);
  /** The topics of the consistent views whose queries were terminated. */
  terminatedTopics: ReadonlySet<string> = new Set();
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly clock: Clock;
  /** The clock of `now()`. */
  readonly nowMs: () => number;
  readonly tails: LogTails;
  readonly boundaries: SourceBoundaries;
  /** By topic, the connectors from which the catalogue's tables were imported. */
  importedFrom: ReadonlyMap<string, string> = new Map();
  /** The sources in the current catalogue. A running query has its sources as they were when it was planned. */
  sources: ReadonlyMap<string, DataSource> = new Map();
  /** A SQL commit holds this lock, so that no sample of this server falls between the commit's markers. */
  readonly sampling: Mutex = new Mutex();
  readonly pacing: EpochPacing;
  readonly readPermits: ReadPermits;
  /** The topic of epochs. */
  readonly topic: string;
  readonly #commitsTopic: string;
  readonly #closing = new AbortController();
  /** Aborts when this server stops. */
  readonly closing: AbortSignal = this.#closing.signal;
  readonly #waiters = new Set<() => void>();
  #opened: { readonly log: EpochLog; readonly writer: EpochWriter } | undefined;

  /** `prefix` begins the names of the service's topics. */
  constructor(kafka: Kafka, prefix: string, logger: Logger, nowMs: () => number) {
    this.nowMs = nowMs;
    this.kafka = kafka;
    this.topic = `${prefix}epochs`;
    this.#commitsTopic = `${prefix}commits`;
    this.logger = logger;
    this.clock = kafka.cluster.world.clock;
    this.pacing = new EpochPacing(this.clock, this.views);
    this.readPermits = new ReadPermits(this.clock);
    this.tails = new LogTails(kafka, logger, this.closing, () => this.notify());
    this.boundaries = new SourceBoundaries(kafka, {
      logger,
      changed: () => this.#opened?.writer.noteBoundary(),
      importedFrom: (topic) => this.importedFrom.get(topic),
    });
  }

  /** The log is opened for the first view, so a service without views has no topic of epochs. */
  get log(): EpochLog {
    this.#opened ??= this.#open();
    return this.#opened.log;
  }

  /** Returns undefined unless the source is a consistent view, or a stored table that is read from its copy. */
  viewOf(source: Pick<DataSource, "topic"> & Partial<DataSource>): TrackedView | undefined {
    const view = this.views.get(viewKeyOf(source));
    // A plan can be older than a table with the same name.
    return view?.running.target.topic === source.topic ? view : undefined;
  }

  get isClosed(): boolean {
    return this.closing.aborted;
  }

  /** Why there are no new epochs. */
  get problem(): string | undefined {
    return this.#opened?.log.tail.problem ?? this.#opened?.writer.problem;
  }

  /** As of the last sample. Only the sources of consistent views are sampled. */
  hasOpenTransaction(topic: string): boolean {
    return this.#opened?.log.sample?.withOpenTransaction.has(topic) === true;
  }

  /** Samples the sources once the newest epoch has this age. */
  request(intervalMs: number): void {
    this.#opened?.writer.request(intervalMs);
  }

  /** Called for each SELECT of views. */
  noteRead(): void {
    this.#opened?.writer.noteRead();
  }

  /** Called with the last stable offsets that a task has fetched, when they have changed. */
  noteFetched(ends: TopicEnds): void {
    this.#writer.noteFetched(ends);
  }

  /** Samples the sources, unless the last sample is recent or connectors report all `topics`. Never rejects. */
  async confirmQuiet(topics: readonly string[], waitMs: number): Promise<void> {
    const isRecent = this.clock.monotonicMs() - this.#writer.sampledMs <= quietIntervalMs.watched;
    if (isRecent || topics.every((topic) => this.log.sample?.boundaries.has(topic))) return;
    await this.sampleNow(new Deadline(this.clock, Math.min(waitMs, confirmMsMax))).catch(() => {});
  }

  /**
   * Returns the number of an epoch that contains all stable records and boundaries from before the call. With
   * `needsClock`, the epoch's value of `now()` is current too.
   */
  async sampleNow(deadline: Deadline, needsClock = false): Promise<number> {
    const [{ log }, writer] = [this, this.#writer];
    const needed = writer.requestFull(needsClock);
    const epoch = await this.until(() => (writer.confirmedCount >= needed ? log.recent.at(-1) : undefined), deadline);
    if (epoch === undefined) throw deadline.endError(`waiting for an epoch${this.problem ? ` (${this.problem})` : ""}`);
    return epoch.number;
  }

  /** Resolves when this server has all epochs from before the call. A sample that finds no change does not ensure that. */
  async catchUp(deadline: Deadline): Promise<void> {
    const [end = 0] = (await fetchHighWatermarks(this.kafka.cluster, [this.topic], deadline)).get(this.topic) ?? [];
    if (!(await this.until(() => this.log.hasRead(end) || undefined, deadline)))
      throw deadline.endError(`reading the topic ${this.topic}`);
  }

  /** Records a commit in the commit log, so that no epoch splits it. After an error, the commit must be aborted. */
  async recordCommit(all: CommitParts, recordCount: number): Promise<void> {
    // In a shared table, another transaction can begin between the records of one partition.
    const partsMin = all.reduce((sum, [, , first, end]) => sum + end - first, 0) > recordCount ? 1 : 2;
    if (all.length < partsMin) return;
    const topics = this.sourceTopics;
    const parts = all.filter(([topic]) => topics.has(topic));
    if (parts.length < partsMin) return;
    const deadline = new Deadline(this.clock, recordTimeoutMs, this.closing);
    await deadline.within(this.log.recordCommit(parts), `the topic ${this.#commitsTopic} was not written`);
  }

  /** Returns the steps of the newest epoch that all views have published. `others` adds epochs that the log lacks. */
  commonSteps(views: readonly TrackedView[], others?: readonly EpochEnds[]): readonly ViewProgress[] | undefined {
    if (views.some(({ steps }) => steps.length === 0)) return undefined;
    const lastSteps = views.map(({ steps }) => steps.at(-1) as ViewProgress);
    if (views.length <= 1) return lastSteps;
    const recent = others?.length
      ? [...others, ...this.log.recent].sort((one, other) => one.number - other.number)
      : this.log.recent;
    for (let at = recent.length - 1; at >= 0; at--) {
      const epoch = recent[at] as EpochEnds;
      // The earlier steps of a view that has not reached the epoch need no search.
      if (lastSteps.some((last) => last.epoch < epoch.number && !fitsEpoch(last, epoch))) continue;
      // Steps that read no views cannot disagree.
      if (lastSteps.every((last) => last.views.size === 0 && fitsEpoch(last, epoch))) return lastSteps;
      const steps = stepsAt(epoch, views);
      if (steps !== undefined) return steps;
    }
    return undefined;
  }

  /** Returns the first and the last remembered epoch that all these steps fit; undefined if there is none. */
  rangeOf(steps: readonly ViewProgress[]): readonly [from: number, to: number] | undefined {
    const { recent } = this.log;
    const fits = (epoch: Epoch | undefined): boolean =>
      epoch !== undefined && steps.every((step) => !step.hasPausedInput && fitsEpoch(step, epoch));
    const last = recent.findLastIndex(fits);
    if (last < 0) return undefined;
    let first = last;
    while (fits(recent[first - 1])) first--;
    return [(recent[first] as Epoch).number, (recent[last] as Epoch).number];
  }

  /** Whether a running view is behind the newest epoch, and has a last step that `matches`. */
  hasLaggingView(matches: (last: ViewProgress) => boolean): boolean {
    const newest = this.log.recent.at(-1);
    for (const view of this.views.values()) {
      const last = view.steps.at(-1);
      if (last && newest && matches(last) && !fitsEpoch(last, newest) && !view.isStopped) return true;
    }
    return false;
  }

  /** Calls `find` after each change until it has a result. Returns undefined at the deadline. Rejects if a view is dropped. */
  async until<Result>(
    find: () => Result | undefined,
    deadline: Deadline,
    views: readonly TrackedView[] = [],
  ): Promise<Result | undefined> {
    for (;;) {
      const found = find();
      if (found !== undefined || deadline.hasEnded || this.closing.aborted) return found;
      const dropped = views.find((view) => this.views.get(view.topic) !== view);
      if (dropped?.running.target.stored || (dropped?.running.query.retirement && this.views.has(dropped.topic)))
        throw viewReplacedError(dropped.running.target);
      if (dropped !== undefined)
        throw new Error(`The view ${dropped.running.target.name} was dropped, or this server is stopping.`);
      await this.#nextChange(deadline);
    }
  }

  notify(sampled?: TopicEnds): void {
    for (const view of this.versions) view.notify(sampled);
    this.#opened?.writer.schedule();
    this.#wakeWaiters();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.boundaries.close();
    this.#wakeWaiters();
    await this.#opened?.log.close();
  }

  get sourceTopics(): Set<string> {
    return new Set([...this.versions].flatMap(({ sourceTopics }) => sourceTopics));
  }

  #wakeWaiters(): void {
    for (const wake of this.#waiters) wake();
  }

  async #nextChange(deadline: Deadline): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiters.add(resolve);
    await deadline.wait(promise);
    this.#waiters.delete(resolve);
  }

  #open(): { readonly log: EpochLog; readonly writer: EpochWriter } {
    const { kafka, pacing, boundaries, tails } = this;
    const log = new EpochLog(kafka, this.topic, this.#commitsTopic, tails, boundaries, this.sampling);
    log.onEpoch = (epoch) => {
      pacing.arrived(epoch);
      log.sendNotice(pacing.takeNotice());
    };
    log.isAlone = () => [...this.versions].some(({ running }) => running.tableSet?.isAlone);
    log.onNotice = pacing.noticed;
    log.onMetadata = this.sourceIds.check;
    log.isNeeded = (epoch) => this.hasLaggingView((last) => last.epoch <= epoch.number && fitsEpoch(last, epoch));
    return { log, writer: new EpochWriter(this) };
  }

  get #writer(): EpochWriter {
    this.#opened ??= this.#open();
    return this.#opened.writer;
  }
}

/** A read that has returned no row yet starts again after this error. */
export function viewReplacedError(source: DataSource): ViewTaskMoved {
  const message = `The ${kindInWords(source)} ${source.name} was replaced during the query. Try again.`;
  return new ViewTaskMoved("REBALANCE_IN_PROGRESS", message, { retriable: true });
}

/** Each read looks its tables up several times, and a `Map` would hash a new string each time. */
const tableKeys = new WeakMap<object, string>();

/** No topic has a space in its name. */
export function viewKeyOf(source: Pick<DataSource, "topic"> & Partial<DataSource>): string {
  if (source.stored === undefined) return source.topic;
  if (!tableKeys.has(source)) tableKeys.set(source, `table ${source.name}`);
  return tableKeys.get(source) as string;
}
