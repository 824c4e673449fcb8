/**
 * The types of epochs and barriers, and the functions that match them with the steps of views. A barrier is what a
 * reader takes of an epoch: the ends of its sources, and the step of each view that has these ends.
 *
 *     epoch        7    8    9   10   11   12
 *     view a       ●────●─────────●─────────●      ● a step's end. An idle view's last step fits later epochs too.
 *     view b            ●────●──────────────●
 *     a JOIN b          ●───────────────────●
 */
import { areSameEnds, type TopicEnds, type ViewProgress } from "@samsa/client/internals";

export type OutdatedColumns = ReadonlyMap<string, readonly string[]>;

export interface Epoch {
  readonly number: number;
  /** It counts only the full epochs. */
  readonly fullNumber: number;
  /** Set for a partial epoch: the topics of the views that take it. A full one always follows. */
  readonly only: readonly string[] | undefined;
  readonly timeMs: number;
  /** The value of `now()`. */
  readonly clockMs: number;
  /** It lacks a table until its connector has completed the initial snapshot. */
  readonly ends: TopicEnds;
  /** Replaces `timeMs` for the tables of a database. */
  readonly completeMs: ReadonlyMap<string, number>;
  /** The tables whose connectors no longer read them. Their ends are older than those of the others. */
  readonly unread?: readonly string[] | undefined;
  /** By topic, the columns that a connector is reloading. The epoch is only for views that read none of them. */
  readonly outdatedColumns?: OutdatedColumns;
}

/** It is enough to find the steps of an epoch. */
export type EpochEnds = Pick<Epoch, "number" | "clockMs" | "ends">;

export type BadValues = readonly (readonly [column: string, rows: number])[];

/** The `ends` of a stored table are those of its own topic. */
export interface StepProgress extends ViewProgress {
  readonly badValues?: BadValues | undefined;
  /** Set if the owner of a table was the only server, and so can have shown later steps without a record. */
  readonly hasUnlistedSteps?: true | undefined;
  /** Set in a record outside a transaction, which does not fence a former owner. */
  readonly isInMemory?: true | undefined;
}

export interface PublishedView {
  readonly topic: string;
  /** The oldest comes first. */
  readonly steps: readonly ViewProgress[];
}

interface InputView extends PublishedView {
  readonly queryId: string;
}

export type Barrier = Pick<
  ViewProgress,
  "epoch" | "completeMs" | "sources" | "views" | "clock" | "hasPausedInput" | "failedInputs"
>;

/** The clocks of servers may differ by this much. `now()` stands still instead of going back so little. */
export const clockSkewMsMax = 60_000;
const rankMax = 2 ** 14;

/** Returns undefined if the epoch lacks one of the topics, or a view has no step for it. */
export function barrierAt(
  epoch: Epoch,
  topics: readonly string[],
  views: readonly InputView[],
  followsClock: boolean,
): Barrier | undefined {
  const steps = topics.every((topic) => epoch.ends.has(topic)) ? stepsAt(epoch, views) : undefined;
  if (steps === undefined) return undefined;
  const all = [...topics, ...steps.flatMap(({ sources }) => [...sources.keys()])];
  const untilMs = Math.min(Number.MAX_SAFE_INTEGER, ...steps.flatMap(({ clock }) => clock?.[1] ?? []));
  const failed = steps.flatMap((step, index) => failuresAt(step, (views[index] as InputView).queryId));
  // Two inputs can read the same view.
  const failedInputs = [...new Map(failed.map((each) => [JSON.stringify(each), each])).values()];
  return {
    ...(failedInputs.length > 0 && { failedInputs }),
    epoch: epoch.number,
    clock: followsClock || steps.some(({ clock }) => clock) ? [epoch.clockMs, untilMs] : undefined,
    completeMs: Math.min(
      ...all.map((topic) => epoch.completeMs.get(topic) ?? epoch.timeMs),
      ...steps.flatMap(({ hasPausedInput, completeMs }) => (hasPausedInput ? [completeMs] : [])),
    ),
    sources: new Map(all.map((topic) => [topic, epoch.ends.get(topic) ?? []])),
    views: new Map(steps.flatMap((step, index) => viewEndsOf(views[index] as PublishedView, step))),
    ...(steps.some(({ hasPausedInput }) => hasPausedInput) && { hasPausedInput: true }),
  };
}

