/**
 * Runs one persistent query on this server: checks what it needs, starts it as a `streams` application, restarts it
 * after a failure, and collects its problems. The copy of a stored table has no application of its own. It joins that
 * of its *table set*, the stored tables that share one task, and so does a view over stored tables.
 *
 * When a view is replaced, its old version *retires*: it stops writing, but still answers reads. It is *sealed* once it
 * can no longer write, so that the new version may take over the topic. A *keeper* is a query that only stores the rows
 * of a table, and writes no topic. A *doubt* is a reason why a view that continues may be wrong.
 */

import { type CompressionName, type Kafka, KafkaError, type KafkaOptions } from "@samsa/client";
import { missingTopicOperations } from "@samsa/client/internals";
import { backoffMs, type Logger, messageOf, sleep, type Timer, type World } from "@samsa/env";
import { mergeProblems, type Problem, problemIfAny } from "@samsa/health/problems";
import type { Application, TaskStatus } from "@samsa/streams";
import {
  changelogTopicName,
  type InternalRunOptions,
  RefusedStateError,
  runWithStateStorage,
  type StateStorage,
} from "@samsa/streams/internals";
import { hasAmbiguousJsonForm } from "../../common/values/sql-type.ts";
import { dialectOf, versionOf } from "../../language/settings/statement-version.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { fetchWriterSchemas } from "../../language/sources/writer-schemas.ts";
import { LostStateError } from "../../storage/stores/lsm/lsm-rows.ts";
import { sourcesReadByPlan } from "../catalogue/new-query.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { historyLossProperty } from "../catalogue/view-definition.ts";
import type { ViewVersionLog } from "../epochs/handover-host.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import type { QueryFailure, QueryState, TrackedQuery } from "../epochs/tracked-query.ts";
import { TrackedView } from "../epochs/tracked-view.ts";
import { FailedRowError, type ProcessingError } from "../records/graph-context.ts";
import { refreshStatementOf } from "../status/remedies.ts";
import type { StatusTopic } from "../status/status-topic.ts";
import { type ViewWatch, watchView } from "../status/view-watch.ts";
import { createCompactionCheck } from "../topics/compacted-topics.ts";
import {
  deletedRecordsError,
  lateStartErrors,
  lostOffsetsError,
  mayRepeatOrSkipRecords,
  recreatedTopicError,
} from "../topics/deleted-records.ts";
import { createViewChangelog, raiseTopicLimits } from "../topics/topic-settings.ts";
import type { QueryTopology } from "../topology/query-topology.ts";
import { topicsAccessedByQuery } from "../users/authorship.ts";
import type { AclLoader, TopicAccessAuthorizer } from "../users/user.ts";
import { WiderValueError } from "../views/table/migrated-columns.ts";
import type { LongWork } from "../views/task/long-work.ts";
import { sharedStoreName } from "../views/task/shared-store.ts";
import { applicationIdOf, skipInitialRebalanceDelay } from "./application-id.ts";
import { DiskFailure } from "./disk-failure.ts";
import { sampleNewestKeys } from "./earlier-keys.ts";
import { ProblemFile } from "./problem-file.ts";
import { ProgressCheck, progressSampleIntervalMs } from "./progress-check.ts";
import { QueryCompleteness, staleMsMin } from "./query-completeness.ts";
import { QueryErrorLog } from "./query-error-log.ts";
import { buildQueryTopology } from "./query-graph.ts";
import { toStreamsRunOptions } from "./run-settings.ts";
import type { TableSet } from "./table-set.ts";
import { stoppingAtUnreadableRecords } from "./unreadable-records.ts";
import { type ViewStatistics, viewStatistics } from "./view-statistics.ts";

