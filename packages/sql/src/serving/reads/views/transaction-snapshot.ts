/**
 * The snapshot of a REPEATABLE READ transaction: all consistent views and stored tables at one epoch, and every other
 * source up to fixed offsets. Nothing is copied in advance. A store on this server preserves the rows that later steps
 * replace. A store on another server keeps only its last steps.
 *
 * Invariant: each read returns exactly the rows of the snapshot, or fails with a serialization failure.
 */

import { coversEnds, Deadline, fetchAvailableEnds, type ViewProgress } from "@samsa/client/internals";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import { StepRecords } from "../../../engine/epochs/step-records.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import { partitionRangesOf, type StoredRecord } from "../../../engine/topics/topic-records.ts";
import { type Epoch, stepsAt } from "../../../engine/views/task/barriers.ts";
import type { ResultSnapshot } from "../../../engine/views/task/result-snapshot.ts";
import type { ReadNode } from "../../../language/planning/plan-nodes.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { RowBatches } from "../pull/execute-node.ts";
import { decodeRecordsToRows } from "../pull/record-rows.ts";
import { decodeInPasses } from "../pull/table-passes.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { type EpochReadOptions, waitDeadlineOf } from "./common-epoch.ts";
import { explainWait, queryTimeoutError } from "./fresh-reads.ts";
import { learnLastSteps } from "./last-steps.ts";
import { recordsBefore, type ViewNeeds, type ViewRead } from "./view-read.ts";

/** The limit for the rows that later steps have replaced. */
const preservedBytesMax = 64 * 1024 * 1024;
/** The wait for views that the first statement does not read. */
const otherViewsWaitMs = 2000;

interface PinnedView {
  readonly view: TrackedView;
  readonly step: ViewProgress;
  /** Set if the view's task was on this server. */
  readonly local: { readonly task: TrackedView["task"]; readonly rows: ResultSnapshot } | undefined;
}

export class TransactionSnapshot {
  readonly #catalogue: Catalogue;
  readonly #memory: MemoryAccount;
  /** By the keys of `ServiceEpochs.views`. */
  readonly #views = new Map<string, PinnedView>();
  /** By topic, for the other sources. */
  readonly #ends = new Map<string, readonly number[]>();
  readonly #starts = new Map<string, readonly number[]>();
  readonly #readNames = new Set<string>();
  /** Undefined if no view can be read. */
  #epoch: Epoch | undefined;
  #preservedBytes = 0;

  constructor(catalogue: Catalogue, memory: MemoryAccount) {
    this.#catalogue = catalogue;
    this.#memory = memory;
  }

  /** Chooses an epoch with all stable records from before the call. `sources` belong to the first statement. */
  async take(sources: readonly DataSource[], options: EpochReadOptions): Promise<void> {
    const { epochs } = options;
    const needed = sources.flatMap((source) => epochs.viewOf(source) ?? []);
    if (epochs.views.size > 0) await this.#takeEpoch(needed, options);
    const topics = [...this.#catalogue.sources.values()].flatMap((each) => (epochs.viewOf(each) ? [] : each.topic));
    if (topics.length === 0) return;
    const listing = { isReadCommitted: true, deadline: waitDeadlineOf(options) };
    for (const [topic, ends] of await fetchAvailableEnds(epochs.kafka.cluster, [...new Set(topics)], listing))
      this.#ends.set(topic, this.#epoch?.ends.get(topic) ?? ends);
  }

  /** Must be called for each statement, with the service's current catalogue. */
  admit(sources: readonly DataSource[], current: Catalogue): void {
    for (const source of sources) {
      if (current.sources.get(source.name) !== this.#catalogue.sources.get(source.name))
        throw snapshotError(source, "it was created or changed since");
      this.#readNames.add(source.name);
    }
  }

  /** Replaces `pinCommonEpoch`. */
  async pin(reads: readonly ViewRead[], options: EpochReadOptions): Promise<void> {
    for (const read of reads) {
      const { view } = read;
      const { target } = view.running;
      const { step, local, view: pinned } = this.#views.get(view.topic) ?? (await this.#awaitLateView(view, options));
      if (pinned !== view) throw snapshotError(target, "it was replaced since");
      if (!(await read.pinExactly(step, local?.task === view.task ? local?.rows : undefined)))
        throw snapshotError(target, "its rows of that epoch are no longer kept");
    }
  }

  /** Reads the topic of a source that has no steps. */
  rowsOf(node: ReadNode, keys: ViewNeeds["keys"], options: EpochReadOptions): RowBatches {
    const { log, memory, passBytesMax } = options;
    const records = () => this.#records(node.source, options);
    return passBytesMax !== undefined && keys === undefined && node.source.kind === "TABLE"
      ? decodeInPasses(node, records, options, passBytesMax)
      : decodeRecordsToRows(node, records(), { log, memory, keys });
  }

  async *#records(source: DataSource, { kafka, signal }: EpochReadOptions): AsyncGenerator<readonly StoredRecord[]> {
    const { topic } = source;
    const ends = this.#ends.get(topic);
    if (ends === undefined) throw snapshotError(source, "its offsets of that time are unknown");
    const isFirstRead = this.#readNames.size === 1 && !this.#starts.has(topic);
    // With the same start, a later read fails if retention has deleted records.
    const starts =
      this.#starts.get(topic) ??
      (await partitionRangesOf(kafka, new Map([[topic, "earliest"]]))).map(({ startOffset }) => startOffset);
    this.#starts.set(topic, starts);
    const records = new StepRecords(kafka, topic, starts);
    try {
      const batches = records.upTo(ends, signal);
      yield* source.kind === "STREAM" ? recordsBefore(ends, batches) : batches;
      const { takenBefore } = records;
      if (source.kind === "STREAM" || coversEnds(ends, takenBefore)) return;
      if (!isFirstRead) throw snapshotError(source, "its topic is compacted and has newer records. Use a stored table");
      // Nothing else was read, so the transaction can have these later rows, and gives up all other sources.
      this.close();
      this.#ends.set(
        topic,
        takenBefore.map((offset, partition) => Math.max(offset, ends[partition] ?? 0)),
      );
    } finally {
      records.close();
    }
  }

