/**
 * Tells live queries when their results can have changed. A group has all live queries of a server that read the same
 * views and tables, and follows the common epochs of these views.
 *
 * A *run* is one execution of a member's SELECT. After each run, the member passes the key ranges that it has read to
 * `watch`. At each new epoch, the group fetches the changed keys, and *touches* the members whose ranges contain one.
 *
 * A *read point* has the steps of all views at one epoch. Read points form a linked list. A run keeps the read point at
 * which it began, so at its end `watch` can find the changes that arrived meanwhile:
 *
 *     read point ── changes ─▶ read point ── changes ─▶ read point
 *      ▲ a run began here                                ▲ the group is here
 */
import assert from "node:assert";
import { hash } from "node:crypto";
import { Deadline, type ViewProgress } from "@samsa/client/internals";
import { type Clock, sleep } from "@samsa/env";
import { liveIntervalMs } from "../../engine/epochs/epoch-pacing.ts";
import type { ServiceEpochs } from "../../engine/epochs/service-epochs.ts";
import type { TrackedView } from "../../engine/epochs/tracked-view.ts";
import { Frontier } from "../../live-client/frontier.ts";
import type { ResultProgress } from "../../live-client/protocol.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import type { EpochReadOptions } from "../reads/views/common-epoch.ts";
import { explainWait } from "../reads/views/fresh-reads.ts";
import { fetchViewChanges, touches, type ViewChanges } from "./key-changes.ts";
import { RangeIndex, type RangeNode } from "./range-index.ts";
import type { ReadSet } from "./read-set.ts";
import { RunQueues } from "./run-queues.ts";
import { type ChangeTimes, changeTimesOf } from "./statistics/change-times.ts";
import { completeMsOf, progressIntervalMs, requireCurrent } from "./view-progress.ts";

/** `steps` and `changes` have one item for each view, in the order of `QueryGroup.views`. */
export interface ReadPoint {
  readonly steps: readonly ViewProgress[];
  next?: { readonly changes: readonly ViewChanges[]; readonly readPoint: ReadPoint };
}

/** A live query, as its group sees it. No method may throw. */
export interface GroupMember {
  /** Sends a request to a view's owner, with a login that may read all views of the group. */
  readonly forwardQuery: QueryForwarder | undefined;
  /** Called when a step after the member's last run has changed a key in one of its ranges. */
  touch(): void;
  /** Called at each new read point, before the frontier moves. The first read point has no changes. */
  advance?(changes: readonly ViewChanges[]): void;
  /** Called every second, with the group's steps and their progress. */
  reportProgress(steps: readonly ViewProgress[], progress: ResultProgress): void;
  fail(error: unknown): void;
}

/** What a member's last run has read. */
interface Reads {
  readonly steps: readonly ViewProgress[];
  readonly nodes: readonly (readonly RangeNode<GroupMember>[])[];
  /** By view, the looked-up rows that the next run can reuse. Removed when a step touches a range of that view. */
  readonly lookups: ReadSet["lookups"][];
}

/** A group is `starting` until its views have a common epoch. `id` is what clients know as `view`. */
type State = { readonly name: "starting" } | { readonly name: "following"; readonly id: string; readPoint: ReadPoint };

const groups = new WeakMap<TrackedView, Set<QueryGroup>>();

export class QueryGroup {
  readonly views: readonly TrackedView[];
  /** The advancing range of epochs at which the results of all untouched members still hold. */
  readonly frontier: Frontier = new Frontier();
  readonly queues: RunQueues<ReadPoint>;
  readonly #epochs: ServiceEpochs;
  readonly #clock: Clock;
  readonly #ending = new AbortController();
  readonly #members = new Map<GroupMember, Reads | undefined>();
  /** By view, the ranges that members have read, and the ids of the indexes that these ranges are in. */
  readonly #read: readonly { readonly ranges: RangeIndex<GroupMember>; readonly indexes: Set<number> }[];
  #state: State = { name: "starting" };
  /** The timing of the last step that has changed rows, for the statistics. */
  lastChange: ChangeTimes | undefined;

