/**
 * The entry to this folder: takes a consistent view, or the copy of a stored table, from one epoch to a later epoch.
 * The task chooses a *barrier*, which is an epoch's end offsets for this view's sources. It passes the records up to
 * the barrier through the operators (`whole-circuit.ts`), and then publishes the changed rows.
 *
 *     published ─▶ reading: up to a barrier ─▶ publishing: the changed rows, then the progress ─▶ published
 *
 * A small step is one transaction. A large step can commit in any phase, and continues there after a crash. A busy
 * stored table ends its small steps in memory instead, within a reserved range of step numbers (`step-reservation.ts`).
 * Its next commit, the checkpoint, stores these steps.
 *
 * Invariant: each published step is the query's result at one epoch. Readers never see a part of a step.
 */

import assert from "node:assert";
import {
  areSameEnds,
  decodeViewProgress,
  encodeViewProgress,
  progressKeys,
  type TopicEnds,
  type ViewProgress,
} from "@samsa/client/internals";
import type { WatermarkOptions } from "@samsa/streams";
import type { StoreContext, StoredInput, WholeTaskContext, WholeTaskProcessor } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { addedColumnsOf, type ViewIndex } from "../../../language/sources/source.ts";
import { currentResult } from "../../dataflow/operators/result-rows.ts";
import { columnsOfRow } from "../table/row-layout.ts";
import { type Barrier, endsOf, isSameBarrier, type StepProgress } from "./barriers.ts";
import { Handover, type HandoverHost } from "./handover.ts";
import { type LongWork, LongWorkMeter } from "./long-work.ts";
import { assertFollows, type Phase } from "./phases.ts";
import { type BacklogKind, permitRecordsMin, type ReadPermits } from "./read-permits.ts";
import { ViewTaskMoved } from "./result-snapshot.ts";
import { openSection, sections, sharedStoreName } from "./shared-store.ts";
import { type Audience, StepReservation, unsavedStepsMsMax } from "./step-reservation.ts";
import { StoredPositions } from "./stored-positions.ts";
import { type ViewDefinition, WholeCircuit } from "./whole-circuit.ts";

/** What the server knows of the epochs, and of the views that this view reads. `TrackedView` implements it. */
export interface BarrierSource {
  /** Whether a reader waits for the view's next step. */
  readonly isUrgent: boolean;
  readonly isPaused: boolean;
  /** Whether reads use this version of the view, or this copy of the table. */
  readonly isRead: boolean;
  /** The oldest comes first. */
  barriersFrom(epoch: number): Barrier[];
  /** Resolves when the barriers include all epochs that a former owner can have taken. */
  awaitEpochs(signal: AbortSignal): Promise<void>;
  /** Returns the last barrier of a table up to this time; undefined if that is not known for certain. */
  lastBarrierUntil(timeMs: number): Barrier | undefined;
  /** A view prefers the barrier with the highest rank. The rank is 0 if the epoch is only for other views. */
  rankOf(barrier: Barrier): number;
  /** Whether no later barrier can differ from this barrier, which saves the search for the next barrier. */
  isNewest(barrier: Barrier): boolean;
  /** Whether the next barrier is not due yet. The task is notified when the pause ends. */
  pausesAfter(barrier: Barrier): boolean;
  /** False if a source has lost records of the barrier. */
  isReachable(barrier: Barrier): boolean;
  /** Called when the first step has read its records. After a result of false, the barrier is no longer reachable. */
  acceptsFirstStep(barrier: Barrier): boolean;
  /** False while a table's connector may still write the values of a new column beyond this barrier. */
  hasAddedValues(barrier: Barrier): boolean;
  /** A doubt is a reason why the view may be wrong. Resolves when the status topic has all doubts found so far. */
  storeDoubts(): Promise<void> | undefined;
  /** Whether a SELECT that also reads another view can need this step or an earlier step. */
  hasSlowerView(step: number): boolean;
  /** By topic, the connectors from which the barrier's sources were imported. */
  connectorsOf(barrier: Barrier): ViewProgress["connectors"];
  /** Called when a source has new records, with the last stable offsets of the fetches. */
  requestEpoch(fetched: TopicEnds): void;
  /** Called for each step that readers may see, with the offset of its record if any. A checkpoint repeats the call. */
  published(progress: StepProgress, offset: number | undefined): void;
  closed(task: ViewTask): void;
}

