/**
 * The temporary views of one server. A temporary view keeps a live query's operators in memory, and replaces a query
 * that reads too much in one run of its SELECT. Equal queries share a view, even those of different users.
 */

import { BoundedMap, type Clock, TimeSlice } from "@samsa/env";
import { sqlStateOf } from "../../../common/parser/sql-state.ts";
import { LiveError } from "../../../live-client/protocol.ts";
import type { QueryMemory } from "../../reads/query-memory.ts";
import type { QueryRequest } from "../group-query.ts";
import { CostlyQueryError, type ReadLimitRefusal } from "../refusals.ts";
import type { ResultListener, Subscription } from "../subscription.ts";
import { TemporaryView } from "./temporary-view.ts";
import { temporaryViewLimits, ViewMemory } from "./view-limits.ts";

/** A failed view is not loaded again for `factor` times its working time, and at least `afterLimitMs` after a limit. */
const pause = { factor: 10, afterLimitMs: 60_000 };
const failuresMax = 1000;

export class TemporaryViews {
  readonly #clock: Clock;
  readonly #memory: ViewMemory;
  readonly #slice: TimeSlice;
  readonly #views = new Map<string, TemporaryView>();
  /** The recent failures by the keys of their views, oldest first. */
  readonly #failures = new BoundedMap<string, { readonly error: unknown; readonly untilMs: number }>(failuresMax);

  constructor(clock: Clock, queryMemory: QueryMemory) {
    this.#clock = clock;
    this.#memory = new ViewMemory(queryMemory);
    // A commit needs many turns of the event loop to reach a live query, and each waits for a slice.
    this.#slice = new TimeSlice(clock);
  }

  /** Returns undefined unless the query has a view. The caller has checked the permissions. */
  join(request: QueryRequest, listener: ResultListener): Subscription | undefined {
    if (this.#views.size === 0) return undefined;
    return this.#views.get(keyOf(request))?.join(listener, request.options, undefined);
  }

  /** Continues a query whose run has read too much. Throws if it can have no view. */
  takeOver(request: QueryRequest, refusal: ReadLimitRefusal, listener: ResultListener): Subscription {
    const key = keyOf(request);
    const known = this.#views.get(key);
    const view = known ?? this.#create(key, request, refusal);
    try {
      return view.join(listener, request.options, refusal.last);
    } catch (error) {
      if (known === undefined) view.fail(error);
      throw error;
    }
  }

  #create(key: string, request: QueryRequest, refusal: ReadLimitRefusal): TemporaryView {
    const { countMax } = temporaryViewLimits;
    const failure = this.#failures.get(key);
    if (failure !== undefined && this.#clock.monotonicMs() < failure.untilMs) throw failure.error;
    this.#failures.delete(key);
    if (this.#views.size >= countMax) throw refusal.because(`the server has its limit of ${countMax} temporary views`);
    const onEnd = (error: unknown, workMs: number): void => {
      this.#views.delete(key);
      const pauseMs = Math.max(pause.factor * workMs, error instanceof CostlyQueryError ? pause.afterLimitMs : 0);
      if (isLasting(error)) this.#failures.set(key, { error, untilMs: this.#clock.monotonicMs() + pauseMs });
    };
    const view = new TemporaryView(request, refusal, { memory: this.#memory, slice: this.#slice, onEnd });
    this.#views.set(key, view);
    return view;
  }
}

/** Whether the error is an exceeded limit or the error of a value. Neither depends on the user. */
function isLasting(error: unknown): boolean {
  return error instanceof LiveError ? error.code === "invalid" : /^2[12]/.test(sqlStateOf(error));
}

/** A name can mean another source for another user, or after a statement. */
function keyOf({ query: { sql, values, timeZone, exact }, plan: { sources, plainViews } }: QueryRequest): string {
  return JSON.stringify([
    [sql, values, timeZone, exact],
    sources.map(({ name, topic, columns }) => [name, topic, columns]),
    plainViews.map(({ create }) => create.queryText),
  ]);
}
