/**
 * Limits how often views take steps, because each step of a view is a transaction with about ten syncs, however little
 * it changes. A *full* epoch is for all views. Full epochs are at least 100 ms apart, and a longer *pause* follows a
 * full epoch that makes many views step. Meanwhile, *partial* epochs advance only the *urgent* views, which are the
 * views that a reader waits for.
 *
 *     epoch        full   partial   partial   full
 *     urgent view   ●────────●─────────●───────●
 *     other views   ●──────────────────────────●
 */

import type { ViewProgress } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import { type Epoch, fitsEpoch } from "../views/task/barriers.ts";

/** The least time between two epochs, unless a reader waits for one. */
export const epochIntervalMs = 100;
/** The least time between two epochs if a source of a live query has changed. */
export const liveIntervalMs = 5;
/** The most partial epochs between two full epochs. A SELECT of several views can go back only a limited distance. */
export const partialEpochsMax = 32;
const pause = { msPerView: 20, msMax: 1000 };
/** Each epoch is charged these estimated times. An early epoch needs the total to be at most `burstMs` ahead. */
const budget = { msPerEpoch: 25, msPerTopic: 0.1, msPerView: 15, perWorkMs: 4, burstMs: 150 };
/** A server repeats its list of remote views with live queries while epochs arrive. */
const notice = { intervalMs: 1000, validMs: 2500 };

interface PacedView {
  readonly topic: string;
  readonly steps: readonly ViewProgress[];
  readonly isStopped: boolean;
  /** Undefined if another server has the task. */
  readonly task: object | undefined;
  readonly running: { readonly target: { readonly stored?: object | undefined } };
  /** Views with the same progress topic share a transaction. */
  readonly tail: object;
  readonly allSourceTopics: readonly string[];
  readonly inputViews: readonly PacedView[];
  readonly copies: readonly { readonly view: PacedView | undefined }[];
}

