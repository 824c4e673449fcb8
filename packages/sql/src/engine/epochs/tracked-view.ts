/**
 * What one server knows of a consistent view, or of a copy of a stored table: the published steps, and the task if this
 * server is the owner. Every server has a `TrackedView` for each view, and fills `steps` from the view's progress
 * topic.
 *
 * A read chooses its step from `steps`. The task gets its *barriers* from here, which are the parts of epochs that
 * concern this view (`views/task/barriers.ts`).
 *
 * A busy stored table publishes steps from memory between its checkpoints. After a crash, the next owner *replays*
 * those steps. Invariant: `isKnown` is false while readers can have seen later rows of a table than this server has.
 */

import {
  areSameEnds,
  coversEnds,
  Deadline,
  decodeViewProgress,
  isAtEnds,
  progressTopicSuffix,
  type TopicEnds,
  type ViewProgress,
} from "@samsa/client/internals";
import type { InternalRunOptions, WholeTaskContext, WholeTaskProcessor } from "@samsa/streams/internals";
import { settingValueOf, watermarkOptionsOf } from "../../language/settings/settings.ts";
import { addedColumnsOf, type DataSource, type ViewIndex } from "../../language/sources/source.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { sharedTablesOf } from "../catalogue/view-sharing.ts";
import { tableLookupsOf } from "../dataflow/lookup-plan.ts";
import { allNodes, allScans, hasClock } from "../dataflow/nodes.ts";
import { offsetsBetween } from "../topics/offsets-between.ts";
import { fetchRowBytesMax } from "../topics/topic-settings.ts";
import type { SharedTables } from "../views/table/table-reader.ts";
import { buildTableTopology } from "../views/table/table-topology.ts";
import {
  type Barrier,
  barrierAt,
  fitsEpoch,
  isPartOf,
  isValidAt,
  lacksAddedColumn,
  type OutdatedColumns,
  pausedViewAt,
  rankOf,
  type StepProgress,
} from "../views/task/barriers.ts";
import { smallSegments } from "../views/task/shared-store.ts";
import { type BarrierSource, ViewTask } from "../views/task/view-task.ts";
import { buildWholeTopology } from "../views/task/whole-topology.ts";
import { ensureInternalTopic } from "./epoch-log.ts";
import { epochIntervalMs } from "./epoch-pacing.ts";
import { createHandoverHost, type ViewVersionLog } from "./handover-host.ts";
import { LimitedWait } from "./limited-wait.ts";
import { isLoaded, type LogTail } from "./log-tails.ts";
import { createColumnTest, isAmong, listReadColumns, type ReadColumn } from "./read-columns.ts";
import { withRetirement } from "./retirement.ts";
import { type ServiceEpochs, viewKeyOf } from "./service-epochs.ts";
import { SilentOwner } from "./silent-owner.ts";
import { StepLease } from "./step-lease.ts";
import type { TableSetProgress } from "./table-set-progress.ts";
import type { TrackedQuery } from "./tracked-query.ts";

/** Beyond `max` steps, only the `recent` steps and the steps of remembered epochs are kept. */
const keptSteps = { recent: 32, max: 256 };
const openTimeoutMs = 10_000;
export const idleFetchWaitMs = 5000;
/** Shorter than the session of a view's task, which began before the view last advanced. */
const cutOffMsMin = 5000;

/**
 * Whether reads may use the steps. A table that becomes stored was read from its topic so far, and reads must not go
 * back. The phases can repeat and overlap, when the progress topic is replaced.
 *
 *     open ─▶ sampling the topic's ends ─▶ waiting for a step that covers them ─▶ open
 */
type ReadGate = { readonly name: "open" | "sampling" } | { readonly name: "waiting"; readonly ends: readonly number[] };

