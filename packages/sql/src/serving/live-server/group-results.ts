/**
 * Keeps the last result of one live query, and sends each new result to the query's subscribers. The query belongs to a
 * `QueryGroup`, which follows the steps of the views that the query reads.
 *
 * A result is *current* until a step may have changed its rows, and is then *due* to be computed again. Only a current
 * result carries the group's *frontier*: the advancing range of epochs at which the rows still hold.
 */

import type { ViewProgress } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import type { ServiceEpochs } from "../../engine/epochs/service-epochs.ts";
import { lacksAddedColumn } from "../../engine/views/task/barriers.ts";
import { addedColumnsOf } from "../../language/sources/source.ts";
import { withoutFrontier } from "../../live-client/frontier.ts";
import { haveSameItems, type LiveResult, type ResultProgress } from "../../live-client/protocol.ts";
import { isAtOrAfter, type QueryGroup } from "./query-group.ts";
import type { RerunPlan } from "./rerun-plans.ts";
import { type ResultListener, type Subscription, Subscriptions } from "./subscription.ts";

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

export class GroupResults {
  readonly #group: QueryGroup;
  readonly #plan: Pick<RerunPlan, "columns" | "sources" | "usesClock">;
  readonly #epochs: ServiceEpochs;
  readonly #clock: Clock;
  readonly #subscriptions: Subscriptions;
  #last: LastResult | undefined;

  constructor(
    group: QueryGroup,
    plan: Pick<RerunPlan, "columns" | "sources" | "usesClock">,
    epochs: ServiceEpochs,
    onLastEnd: (error: unknown) => void,
  ) {
    this.#group = group;
    this.#plan = plan;
    this.#epochs = epochs;
    this.#clock = epochs.kafka.cluster.world.clock;
    this.#subscriptions = new Subscriptions(onLastEnd);
  }

  get last(): LastResult | undefined {
    return this.#last;
  }

  subscribe(listener: ResultListener): Subscription {
    this.#group.requireCurrent();
    return this.#subscriptions.add(listener, this.#last?.result);
  }

  /** Sends newly computed rows. They are `due` at once if the group has meanwhile taken a step that changes them. */
  publish({ rows, steps, nowMs }: ComputedRows, state: "current" | "due"): void {
    const [group, before] = [this.#group, this.#last?.result.rows];
    const progress = group.progressAt(steps);
    // A step can arrive before its epoch does.
    const epoch = Math.max(...steps.map((step) => step.epoch));
    const result: LiveResult = {
      ...progress,
      ...(this.#plan.usesClock && { completeMs: Math.min(progress.completeMs, Math.floor(nowMs)) }),
      columns: this.#plan.columns,
      rows: before && haveSameItems(before, rows) ? before : rows,
      epochs: this.#epochs.rangeOf(steps) ?? [epoch, epoch],
      frontier: state === "current" ? group.frontier : undefined,
    };
    this.#send({ group, steps, result, dueSinceMs: this.#clock.monotonicMs() });
    this.#endIfWidened();
  }

  /** Adopts the outdated result of an equal query, unless this query's own is as new. Returns whether it did. */
  takeOver(other: LastResult): boolean {
    if (other.group !== this.#group || (this.#last && isAtOrAfter(this.#last.steps, other.steps))) return false;
    this.#send(other);
    return true;
  }

  /** Marks the result as due, because its rows may have changed. */
  outdate(): void {
    const last = this.#last;
    if (last) this.#send({ ...last, result: withoutFrontier(last.result), dueSinceMs: this.#clock.monotonicMs() });
  }

  /** Sends a due result again, with a warning if it has waited too long. */
  reportWait(): void {
    const last = this.#last;
    if (last === undefined) return;
    const isStale = this.#clock.monotonicMs() - last.dueSinceMs > staleAfterMs;
    this.#send({ ...last, result: { ...last.result, warning: isStale ? "view-stale" : undefined } });
  }

  /** Sends a current result again, with newer progress. */
  reportProgress(steps: readonly ViewProgress[], progress: ResultProgress): void {
    const last = this.#last;
    if (last && isAtOrAfter(steps, last.steps)) this.#send({ ...last, result: { ...last.result, ...progress } });
    this.#endIfWidened();
  }

  fail(error: unknown): void {
    for (const listener of [...this.#subscriptions.listeners]) listener.fail(error);
  }

  /**
   * Ends the query once a table's added columns can be read, so that `*` is planned again with these columns. A query
   * that ends directly after a result starts again without an error for its subscribers.
   */
  #endIfWidened(): void {
    const widened = this.#plan.sources.find((source) => {
      const view = source.stored && this.#epochs.viewOf(source);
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
    this.#last = last;
    for (const listener of [...this.#subscriptions.listeners]) listener.publish(last.result);
  }
}
