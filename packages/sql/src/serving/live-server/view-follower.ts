/**
 * Serves the live queries (subscribers) that only filter and sort one view. A server has one follower for each such
 * view. The follower reads each step from the view's topic once, passes each changed row to the subscribers that it
 * concerns, and lets them publish when the step is complete. It also limits how many subscribers load their rows at a
 * time.
 *
 * The follower's *frontier* is the advancing range of epochs at which the published results still hold.
 */

import { coversEnds, Deadline, type ViewProgress } from "@samsa/client/internals";
import { type Clock, foregroundSliceMs, sleep, TimeSlice } from "@samsa/env";
import type { Row } from "../../common/values/sql-value.ts";
import { liveIntervalMs } from "../../engine/epochs/epoch-pacing.ts";
import { isLoaded } from "../../engine/epochs/log-tails.ts";
import type { ServiceEpochs } from "../../engine/epochs/service-epochs.ts";
import { StepRecords } from "../../engine/epochs/step-records.ts";
import type { TrackedView } from "../../engine/epochs/tracked-view.ts";
import { observeScales } from "../../engine/records/record-scales.ts";
import { SourceChangeDecoder } from "../../engine/records/source-changes.ts";
import { relationOfSource } from "../../language/planning/read-source.ts";
import { Frontier } from "../../live-client/frontier.ts";
import { assertTransition, type Transitions } from "../../live-client/transitions.ts";
import { keyOfColumns } from "../../storage/stores/sort-keys.ts";
import { explainWait } from "../reads/views/fresh-reads.ts";
import { RowRouter } from "./row-router.ts";
import { updateMs } from "./run-queues.ts";
import { type ChangeTimes, changeTimesOf } from "./statistics/change-times.ts";
import { completeMsOf, progressIntervalMs, requireCurrent } from "./view-progress.ts";

/** A live query, as its follower sees it. No method may throw. */
export interface FollowingSubscriber {
  load(): Promise<void>;
  /** `row` is null for a deletion. */
  take(key: string, row: Row | null): void;
  /** Called when the subscriber has taken all changes up to this step, and no later change. */
  publish(step: ViewProgress, completeMs: number): void;
  fail(error: unknown): void;
}

/** `step` is the last whole step. `due` has the subscribers to publish after the step that is being read. */
type State =
  | { readonly name: "starting" }
  | { readonly name: "idle"; readonly step: ViewProgress }
  | { readonly name: "reading"; readonly step: ViewProgress; readonly due: Set<FollowingSubscriber> };

const transitions: Transitions<State["name"]> = { starting: ["idle"], idle: ["reading"], reading: ["idle"] };

const loadsMax = 8;

const followers = new WeakMap<TrackedView, ViewFollower>();

export class ViewFollower {
  readonly view: TrackedView;
  readonly router: RowRouter<FollowingSubscriber> = new RowRouter();
  readonly frontier: Frontier = new Frontier();
  /** The timing of the step that is being read, or else of the last one. */
  lastChange: ChangeTimes | undefined;
  readonly #epochs: ServiceEpochs;
  readonly #clock: Clock;
  readonly #ending = new AbortController();
  readonly #subscribers = new Set<FollowingSubscriber>();
  #state: State = { name: "starting" };
  readonly #queues = { refill: new Set<FollowingSubscriber>(), first: new Set<FollowingSubscriber>() };
  readonly #loadSlice: TimeSlice;
  #loads = 0;

  static subscriberCountOf(view: TrackedView): number {
    const follower = followers.get(view);
    return follower === undefined ? 0 : follower.#subscribers.size;
  }

  static of(view: TrackedView, epochs: ServiceEpochs): ViewFollower {
    const follower = followers.getOrInsertComputed(view, () => new ViewFollower(view, epochs));
    return follower;
  }

