/**
 * Writes a database source's progress topic, in the transactions of its task.
 *
 * Invariants: a topic is announced before its first record; each transaction reports how far it has written; a boundary
 * is published only at the end of a transaction, when exactly the records before it are written.
 */
import type { Producer, Transaction } from "@samsa/client";
import {
  Deadline,
  type SourceProgress,
  SourceProgressReader,
  sourceHeartbeatMs,
  sourceProgressKeys,
  type TableFault,
  type TopicProgress,
} from "@samsa/client/internals";
import { messageOf, type Timer } from "@samsa/env";
import { createProblem, type Problem } from "@samsa/health/problems";
import { repairsTables } from "../../configuration/copy-profile.ts";
import type { TopicRouting } from "../../connector/context.ts";
import type { BoundarySource } from "../../connector/rows/boundaries.ts";
import type { OutgoingRecord } from "../interceptors.ts";
import { type RoutedRecord, type StoredPosition, sendRecords } from "../send-records.ts";
import type { Boundary } from "../source-queue.ts";
import type { TaskContext } from "../task-context.ts";
import { BoundaryChecks } from "./boundary-checks.ts";
import { type Completeness, DatabaseProbes } from "./database-probes.ts";
import { loadTimeoutMs, progressTopicOf, removeProgressTopics, requireProgressTopic } from "./progress-topic.ts";
import { findTableFaults } from "./table-faults.ts";
import {
  afterBoundary,
  afterListing,
  afterWrite,
  expectedPositions,
  hasLostRecords,
  isWhole,
  listTopics,
  unknownTopic,
  withList,
  withPartialBoundary,
  withRowSecurity,
} from "./topic-progress.ts";
import { TopicRoutes } from "./topic-routes.ts";

/** While records are written, the database is probed so often. */
const tickMs = 1000;
/** So long after a write, a heartbeat waits for the next one instead of taking a transaction of its own. */
const busyMs = 100;
/** A small transaction has its progress in the request of its records, unless their offsets were lately not as expected. */
const oneRequest = { recordsMax: 200, checkMsMax: 5, distrustMs: 60_000 };
/** So long after a reader's request, the next one is read without a delay. */
const promptRequestsMs = 10_000;

type Bytes = Uint8Array | null;

export interface BoundaryPublisherOptions {
  readonly source: BoundarySource<unknown>;
  readonly producer: Producer<Bytes, Bytes>;
  readonly transactionalId: string;
  readonly routing: TopicRouting;
  /** Called when `isDue` may have changed. */
  readonly wake: () => void;
  /** Called when a reader waits for the next commit. */
  readonly hurry: () => void;
}

interface Progress extends Completeness {
  readonly topics: ReadonlyMap<string, TopicProgress>;
  readonly boundary: Boundary | undefined;
  readonly isAheadOfPosition?: boolean;
  /** Those at the boundary. */
  readonly faults?: Faults;
}

type Faults = ReadonlyMap<string, TableFault>;

const coverageOf = ({ uncovered, outdatedColumns }: Boundary): string =>
  JSON.stringify([uncovered, ...(outdatedColumns ?? [])]);

export class BoundaryPublisher {
  readonly topic: string;
  /** Whether the last commit had its records and its progress in one request. */
  wasSingleRequest = false;
  readonly #context: TaskContext;
  readonly #options: BoundaryPublisherOptions;
  readonly #reader: SourceProgressReader;
  readonly #probes: DatabaseProbes;
  readonly #routes: TopicRoutes;
  readonly #checks: BoundaryChecks;
  /** The topics of the tables that the source reads or has read, as long as they exist. */
  readonly #everRead = new Set<string>();
  #lastFaults: { readonly causes: readonly unknown[]; readonly faults: Faults } | undefined;
  #progress: Progress = { topics: new Map(), boundary: undefined, completeMs: 0, completeOffset: 0 };
  #published: ReadonlyMap<string, TopicProgress> = new Map();
  /**
   * The run before has ended while its topics were ahead of its stored position, as with the tombstones of a TRUNCATE.
   * The first boundary must then have all that the database had at the start.
   */
  #wasInterrupted = false;
  #timer: Timer | undefined;
  #heartbeatTimer: Timer | undefined;
  readonly #lastMs = { published: 0, written: 0, probed: 0, listed: 0, surprised: Number.NEGATIVE_INFINITY };
  /** In the progress topic: after the marker of the last transaction, and after the last request that was read. */
  readonly #offsets = { written: 0, requested: 0 };

