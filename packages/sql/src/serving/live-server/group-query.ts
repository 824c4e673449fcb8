/**
 * What the live queries of a `QueryGroup` have in common: a state, a last result, and subscribers. The group follows the
 * steps of the views that a query reads. A subclass computes the rows, by running the SELECT or in a temporary view.
 *
 *     due ─▶ computing ─▶ current ─▶ ended
 *      ▲─────────┴───────────┘ a step has touched the query, or now() has advanced
 *
 * A result is *current* until a step may have changed its rows, and is then *due* to be computed again. Only a current
 * result carries the group's *frontier*: the advancing range of epochs at which the rows still hold.
 */

import type { ViewProgress } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import type { TrackedView } from "../../engine/epochs/tracked-view.ts";
import { lacksAddedColumn } from "../../engine/views/task/barriers.ts";
import { addedColumnsOf } from "../../language/sources/source.ts";
import { withoutFrontier } from "../../live-client/frontier.ts";
import { haveSameItems, type LiveResult, type ResultProgress, type SqlText } from "../../live-client/protocol.ts";
import { assertTransition, type Transitions } from "../../live-client/transitions.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import { type GroupMember, isAtOrAfter, QueryGroup } from "./query-group.ts";
import type { RerunPlan } from "./rerun-plans.ts";
import type { RunReason } from "./run-queues.ts";
import type { StatementCost } from "./statement-costs.ts";
import type { ChangeTimes } from "./statistics/change-times.ts";
import { type FollowOptions, type ResultListener, type Subscription, Subscriptions } from "./subscription.ts";
import { viewOf } from "./view-progress.ts";

/** A query as one user has subscribed to it. */
export interface QueryRequest {
  readonly query: SqlText;
  readonly plan: RerunPlan;
  readonly statement: StatementCost;
  readonly options: Omit<FollowOptions, "signal">;
}

export interface LastResult {
  readonly group: QueryGroup;
  readonly steps: readonly ViewProgress[];
  readonly result: LiveResult;
  /** When the result became due, by the monotonic clock. It has no meaning while the result is current. */
  readonly dueSinceMs: number;
}

export interface ComputedRows {
  readonly rows: readonly string[];
  readonly steps: readonly ViewProgress[];
  /** The value of `now()`, or a time just before it. */
  readonly nowMs: number;
}

/** A query that has waited this long for its next rows gets a warning. */
export const staleAfterMs = 10_000;

type State = "due" | "computing" | "current" | "ended";

const transitions: Transitions<State> = {
  due: ["computing", "ended"],
  computing: ["due", "current", "ended"],
  current: ["due", "ended"],
  ended: [],
};