  close(): void {
    for (const { view, local } of this.#views.values())
      local?.rows.fail(snapshotError(view.running.target, "the transaction has ended"));
    this.#views.clear();
    this.#ends.clear();
    this.#epoch = undefined;
    this.#memory.close();
  }

  async #takeEpoch(needed: readonly TrackedView[], options: EpochReadOptions): Promise<void> {
    const { epochs, signal } = options;
    const deadline = waitDeadlineOf(options);
    const all = [...new Set([...needed, ...advancingViews(epochs)])];
    const release = epochs.pacing.hurry(all);
    try {
      const first = Math.max(await epochs.sampleNow(deadline), await lastPublishedEpochOf(needed, options));
      const epochOf = (views: readonly TrackedView[]): Epoch | undefined =>
        epochs.log.recent.findLast((epoch) => epoch.number >= first && stepsAt(epoch, views) !== undefined);
      const brief = new Deadline(epochs.kafka.cluster.world.clock, otherViewsWaitMs, signal);
      await epochs.until(() => epochOf(all), brief);
      await epochs.until(() => epochOf(needed) ?? needed.find(({ isStopped }) => isStopped), deadline, needed);
      // The steps that were found are still there, because no I/O has run since.
      this.#epoch = epochOf(all) ?? epochOf(needed);
      if (this.#epoch === undefined) {
        const reason = explainWait(needed, epochs, (view) => epochOf([view]) === undefined);
        throw deadline.hasEnded
          ? queryTimeoutError(deadline, reason)
          : conditionError("serialization_failure", `REPEATABLE READ needs a current epoch. ${reason}`);
      }
      if (!this.#tryPin(all)) for (const views of [needed, ...all.map((view) => [view])]) this.#tryPin(views);
      // A step can be known from its topic a moment before its task has ended the commit.
      for (const { view, step, local } of [...this.#views.values()]) {
        if (local !== undefined) continue;
        if (view.task?.commitEnded !== undefined) await deadline.wait(view.task.commitEnded);
        this.#pinView(view, step);
      }
    } finally {
      release();
    }
  }

  /** A view that was behind can still publish a step of the epoch. */
  async #awaitLateView(view: TrackedView, options: EpochReadOptions): Promise<PinnedView> {
    const isBehind = (): boolean => !view.isStopped && (view.steps.at(-1)?.epoch ?? -1) < (this.#epoch?.number ?? -1);
    await options.epochs.until(() => this.#tryPin([view]) || !isBehind() || undefined, waitDeadlineOf(options), [view]);
    const pinned = this.#views.get(view.topic);
    if (pinned === undefined) throw snapshotError(view.running.target, "it has no step of that epoch");
    return pinned;
  }

  /** Returns false unless each view has a step of the epoch that agrees with the pinned steps. */
  #tryPin(given: readonly TrackedView[]): boolean {
    const views = given.filter(({ topic }) => !this.#views.has(topic));
    const pinned = Array.from(this.#views, ([topic, { step }]) => ({ topic, steps: [step] }));
    const steps = this.#epoch && stepsAt(this.#epoch, [...pinned, ...views])?.slice(pinned.length);
    if (steps === undefined) return false;
    for (const [index, view] of views.entries()) this.#pinView(view, steps[index] as ViewProgress);
    return true;
  }

  #pinView(view: TrackedView, step: ViewProgress): void {
    const { task } = view;
    const rows = task?.circuit.result?.snapshot(step.step, { add: (bytes) => this.#preserve(view, bytes) });
    this.#views.set(view.topic, { view, step, local: rows && { task, rows } });
  }

  /** An error ends only this view's snapshot, which frees its rows. */
  #preserve(view: TrackedView, bytes: number): void {
    this.#preservedBytes += bytes;
    this.#memory.add(bytes);
    if (bytes > 0 && this.#preservedBytes > preservedBytesMax)
      throw snapshotError(
        view.running.target,
        `more than ${preservedBytesMax / 2 ** 20} MiB of rows have changed since`,
      );
  }
}

/** Returns 0 if the last sample covers all the views' sources, because it then includes every published step. */
async function lastPublishedEpochOf(views: readonly TrackedView[], options: EpochReadOptions): Promise<number> {
  const { log, boundaries } = options.epochs;
  const isSampled = (topic: string): boolean =>
    log.sample?.ends.has(topic) === true && !boundaries.mayBeOutdated(topic);
  const others = views.filter((view) => view.isKnown && !view.hasLastSteps && !view.allSourceTopics.every(isSampled));
  if (others.length > 0) await learnLastSteps(others, options);
  return Math.max(0, ...others.map(({ steps }) => steps.at(-1)?.epoch ?? 0));
}

/** The views and stored tables that have rows and take steps. */
export function advancingViews({ views }: ServiceEpochs): TrackedView[] {
  return [...views.values()].filter(({ isKnown, isStopped, steps }) => isKnown && !isStopped && steps.length > 0);
}

function snapshotError({ name }: DataSource, reason: string): Error {
  const subject = `${defaultSpelling(name)} cannot be read as of the first read of this REPEATABLE READ transaction`;
  return conditionError("serialization_failure", `${subject}: ${reason}. Run the transaction again.`);
}