  private constructor(view: TrackedView, epochs: ServiceEpochs) {
    this.view = view;
    this.#epochs = epochs;
    this.#clock = epochs.kafka.cluster.world.clock;
    this.#loadSlice = new TimeSlice(this.#clock, foregroundSliceMs);
    this.#ending.signal.addEventListener("abort", epochs.pacing.hurry([view], liveIntervalMs));
    Promise.all([this.#readSteps(), this.#reportProgress()]).catch((error: unknown) => {
      this.#close();
      for (const subscriber of this.#subscribers) subscriber.fail(error);
    });
  }

  /** The last whole step; undefined before the view's first one. */
  get step(): ViewProgress | undefined {
    return this.#state.name === "starting" ? undefined : this.#state.step;
  }

  add(subscriber: FollowingSubscriber): void {
    this.#subscribers.add(subscriber);
    this.requestLoad(subscriber, "first");
  }

  delete(subscriber: FollowingSubscriber): void {
    for (const set of [this.#subscribers, ...Object.values(this.#queues)]) set.delete(subscriber);
  }

  requestLoad(subscriber: FollowingSubscriber, reason: "first" | "refill"): void {
    this.#queues[reason].add(subscriber);
    this.#startLoads();
  }

  /** Publishes now, or after the step that is being read. */
  requestPublish(subscribers: Iterable<FollowingSubscriber>): void {
    const state = this.#state;
    if (state.name === "reading") for (const subscriber of subscribers) state.due.add(subscriber);
    else if (state.name === "idle") {
      const completeMs = completeMsOf(this.view, state.step);
      for (const subscriber of subscribers) subscriber.publish(state.step, completeMs);
    }
  }

  #become<Next extends State>(state: Next): Next {
    assertTransition(transitions, this.#state.name, state.name);
    this.#state = state;
    return state;
  }

  #close(): void {
    if (followers.get(this.view) === this) followers.delete(this.view);
    this.#ending.abort();
  }

  #startLoads(): void {
    for (const queue of Object.values(this.#queues))
      for (const subscriber of queue) {
        if (this.step === undefined || this.#loads === loadsMax) return;
        queue.delete(subscriber);
        void this.#load(subscriber);
      }
  }

  async #load(subscriber: FollowingSubscriber): Promise<void> {
    this.#loads++;
    // A load from the local store waits for nothing, so thousands would block the event loop.
    await (this.#loadSlice.isOver ? this.#loadSlice.pause() : undefined);
    await subscriber.load();
    this.#loads--;
    this.#startLoads();
  }

  async #reportProgress(): Promise<void> {
    const { signal } = this.#ending;
    const { running, tail } = this.view;
    for (;;) {
      await sleep(this.#clock, progressIntervalMs, { signal });
      if (signal.aborted || this.#subscribers.size === 0) return this.#close();
      requireCurrent(this.view, this.#epochs);
      if (this.step === undefined && (running.failure || running.stopReason || running.query.isPaused || tail.problem))
        throw new Error(explainWait([this.view], this.#epochs, ({ steps }) => steps.length === 0));
      this.requestPublish(this.#subscribers);
    }
  }

  async #stepAfter(last: ViewProgress | undefined): Promise<ViewProgress> {
    const view = this.view;
    let checked: unknown;
    const newest = (): ViewProgress | undefined => {
      // The step of an idle view also fits later epochs.
      const epoch = this.#epochs.log.recent.at(-1);
      const isCurrent = this.#epochs.views.get(view.topic) === view;
      if (epoch !== checked && last !== undefined && this.#state.name === "idle" && isCurrent)
        this.frontier.advance(this.#epochs.rangeOf([last]));
      checked = epoch;
      return isLoaded(view.tail) && view.steps.at(-1) !== last ? view.steps.at(-1) : undefined;
    };
    const deadline = new Deadline(this.#clock, Number.POSITIVE_INFINITY, this.#ending.signal);
    const next = await this.#epochs.until(newest, deadline, [view]);
    if (next === undefined || deadline.hasEnded) throw new Error("This server is stopping.");
    if (last !== undefined && (next.topicId !== last.topicId || !coversEnds(next.ends, last.ends)))
      throw new Error(`The topic ${view.topic} was created again, or has lost records.`);
    return next;
  }

  async #readSteps(): Promise<void> {
    const { target: source, problems } = this.view.running;
    const { signal } = this.#ending;
    const { source: observed, scales, begin } = observeScales(source);
    const decoder = new SourceChangeDecoder({ source: observed }, problems.note, true);
    const keyColumns = relationOfSource(source, source.name).columns.flatMap(({ isKey }, index) =>
      isKey ? [index] : [],
    );
    const slice = new TimeSlice(this.#clock, foregroundSliceMs);
    let step = await this.#stepAfter(undefined);
    const records = new StepRecords(this.#epochs.kafka, source.topic, step.ends);
    this.#become({ name: "idle", step });
    this.#startLoads();
    try {
      for (;;) {
        const last = step;
        step = await this.#stepAfter(last);
        this.lastChange = changeTimesOf(last, step, this.#epochs);
        const { due } =
          this.#state.name === "reading"
            ? this.#state
            : this.#become({ name: "reading", step: last, due: new Set<FollowingSubscriber>() });
        for await (const batch of records.upTo(step.ends, signal))
          for (const record of batch) {
            begin(record.value);
            const change = decoder.changeOf({ ...record, headers: record.headers?.headers ?? [] }, record);
            if (typeof change !== "object") continue;
            const key = keyOfColumns(decoder.lastRow, keyColumns);
            const row = change.row && scales.length > 0 ? [...change.row, ...scales] : change.row;
            for (const subscriber of this.router.find(key, row)) {
              subscriber.take(key, row);
              due.add(subscriber);
            }
            if (slice.isOver) await slice.pause();
          }
        // If compaction has removed records, the read can pass the step's end. Only a later step is then complete.
        if (signal.aborted || !coversEnds(step.ends, records.takenBefore)) continue;
        requireCurrent(this.view, this.#epochs);
        this.#become({ name: "idle", step });
        this.requestPublish(due);
        this.#epochs.pacing.charge(due.size * updateMs);
      }
    } finally {
      records.close();
    }
  }
}
