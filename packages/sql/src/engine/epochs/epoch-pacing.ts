/**
 * Limits the steps of a service, because each is a transaction with about ten syncs, however little it changes. After
 * an epoch for many views they all pause, so that their next steps combine more changes. Meanwhile, partial epochs
 * advance the urgent views: those that a reader waits for.
 *
 *     epoch        full   partial   partial   full
 *     urgent view   ●────────●─────────●───────●
 *     other views   ●──────────────────────────●
 */

import type { ViewProgress } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import { type Epoch, fitsEpoch } from "../views/task/barriers.ts";

/** The least time between two epochs, unless a fresh read waits for one. */
export const epochIntervalMs = 100;
/** Between two full epochs. A SELECT of several views can go back only so far. */
export const partialEpochsMax = 32;
const pause = { msPerView: 20, msMax: 1000 };

interface PacedView {
  readonly topic: string;
  readonly steps: readonly ViewProgress[];
  readonly isStopped: boolean;
  /** Views with the same one share a transaction. */
  readonly tail: object;
  readonly inputViews: readonly PacedView[];
  readonly copies: readonly { readonly view: PacedView | undefined }[];
}

export class EpochPacing {
  /** By the monotonic clock. */
  pauseEndMs: number = Number.NEGATIVE_INFINITY;
  readonly #clock: Clock;
  readonly #views: ReadonlyMap<string, PacedView>;
  /** The number of readers that wait for each view. */
  readonly #readers = new Map<PacedView, number>();
  #fullEpoch = 0;

  constructor(clock: Clock, views: ReadonlyMap<string, PacedView>) {
    this.#clock = clock;
    this.#views = views;
  }

  get isPausing(): boolean {
    return this.#clock.monotonicMs() < this.pauseEndMs;
  }

  /** Those of the urgent views, and of the views and tables that these read. */
  get urgentTopics(): string[] {
    const urgent = new Set(this.#readers.keys());
    for (const view of urgent) for (const input of view.inputViews) urgent.add(input);
    const copies = [...urgent].flatMap((each) => each.copies.flatMap(({ view }) => view ?? []));
    return Array.from(new Set([...urgent, ...copies]), ({ topic }) => topic);
  }

  /** The views are urgent until the returned function is called. */
  hurry(views: readonly PacedView[]): () => void {
    const count = (change: number): void => {
      for (const view of views) {
        const readers = (this.#readers.get(view) ?? 0) + change;
        if (readers > 0) this.#readers.set(view, readers);
        else this.#readers.delete(view);
      }
    };
    count(1);
    return () => count(-1);
  }

  /** Whether a view that has taken this epoch gets no other before the pause ends. */
  pausesAfter(epoch: number, view: PacedView): boolean {
    return epoch >= this.#fullEpoch && this.isPausing && !this.#readers.has(view);
  }

  readonly arrived = (epoch: Epoch): void => {
    const nowMs = this.#clock.monotonicMs();
    if (epoch.only === undefined) {
      const needsStep = ({ steps, isStopped }: PacedView): boolean =>
        !isStopped && steps.slice(-1).some((step) => !fitsEpoch(step, epoch));
      // The tables of a table set have one progress topic, and one transaction.
      const tasks = new Set([...this.#views.values()].filter(needsStep).map(({ tail }) => tail));
      const pauseMs = Math.min(pause.msMax, pause.msPerView * tasks.size);
      this.#fullEpoch = epoch.number;
      this.pauseEndMs = pauseMs > epochIntervalMs ? nowMs + pauseMs : Number.NEGATIVE_INFINITY;
    } else if (epoch.number - this.#fullEpoch >= partialEpochsMax) this.pauseEndMs = nowMs;
  };
}