/** All times are of the monotonic clock. */
export class EpochPacing {
  /** When the newest epoch arrived. */
  arrivedMs: number = Number.NEGATIVE_INFINITY;
  pauseEndMs: number = Number.NEGATIVE_INFINITY;
  /** When all views may take their next step. */
  fullAtMs: number = Number.NEGATIVE_INFINITY;
  readonly #clock: Clock;
  readonly #views: ReadonlyMap<string, PacedView>;
  /** The intervals of the readers that wait for each view. */
  readonly #readers = new Map<PacedView, number[]>();
  /** Until when each view has live queries on another server. */
  readonly #remoteUntilMs = new Map<PacedView, number>();
  #fullEpoch = 0;
  #spentUntilMs = Number.NEGATIVE_INFINITY;
  #noticedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, views: ReadonlyMap<string, PacedView>) {
    this.#clock = clock;
    this.#views = views;
  }

  get isPausing(): boolean {
    return this.#clock.monotonicMs() < this.pauseEndMs;
  }

  /** The topics of the urgent views, and of the views and tables that the urgent views read. */
  get urgentTopics(): string[] {
    return Array.from(withInputs([...this.#readers.keys(), ...this.#remoteViews]), ({ topic }) => topic);
  }

  /** The views that would take an epoch written now; undefined for all. Stored tables alone cause no partial epoch. */
  get only(): readonly string[] | undefined {
    const urgent = this.#clock.monotonicMs() < this.fullAtMs ? this.urgentTopics : [];
    if (urgent.length === 0) return undefined;
    if (this.isPausing) return urgent;
    for (const view of this.#views.values())
      if (!isTable(view) && !urgent.includes(view.topic) && !view.isStopped) return urgent;
    return undefined;
  }

  /** The views are urgent until the returned function is called. Their changes get an epoch within `intervalMs`. */
  hurry(views: readonly PacedView[], intervalMs: number = epochIntervalMs): () => void {
    for (const view of views) this.#readers.set(view, [...(this.#readers.get(view) ?? []), intervalMs]);
    return () => {
      for (const view of views) {
        const intervals = this.#readers.get(view) ?? [];
        if (intervals.length > 1) intervals.splice(intervals.indexOf(intervalMs), 1);
        else this.#readers.delete(view);
      }
    };
  }

  /** Returns the shortest interval of the readers of changed sources. */
  intervalMsOf(hasChanged: (topic: string) => boolean): number {
    let least = this.#remoteViews.some((view) => view.allSourceTopics.some(hasChanged))
      ? liveIntervalMs
      : epochIntervalMs;
    for (const [view, intervals] of this.#readers) {
      const intervalMs = Math.min(...intervals);
      if (intervalMs < least && view.allSourceTopics.some(hasChanged)) least = intervalMs;
    }
    return least;
  }

  /** Returns when a change with this interval may get its epoch. */
  dueMs(intervalMs: number): number {
    if (intervalMs === Number.POSITIVE_INFINITY) return intervalMs;
    if (intervalMs >= epochIntervalMs) return this.fullAtMs;
    const affordableMs = Math.min(this.#spentUntilMs - budget.burstMs, this.arrivedMs + epochIntervalMs);
    return Math.min(this.fullAtMs, Math.max(this.arrivedMs + intervalMs, affordableMs));
  }

  /** Charges the work that a step has caused for live queries. Heavy work delays the next early epoch. */
  charge(workMs: number): void {
    this.#spend(budget.perWorkMs * workMs);
  }

  /** Returns the remote views that have live queries here, if their owners are due for a reminder. */
  takeNotice(): string[] {
    if (this.arrivedMs < this.#noticedMs + notice.intervalMs) return [];
    this.#noticedMs = this.arrivedMs;
    const live = [...this.#readers].flatMap(([view, intervals]) => (intervals.includes(liveIntervalMs) ? view : []));
    return live.filter((view) => [...withInputs([view])].some(({ task }) => !task)).map(({ topic }) => topic);
  }

  readonly noticed = (topics: readonly string[]): void => {
    for (const view of topics.flatMap((topic) => this.#views.get(topic) ?? []))
      this.#remoteUntilMs.set(view, this.#clock.monotonicMs() + notice.validMs);
  };

  /** Whether a view that has taken this epoch gets no further epoch before the pause ends. */
  pausesAfter(epoch: number, view: PacedView): boolean {
    return epoch >= this.#fullEpoch && this.isPausing && !this.#readers.has(view) && !this.#remoteUntilMs.has(view);
  }

  readonly arrived = (epoch: Epoch): void => {
    const nowMs = this.#clock.monotonicMs();
    this.arrivedMs = nowMs;
    const stepping = [...this.#views.values()].filter(
      (view) =>
        epoch.only?.includes(view.topic) !== false &&
        view.steps.slice(-1).some((step) => !fitsEpoch(step, epoch)) &&
        !view.isStopped,
    );
    const urgentViews = stepping.filter((view) => !isTable(view) && (epoch.only || this.#readers.has(view)));
    this.#spend(budget.msPerEpoch + budget.msPerTopic * epoch.ends.size + budget.msPerView * urgentViews.length);
    if (epoch.only === undefined) {
      // The tables of a table set have one progress topic, and one transaction.
      const tasks = new Set(stepping.map(({ tail }) => tail));
      const pauseMs = Math.min(pause.msMax, pause.msPerView * tasks.size);
      this.#fullEpoch = epoch.number;
      this.pauseEndMs = pauseMs > epochIntervalMs ? nowMs + pauseMs : Number.NEGATIVE_INFINITY;
      this.fullAtMs = nowMs + Math.max(pauseMs, epochIntervalMs);
    } else if (epoch.number - this.#fullEpoch >= partialEpochsMax) this.pauseEndMs = this.fullAtMs = nowMs;
  };

  get #remoteViews(): PacedView[] {
    for (const [view, untilMs] of this.#remoteUntilMs)
      if (untilMs < this.#clock.monotonicMs()) this.#remoteUntilMs.delete(view);
    return [...this.#remoteUntilMs.keys()];
  }

  /** No debt lasts beyond the next ordinary epoch. */
  #spend(ms: number): void {
    const nowMs = this.#clock.monotonicMs();
    this.#spentUntilMs = Math.min(Math.max(this.#spentUntilMs, nowMs) + ms, nowMs + budget.burstMs + epochIntervalMs);
  }
}

const isTable = ({ running }: PacedView): boolean => running.target.stored !== undefined;

/** Adds the views and tables that `views` read, directly or indirectly. */
function withInputs(views: readonly PacedView[]): Set<PacedView> {
  const all = new Set(views);
  for (const view of all) for (const input of view.inputViews) all.add(input);
  return new Set([...all, ...[...all].flatMap(({ copies }) => copies.flatMap(({ view }) => view ?? []))]);
}