  static queryCountOf(view: TrackedView): number {
    return [...(groups.get(view) ?? [])].reduce((sum, group) => sum + group.#members.size, 0);
  }

  /** Equal sets of views must come in the same order. */
  static of(views: readonly [TrackedView, ...TrackedView[]], epochs: ServiceEpochs): QueryGroup {
    for (const group of groups.get(views[0]) ?? [])
      if (group.views.length === views.length && views.every((view, at) => view === group.views[at])) return group;
    return new QueryGroup(views, epochs);
  }

  private constructor(views: readonly TrackedView[], epochs: ServiceEpochs) {
    this.views = views;
    this.#epochs = epochs;
    this.#clock = epochs.kafka.cluster.world.clock;
    this.#read = views.map(() => ({ ranges: new RangeIndex(), indexes: new Set() }));
    this.queues = new RunQueues(this, this.#clock, this.#ending.signal);
    for (const view of views) groups.set(view, (groups.get(view) ?? new Set()).add(this));
    this.#ending.signal.addEventListener("abort", epochs.pacing.hurry(views, liveIntervalMs));
    Promise.all([this.#followEpochs(), this.#reportProgress()]).catch((error: unknown) => {
      this.#close();
      for (const member of this.#members.keys()) member.fail(error);
    });
  }

  get readPoint(): ReadPoint | undefined {
    return this.#state.name === "starting" ? undefined : this.#state.readPoint;
  }

  /** Whether this server has the tasks of all views. */
  get isLocal(): boolean {
    return this.views.every(({ task }) => task !== undefined);
  }

  /** Reports the time that members have worked. Heavy work delays the next early epoch. */
  charge(workMs: number): void {
    this.#epochs.pacing.charge(workMs);
  }

  add(member: GroupMember): void {
    this.#members.set(member, undefined);
  }

  delete(member: GroupMember): void {
    const nodes = this.#members.get(member)?.nodes;
    for (const [at, { ranges }] of this.#read.entries()) ranges.replace(member, nodes?.[at] ?? [], []);
    this.#members.delete(member);
  }

  /** Watches the ranges that a run has read at these steps. Returns true if a later step has already touched them. */
  watch(member: GroupMember, sets: readonly ReadSet[], steps: readonly ViewProgress[], start: ReadPoint): boolean {
    const before = this.#members.get(member)?.nodes;
    const nodes = this.#read.map(({ ranges, indexes }, at) => {
      const set = sets[at] as ReadSet;
      for (const id of set.indexes) indexes.add(id);
      return ranges.replace(member, before?.[at] ?? [], set.ranges);
    });
    const areTouched = sets.map((set, at) => {
      for (let next = start.next; next !== undefined; next = next.readPoint.next)
        if (isBefore(steps, next.readPoint.steps, at) && touches(next.changes[at] as ViewChanges, set)) return true;
      return false;
    });
    const lookups = sets.map((set, at) => (areTouched[at] ? undefined : set.lookups));
    this.#members.set(member, { steps, nodes, lookups });
    return areTouched.includes(true);
  }

  /** Returns what a member's last run has looked up in a view, if that is known to be the same at these steps. */
  lookupsOf(member: GroupMember, steps: readonly ViewProgress[], at: number): ReadSet["lookups"] {
    const [reads, { readPoint }] = [this.#members.get(member), this];
    if (reads === undefined || readPoint === undefined) return undefined;
    return isAtOrAfter(steps, reads.steps) && !isBefore(readPoint.steps, steps, at) ? reads.lookups[at] : undefined;
  }

  /**
   * Returns the options with which a member reads the `preferred` steps, or the newest steps if a view has lost those.
   * A read that starts again takes the newest steps too. `onPinned` gets the steps in the order of `views`.
   */
  readOptionsAt(
    preferred: readonly ViewProgress[] | undefined,
    onPinned: (steps: readonly ViewProgress[]) => void,
  ): Pick<EpochReadOptions, "skipsCommitWait" | "preferredSteps" | "onPinned"> {
    return {
      skipsCommitWait: true,
      preferredSteps: (own) => preferred && own.map((view) => preferred?.[this.views.indexOf(view)]),
      onPinned: (steps, own) => {
        this.requireCurrent();
        preferred = undefined;
        onPinned(this.views.map((view) => steps[own.indexOf(view)] ?? assert.fail("The view has lost its steps.")));
      },
    };
  }

  /** No step of a view goes back from one epoch to the next, so their sum orders the states on all servers. */
  progressAt(steps: readonly ViewProgress[]): ResultProgress {
    assert(this.#state.name === "following", "no query runs before its group has a common epoch");
    return {
      view: this.#state.id,
      step: steps.reduce((sum, { step }) => sum + step, 0),
      completeMs: Math.min(...this.views.map((view, at) => completeMsOf(view, steps[at] as ViewProgress))),
    };
  }

  /** Throws unless the server still has these versions of the views. */
  requireCurrent(): void {
    for (const view of this.views) requireCurrent(view, this.#epochs);
  }

  #close(): void {
    for (const view of this.views) groups.get(view)?.delete(this);
    this.#ending.abort();
  }

  async #followEpochs(): Promise<void> {
    const [epochs, { views }] = [this.#epochs, this];
    const deadline = new Deadline(this.#clock, Number.POSITIVE_INFINITY, this.#ending.signal);
    const isNew = (steps: readonly ViewProgress[]): boolean =>
      steps.some((step, at) => step !== this.readPoint?.steps[at]);
    let epoch: unknown;
    const news = (): readonly ViewProgress[] | undefined => {
      const steps = views.every(({ isKnown }) => isKnown) ? epochs.commonSteps(views) : undefined;
      return steps && (isNew(steps) || epoch !== epochs.log.recent.at(-1)) ? steps : undefined;
    };
    for (;;) {
      const steps = await epochs.until(news, deadline, views);
      if (steps === undefined || deadline.hasEnded) throw new Error("This server is stopping.");
      epoch = epochs.log.recent.at(-1);
      if (this.#state.name === "starting") this.#begin(steps);
      else if (isNew(steps)) await this.#advance(this.#state, steps);
      this.frontier.advance(epochs.rangeOf(steps));
    }
  }

  #begin(steps: readonly ViewProgress[]): void {
    // Each copy of a table counts its own steps.
    const ids = this.views.map(({ running }, at) => [steps[at]?.topicId, running.target.stored?.id]);
    this.#state = { name: "following", id: hash("sha256", ids.join(), "base64url").slice(0, 22), readPoint: { steps } };
    this.queues.start();
    for (const member of this.#members.keys()) member.advance?.([]);
  }

  async #advance(state: State & { name: "following" }, steps: readonly ViewProgress[]): Promise<void> {
    const last = state.readPoint;
    if (!isAtOrAfter(steps, last.steps)) throw new Error("A topic was created again, or has lost records.");
    const times = steps.map((step, at) => changeTimesOf(last.steps[at] as ViewProgress, step, this.#epochs));
    const forward = this.#members.keys().next().value?.forwardQuery;
    const changes = await Promise.all(
      this.views.map((view, at) =>
        fetchViewChanges(view, [last.steps[at] as ViewProgress, steps[at] as ViewProgress], forward, this.#clock),
      ),
    );
    this.requireCurrent();
    assert(state.readPoint === last, "a group takes one step at a time");
    const [first] = times.filter((_, at) => changes[at] !== "none").sort((one, other) => one.madeMs - other.madeMs);
    this.lastChange = first ?? this.lastChange;
    state.readPoint = { steps };
    last.next = { changes, readPoint: state.readPoint };
    const touched = new Set<GroupMember>();
    for (const [at, { ranges, indexes }] of this.#read.entries()) {
      const own = changes[at] as ViewChanges;
      const touch = (member: GroupMember, reads: Reads): void => {
        reads.lookups[at] = undefined;
        touched.add(member);
      };
      const collect = (member: GroupMember): void => {
        const reads = this.#members.get(member);
        if (reads !== undefined && isBefore(reads.steps, steps, at)) touch(member, reads);
      };
      if (own === "none") continue;
      // A dropped index has no changed keys.
      const lost = own === "unknown" ? [] : [...indexes].filter((id) => !own.indexes.includes(id));
      if (own !== "unknown" && lost.length === 0) ranges.visit(own.keys, collect);
      else if (own === "unknown") for (const member of this.#members.keys()) collect(member);
      else for (const [member, reads] of this.#members) if (reads !== undefined) touch(member, reads);
      for (const id of lost) indexes.delete(id);
    }
    for (const member of touched) member.touch();
    for (const member of this.#members.keys()) member.advance?.(changes);
  }

  async #reportProgress(): Promise<void> {
    const { signal } = this.#ending;
    for (;;) {
      await sleep(this.#clock, progressIntervalMs, { signal });
      if (signal.aborted || this.#members.size === 0) return this.#close();
      this.requireCurrent();
      const isStuck = ({ isStopped, tail }: TrackedView): boolean => isStopped || tail.problem !== undefined;
      if (this.readPoint === undefined && this.views.some(isStuck))
        throw new Error(explainWait(this.views, this.#epochs, isStuck));
      if (this.readPoint === undefined) continue;
      const [{ steps }, progress] = [this.readPoint, this.progressAt(this.readPoint.steps)];
      for (const member of this.#members.keys()) member.reportProgress(steps, progress);
    }
  }
}

function isBefore(one: readonly ViewProgress[], other: readonly ViewProgress[], at: number): boolean {
  return (one[at] as ViewProgress).step < (other[at] as ViewProgress).step;
}

export function isAtOrAfter(one: readonly ViewProgress[], other: readonly ViewProgress[]): boolean {
  return one.every(({ topicId }, at) => topicId === other[at]?.topicId && !isBefore(one, other, at));
}