export interface ViewTaskOptions extends ViewDefinition {
  readonly barriers: BarrierSource;
  readonly readPermits: ReadPermits;
  readonly watermarks: WatermarkOptions;
  /**
   * If above 0, the view takes at most two steps in this time: to an epoch that other views share, and to the newest.
   */
  readonly stepIntervalMs: number;
  /** An epoch that contains all that was committed when the task was opened. */
  readonly firstEpoch: number;
  /** Set for each version of a view but the first. */
  readonly handoverHost?: HandoverHost | undefined;
}

/**
 * With a reservation, `step` is the reservation's end, and the last two items are set. `barrier` is encoded like a
 * progress record without the view's own ends.
 */
type StoredPhase = readonly [
  step: number,
  watermarkMs: number,
  name: Phase["name"],
  barrier: string,
  afterKey: string,
  publishedUntilMs?: number,
  checkpointStep?: number,
];

type TopicPosition = Pick<ViewProgress, "topicId" | "ends">;

/** Stored beside the positions of partitions, whose names never contain this character. */
const phaseKey = "!";

export class ViewTask implements WholeTaskProcessor {
  readonly circuit: WholeCircuit;
  /** The step number that the store had when the task was opened. */
  readonly firstStep: number;
  /** Set if the former owner had a reservation: the step whose rows were stored. */
  readonly checkpointStep: number | undefined;
  /** The last step that this task has published; 0 if none. */
  publishedStep = 0;
  readonly #options: ViewTaskOptions;
  readonly #context: WholeTaskContext;
  readonly #positions: StoredPositions;
  /** Only a stored table ever reserves steps. */
  readonly #reservation = new StepReservation();
  /** As of the last `#save`, without the reservation. */
  #storedPhase: StoredPhase;
  /** Set if the former owner had a reservation. That owner has published no epoch with a later time. */
  readonly #publishedUntilMs: number | undefined;
  /** Set until the first step of a version that replaces another version. */
  #handover: Handover | undefined;
  readonly #meter = new LongWorkMeter();
  #phase: Phase;
  #step: number;
  #epoch: number;
  #nextStepMs = 0;
  /** See `stepIntervalMs`. */
  #aim: "shared" | "newest" = "shared";
  #endsSum = 0;
  /** The last step that a `pending` record has announced as unfinished. */
  #announcedStep = 0;
  /** Undefined until this task has ended a step. So each start publishes valid ends, even in a restored topic. */
  #last: { readonly progress: StepProgress; readonly writtenBytes: number } | undefined;
  /** Set while other servers can know a step that is not published on this server yet. */
  #publication: PromiseWithResolvers<void> | undefined;
  /** The offset of the progress record in the open transaction. */
  #recordOffset: number | undefined;