  private constructor(context: TaskContext, options: BoundaryPublisherOptions, topic: { name: string; id: string }) {
    const { kafka, logger } = context;
    this.topic = topic.name;
    this.#context = context;
    this.#options = options;
    this.#routes = new TopicRoutes(options.routing);
    this.#checks = new BoundaryChecks(options.source, kafka.cluster.world.clock, options.wake);
    this.#reader = new SourceProgressReader(kafka, topic, { logger, requested: () => this.#noteRequest() });
    this.#probes = new DatabaseProbes(options.source, {
      now: () => ({ completeMs: Math.floor(kafka.cluster.world.clock.nowMs()), completeOffset: this.#reader.position }),
      finished: options.wake,
      failed: (error) => logger.debug("The end of the database's log is unknown", { error: messageOf(error) }),
    });
    // The brokers would create a deleted topic again without compaction.
    kafka.cluster.topicCreators.set(topic.name, () => void requireProgressTopic(kafka, topic.name).catch(() => {}));
  }

  /** Returns undefined if the cluster refuses the progress topic. */
  static async open(context: TaskContext, options: BoundaryPublisherOptions): Promise<BoundaryPublisher | undefined> {
    const { kafka, logger, signal } = context;
    const name = progressTopicOf(options.transactionalId, options.source.topicPrefix);
    await removeProgressTopics(context, options.transactionalId, name);
    const refusal = await requireProgressTopic(kafka, name);
    if (refusal !== undefined) {
      logger.info(`Views can show parts of transactions, because the connector publishes no boundaries: ${refusal}`);
      return undefined;
    }
    const deadline = new Deadline(kafka.cluster.world.clock, loadTimeoutMs, signal);
    // The client may still know the id of a deleted topic.
    kafka.cluster.removed(name);
    const publisher = new BoundaryPublisher(context, options, await kafka.cluster.topic(name, deadline));
    try {
      await publisher.#load(deadline);
      return publisher;
    } catch (error) {
      publisher.close();
      throw error;
    }
  }

  close(): void {
    this.#timer?.cancel();
    this.#heartbeatTimer?.cancel();
    this.#reader.close();
    this.#context.kafka.cluster.topicCreators.delete(this.topic);
  }