export interface QueryEnvironment {
  /** Each application opens its own connections with these options. */
  readonly kafka: KafkaOptions;
  /** A client that all queries share. */
  readonly admin: Kafka;
  readonly epochs: ServiceEpochs;
  readonly statusTopic: StatusTopic;
  readonly world: World;
  readonly logger: Logger;
  /** The prefix of application ids. */
  readonly prefix: string;
  readonly stateDirectory: string;
  /** Replaces the directory in simulations, where LMDB cannot run. */
  readonly openStorage?: ((applicationId: string) => StateStorage) | undefined;
  /** `host:port` at which other servers request rows from this server. */
  readonly endpoint: string | undefined;
  /** The same for consistent views. A server has one by default, because their indexes are only in the store. */
  readonly viewEndpoint?: string | undefined;
  /** Undefined if this server does not run queries of authenticated users. */
  readonly readRules: AclLoader | undefined;
}

/** The delay of the first restart after a failure; it doubles with each further one. */
export const restartMs: { readonly min: number; readonly max: number } = { min: 1000, max: 60_000 };
/**
 * How long a start waits for its topics. It is short because the query is restarted anyway, and because closing it
 * waits for the start.
 */
export const startTimeoutMs = 10_000;

/** `count` includes this failure. A passing failure of the cluster does not count as the query's own. */
export const isRepeatedFailure = (error: unknown, count: number): boolean =>
  count > 1 && !(KafkaError.is(error) && (error.retriable || error.code === "TIMED_OUT"));

/** The time that the brokers get to learn of a topic's new settings. */
const settingsDelayMs = 250;

/** A retiring view that is not sealed after this time leaves its group, which also lets the next version write. */
const sealWaitMs = 5000;
/**
 * How long a retiring view keeps working, for the SELECTs that only it can answer. Later SELECTs wait for the switch.
 */
const retirementGraceMs = 500;

export class RunningQuery implements TrackedQuery {
  query: PersistentQuery;
  target: DataSource;
  readonly replaced: AbortController = new AbortController();
  readonly graph: QueryTopology;
  readonly view: TrackedView | undefined;
  readonly watch: ViewWatch | undefined;
  readonly tableSet: TableSet | undefined;
  readonly problems: QueryErrorLog;
  readonly completeness: QueryCompleteness;
  /** The members of a table set share this object. */
  readonly diskFailure: DiskFailure;
  /** True if the query is not new, so that its group should have offsets. */
  expectsOffsets = false;
  duty: TrackedQuery["duty"] = "writing";
  readonly #environment: QueryEnvironment;
  readonly #versions: ViewVersionLog;
  readonly #problemFile: ProblemFile;
  readonly #progress = new ProgressCheck();
  #sampling: Timer | undefined;
  #application: Application | undefined;
  #failure: QueryFailure | undefined;
  #repeatedFailure: QueryFailure | undefined;
  #pausedMs = Number.NEGATIVE_INFINITY;
  #restarts = 0;
  #startedMs = 0;
  #restart: Timer | undefined;
  readonly #closing = new AbortController();
  #work: Promise<void>;