export class TrackedView implements BarrierSource {
  readonly running: TrackedQuery;
  /** The key in `ServiceEpochs.views`. A stored table's key is not its topic, because views can read that topic. */
  readonly topic: string;
  readonly graph: ReturnType<typeof buildWholeTopology>;
  readonly tail: LogTail;
  /** The SELECTs that are reading the view. They may finish even if the view is replaced. */
  readonly reads: Set<object> = new Set();
  /** In the order of their records' offsets. A step without a record has the offset of the previous step. */
  steps: (StepProgress & { readonly offset: number })[] = [];
  task: ViewTask | undefined;
  /** The indexes in the current catalogue, which can be newer than the query's target. */
  indexes: readonly ViewIndex[] = [];
  /** The rows contain all that the original sources had committed at this time. Undefined during the first read. */
  completeMs: number | undefined;
  /** By the monotonic clock: when `completeMs` last advanced. */
  advancedMs: number;
  readonly lease: StepLease;
  readonly readColumns: readonly ReadColumn[];
  readonly ownerWait: LimitedWait;
  /** Runs while neither the brokers nor the owner can name the last step. */
  readonly confirmationWait: LimitedWait;
  readonly silentOwner: SilentOwner;
  /** The view's `commit.interval.ms`. */
  readonly intervalMs: number;
  /** Whether the view has a watermark. */
  readonly isTimed: boolean;
  readonly #epochs: ServiceEpochs;
  readonly #versions: ViewVersionLog;
  /** Runs from this server's first attempt to replay the steps after a checkpoint. */
  readonly #replayWait: LimitedWait;
  readonly #hasClock: boolean;
  readonly #readsOwnColumns: ReturnType<typeof createColumnTest>;
  readonly #isTable: boolean;
  /** The ids of the copies whose task this view shares. */
  readonly #copyIds: readonly string[];
  /** The views that share the task of this copy. */
  #readers: readonly TrackedView[] = [];
  #topicId: string | undefined;
  /** The first epoch after the connector has looked for the migrations up to `table`; Infinity until it has. */
  #survey: { readonly table: DataSource; epoch: number } | undefined;
  #gate: ReadGate = { name: "open" };
  /** The newest epoch, sample and steps at the last `notify`. */
  #news: readonly unknown[] = [];

