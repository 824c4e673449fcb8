/**
 * Defines epochs and barriers, and matches them with the steps of views. A *barrier* is the part of an epoch that one
 * view needs: the offsets at which the view stops reading each source, and each view that it reads.
 *
 * A step *fits* an epoch if the step has read its sources exactly to the epoch's ends. So an idle view's last step fits
 * later epochs too. A view that reads other views can take an epoch only if each input has a step that fits:
 *
 *     epoch        7    8    9   10   11   12
 *     view a       ●────●─────────●─────────●      ● is the end of a step
 *     view b            ●────●──────────────●
 *     a JOIN b          ●───────────────────●
 */

import { areSameEnds, type TopicEnds, type ViewProgress } from "@samsa/client/internals";
import { memoize } from "../../../common/memoize.ts";
import { addedColumnsOf, type DataSource } from "../../../language/sources/source.ts";
import type { ErrorScopes } from "../../records/error-scopes.ts";

export type OutdatedColumns = ReadonlyMap<string, readonly string[]>;

export interface Epoch {
  readonly number: number;
  /** Counts only the full epochs, which are the epochs for all views. */
  readonly fullNumber: number;
  /**
   * Set for a partial epoch: the topics of the views that take the epoch. A reader waits for these *urgent* views,
   * so they advance between the full epochs, which are expensive. A full epoch always follows.
   */
  readonly only: readonly string[] | undefined;
  /** `ends` includes all records that were committed before this time. */
  readonly timeMs: number;
  /** The value of `now()`. */
  readonly clockMs: number;
  /** A database's table is missing here until its connector has completed the initial snapshot. */
  readonly ends: TopicEnds;
  /** By topic, replaces `timeMs` for a database's table. That time is earlier, because the connector lags. */
  readonly completeMs: ReadonlyMap<string, number>;
  /** The tables that their connectors no longer read. Their ends are older than the ends of the other tables. */
  readonly unread?: readonly string[] | undefined;
  /** By topic, the columns that a connector is reloading. The epoch is only for views that read none of them. */
  readonly outdatedColumns?: OutdatedColumns;
}

/** The part of an epoch that is needed to find its steps. */
export type EpochEnds = Pick<Epoch, "number" | "clockMs" | "ends">;

export type BadValues = readonly (readonly [column: string, rows: number, unsupported?: number])[];

/** A step as its progress record describes it. The `ends` of a stored table are the ends of the table's own topic. */
export interface StepProgress extends ViewProgress {
  readonly badValues?: BadValues | undefined;
  /** How many of the columns that a table's copy has got in place can be read; undefined if none. */
  readonly addedColumns?: number | undefined;
  /** Set if the table's owner was the only server, and so can have published later steps without a record. */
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

/** The most that the clocks of servers may differ. If the clock goes back by less, `now()` stands still. */
export const clockSkewMsMax = 60_000;
const rankMax = 2 ** 14;

/** Returns undefined if the epoch lacks one of the topics, or if an input view has no step that fits the epoch. */
export function barrierAt(
  epoch: Epoch,
  topics: readonly string[],
  views: readonly InputView[],
  followsClock: boolean,
  scopes?: ErrorScopes,
): Barrier | undefined {
  const steps = topics.every((topic) => epoch.ends.has(topic)) ? stepsAt(epoch, views) : undefined;
  if (steps === undefined) return undefined;
  const all = [...topics, ...steps.flatMap(({ sources }) => [...sources.keys()])];
  const untilMs = Math.min(Number.MAX_SAFE_INTEGER, ...steps.flatMap(({ clock }) => clock?.[1] ?? []));
  const failed = steps.flatMap((step, index) => inheritedFailuresOf(step, views[index] as InputView, scopes));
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

/** By the reading view and the input's step. Each new epoch asks again. */
const inheritedFailures = memoize((_: ErrorScopes) => new WeakMap<ViewProgress, ReturnType<typeof failuresAt>>());

/** The failures of an input's step, with the scopes that they have in the view that reads the input. */
function inheritedFailuresOf(
  step: ViewProgress,
  { topic, queryId }: InputView,
  scopes: ErrorScopes | undefined,
): ReturnType<typeof failuresAt> {
  const all = failuresAt(step, queryId);
  if (scopes === undefined || all.length === 0) return all;
  const known = inheritedFailures(scopes);
  const own = known.getOrInsertComputed(step, () =>
    all.map((failed) => ({ ...failed, scope: scopes.ofInput(topic, failed.scope) })),
  );
  return own;
}

/** The failed rows of the query's step and of its inputs. */
export function failuresAt(
  { failedRows = [], failedInputs = [] }: ViewProgress,
  queryId: string,
): NonNullable<Barrier["failedInputs"]> {
  return [...failedInputs, ...failedRows.map((failed) => ({ ...failed, queryId }))];
}

/** Returns a paused view with its last step changed to fit the epoch, so that a reader continues with those rows. */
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
 * Returns each view's step for the epoch, or undefined if a view has none. A watermark can give a view several steps in
 * one epoch, and all views that read it must agree on the same step. So the views with the most input views choose
 * first.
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

/** Whether the table's copy has got a column in place that cannot be read at this step yet. */
export function lacksAddedColumn(step: StepProgress | undefined, table: DataSource): boolean {
  return (step?.addedColumns ?? 0) < addedColumnsOf(table).length;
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

/** Whether a step at the earlier barrier `other` has the rows that a step at `one` would have, so that none is needed. */
export function isSameBarrier(one: Barrier, other: Barrier): boolean {
  if (one.hasPausedInput !== other.hasPausedInput) return false;
  if (
    one.failedInputs !== other.failedInputs &&
    JSON.stringify(one.failedInputs) !== JSON.stringify(other.failedInputs)
  )
    return false;
  // A replaced view can have fewer sources.
  if (one.sources.size !== other.sources.size || one.views.size !== other.views.size) return false;
  // A replaced view can also follow the clock in another way.
  const [fromMs, untilMs] = one.clock ?? [0, Number.POSITIVE_INFINITY];
  if (!isValidAt(other, fromMs) || untilMs < (other.clock?.[1] ?? Number.POSITIVE_INFINITY)) return false;
  return isPartOf(one.sources, other.sources) && isPartOf(one.views, other.views);
}

export function endsOf({ sources, views }: Barrier): TopicEnds {
  return new Map([...sources, ...views]);
}

/**
 * The rank of a full epoch is the highest power of two that divides its number. A view that skips epochs prefers a high
 * rank. So views that can choose among the epochs 5 to 9, or 7 to 11, both take 8, and share that epoch.
 */
export function rankOf({ number, fullNumber, only }: Epoch): number {
  const powerOf = (value: number): number => Math.min(rankMax, Math.abs(value & -value) || rankMax);
  // A partial epoch ranks below all full epochs, because the urgent views must meet the other views at a full epoch.
  return only === undefined ? powerOf(fullNumber) : powerOf(number) / (2 * rankMax);
}

function viewEndsOf({ topic }: PublishedView, { views, ends }: ViewProgress): (readonly [string, readonly number[]])[] {
  return [...views, [topic, ends]];
}