/** The failed rows of the query's step, and those of its inputs. */
export function failuresAt(
  { failedRows = [], failedInputs = [] }: ViewProgress,
  queryId: string,
): NonNullable<Barrier["failedInputs"]> {
  return [...failedInputs, ...failedRows.map((failed) => ({ ...failed, queryId }))];
}

/** Returns a paused view with a last step that fits the epoch, so that its reader goes on with those rows. */
export function pausedViewAt(epoch: Epoch, view: InputView): InputView {
  const last = view.steps.at(-1);
  if (last === undefined || last.epoch > epoch.number || fitsEpoch(last, epoch)) return view;
  return {
    topic: view.topic,
    queryId: view.queryId,
    steps: [{ ...last, sources: new Map(), views: new Map(), clock: undefined, hasPausedInput: true }],
  };
}

/**
 * Returns the step of each view. A watermark can give a view several steps in one epoch, and the views that read it must
 * agree on one. So these readers choose first.
 */
export function stepsAt(epoch: EpochEnds, views: readonly PublishedView[]): ViewProgress[] | undefined {
  const depthOf = ({ steps }: PublishedView): number => steps.at(-1)?.views.size ?? 0;
  const agreed = new Map<string, readonly number[]>();
  const found: ViewProgress[] = [];
  for (const view of views.toSorted((one, other) => depthOf(other) - depthOf(one))) {
    const step = view.steps.findLast(
      (each) =>
        fitsEpoch(each, epoch) &&
        viewEndsOf(view, each).every(([topic, ends]) => areSameEnds(ends, agreed.get(topic) ?? ends)),
    );
    if (step === undefined) return undefined;
    for (const [topic, ends] of viewEndsOf(view, step)) agreed.set(topic, ends);
    found[views.indexOf(view)] = step;
  }
  return found;
}

export function isPartOf(some: TopicEnds, all: TopicEnds): boolean {
  for (const [topic, ends] of some) if (!areSameEnds(ends, all.get(topic))) return false;
  return true;
}

export function isValidAt({ clock }: Pick<Barrier, "clock">, clockMs: number): boolean {
  return clock === undefined || (clockMs >= clock[0] && clockMs < clock[1]);
}

export function fitsEpoch(step: Barrier, { ends, clockMs }: EpochEnds): boolean {
  return isPartOf(step.sources, ends) && isValidAt(step, clockMs);
}

export function isSameBarrier(one: Barrier, other: Barrier): boolean {
  if (one.hasPausedInput !== other.hasPausedInput) return false;
  if (
    one.failedInputs !== other.failedInputs &&
    JSON.stringify(one.failedInputs) !== JSON.stringify(other.failedInputs)
  )
    return false;
  // A replaced view can have fewer sources.
  if (one.sources.size !== other.sources.size || one.views.size !== other.views.size) return false;
  // It can also follow the clock in another way.
  const [fromMs, untilMs] = one.clock ?? [0, Number.POSITIVE_INFINITY];
  if (!isValidAt(other, fromMs) || untilMs < (other.clock?.[1] ?? Number.POSITIVE_INFINITY)) return false;
  return isPartOf(one.sources, other.sources) && isPartOf(one.views, other.views);
}

export function endsOf({ sources, views }: Barrier): TopicEnds {
  return new Map([...sources, ...views]);
}

/** The highest power of two that divides the number. Views that skip epochs prefer a high one, and so they meet. */
export function rankOf({ number, fullNumber, only }: Epoch): number {
  const powerOf = (value: number): number => Math.min(rankMax, Math.abs(value & -value) || rankMax);
  // A partial epoch is below all full ones, where the urgent views must meet the others.
  return only === undefined ? powerOf(fullNumber) : powerOf(number) / (2 * rankMax);
}

function viewEndsOf({ topic }: PublishedView, { views, ends }: ViewProgress): (readonly [string, readonly number[]])[] {
  return [...views, [topic, ends]];
}