export abstract class GroupQuery implements GroupMember {
  protected readonly request: QueryRequest;
  protected readonly clock: Clock;
  protected readonly group: QueryGroup;
  protected state: State = "due";
  protected last: LastResult | undefined;
  readonly #subscriptions = new Subscriptions((error) => {
    this.become("ended");
    this.group.delete(this);
    this.release(error);
  });
  /** For the statistics: the timing of the first change since the last computation began. */
  #change: ChangeTimes | undefined;
  /** For the statistics: the first change that made the last computation necessary, and when that computation began. */
  #cause: { readonly change: ChangeTimes; readonly startMs: number } | undefined;

  /** Throws if a view is not running on this server yet. The subclass adds the query to the group. */
  constructor(request: QueryRequest) {
    const { epochs, kafka } = request.options;
    const views = request.plan.scanned.map((source) => viewOf(source, epochs));
    this.request = request;
    this.clock = kafka.cluster.world.clock;
    this.group = QueryGroup.of(views as [TrackedView], epochs);
  }

  get forwardQuery(): QueryForwarder | undefined {
    return this.request.options.forwardQuery;
  }

  /** The query ends with its last subscription. */
  subscribe(listener: ResultListener): Subscription {
    this.group.requireCurrent();
    return this.#subscriptions.add(listener);
  }

  touch(): void {
    this.#change ??= this.group.lastChange;
    // A computation needs no notice, because it finds at its end the changes that it has missed.
    if (this.state === "current") this.#outdate("touched");
    else if (this.state === "due") this.schedule("touched");
  }

  /** Sends the result again: a current one with newer progress, and a due one with a warning if it has waited too long. */
  reportProgress(steps: readonly ViewProgress[], progress: ResultProgress): void {
    const { last } = this;
    if (last === undefined) return;
    if (this.state !== "current") {
      const isStale = this.clock.monotonicMs() - last.dueSinceMs > staleAfterMs;
      this.#send({ ...last, result: { ...last.result, warning: isStale ? "view-stale" : undefined } });
    } else if (this.request.plan.usesClock) this.#outdate("clock");
    else {
      if (isAtOrAfter(steps, last.steps)) this.#send({ ...last, result: { ...last.result, ...progress } });
      this.#endIfWidened();
    }
  }

  fail(error: unknown): void {
    this.#subscriptions.end(error);
  }

  /** Arranges the next computation of a due query. That computation must not begin within this call. */
  protected abstract schedule(reason: RunReason): void;

  /** Called once when the query has ended, before its subscribers learn of the end. */
  protected abstract release(error: unknown): void;

  protected become(state: State): void {
    assertTransition(transitions, this.state, state);
    this.state = state;
  }

  /** Begins a computation, and returns the wall time. */
  protected begin(): number {
    const startMs = this.clock.nowMs();
    this.become("computing");
    this.#cause = this.#change && { change: this.#change, startMs };
    this.#change = undefined;
    return startMs;
  }

  /** Sends newly computed rows. They are `due` at once if the group has meanwhile taken a step that changes them. */
  protected finish({ rows, steps, nowMs }: ComputedRows, state: "current" | "due"): void {
    const { plan, statement, options } = this.request;
    const [group, before] = [this.group, this.last?.result.rows];
    this.become(state);
    if (state === "current") this.#change = undefined;
    if (this.#cause !== undefined) statement.measureDelay(this.#cause.change, this.#cause.startMs);
    const progress = group.progressAt(steps);
    // A step can arrive before its epoch does.
    const epoch = Math.max(...steps.map((step) => step.epoch));
    const result: LiveResult = {
      ...progress,
      ...(plan.usesClock && { completeMs: Math.min(progress.completeMs, Math.floor(nowMs)) }),
      columns: plan.columns,
      rows: before && haveSameItems(before, rows) ? before : rows,
      epochs: options.epochs.rangeOf(steps) ?? [epoch, epoch],
      frontier: state === "current" ? group.frontier : undefined,
    };
    this.#send({ group, steps, result, dueSinceMs: this.clock.monotonicMs() });
    this.#endIfWidened();
  }

  /** Adopts the outdated result of an equal query, unless this query's own is as new. */
  protected takeOver(other: LastResult): void {
    if (other.group !== this.group || (this.last && isAtOrAfter(this.last.steps, other.steps))) return;
    this.#send(other);
    if (this.state !== "current") return;
    this.become("due");
    this.schedule("touched");
  }

  /** Makes a current result due, because its rows may have changed. */
  #outdate(reason: RunReason): void {
    const { last } = this;
    this.become("due");
    this.schedule(reason);
    if (last) this.#send({ ...last, result: withoutFrontier(last.result), dueSinceMs: this.clock.monotonicMs() });
  }

  /**
   * Ends the query once a table's added columns can be read, so that `*` is planned again with these columns. A query
   * that ends directly after a result starts again without an error for its subscribers.
   */
  #endIfWidened(): void {
    const widened = this.request.plan.sources.find((source) => {
      const view = source.stored && this.request.options.epochs.viewOf(source);
      // A former copy can have added columns that the table's next plan would not have either.
      if (view === undefined || view.running.query.id !== source.stored?.id) return false;
      const { target } = view.running;
      return (
        addedColumnsOf(target).length > addedColumnsOf(source).length && !lacksAddedColumn(view.steps.at(-1), target)
      );
    });
    if (widened !== undefined) this.fail(new Error(`The table ${widened.name} has new columns.`));
  }

  #send(last: LastResult): void {
    this.last = last;
    this.#subscriptions.publish(last.result);
  }
}