  /** `shared` is set for a stored table. Its table set then adds the steps, and decides whether reads use this copy. */
  constructor(
    running: TrackedQuery,
    query: PersistentQuery,
    epochs: ServiceEpochs,
    versions: ViewVersionLog,
    shared?: TableSetProgress,
  ) {
    const { target, problems } = running;
    const progressTopic =
      shared?.tail.topic ??
      running.applicationIdOf(query.lineage?.progressQueryId ?? query.id) + progressTopicSuffix(target.topic);
    this.running = running;
    this.#isTable = shared !== undefined;
    this.#copyIds = sharedTablesOf(query).map(({ stored }) => stored.id);
    this.topic = viewKeyOf(target);
    this.graph = shared
      ? buildTableTopology(query, target, progressTopic, problems.note, () => running.target)
      : buildWholeTopology(query, target, progressTopic, problems.note);
    this.#versions = versions;
    this.intervalMs = Number(settingValueOf(query.properties, "commit.interval.ms"));
    this.#epochs = epochs;
    this.advancedMs = epochs.clock.monotonicMs();
    this.#hasClock = hasClock(this.graph.view.dataflow.root);
    this.isTimed = allScans(this.graph.view.dataflow.root).some(({ isTimed }) => isTimed);
    this.#readsOwnColumns = createColumnTest(this.graph.view.dataflow.root);
    this.readColumns = shared ? [] : listReadColumns(this.graph.view.dataflow.root);
    this.tail =
      shared?.tail ??
      epochs.tails.follow(progressTopic, {
        prepare: async () => {
          await this.createProgressTopic();
          this.#topicId = (await epochs.kafka.admin().topics.describe([this.topic]))[0]?.id;
          this.steps = [];
        },
        take: ({ value, offset }) => {
          const progress = decodeViewProgress(value);
          // All versions of a view share the progress topic. The first version's records name no writer.
          if (progress !== undefined && JSON.parse(String(value)).writer !== (query.lineage && query.id)) return true;
          // The offsets in a restored backup are those of the original.
          if (progress !== undefined && (isLoaded(this.tail) || progress.topicId === this.#topicId))
            this.add(progress, offset);
          return progress !== undefined;
        },
      });
    this.lease = shared?.lease ?? new StepLease(this.tail, epochs);
    this.silentOwner = new SilentOwner(epochs.clock);
    this.ownerWait = new LimitedWait(epochs.clock);
    this.confirmationWait = new LimitedWait(epochs.clock);
    this.#replayWait = new LimitedWait(epochs.clock);
    epochs.versions.add(this);
    if (query.properties.has("commit.interval.ms") && this.intervalMs <= epochIntervalMs)
      running.closing.addEventListener("abort", epochs.pacing.hurry([this], this.intervalMs));
    if (query.replacement === undefined && !shared) epochs.views.set(this.topic, this);
    epochs.request(epochIntervalMs);
  }

  get queryId(): string {
    return this.running.query.id;
  }

  /** The topics that the view reads directly, without the topics of consistent views. */
  get sourceTopics(): string[] {
    return this.graph.view.plan.sources.filter((source) => !this.#isConsistent(source)).map(({ topic }) => topic);
  }

  get #viewTopics(): string[] {
    return this.graph.view.plan.sources.filter((source) => this.#isConsistent(source)).map(({ topic }) => topic);
  }

  /** A replacement can have made the source consistent since this view was planned. */
  #isConsistent({ topic, view }: DataSource): boolean {
    if (view === undefined || (this.#takesLastRows && this.#epochs.terminatedTopics.has(topic))) return false;
    return view.hasEpochs || this.#epochs.views.has(topic);
  }

  /** Whether the view continues with the last rows of a paused or terminated input, as a view in stages does. */
  get #takesLastRows(): boolean {
    return !this.running.query.waitsForInputs;
  }

  #usesLastRowsOf(input: TrackedView): boolean {
    return this.#takesLastRows && input.isPaused && input.steps.length > 0;
  }

  /** Directly, or through other views. */
  get #readsPausedView(): boolean {
    return this.inputViews.some((view) => view.isPaused || view.#readsPausedView);
  }

  /** Whether an input has continued with the last rows of a stopped view. Such a state belongs to no single epoch. */
  #hasLastRows({ hasPausedInput, sources }: Barrier): boolean {
    return hasPausedInput === true || [...sources.keys()].some((topic) => this.#epochs.terminatedTopics.has(topic));
  }

  /** Whether `steps` is loaded and lacks no published step. Around a replacement, an empty list is not trusted. */
  get isKnown(): boolean {
    return this.#hasSteps && !this.mayLackPublishedSteps;
  }

  /** Unlike a live query, a SELECT can also use the last known step of a table that may lack later steps. */
  get isReadable(): boolean {
    return this.#hasSteps && !this.awaitsReplay;
  }

  get #hasSteps(): boolean {
    const { lineage, retirement } = this.running.query;
    const gate = this.#gate;
    if (gate.name === "waiting" && coversEnds(this.steps.at(-1)?.ends, gate.ends)) this.#gate = { name: "open" };
    if (this.#gate.name !== "open") return false;
    return isLoaded(this.tail) && (this.steps.length > 0 || (lineage ?? retirement) === undefined);
  }

  /**
   * Whether readers can have seen later rows of this table than this server has. This is so until a new owner has taken
   * its first step, until an owner that was alone has noticed this server, or until the first checkpoint after the
   * steps were loaded again.
   */
  get mayLackPublishedSteps(): boolean {
    const [last, { task }] = [this.steps.at(-1), this];
    if (last === undefined || !this.#isTable) return false;
    if (task !== undefined && (task.publishedStep || task.firstStep) > last.step) return true;
    return last.hasUnlistedSteps === true && last.step > (task?.publishedStep ?? 0);
  }

  /** False if the checkpoint contains the last recorded step, or if the replay has failed or not begun in time. */
  get awaitsReplay(): boolean {
    this.#timeReplay();
    if (!this.mayLackPublishedSteps || (this.#replayWait.isOver && !this.task?.isInStep)) return false;
    const last = this.steps.at(-1);
    return last?.hasUnlistedSteps === true || last?.step !== this.task?.checkpointStep;
  }

  #timeReplay(): void {
    if (!this.mayLackPublishedSteps) this.#replayWait.reset();
    else if ((this.task ?? this.running.failure) !== undefined) this.#replayWait.start();
  }

  /** Whether the task runs here, and `steps` also contains the steps of the former owners. */
  get hasLastSteps(): boolean {
    return (
      this.task !== undefined && this.task.firstStep <= (this.steps.at(-1)?.step ?? 0) && !this.mayLackPublishedSteps
    );
  }

  /** Whether the task can have moved to another server while this server cannot reach the brokers. */
  get isCutOff(): boolean {
    if (this.lease.hasBrokers || this.task === undefined) return false;
    return this.#epochs.clock.monotonicMs() - this.advancedMs > cutOffMsMin;
  }

  /**
   * Earlier reads of the table's topic returned all its records, so the first read of the copy must contain them too.
   */
  async skipStepsBeforeNow(): Promise<void> {
    const { clock, log } = this.#epochs;
    const { target, closing } = this.running;
    this.#gate = { name: "sampling" };
    await this.#epochs.sampleNow(new Deadline(clock, openTimeoutMs, closing)).catch(() => {});
    const ends = log.recent.at(-1)?.ends.get(target.topic);
    this.#gate = ends === undefined ? { name: "open" } : { name: "waiting", ends };
    this.#epochs.notify();
  }

  /** Whether this view, or a view that it reads, takes no steps. */
  get isStopped(): boolean {
    const { failure, stopReason, query } = this.running;
    return (
      (failure ?? stopReason) !== undefined ||
      query.isPaused ||
      (!this.#takesLastRows && this.#readsPausedView) ||
      this.inputViews.some((view) => view.isStopped && !this.#usesLastRowsOf(view))
    );
  }

  get isPaused(): boolean {
    return this.running.query.isPaused;
  }

  get isRead(): boolean {
    return this.#epochs.views.get(this.topic) === this;
  }

  /** The number of source offsets between the last step and the newest epoch. */
  get lag(): number {
    const [newest, read] = [this.#epochs.log.recent.at(-1)?.ends, this.steps.at(-1)?.sources];
    let lag = 0;
    for (const topic of new Set(this.sourceTopics))
      lag += offsetsBetween(read?.get(topic) ?? [], newest?.get(topic) ?? []);
    return lag;
  }

  get isUrgent(): boolean {
    return this.#epochs.pacing.urgentTopics.includes(this.topic);
  }

  /** Called when the view's query has changed in the catalogue. */
  follow(): void {
    if (this.running.query.replacement === undefined) this.#epochs.views.set(this.topic, this);
    this.#epochs.notify();
  }

  /** The consistent views that this view reads directly. */
  get inputViews(): TrackedView[] {
    const views: TrackedView[] = [];
    for (const source of this.graph.view.plan.sources) {
      const view = this.#isConsistent(source) && this.#epochs.views.get(source.topic);
      if (view) views.push(view);
    }
    return views;
  }

  /** The copies whose task this view shares. */
  get copies(): TrackedQuery[] {
    return this.#copyIds.flatMap((id) => this.running.tableSet?.copyOf(id) ?? []);
  }

  /** The stopped views that this view waits for, which can include the view itself. */
  get stoppedViews(): TrackedView[] {
    const upstream = this.inputViews.flatMap((view) => view.stoppedViews);
    return this.running.stopReason === undefined ? upstream : [...upstream, this];
  }

  /** Includes the sources of the views that this view reads. */
  get allSourceTopics(): string[] {
    return [...new Set([...this.sourceTopics, ...this.inputViews.flatMap((view) => view.allSourceTopics)])];
  }

  /** Whether this view, or a view that it reads, uses one of these columns of a database's table. */
  readsColumns(topic: string, columns: readonly string[]): boolean {
    const source = this.running.target;
    const added = addedColumnsOf(source).slice(0, this.steps.at(-1)?.addedColumns ?? 0);
    if (added.some(({ name }) => isAmong({ source, name }, topic, columns))) return true;
    return this.#readsOwnColumns(topic, columns) || this.inputViews.some((view) => view.readsColumns(topic, columns));
  }

  #readsAny(outdated: OutdatedColumns | undefined): boolean {
    for (const [topic, columns] of outdated ?? []) if (this.readsColumns(topic, columns)) return true;
    return false;
  }

  createProgressTopic(): Promise<void> {
    return ensureInternalTopic(this.#epochs.kafka, this.tail.topic, { "cleanup.policy": "compact", ...smallSegments });
  }

  get runOptions(): Pick<InternalRunOptions, "openWholeTask" | "fetchWaitMsMax"> {
    return {
      openWholeTask: this.openTask,
      // An open transaction holds back the watermark, and only the end of a fetch reports that transaction.
      fetchWaitMsMax: this.isTimed ? undefined : idleFetchWaitMs,
    };
  }

  readonly openTask = async (context: WholeTaskContext, tables?: SharedTables): Promise<WholeTaskProcessor> => {
    const deadline = new Deadline(context.kafka.cluster.world.clock, openTimeoutMs, context.signal);
    const { format } = this.graph.view;
    await this.running.watch?.sources.confirmStop(deadline);
    const [firstEpoch, rowBytesMax] = await Promise.all([
      this.#sampleAfterSurvey(deadline),
      format && fetchRowBytesMax(context.kafka, this.topic, deadline.remaining),
      this.#versions.catchUp(deadline),
    ]);
    context.signal.throwIfAborted();
    const handoverHost = this.running.query.lineage && createHandoverHost(this, this.#epochs, this.#versions);
    const watermarks = watermarkOptionsOf(this.running.query.properties);
    const stepIntervalMs = this.intervalMs > epochIntervalMs ? this.intervalMs : 0;
    const currentOf = ({ name }: DataSource): DataSource | undefined => this.#epochs.sources.get(name);
    this.task = await ViewTask.open(
      {
        ...this.graph.view,
        format: format && { ...format, rowBytesMax },
        barriers: this,
        currentTable: () => currentOf(this.running.target),
        readPermits: this.#epochs.readPermits,
        // A table keeps its bad values by column. No member may abort the transaction of its table set when it closes.
        ...(!this.#isTable && { guard: this.running.watch?.migrations }),
        ...(tables === undefined && { closing: this.running.closing }),
        ...(tables && !this.#isTable && { shared: { ...tables, id: this.running.query.id, currentOf } }),
        watermarks,
        stepIntervalMs,
        firstEpoch,
        handoverHost,
      },
      context,
    );
    this.#configureTask();
    this.ownerWait.reset();
    this.#timeReplay();
    return this.#isTable ? this.task : withRetirement(this.task, context, this.running, this.#versions);
  };

  /** Returns an epoch that has all commits so far, and says which columns a connector has yet to write. */
  async #sampleAfterSurvey(deadline: Deadline): Promise<number> {
    const survey = { table: this.running.target, epoch: Number.POSITIVE_INFINITY };
    this.#survey = survey;
    try {
      await this.running.watch?.sources.confirmColumns(deadline);
      survey.epoch = await this.#epochs.sampleNow(deadline, this.#hasClock);
      return survey.epoch;
    } catch (error) {
      if (this.#survey === survey) this.#survey = undefined;
      throw error;
    }
  }

  hasAddedValues({ epoch }: Barrier): boolean {
    const { target, closing } = this.running;
    if (!lacksAddedColumn(this.steps.at(-1), target)) return true;
    if (this.#survey?.table === target) {
      const found = this.#epochs.log.recent.findLast(({ number }) => number === epoch);
      return epoch >= this.#survey.epoch && found !== undefined && !found.outdatedColumns?.has(target.topic);
    }
    // After a failure, the task asks again at the next sample.
    this.#sampleAfterSurvey(new Deadline(this.#epochs.clock, openTimeoutMs, closing)).then(
      () => this.task?.notify(),
      () => {},
    );
    return false;
  }

  setIndexes(indexes: readonly ViewIndex[]): void {
    this.indexes = indexes;
    this.#configureTask();
  }

  /** Sets the views that read this copy. The copy keeps its earlier steps, and the indexes that these views need. */
  setReaders(readers: readonly TrackedView[]): void {
    this.#readers = readers;
    this.#configureTask();
  }

  #configureTask(): void {
    const { task } = this;
    if (task === undefined) return;
    const ofReaders = this.#readers
      .flatMap(({ graph }) => allNodes(graph.view.dataflow.root))
      .flatMap((node) => (node.type === "lookup" ? tableLookupsOf(node.root) : []))
      .flatMap(({ use, index }) => (index && use.scan.source.stored?.id === this.running.query.id ? index : []));
    task.setIndexes([...this.indexes, ...ofReaders]);
    task.circuit.history?.setReaders(this.#readers.map(({ running }) => running.query.id));
  }

  barriersFrom(first: number): Barrier[] {
    const { inputViews, sourceTopics } = this;
    if (inputViews.length < this.#viewTopics.length) return [];
    const sources = this.running.watch?.sources;
    if (sources?.lacksColumn) return [];
    const stops = (topic: string): boolean => sources?.stopsAt(topic) === true;
    return this.#epochs.log.recent
      .filter(({ number, unread }) => number >= first && !unread?.some(stops))
      .filter(({ outdatedColumns }) => !this.#readsAny(outdatedColumns))
      .flatMap((epoch) => {
        const inputs = inputViews.map((view) => (this.#usesLastRowsOf(view) ? pausedViewAt(epoch, view) : view));
        return barrierAt(epoch, sourceTopics, inputs, this.#hasClock, this.graph.view.scopes) ?? [];
      })
      .filter((barrier) => this.#takesLastRows || !this.#hasLastRows(barrier));
  }

  awaitEpochs(signal: AbortSignal): Promise<void> {
    return this.#epochs.catchUp(new Deadline(this.#epochs.clock, openTimeoutMs, signal));
  }

  lastBarrierUntil(timeMs: number): Barrier | undefined {
    const { recent, breaks } = this.#epochs.log;
    const lastNumber = recent.findLast((epoch) => epoch.timeMs <= timeMs)?.number ?? -1;
    const barriers = this.barriersFrom(0);
    const last = barriers.findLast(({ epoch }) => epoch <= lastNumber);
    const nextMs = last && breaks.nextMs.get(last.epoch);
    // Without a break, a later epoch can have been forgotten.
    return nextMs !== undefined && (nextMs > timeMs || last === barriers.at(-1)) ? last : undefined;
  }

  rankOf(barrier: Barrier): number {
    const epoch = this.#epochs.log.recent.findLast(({ number }) => number === barrier.epoch);
    return epoch === undefined || epoch.only?.includes(this.topic) === false ? 0 : rankOf(epoch);
  }

  isNewest({ sources }: Barrier): boolean {
    const newest = this.#epochs.log.recent.at(-1);
    return (
      this.running.tableSet !== undefined && !this.#hasClock && newest !== undefined && isPartOf(sources, newest.ends)
    );
  }

  pausesAfter({ epoch }: Barrier): boolean {
    return this.#epochs.pacing.pausesAfter(epoch, this);
  }

  isReachable({ sources, views }: Barrier): boolean {
    const newest = this.#epochs.log.recent.at(-1)?.ends;
    const has = (current: readonly number[] | undefined, ends: readonly number[] = []): boolean =>
      current === undefined || (current.length >= ends.length && coversEnds(current, ends));
    return (
      this.running.watch?.migrations.allows(sources) !== false &&
      this.sourceTopics.every((topic) => has(newest?.get(topic), sources.get(topic))) &&
      this.inputViews.every(({ topic, steps }) => has(steps.at(-1)?.ends, views.get(topic)))
    );
  }

  acceptsFirstStep({ sources }: Barrier): boolean {
    return this.running.watch?.migrations.acceptsFirstStep(sources) !== false;
  }

  storeDoubts(): Promise<void> | undefined {
    return this.running.watch?.input.stored();
  }

  hasSlowerView(step: number): boolean {
    const nextEpoch = this.steps.find((each) => each.step > step)?.epoch ?? Number.POSITIVE_INFINITY;
    return this.#epochs.hasLaggingView((last) => last.epoch < nextEpoch && last !== this.steps.at(-1));
  }

  connectorsOf({ sources }: Barrier): ViewProgress["connectors"] {
    return new Map([...this.#epochs.importedFrom].filter(([topic]) => sources.has(topic)));
  }

  requestEpoch(fetched: TopicEnds): void {
    const { sourceTopics } = this;
    this.#epochs.noteFetched(new Map([...fetched].filter(([topic]) => sourceTopics.includes(topic))));
  }

  published(progress: StepProgress, offset: number | undefined): void {
    const last = this.steps.at(-1);
    // A step without a record must not hide a step of the next owner.
    if (offset !== undefined || progress.step > (last?.step ?? 0)) this.add(progress, offset ?? last?.offset ?? 0);
    this.#epochs.notify();
  }

  closed(task: ViewTask): void {
    if (this.task === task) this.task = undefined;
  }

  notify(sampled: TopicEnds | undefined): void {
    // Without this, each step of a view would wake the tasks of all others.
    const news = [
      this.#epochs.log.recent.at(-1),
      this.#epochs.log.sample,
      this.steps.at(-1),
      ...this.inputViews.map(({ steps }) => steps.at(-1)),
    ];
    if (sampled === undefined && news.every((each, index) => each === this.#news[index])) return;
    this.#news = news;
    this.#timeReplay();
    const { sample } = this.#epochs.log;
    if (sample !== undefined) {
      this.running.watch?.migrations.noteBoundaries(sample.boundaries);
      this.running.watch?.sources.noteBoundaries(sample.boundaries);
    }
    this.task?.notify(sampled);
    const step = this.steps.at(-1);
    if (step === undefined) return;
    const times = Array.from(step.sources, ([topic, ends]) =>
      sample?.ends.has(topic) && isAtEnds(ends, sample.ends.get(topic))
        ? (sample.completeMs.get(topic) ?? 0)
        : step.completeMs,
    );
    if (step.hasPausedInput || !isValidAt(step, this.#epochs.nowMs()) || this.#readsAny(sample?.outdatedColumns))
      times.push(step.completeMs);
    const completeMs = Math.max(step.completeMs, Math.min(...times));
    if (this.completeMs !== undefined && completeMs <= this.completeMs) return;
    this.completeMs = completeMs;
    this.advancedMs = this.#epochs.clock.monotonicMs();
  }

  close(): void {
    if (!this.#isTable) this.#epochs.tails.remove(this.tail);
    this.#epochs.versions.delete(this);
    if (this.#epochs.views.get(this.topic) === this) this.#epochs.views.delete(this.topic);
    this.#epochs.notify();
  }

  /** A step of this server's task arrives twice, and a checkpoint repeats a table's last step. */
  add(progress: StepProgress, offset: number): void {
    const last = this.steps.at(-1);
    // A SELECT of several tables could otherwise go back to a step before the steps without a record.
    const hasGap = last?.hasUnlistedSteps && progress.step > last.step + 1;
    if (progress.topicId !== this.#topicId || hasGap) this.steps = [];
    this.#topicId = progress.topicId;
    const { steps } = this;
    if (steps.length === 0 && this.running.query.lineage) void this.#versions.advance(this.running.query, "complete");
    const before = steps.findLastIndex((step) => step.offset <= offset);
    const known = steps[before];
    if (known?.step === progress.step && areSameEnds(known.ends, progress.ends))
      Object.assign(known, { offset, hasUnlistedSteps: progress.hasUnlistedSteps });
    else if (known?.offset !== offset || known.step < progress.step)
      steps.splice(before + 1, 0, { ...progress, offset });
    if (steps.length <= keptSteps.max) return;
    const needed = new Set(this.#epochs.log.recent.map((epoch) => steps.findLast((step) => fitsEpoch(step, epoch))));
    this.steps = steps.filter((step, index) => needed.has(step) || index >= steps.length - keptSteps.recent);
  }
}