  /** Whether it needs a transaction though there are no records. `boundary`: the one after all written records. */
  isDue(boundary: Boundary | undefined): boolean {
    if (this.#nowMs - this.#lastMs.published > sourceHeartbeatMs + tickMs) return true;
    if (boundary === undefined || !this.#accepts(boundary)) return false;
    const last = this.#progress.boundary;
    if (last?.records !== boundary.records || coverageOf(last) !== coverageOf(boundary)) return true;
    if (this.#progress.faults !== this.#faultsAt(boundary)) return true;
    if (!this.#probes.isAnyReached(boundary.position)) return false;
    const leftMs = this.#lastMs.written + busyMs - this.#nowMs;
    if (this.isAwaited || leftMs <= 0) return true;
    this.#heartbeatTimer?.cancel();
    this.#heartbeatTimer = this.#context.kafka.cluster.world.clock.setTimer(Math.ceil(leftMs), this.#options.wake);
    return false;
  }

  /** Whether a reader waits for a boundary. */
  get isAwaited(): boolean {
    return this.#progress.completeOffset < this.#offsets.requested;
  }

  /** Must be called before more of the source's records are sent. `boundary`: the one after all written records. */
  async prepare(boundary: Boundary | undefined): Promise<void> {
    if (this.#nowMs - this.#lastMs.listed >= sourceHeartbeatMs) await this.#listAll({ isExact: false });
    this.#progress = this.#withBoundary(this.#progress, boundary);
  }

  /** Commits the records and the offsets with their progress. `boundary` returns the one after them, if there is one. */
  async commit(
    records: readonly OutgoingRecord[],
    offsets: readonly RoutedRecord[],
    boundary: () => Boundary | undefined,
  ): Promise<readonly StoredPosition[]> {
    await this.#announce(records);
    this.#reader.pause.noteWrite();
    const { stored, progress } = await this.#options.producer
      .transaction((transaction) => this.#write(transaction, records, offsets, boundary))
      .catch((error: unknown) => {
        // Aborted records take offsets too.
        this.#lastMs.surprised = this.#nowMs;
        throw error;
      });
    this.#progress = progress;
    this.#published = progress.topics;
    this.#lastMs.published = this.#nowMs;
    if (records.length > 0) this.#lastMs.written = this.#nowMs;
    return stored;
  }

  get #nowMs(): number {
    return this.#context.kafka.cluster.world.clock.monotonicMs();
  }

  async #write(
    transaction: Transaction<Bytes, Bytes>,
    records: readonly OutgoingRecord[],
    offsets: readonly RoutedRecord[],
    boundary: () => Boundary | undefined,
  ): Promise<{ readonly stored: readonly StoredPosition[]; readonly progress: Progress }> {
    const isAhead = records.length > 0 && offsets.length === 0;
    const isSmall = records.length <= oneRequest.recordsMax;
    const expected = isSmall ? expectedPositions(records, this.#progress.topics, this.#context.kafka) : undefined;
    const isTrusted = expected !== undefined && this.#nowMs - this.#lastMs.surprised > oneRequest.distrustMs;
    const known = isTrusted && this.#progress.boundary !== undefined ? boundary() : undefined;
    await this.#checks.wait(known, oneRequest.checkMsMax);
    const early = expected && known && this.#accepts(known) ? this.#progressAfter(expected, isAhead, known) : undefined;
    const marked = boundary();
    const [stored] = await Promise.all([
      sendRecords(transaction, records),
      early ? this.#sendProgress(transaction, early, this.#published, offsets) : this.#checks.wait(marked),
    ]);
    // A database sends a commit after its changes. Without its check, that boundary would need a second transaction.
    if (marked === undefined) await this.#checks.wait(boundary());
    const isExpected = expected?.every(
      ({ partition, offset }, at) => stored[at]?.partition === partition && stored[at].offset === offset,
    );
    if (isExpected === false) this.#lastMs.surprised = this.#nowMs;
    this.wasSingleRequest = early !== undefined && isExpected === true && records.length > 0;
    if (early && isExpected) return { stored, progress: early };
    const late = this.#progressAfter(stored, isAhead, early ? known : boundary());
    // Another producer has written to a topic. Readers get the correction with the same marker.
    const progress = early ? { ...late, completeMs: early.completeMs, completeOffset: early.completeOffset } : late;
    await this.#sendProgress(transaction, progress, early?.topics ?? this.#published, early ? [] : offsets);
    return { stored, progress };
  }

  #progressAfter(stored: readonly StoredPosition[], isAhead: boolean, boundary: Boundary | undefined): Progress {
    const topics = new Map(this.#progress.topics);
    for (const [topic, own] of Map.groupBy(stored, ({ topic }) => topic)) {
      const known = topics.get(topic);
      if (known !== undefined) topics.set(topic, afterWrite(known, own));
    }
    return this.#withBoundary({ ...this.#progress, topics, ...(isAhead && { isAheadOfPosition: true }) }, boundary);
  }

  /** The offsets come last, because a starting worker waits for open transactions in their topic. */
  async #sendProgress(
    transaction: Transaction<Bytes, Bytes>,
    progress: Progress,
    published: Progress["topics"],
    offsets: readonly RoutedRecord[],
  ): Promise<void> {
    const changes = Array.from(this.#changesOf(progress, published), ([key, value]) => ({
      topic: this.topic,
      record: { partition: 0, key: Buffer.from(key), value: value && Buffer.from(JSON.stringify(value)) },
    }));
    const stored = await sendRecords(transaction, [...changes, ...offsets]);
    // The other records are requests.
    if (stored[0]?.offset !== this.#offsets.written) this.#reader.pause.end();
    this.#offsets.written = (stored[changes.length - 1]?.offset ?? 0) + 2;
  }

  #noteRequest(): void {
    this.#offsets.requested = this.#reader.position;
    this.#reader.pause.end(promptRequestsMs);
    this.#probes.start("request");
    this.#options.hurry();
  }

  async #load(deadline: Deadline): Promise<void> {
    await this.#reader.catchUp("end", deadline);
    const { source, topics } = this.#reader;
    this.#published = new Map(topics);
    if (source !== undefined) {
      const { completeMs, completeOffset, isAheadOfPosition = false } = source;
      this.#progress = { topics: this.#published, boundary: undefined, completeMs, completeOffset, isAheadOfPosition };
      this.#wasInterrupted = isAheadOfPosition;
    } else {
      // The offsets of a deleted or restored source mean nothing, but its topics still have the protected rows.
      const protectedTopics = [...topics].filter(([, { hasRowSecurity }]) => hasRowSecurity).map(([topic]) => topic);
      const unknown = withRowSecurity(unknownTopic, true);
      this.#progress = { ...this.#progress, topics: new Map(protectedTopics.map((topic) => [topic, unknown])) };
    }
    // Progress without `reportsFaults` lacks the tables that were withdrawn, so this run adds them. Not all routes of
    // earlier runs are known.
    const former = source?.reportsFaults ? [] : (this.#options.source.formerTopics?.() ?? []);
    for (const topic of this.#routes.targetsOf(former)) this.#everRead.add(topic);
    for (const [topic, { fault }] of this.#progress.topics)
      if (fault !== undefined || !this.#options.routing.hasTransforms) this.#everRead.add(topic);
    await this.#listAll({ isExact: true });
    this.#lastMs.published = this.#nowMs;
    this.#lastMs.probed = Number.NEGATIVE_INFINITY;
    this.#tick();
  }

  #tick(): void {
    const { written, probed } = this.#lastMs;
    if (written >= probed || this.#nowMs - probed > sourceHeartbeatMs - tickMs / 2) {
      this.#lastMs.probed = this.#nowMs;
      this.#probes.start("heartbeat");
    }
    this.#options.wake();
    this.#timer = this.#context.kafka.cluster.world.clock.setTimer(tickMs, () => this.#tick());
  }

  #accepts(boundary: Boundary): boolean {
    const isResumed = !this.#wasInterrupted || this.#progress.boundary !== undefined;
    return (isResumed || this.#probes.isAnyReached(boundary.position)) && this.#checks.isConfirmed(boundary);
  }

  /** Returns the same object until a cause changes. */
  #faultsAt({ tables }: Boundary): Faults {
    const { connectorName: connector, problems: reporter } = this.#context;
    const problems = reporter.stored;
    const causes = [tables, problems, this.#progress.topics.size];
    if (this.#lastFaults?.causes.every((cause, index) => cause === causes[index])) return this.#lastFaults.faults;
    const [routes, everRead, source] = [this.#routes, this.#everRead, this.#options.source];
    for (const topic of routes.targetsOf(tables.topics)) everRead.add(topic);
    const repairs = (problem: Problem) => repairsTables(this.#context.configuration) && reporter.isRepairable(problem);
    const faults = findTableFaults({ connector, source, routes, tables, everRead, problems, repairs });
    this.#lastFaults = { causes, faults };
    return faults;
  }

  #withBoundary(before: Progress, boundary: Boundary | undefined): Progress {
    if (boundary === undefined || !this.#accepts(boundary)) return before;
    const uncovered = this.#routes.targetsOf(boundary.uncovered);
    const faults = this.#faultsAt(boundary);
    const topics = new Map(before.topics);
    // A reader must learn of a new table with the boundary that responds to its request.
    if (faults !== before.faults)
      for (const topic of this.#routes.targetsOf([...boundary.tables.topics, ...boundary.tables.faults.keys()]))
        if (!topics.has(topic)) topics.set(topic, unknownTopic);
    for (const [topic, progress] of topics) {
      const fault = faults.get(topic);
      // No snapshot of such a table is under way, so the readers of its history need not wait.
      const isCovered = !uncovered.has(topic) || fault?.kind === "removed";
      // Transforms can rename columns, and compute others from them.
      const { hasTransforms } = this.#options.routing;
      const outdated = isCovered || hasTransforms ? undefined : boundary.outdatedColumns?.get(topic);
      const tables = hasTransforms ? undefined : boundary.tables;
      let next = withPartialBoundary(afterBoundary(progress, isCovered, before.completeMs, fault), outdated);
      next = withList(next, "droppedColumns", tables?.droppedColumns?.get(topic));
      next = withList(next, "newKey", tables?.newKeys?.get(topic));
      next = withRowSecurity(next, tables?.rowSecurity?.get(topic) ?? progress.hasRowSecurity);
      topics.set(topic, withList(next, "descendants", tables?.descendants?.get(topic)));
    }
    const reached = [before, ...this.#probes.takeReached(boundary.position)];
    const completeMs = Math.max(...reached.map((each) => each.completeMs));
    const completeOffset = Math.max(...reached.map((each) => each.completeOffset));
    return { topics, boundary, faults, completeMs, completeOffset };
  }

  *#changesOf(
    { topics, boundary: _, faults: __, ...rest }: Progress,
    published: Progress["topics"],
  ): Generator<[string, TopicProgress | SourceProgress | null]> {
    const { topicPrefix, source } = sourceProgressKeys;
    for (const topic of published.keys()) if (!topics.has(topic)) yield [topicPrefix + topic, null];
    for (const [topic, each] of topics) if (published.get(topic) !== each) yield [topicPrefix + topic, each];
    const { connectorName: connector, counts } = this.#context;
    const [progressTopicId, newestChangeMs] = [this.#reader.topic.id, counts.newestMs];
    yield [source, { version: 1, connector, progressTopicId, reportsFaults: true, newestChangeMs, ...rest }];
  }

  /** A reader could otherwise see a topic's first records before the marker in the progress topic. */
  async #announce(records: readonly OutgoingRecord[]): Promise<void> {
    const names = new Set<string>();
    for (const { topic, given } of records) {
      if (given === undefined) continue;
      this.#routes.add(given.topic, topic);
      names.add(topic);
    }
    const unlisted = [...names].filter((topic) => !this.#progress.topics.get(topic)?.topicId);
    if (unlisted.length > 0) await this.#list(unlisted, { isExact: false });
    if ([...names].some((topic) => !this.#published.has(topic))) await this.commit([], [], () => undefined);
  }

  /** Adds the topics of new tables, and withdraws those that are neither written nor the topic of a former table. */
  async #listAll(options: { readonly isExact: boolean }): Promise<void> {
    const { source, routing } = this.#options;
    const declared = this.#routes.targetsOf(source.topics());
    const listed = await this.#list(
      [...new Set([...declared, ...this.#everRead, ...this.#progress.topics.keys()])],
      options,
    );
    this.#lastMs.listed = this.#nowMs;
    if (listed === undefined) return;
    for (const topic of this.#everRead) if (!listed.has(topic) && !declared.has(topic)) this.#everRead.delete(topic);
    // Not all routes of earlier runs are known. The source may not list the table of its last changes.
    const isKept = ([topic, progress]: [string, TopicProgress]): boolean =>
      declared.has(topic) ||
      this.#everRead.has(topic) ||
      progress.fault?.kind === "unread" ||
      (listed.has(topic) && (routing.hasTransforms === true || !isWhole(progress)));
    this.#progress = { ...this.#progress, topics: new Map([...this.#progress.topics].filter(isKept)) };
  }

  /** Only with the profile `copy` does a topic keep all rows. A snapshot that is under way brings them back. */
  #reportLoss(topic: string, { written, ends, fault }: TopicProgress): void {
    const { configuration, problems } = this.#context;
    const hadRows = ends !== null && fault?.kind !== "removed" && written.some((offset) => offset > 0);
    if (!hadRows || configuration.own.profile !== "copy") return;
    const prefix = `${this.#options.source.topicPrefix}.`;
    const subject = topic.startsWith(prefix) ? topic.slice(prefix.length) : topic;
    problems.raise(
      createProblem(
        "rows-outdated",
        subject,
        `The topic ${topic} was created again or has lost records, so it can lack rows.`,
      ),
    );
  }

  /** Returns the topics that exist, or undefined if the brokers do not respond. The next heartbeat tries again. */
  async #list(names: readonly string[], { isExact }: { readonly isExact: boolean }) {
    const listed = await listTopics(this.#context.kafka, [this.topic, ...names]).catch((error: unknown) => {
      this.#context.logger.debug("The ends of the connector's topics are unknown", { error: messageOf(error) });
      return undefined;
    });
    const { id } = this.#reader.topic;
    if ((listed?.get(this.topic)?.id ?? id) !== id)
      throw new Error(`${this.topic} was deleted, so the source starts again.`);
    const topics = new Map(this.#progress.topics);
    for (const name of names) {
      const [known, found] = [topics.get(name) ?? unknownTopic, listed?.get(name)];
      if (found !== undefined && hasLostRecords(known, found, isExact)) this.#reportLoss(name, known);
      topics.set(name, found === undefined ? known : afterListing(known, found, isExact));
    }
    this.#progress = { ...this.#progress, topics };
    return listed;
  }
}