  private constructor(options: ViewTaskOptions, context: WholeTaskContext) {
    this.#options = options;
    this.#context = context;
    this.#positions = new StoredPositions(
      openSection(context.store<StoreContext>(sharedStoreName), sections.positions),
    );
    this.#storedPhase = (this.#positions.get(phaseKey) ?? [0, -1, "published", "", ""]) as StoredPhase;
    const [step, watermarkMs, name, barrier, afterKey, publishedUntilMs, checkpointStep] = this.#storedPhase;
    this.checkpointStep = checkpointStep;
    this.#publishedUntilMs = publishedUntilMs;
    this.#step = this.firstStep = step;
    this.#epoch = options.firstEpoch;
    this.#phase =
      name === "publishing"
        ? { name, barrier: decodeViewProgress(barrier) as Barrier, afterKey }
        : { name, barrier: undefined };
    this.circuit = new WholeCircuit(options, context, { step, watermarkMs, isInStep: name !== "published" });
    if (this.circuit.result) this.circuit.result.hasSlowerView = (own) => options.barriers.hasSlowerView(own);
    if (this.circuit.result && checkpointStep !== undefined)
      this.circuit.result.checkpoint = { publishedStep: checkpointStep, storedStep: step };
    if (step === 0 && options.handoverHost)
      this.#handover = new Handover(options, options.handoverHost, this.circuit, context);
  }

  static async open(options: ViewTaskOptions, context: WholeTaskContext): Promise<ViewTask> {
    const task = new ViewTask(options, context);
    const load = (name: string): StoredInput | undefined => task.#positions.get(name) as StoredInput | undefined;
    if (task.#publishedUntilMs !== undefined) await options.barriers.awaitEpochs(context.signal);
    const times = { watermarks: options.watermarks, emitsUpdates: options.plan.final === undefined };
    if (options.shared === undefined)
      await context.inputs.open({ sources: task.circuit.createSources(), ...times, load });
    if (task.#positions.get(phaseKey) === undefined) await options.handoverHost?.begin();
    return task;
  }

  get isInFirstStep(): boolean {
    return this.#step === 0;
  }

  get isInStep(): boolean {
    return this.#phase.name !== "published" && this.#phase.barrier !== undefined && !this.isStopped;
  }

  get isStopped(): boolean {
    return this.#options.barriers.isPaused || this.#options.guard?.isStopped === true;
  }

  /** Whether the task has records to read, and waits neither for an epoch nor for another view. */
  get isReading(): boolean {
    if (this.#options.readPermits.isWaiting(this)) return false;
    return this.#phase.name === "reading" && this.#phase.barrier !== undefined && !this.#options.guard?.isStopped;
  }

  /** Undefined unless a step or an index takes several transactions. */
  get longWork(): LongWork | undefined {
    if (this.#phase.name === "published" && !this.circuit.result?.indexes.builtRows.length) return undefined;
    return this.#meter.measure(this.circuit, this.#context, this.isInFirstStep);
  }

  /** Set while other servers can already see a step whose commit has not been confirmed to this server. */
  get commitEnded(): Promise<void> | undefined {
    return this.#publication?.promise;
  }

  get hasReservation(): boolean {
    return this.#reservation.end > 0;
  }

  /** Whether the requested commit would only end a small step, which needs no transaction. */
  get canStepInMemory(): boolean {
    const { circuit } = this;
    if (this.#step + 1 >= this.#reservation.end || this.#phase.name !== "reading") return false;
    // A crash must not take a column away again.
    if (circuit.fill?.state === "filled") return false;
    return (
      this.#context.inputs.isAtEnd && !circuit.isFull() && !circuit.hasBacklog && !circuit.result?.areChangesStored
    );
  }

  get hasWork(): boolean {
    if (this.#options.guard?.isStopped || this.#handover?.isWaiting) return false;
    const { tables } = this.circuit;
    if (tables !== undefined && (this.#options.barriers.isPaused || !tables.areTablesOpen)) return false;
    const { inputs } = this.#context;
    if (inputs.endsSum !== this.#endsSum) this.#options.barriers.requestEpoch(inputs.stableEnds);
    this.#endsSum = inputs.endsSum;
    this.#chooseBarrier();
    this.#paceFetches();
    return !this.#waitsToWrite() && (this.#needsCommit || this.#buildsIndexes || this.#takePermit());
  }

  /** Called for new epochs and steps, and with the ends of each sample of the sources. */
  notify(sampled?: TopicEnds): void {
    if (sampled !== undefined) this.#context.inputs.confirm(sampled);
    this.#paceFetches();
    this.#context.wake();
  }

  setIndexes(indexes: readonly ViewIndex[]): void {
    const view = this.#options.widestTable?.() ?? this.#options.target;
    const readsAdded = ({ columns }: ViewIndex): boolean =>
      addedColumnsOf(view).some(({ name }) => columns.some((column) => column.name === name));
    const rowOf = (entry: Row): Row => columnsOfRow(view, currentResult(entry).value);
    this.circuit.result?.indexes.want(indexes, view, (index) => (readsAdded(index) ? rowOf : undefined));
    this.#context.wake();
  }

  process(): boolean {
    if (this.#options.guard?.isStopped || this.#waitsToWrite()) return false;
    const { inputs, requestCommit } = this.#context;
    if (!this.#needsCommit && !this.#buildsIndexes)
      return this.#takePermit() && inputs.processSome(this.circuit.isFull);
    this.#paceFetches();
    requestCommit();
    return false;
  }

  async prepareCommit(): Promise<void> {
    const outcome = await this.#compute();
    if (outcome !== "stopped") await this.prepareCheckpoint();
    if (outcome !== "unfinished" || this.#phase.name === "published" || this.#announcedStep > this.#step) return;
    if (this.#handover !== undefined && this.#phase.name === "reading") return;
    this.#announcedStep = this.#step + 1;
    await this.#context.announce(progressKeys.pending, String(this.#announcedStep), false);
  }

  /** Returns whether the step has ended. If so, `publishStep` or a checkpoint must publish the step. */
  async stepInMemory(): Promise<boolean> {
    return (await this.#compute()) === "ended";
  }

  /** Returns the record that must be appended before a step in memory is published; undefined if none is needed. */
  prepareProgressRecord(audience: Audience): string | undefined {
    if (this.#reservation.hasUnlistedSteps && this.#ownAudience(audience) === "this server") return undefined;
    this.#reservation.hasUnlistedSteps = false;
    this.#publication = Promise.withResolvers();
    const progress: StepProgress = { ...this.#lastProgress, isInMemory: true };
    return encodeViewProgress(progress);
  }

  publishStep(offset: number | undefined): void {
    this.#options.readPermits.committed(this);
    if (this.publishedStep < this.#step) this.circuit.result?.published(this.#step);
    this.publishedStep = this.#step;
    this.#options.barriers.published(this.#lastProgress, offset);
    this.#publication?.resolve();
    this.#publication = undefined;
  }

  /**
   * Called with a step that some server has read from the progress topic. If this task still waits for the response to
   * that commit, it publishes the step now. The ends distinguish the step from a next owner's step with the same
   * number.
   */
  publishIfCommitted({ step, ends }: Pick<ViewProgress, "step" | "ends">): void {
    if (this.#publication !== undefined && step === this.#step && areSameEnds(ends, this.#lastProgress.ends))
      this.publishStep(undefined);
  }

  get hasUnsavedStep(): boolean {
    return this.#reservation.needsRecord;
  }

  needsCheckpoint(audience: Audience): boolean {
    return this.#reservation.isOutdated(this.#ownAudience(audience), this.#nowMs);
  }

  /** Called before the shared task commits. Returns whether this table needs `prepareCheckpoint` or `prepareCommit`. */
  renewReservation(audience: Audience): boolean {
    return this.#reservation.renew(this.#step, this.#ownAudience(audience), this.#nowMs);
  }

  /** Writes the number and the progress of the last step. The records that were read after that step stay in memory. */
  async prepareCheckpoint(): Promise<void> {
    // A view of a shared task must not write after it has waited for the brokers.
    if (this.#options.target.stored) this.#savePhase();
    if (!this.#reservation.needsRecord) return;
    this.#reservation.needsRecord = false;
    this.#recordOffset = await this.#context.announce(progressKeys.step, encodeViewProgress(this.#lastProgress), true);
    if (this.publishedStep < this.#step) this.#publication ??= Promise.withResolvers();
  }

  /** Writes what the records so far have changed. */
  async #compute(): Promise<"stopped" | "unfinished" | "ended"> {
    this.#options.readPermits.committing(this);
    await this.#options.barriers.storeDoubts();
    // The step stays unfinished, so readers keep the previous step.
    if (this.#options.guard?.isStopped || this.circuit.tables?.areTablesOpen === false) return "stopped";
    const { circuit } = this;
    const { inputs } = this.#context;
    // An index of an empty view is complete at once.
    if (this.isInFirstStep) await circuit.run(circuit.updateIndexes(1));
    if (circuit.result?.needsClearing) await circuit.run(circuit.clearUndoLog());
    if (this.#phase.name === "reading") {
      const { barrier } = this.#phase;
      if (circuit.tables !== undefined) await circuit.readTables(barrier);
      const isComplete =
        barrier !== undefined &&
        inputs.isAtEnd &&
        inputs.isWithin(endsOf(barrier)) &&
        circuit.tables?.isAt(barrier) !== false;
      const isAccepted = isComplete && (!this.isInFirstStep || this.#options.barriers.acceptsFirstStep(barrier));
      if (isAccepted) this.#enter({ name: "publishing", barrier, afterKey: "" });
      await circuit.flush(barrier?.clock?.[0], isComplete);
      if (isComplete && circuit.hasBacklog) this.#enter({ name: "reading", barrier });
      else if (isAccepted && this.#handover !== undefined && !(await this.#handover.catchUp()))
        this.#enter({ name: "reading", barrier: undefined });
      if (this.#handover !== undefined) await circuit.run(this.#handover.save());
    }
    await circuit.run(circuit.updateIndexes(this.#step + Number(this.#phase.name !== "published")));
    if (this.#phase.name === "publishing") {
      const { barrier } = this.#phase;
      const afterKey = await circuit.run((this.#handover ?? circuit).publish(this.#phase.afterKey));
      if (afterKey === undefined) return this.#endStep(barrier).then(() => "ended");
      this.#enter({ name: "publishing", barrier, afterKey });
    }
    circuit.result?.storeUndoLog();
    this.#save();
    return "unfinished";
  }

  committed(): void {
    this.#options.readPermits.committed(this);
    this.#handover?.committed();
    if (this.#recordOffset !== undefined) this.publishStep(this.#recordOffset);
    this.#recordOffset = undefined;
  }

  close(): void {
    const message = `The task of ${this.#options.target.name} has moved or restarted during the query. Try again.`;
    this.circuit.result?.close(new ViewTaskMoved("REBALANCE_IN_PROGRESS", message, { retriable: true }));
    this.circuit.closeLoads();
    this.#handover?.close();
    this.#options.readPermits.remove(this);
    this.#options.barriers.closed(this);
    this.#publication?.resolve();
  }

  get #nowMs(): number {
    return this.#context.kafka.cluster.world.clock.monotonicMs();
  }

  get #lastProgress(): StepProgress {
    assert(this.#last !== undefined, "only a step that has ended has a progress");
    return { ...this.#last.progress, hasUnlistedSteps: this.#reservation.hasUnlistedSteps || undefined };
  }

  /**
   * Reads switch to a table's next copy when its last progress record covers the former copy's last record. So both
   * copies must record each step, even on a server that is alone.
   */
  #ownAudience(audience: Audience): Audience {
    const { barriers, currentTable, target } = this.#options;
    if (audience !== "this server") return audience;
    return barriers.isRead && currentTable?.()?.stored?.id === target.stored?.id ? audience : "all servers";
  }

  /** Whether an idle view needs a commit for its indexes. A busy view builds them within its steps. */
  get #buildsIndexes(): boolean {
    return this.#phase.name === "published" && this.circuit.result?.indexes.hasWork === true;
  }

  get #needsCommit(): boolean {
    const { name } = this.#phase;
    if (name === "published") return this.circuit.result?.needsClearing === true;
    return name === "publishing" || this.circuit.isFull() || this.circuit.hasBacklog || this.#context.inputs.isAtEnd;
  }

  /** Returns whether a record can be read now. A view that waits for an epoch has a lag, but must not hold a permit. */
  #takePermit(): boolean {
    return this.#context.inputs.hasRecord && this.#options.readPermits.request(this, this.#backlogKind);
  }

  /** Writing a sorted load needs a permit. Otherwise one transaction would contain a slice of every loading table. */
  #waitsToWrite(): boolean {
    return this.circuit.load?.isWriting === true && !this.#options.readPermits.request(this, "firstLoad");
  }

  /** Undefined if the task needs no permit. A version that has stopped the old version must not wait. */
  get #backlogKind(): BacklogKind | undefined {
    if (this.#handover?.ownsTopic || this.#context.inputs.lag < permitRecordsMin) return undefined;
    if (this.isInFirstStep) return "firstLoad";
    return this.#options.barriers.isUrgent ? undefined : "laterStep";
  }

  #enter(phase: Phase): void {
    assertFollows(this.#phase, phase);
    this.#phase = phase;
    const barrier = phase.name === "reading" ? phase.barrier : undefined;
    this.#epoch = Math.max(this.#epoch, barrier?.epoch ?? 0);
    this.#context.inputs.readUpTo(barrier && endsOf(barrier));
  }

  /**
   * Suspends fetches during a pause between epochs. One later fetch replaces a fetch for each commit of the sources.
   */
  #paceFetches(): void {
    const [{ inputs }, phase] = [this.#context, this.#phase];
    const barrier = phase.name === "published" ? this.#last?.progress : phase.barrier;
    const isRead = barrier !== undefined && (phase.name !== "reading" || inputs.isAtEnd);
    inputs.suspendFetches(isRead && this.#options.barriers.pausesAfter(barrier));
  }

  #chooseBarrier(): void {
    const { inputs } = this.#context;
    const { barriers, stepIntervalMs } = this.#options;
    const phase = this.#phase;
    const nowMs = this.#nowMs;
    if (phase.name === "reading") {
      if (
        phase.barrier &&
        this.#isReachable(phase.barrier) &&
        (!inputs.isAtEnd || inputs.isWithin(endsOf(phase.barrier)))
      )
        return;
      this.#enter({ name: "reading", barrier: this.#possibleBarriers().at(-1) });
    } else if (!this.#needsCommit && nowMs >= this.#nextStepMs) {
      const barrier = this.#nextBarrier();
      if (barrier === undefined) return;
      // With a long interval, the newest records must not wait for a second interval.
      const needsSecondStep =
        stepIntervalMs > 0 &&
        this.#aim === "shared" &&
        !isSameBarrier(barrier, this.#possibleBarriers().findLast((each) => barriers.rankOf(each) > 0) ?? barrier);
      this.#aim = needsSecondStep ? "newest" : "shared";
      if (!needsSecondStep) this.#nextStepMs = nowMs + stepIntervalMs;
      this.#enter({ name: "reading", barrier });
    }
  }

  #possibleBarriers(): Barrier[] {
    const isPossible = (barrier: Barrier): boolean =>
      this.#isReachable(barrier) && this.#context.inputs.isWithin(endsOf(barrier));
    const replay = this.#replayBarrier;
    if (replay !== undefined && isPossible(replay)) return [replay];
    return this.#options.barriers
      .barriersFrom(Math.max(this.#epoch, this.#handover?.firstEpoch ?? 0))
      .filter(isPossible);
  }

  /** Reads wait for the first step after a crash, so that step goes no further than the former owner can have gone. */
  get #replayBarrier(): Barrier | undefined {
    const [phase, untilMs] = [this.#phase, this.#publishedUntilMs];
    if (untilMs === undefined || this.#last !== undefined) return undefined;
    return phase.name === "published" || phase.barrier === undefined
      ? this.#options.barriers.lastBarrierUntil(untilMs)
      : undefined;
  }

  #isReachable(barrier: Barrier): boolean {
    return this.circuit.tables?.canReach(barrier) !== false && this.#options.barriers.isReachable(barrier);
  }

  #nextBarrier(): Barrier | undefined {
    const last = this.#last?.progress;
    const fill = this.circuit.fill?.state ?? "complete";
    const isCurrent = last && this.#options.barriers.isNewest(last) && !this.#context.inputs.isBefore(last.sources);
    if (isCurrent && fill === "complete") return undefined;
    const possible = this.#possibleBarriers();
    if (last === undefined) return possible.at(-1);
    const sameIndex = possible.findLastIndex((barrier) => isSameBarrier(barrier, last));
    this.#epoch = possible[sameIndex]?.epoch ?? this.#epoch;
    const { barriers } = this.#options;
    const later = possible.slice(sameIndex + 1).filter((barrier) => barriers.rankOf(barrier) > 0);
    if (this.#aim === "shared") later.sort((one, other) => barriers.rankOf(one) - barriers.rankOf(other));
    const { inputs } = this.#context;
    const hasChanges = inputs.watermarkMs > this.circuit.watermarkMs || inputs.isBefore(endsOf(last));
    const same = possible[sameIndex];
    const addsColumns = fill === "filling" || (fill === "filled" && same && barriers.hasAddedValues(same));
    return later.at(-1) ?? (hasChanges || addsColumns ? same : undefined);
  }

  async #endStep(barrier: Barrier): Promise<void> {
    const { epoch, completeMs, sources, views, hasPausedInput, failedInputs } = barrier;
    const clock = this.circuit.validityAt(barrier);
    const { writtenBytes, fill, timestamp } = this.circuit;
    const addedColumns = fill?.endStep(() => this.#options.barriers.hasAddedValues(barrier), timestamp) || undefined;
    this.#step = (this.#handover?.end() ?? this.#step) + 1;
    this.#handover = undefined;
    this.#enter({ name: "published" });
    this.#save();
    const { topicId, ends } = await this.#endsOfTopic(barrier);
    const writer = this.#options.handoverHost?.queryId;
    const connectors = this.#options.barriers.connectorsOf(barrier);
    const progress = {
      writer,
      step: this.#step,
      epoch,
      completeMs,
      topicId,
      ends,
      sources,
      views,
      connectors,
      clock,
      hasPausedInput,
      failedInputs,
      failedRows: this.circuit.failures?.current,
      badValues: this.circuit.badValues,
      addedColumns,
    };
    this.circuit.history?.stepEnded({ ...progress, timeMs: this.#context.inputs.streamTimeMs });
    // Each start takes a step, which does not make a table busy.
    if (this.#last !== undefined) this.#reservation.stepped(this.#nowMs);
    this.#reservation.needsRecord = true;
    this.#last = { progress, writtenBytes };
  }

  #endsOfTopic({ sources }: Barrier): TopicPosition | Promise<TopicPosition> {
    const { topic, stored } = this.#options.target;
    const { inputs, endsOf } = this.#context;
    if (stored) return { topicId: inputs.savedOffsets[0]?.topicId ?? "", ends: sources.get(topic) ?? [] };
    return this.#last?.writtenBytes === this.circuit.writtenBytes ? this.#last.progress : endsOf(topic);
  }

  #save(): void {
    if (this.circuit.isLoading) return;
    const phase = this.#phase;
    const write = (name: string, row: Row): void => this.#positions.set(name, row, this.circuit.timestamp);
    const [barrier, afterKey] =
      phase.name === "publishing"
        ? [encodeViewProgress({ ...phase.barrier, step: 0, topicId: "", ends: [] }), phase.afterKey]
        : ["", ""];
    this.#storedPhase = [this.#step, this.circuit.watermarkMs, phase.name, barrier, afterKey];
    this.#savePhase();
    this.#context.inputs.save(write);
  }

  #savePhase(): void {
    const [step, watermarkMs, name, barrier, afterKey] = this.#storedPhase;
    const row = [Math.max(step, this.#reservation.end), watermarkMs, name, barrier, afterKey];
    if (this.hasReservation)
      row.push(Math.floor(this.#context.kafka.cluster.world.clock.nowMs()) + unsavedStepsMsMax, step);
    // A second crash can interrupt the replay.
    else if (step === this.firstStep && this.#publishedUntilMs !== undefined)
      row.push(this.#publishedUntilMs, this.checkpointStep ?? step);
    this.#positions.set(phaseKey, row, this.circuit.timestamp);
  }
}
