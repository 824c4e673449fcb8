/** What the subscribers of one query in a `QueryGroup` get: its last rows, and how current these are. */

import type { ViewProgress } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import type { ServiceEpochs } from "../../engine/epochs/service-epochs.ts";
import { withoutFrontier } from "../../live-client/frontier.ts";
import { haveSameItems, type LiveResult, type ResultProgress } from "../../live-client/protocol.ts";
import { isAtOrAfter, type QueryGroup } from "./query-group.ts";
import type { RerunPlan } from "./rerun-plans.ts";
import { type ResultListener, type Subscription, Subscriptions } from "./subscription.ts";

export interface LastResult {
  readonly group: QueryGroup;
  readonly steps: readonly ViewProgress[];
  readonly result: LiveResult;
  /** By the monotonic clock. It has no meaning while the result is current. */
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
  readonly #plan: Pick<RerunPlan, "columns" | "usesClock">;
  readonly #epochs: ServiceEpochs;
  readonly #clock: Clock;
  readonly #subscriptions: Subscriptions;
  #last: LastResult | undefined;

  constructor(
    group: QueryGroup,
    plan: Pick<RerunPlan, "columns" | "usesClock">,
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

  /** Rows are `current` if no step of the group has changed them. They then follow its frontier. */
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
  }

  /** Continues from the outdated result of an equal query, unless that is no newer. Returns whether it does. */
  takeOver(other: LastResult): boolean {
    if (other.group !== this.#group || (this.#last && isAtOrAfter(this.#last.steps, other.steps))) return false;
    this.#send(other);
    return true;
  }

  /** The current rows may have changed. */
  outdate(): void {
    const last = this.#last;
    if (last) this.#send({ ...last, result: withoutFrontier(last.result), dueSinceMs: this.#clock.monotonicMs() });
  }

  /** For rows that are due. */
  reportWait(): void {
    const last = this.#last;
    if (last === undefined) return;
    const isStale = this.#clock.monotonicMs() - last.dueSinceMs > staleAfterMs;
    this.#send({ ...last, result: { ...last.result, warning: isStale ? "view-stale" : undefined } });
  }

  /** For rows that are current. */
  reportProgress(steps: readonly ViewProgress[], progress: ResultProgress): void {
    const last = this.#last;
    if (last && isAtOrAfter(steps, last.steps)) this.#send({ ...last, result: { ...last.result, ...progress } });
  }

  fail(error: unknown): void {
    for (const listener of [...this.#subscriptions.listeners]) listener.fail(error);
  }

  #send(last: LastResult): void {
    this.#last = last;
    for (const listener of [...this.#subscriptions.listeners]) listener.publish(last.result);
  }
}