  constructor(
    query: PersistentQuery,
    target: DataSource,
    environment: QueryEnvironment,
    before: Promise<void>,
    versions: ViewVersionLog,
    tableSet?: TableSet,
  ) {
    const { world, logger, epochs, stateDirectory } = environment;
    this.tableSet = tableSet;
    this.#versions = versions;
    this.query = query;
    this.target = target;
    this.#environment = environment;
    this.diskFailure = tableSet?.diskFailure ?? new DiskFailure(world, stateDirectory);
    const isStrict = "relation" in query.plan && dialectOf(query).hasStrictReads;
    this.problems = new QueryErrorLog(query.id, { clock: world.clock, logger, isStrict });
    this.watch = watchView(this, epochs, environment.statusTopic);
    this.view =
      target.view?.hasEpochs || tableSet
        ? new TrackedView(this, query, epochs, versions, target.stored && tableSet?.progress)
        : undefined;
    this.graph =
      this.view?.graph ??
      buildQueryTopology(query, target, stoppingAtUnreadableRecords(query, this.problems.note), {
        guard: this.watch?.migrations,
        onUnchangedValue: createCompactionCheck(environment.admin, this.problems.note),
        closing: this.closing,
        failuresOf: isStrict ? this.watch?.status.failuresOf : undefined,
      });
    this.completeness = new QueryCompleteness(this, epochs, this.#closing.signal);
    this.#problemFile = new ProblemFile(world.files, logger, `${stateDirectory}/${this.applicationId}`);
    this.#work = before.then(() => this.#restoreProblems()).then(() => this.#start());
    if (tableSet === undefined) this.#sampleProgress();
    if (query.retirement) void this.#retire();
  }

  get application(): Application | undefined {
    return this.tableSet?.application ?? this.#application;
  }

  /** Aborts when the query is terminated, or this server stops. */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  get applicationId(): string {
    return this.applicationIdOf(this.query.id);
  }

  applicationIdOf(queryId: string): string {
    return applicationIdOf(this.#environment.prefix, queryId);
  }

  get state(): QueryState {
    if (this.failure !== undefined) return "ERROR";
    if (this.tableSet !== undefined && this.query.isPaused) return "PAUSED";
    if (this.tableSet !== undefined && this.tasks.length > 0 && this.view?.task === undefined) return "STARTING";
    const state = this.application?.state;
    if (state === undefined || state === "starting") return "STARTING";
    return state === "paused" ? "PAUSED" : "RUNNING";
  }

  /** The tasks on this server. */
  get tasks(): readonly TaskStatus[] {
    // The tasks of a consistent view's sources do nothing.
    const tasks = this.application?.tasks.filter(({ name }) => this.view === undefined || name === "0_0") ?? [];
    // The task of a table set has the lag of all its tables.
    return this.tableSet === undefined ? tasks : tasks.map(({ name }) => ({ name, lag: this.view?.lag ?? 0 }));
  }

  /** Why the query is not running. */
  get failure(): QueryFailure | undefined {
    return this.#failure ?? this.tableSet?.failure;
  }

  /**
   * Why the query keeps failing, once the failures have made its result stale. The reason outlasts the restarts. It
   * ends when the query has passed the time of the failure on any server, or has run for a while without a failure.
   */
  get lastingFailure(): string | undefined {
    const { completeness } = this;
    const failure = this.#recentRepeatedFailure;
    return failure && completeness.lastCompleteMs < failure.timeMs && completeness.isStale ? failure.reason : undefined;
  }

  get #recentRepeatedFailure(): QueryFailure | undefined {
    const [own, ofSet] = [this.#repeatedFailure, this.tableSet?.repeatedFailure];
    const failure = (ofSet?.timeMs ?? 0) > (own?.timeMs ?? 0) ? ofSet : own;
    // The rows of a keeper's table come from other producers, and a SELECT can read them from the topic.
    if (failure === undefined || this.query.isPaused || (this.query.isKeeper && !this.watch)) return undefined;
    return this.#environment.world.clock.nowMs() - failure.timeMs < 2 * restartMs.max ? failure : undefined;
  }

  /** A short pause is like any other delay. A pause from before this server's start has lasted for an unknown time. */
  get isLongPaused(): boolean {
    return this.query.isPaused && this.#environment.world.clock.monotonicMs() - this.#pausedMs > staleMsMin;
  }

  /** Why a view keeps its last state until it is replaced, or until a table is read again. */
  get stopReason(): string | undefined {
    return this.watch?.status.get("stop") ?? this.watch?.sources.stopReason;
  }

  /** Why a view is stopped or may be wrong. */
  get viewProblems(): Problem[] {
    return this.watch === undefined
      ? []
      : [...this.watch.status.problems, ...this.#doubtsOfCopies, ...this.watch.sources.problems];
  }

  get #doubtsOfCopies(): Problem[] {
    return (this.view?.copies ?? []).flatMap(({ watch, query }) => {
      const withRemedy = (detail: string): string => {
        const refresh = refreshStatementOf(this.target, { allowsHistoryLoss: detail.includes(historyLossProperty) });
        return `${detail} Then run ${refresh} Or acknowledge it for the query ${query.id}.`;
      };
      const doubts = watch?.status.problems ?? [];
      return doubts.map((doubt) => ({ ...doubt, details: doubt.details.map(withRemedy) }));
    });
  }

  /** The query's problems on this server, the worst first. */
  listProblems(): Problem[] {
    return mergeProblems([
      ...problemIfAny("query-failed", "", [this.failure?.reason]),
      ...problemIfAny("query-stalled", "", this.#progress.reasonsAt(this.#environment.world.clock.monotonicMs())),
      ...this.viewProblems,
      ...(this.watch?.status.rowProblems ?? []),
      ...(this.watch?.sources.columnProblems ?? []),
      ...this.problems.unacknowledged,
    ]);
  }

  /** The long work of a member of a table set, on whichever server it runs. */
  get longWork(): LongWork | undefined {
    return this.tableSet?.progress.longWorkOf(this.query.id);
  }

  describeView(): Promise<ViewStatistics> {
    return viewStatistics(this, this.#environment.admin);
  }

  /** Takes a change in the catalogue that keeps the plan, such as PAUSE. */
  follow(query: PersistentQuery, target: DataSource): void {
    const before = this.query;
    if (target.view !== undefined) this.target = target;
    if (query === before) return;
    this.query = query;
    if (!before.isPaused) this.#pausedMs = this.#environment.world.clock.monotonicMs();
    if (query.isPaused) this.#application?.pause();
    else if (before.isPaused) this.#application?.resume();
    if (query.retirement && !before.retirement) void this.#retire();
    this.view?.follow();
    this.tableSet?.follow();
  }

  async #retire(): Promise<void> {
    if (this.#application !== undefined || this.tableSet?.has(this))
      await sleep(this.#environment.world.clock, retirementGraceMs, { signal: this.#closing.signal });
    this.duty = "serving";
    this.view?.task?.notify();
    if (this.tableSet !== undefined) {
      this.#restart?.cancel();
      this.#work = this.#work.then(() => this.#start());
      return;
    }
    if (this.view !== undefined && !this.query.isPaused && this.#failure === undefined)
      await sleep(this.#environment.world.clock, sealWaitMs, { signal: this.#closing.signal });
    if (this.#isClosed || this.query.retirement === "sealed") return;
    this.duty = "left";
    this.#work = this.#work.then(() => {
      const application = this.#application;
      this.#application = undefined;
      return application && this.#end(application);
    });
  }

  /** Stops the query if its author lacks a permission. It is retried like after any failure. */
  checkAccess(authorize: TopicAccessAuthorizer): void {
    const application = this.#application;
    const refusal = this.#refusalBy(authorize);
    if (refusal !== undefined && !this.query.retirement) this.tableSet?.fail(this, new Error(refusal));
    if (application === undefined || refusal === undefined || this.#isClosed) return;
    this.#work = this.#end(application);
    this.#failed(new Error(refusal));
  }

  /**
   * Leaves the query's group, and joins it again when `wait` has ended. The application gets a new process id, because
   * these ids break ties for a free task. With fixed ids, two servers could pass a view back and forth for ever.
   */
  async leaveUntil(wait: () => Promise<void>): Promise<void> {
    const application = this.#application;
    if (application === undefined || this.#isClosed) return;
    this.#environment.logger.info(`${this.query.id} leaves its group, to spread the views over the servers`);
    this.#application = undefined;
    this.#work = this.#end(application);
    try {
      await this.#work;
      await wait();
    } finally {
      this.#work = this.#start({ needsNewProcessId: true });
    }
  }

  /** Resolves when the application has stopped, even if that failed. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.view?.close();
    this.tableSet?.leave(this);
    this.#restart?.cancel();
    this.#sampling?.cancel();
    await this.#work;
    if (this.#application !== undefined) await this.#end(this.#application);
    await this.#problemFile.written;
  }

  async #restoreProblems(): Promise<void> {
    const { clusterId } = this.#environment.admin.cluster.metadata;
    const earlier = await this.#problemFile.read(clusterId, this.query.statement);
    this.problems.restore(earlier, (problems) => this.#problemFile.write(problems));
  }

  #sampleProgress(): void {
    const { clock } = this.#environment.world;
    const starting = this.state === "STARTING" ? ({ state: "starting", taskPositions: [] } as const) : undefined;
    this.#progress.sample(starting ?? this.#application, clock.monotonicMs(), this.view?.task?.isReading === false);
    if (this.#recentRepeatedFailure !== undefined) this.completeness.keepMeasuring();
    this.#sampling = clock.setTimer(progressSampleIntervalMs, () => this.#sampleProgress(), { background: true });
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  async #end(application: Application): Promise<void> {
    await application.close().catch((error: unknown) => {
      this.#environment.logger.warn(`${this.query.id} was not shut down cleanly`, { error });
    });
  }

  #refusalBy(authorize: TopicAccessAuthorizer): string | undefined {
    const { author } = this.query;
    return author && authorize(author, topicsAccessedByQuery(this.query, this.target));
  }

  /** The application reports missing topics. */
  async #fetchPartitionCounts(): Promise<void> {
    const { hashedTopics, partitionSamples } = this.graph;
    const names = [...partitionSamples].flatMap(([name, { isJoined }]) =>
      isJoined || hashedTopics.has(name) ? [name] : [],
    );
    if (names.length === 0) return;
    for (const topic of await this.#environment.admin.admin().topics.describe(names)) {
      if (topic.error !== undefined) continue;
      if (hashedTopics.has(topic.name)) hashedTopics.set(topic.name, topic.partitions.length);
      const sample = partitionSamples.get(topic.name);
      if (sample?.isJoined) sample.partitionCount = topic.partitions.length;
    }
  }

  /** Runs beside the query, which does not wait for it. */
  async #sampleJoinedTables(): Promise<void> {
    const { admin, logger } = this.#environment;
    for (const { kind, topic, window } of sourcesReadByPlan(this.query.plan)) {
      const sample = this.graph.partitionSamples.get(topic);
      if (kind !== "TABLE" || window !== undefined || !sample?.isJoined || sample.partitionCount === 1) continue;
      try {
        for (const reason of await sampleNewestKeys(admin, topic, sample, this.#closing.signal))
          this.problems.note({ doing: `joining ${topic}`, reason });
      } catch (error) {
        if (this.#isClosed) return;
        logger.warn(`${this.query.id} could not check how ${topic} is partitioned: ${messageOf(error)}`);
      }
    }
  }

  async #reportLostOffsets(group: string): Promise<void> {
    const { admin, logger } = this.#environment;
    const options = { timeoutMs: startTimeoutMs };
    try {
      for (const error of await lateStartErrors(admin, { applicationId: group, query: this.query }, options))
        this.problems.note(error);
      // A consistent view has its positions in its state.
      if (!this.expectsOffsets || this.view !== undefined) return;
      const committed = await admin.admin().groups.offsets(group, options);
      const restarted = { applicationId: group, query: this.query, targetTopic: this.target.topic };
      for (const { topic } of sourcesReadByPlan(this.query.plan)) {
        if (committed.some((each) => each.topic === topic)) continue;
        if (!(await mayRepeatOrSkipRecords(admin, restarted, topic, options))) continue;
        this.problems.note(lostOffsetsError(topic));
        // With other offsets, another server may be in its first read.
        if (committed.length === 0) this.watch?.input.doubt(topic, `The view has lost its offsets in ${topic}.`);
      }
    } catch (error) {
      if (!this.#isClosed)
        logger.warn(`${this.query.id} could not check whether its offsets were lost: ${messageOf(error)}`);
    }
  }

  /** Rejects if the author lacks a permission. */
  async #requirePermissions(): Promise<void> {
    if (this.query.author === undefined) return;
    const { admin, readRules } = this.#environment;
    if (readRules === undefined)
      throw new Error(
        `The query cannot run, because this server cannot read the permissions of its author ${this.query.author.principal}.`,
      );
    const refusal = this.#refusalBy(await readRules(admin));
    if (refusal !== undefined) throw new Error(refusal);
  }

  async #start({ needsNewProcessId = false } = {}): Promise<void> {
    if (this.#isClosed || this.duty === "left") return;
    if (this.tableSet && this.query.retirement) return this.#enter(this.tableSet);
    const { logger, world } = this.#environment;
    try {
      await this.#requirePermissions();
      if (this.query.outdatedBecause !== undefined) throw new Error(this.query.outdatedBecause);
      for (const source of sourcesReadByPlan(this.query.plan)) requireRegistry(source, this.query);
      await this.tableSet?.started;
      if (!this.target.stored) await this.view?.createProgressTopic();
      await this.watch?.input.start();
      if (this.tableSet !== undefined) return await this.#join(this.tableSet);
      if (!this.query.isKeeper) await fetchWriterSchemas(this.target);
      await this.#fetchPartitionCounts();
      const options = this.#options();
      if (this.view !== undefined) {
        const changelog = changelogTopicName(options.applicationId, sharedStoreName);
        await createViewChangelog(this.#environment.admin, changelog, { timeoutMs: startTimeoutMs });
      }
      await skipInitialRebalanceDelay(this.#environment, options.applicationId);
      await this.#reportLostOffsets(options.applicationId);
      const application = await runWithStateStorage(
        this.graph.builder,
        {
          ...options,
          isFromInPast: true,
          needsNewProcessId,
          ...this.view?.runOptions,
          topicIds: this.query.topicIds,
          onFromObsolete: (topic) => void this.graph.firstOffsets.delete(topic),
          ...this.lossListeners,
        },
        this.#environment.openStorage?.(options.applicationId),
      );
      this.#application = application;
      this.#startedMs = world.clock.monotonicMs();
      this.#failure = undefined;
      if (this.query.isPaused) application.pause();
      if (!this.#isClosed) void this.#sampleJoinedTables();
      application.running().then(
        () => {
          this.expectsOffsets = true;
        },
        () => {},
      );
      application.ended.catch((error: unknown) => {
        if (this.#application !== application) return;
        if (error instanceof RefusedStateError) this.#work = this.#work.then(() => this.#raiseLimitsAndStart(error));
        else this.#failed(error);
      });
    } catch (error) {
      this.#failed(error);
    }
    logger.debug(`${this.query.id} is ${this.state}`);
  }

  /** The compression of the view's own topic. Undefined for any other topic. */
  compressionOf(topic: string): CompressionName | undefined {
    return topic === this.target.topic ? this.target.view?.compression : undefined;
  }

  get lossListeners(): Pick<InternalRunOptions, "onRecreated" | "onDeleted" | "onCompacted"> {
    return {
      onRecreated: (topic) => {
        this.#reportLoss(recreatedTopicError(topic));
        this.watch?.input.recreated(topic);
      },
      onDeleted: (records) => {
        const error = deletedRecordsError(records);
        this.#reportLoss(error);
        this.watch?.input.lostRecords(records.topic, error.reason);
      },
      onCompacted: this.watch?.input.compacted,
    };
  }

  /** Each server looks for the topic, so that all servers report if it is missing. */
  async #join(tableSet: TableSet): Promise<void> {
    const { admin } = this.#environment;
    const options = { timeoutMs: startTimeoutMs, signal: this.closing };
    const [topic] = await admin.admin().topics.describe([this.target.topic], options);
    if (topic?.error !== undefined) throw topic.error;
    // A refused record would fail the transaction of the whole table set.
    if (!this.target.stored && (await missingTopicOperations(admin, [this.target.topic], ["WRITE"])).size > 0)
      throw new Error(`The server's own user lacks WRITE on the topic ${this.target.topic}.`);
    if (!this.#isClosed) this.#enter(tableSet);
  }

  #enter(tableSet: TableSet): void {
    if (tableSet.has(this)) return;
    const { world } = this.#environment;
    this.#failure = undefined;
    const joinedMs = world.clock.monotonicMs();
    tableSet.join(this, (error) => {
      if (world.clock.monotonicMs() - joinedMs > restartMs.max) this.#restarts = 0;
      this.#failed(error);
    });
  }

  /** The query repeats its work since the last commit. */
  async #raiseLimitsAndStart(error: RefusedStateError): Promise<void> {
    const { admin, logger, world } = this.#environment;
    const signal = this.#closing.signal;
    this.#application = undefined;
    const isRaised = await raiseTopicLimits(admin, error.topic, { timeoutMs: startTimeoutMs, signal }).catch(
      () => false,
    );
    if (!isRaised) return this.#failed(error);
    logger.info(`${this.query.id} has raised the limits of ${error.topic}, which refused a record`);
    await sleep(world.clock, settingsDelayMs, { signal });
    await this.#start();
  }

  #options(): InternalRunOptions {
    const { kafka, stateDirectory, viewEndpoint } = this.#environment;
    const endpoint = this.view === undefined ? this.#environment.endpoint : viewEndpoint;
    return {
      ...kafka,
      ...toStreamsRunOptions(this.query, this.view !== undefined),
      applicationId: this.applicationId,
      stateDirectory,
      startTimeoutMs,
      compressionOf: (topic) => this.compressionOf(topic),
      onBadRecord: ({ message, cause }) => {
        if (cause instanceof FailedRowError) return "stop";
        this.problems.note({ code: "records-skipped", doing: "processing a record", reason: message });
        return "skip";
      },
      ...(endpoint === undefined ? {} : { endpoint }),
    };
  }

  #reportLoss(error: ProcessingError): void {
    this.problems.note(error);
    if (this.query.replacement?.allowsHistoryLoss === false)
      void this.#versions.advance(this.query, "cancel", error.reason);
  }

  #failed(error: unknown): void {
    if (this.#isClosed) return;
    const { world, logger } = this.#environment;
    const { clock } = world;
    // After a long run without failures, the restart delay starts again at its minimum.
    if (this.#application !== undefined && clock.monotonicMs() - this.#startedMs > restartMs.max) this.#restarts = 0;
    const delayMs = Math.min(backoffMs(restartMs, this.#restarts++), this.diskFailure.note(error));
    this.#application = undefined;
    const remedy = error instanceof LostStateError ? ` Run ${refreshStatementOf(this.target)}` : "";
    const reason = messageOf(error) + remedy;
    this.#failure = { reason, timeMs: clock.nowMs() };
    if (error instanceof WiderValueError) this.watch?.status.raise("stop", reason);
    logger.error(`${this.query.id} failed and restarts in ${delayMs / 1000} s: ${reason}`);
    const isRepeated = isRepeatedFailure(error, this.#restarts);
    this.#repeatedFailure = isRepeated ? this.#failure : undefined;
    if (this.query.replacement && isRepeated) void this.#versions.advance(this.query, "cancel", reason);
    this.#restart = clock.setTimer(delayMs, () => {
      this.#work = this.#work.then(() => this.#start());
    });
  }
}

/**
 * Without a registry, records would be skipped as invalid, or times read in the wrong unit. Earlier releases read
 * JSON_SR without its schema, so their queries still run if no column depends on an encoding.
 */
function requireRegistry(source: DataSource, query: PersistentQuery): void {
  const isEncoded = source.columns.some(({ type }) => hasAmbiguousJsonForm(type));
  const readsPlainJson = !versionOf(query).readsJsonSchemas && source.envelope === undefined && !isEncoded;
  const formats = [source.valueFormat, ...(columnsWithRole(source, "key").length > 0 ? [source.keyFormat] : [])];
  const format = formats.find(
    ({ name, schemas }) => schemas?.registry.isConfigured === false && !(name === "JSON_SR" && readsPlainJson),
  );
  if (format !== undefined)
    throw new Error(
      `${source.name} has the format ${format.name}, but this server has no schema registry. Start it with --registry.`,
    );
}
