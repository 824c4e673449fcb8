/**
 * A client's cache of its live queries. Equal queries share one subscription at the `LiveSource`, which is a connection
 * or the embedded engine. The cache turns the source's updates into snapshots for listeners, and ignores an update that
 * would go back in time.
 */

import { epochsOf, type Frontier } from "./frontier.ts";
import {
  type Failure,
  type FreshEpoch,
  haveSameColumns,
  haveSameItems,
  LiveError,
  type LiveResult,
  type LiveSource,
  type QueryText,
  type Timers,
  type Update,
  type ViewWarning,
} from "./protocol.ts";
import { assertTransition, type Transitions } from "./transitions.ts";
import { decodeRow } from "./values.ts";

/** The state of a live query. It stays the same object until one of its members changes. */
export interface LiveSnapshot<Row> {
  /** An unchanged row stays the same object. There are none while the status is `loading` or `failed`. */
  readonly rows: readonly Row[];
  /** `reconnecting` keeps the last rows. A query that has `failed` is wrong or denied, and is also tried again. */
  readonly status: "loading" | "live" | "reconnecting" | "failed";
  /** Why it is not live. */
  readonly error: LiveError | undefined;
  /** Set while the rows come from a view that is not current. */
  readonly warning: ViewWarning | undefined;
}

export const loadingSnapshot: LiveSnapshot<never> = {
  rows: [],
  status: "loading",
  error: undefined,
  warning: undefined,
};

/** A query outlives its last subscriber, because components and pages subscribe again at once. */
const defaultLingerMs = 1000;
const caughtUpTimeoutMs = 30_000;

/** A `lingering` query has no listener, and ends after a while unless it gets one. */
type Phase = "subscribed" | "lingering" | "ended";

const transitions: Transitions<Phase> = {
  subscribed: ["subscribed", "lingering", "ended"],
  lingering: ["subscribed", "ended"],
  ended: [],
};

class SharedQuery {
  readonly listeners: Set<(update: Update) => void> = new Set();
  /** They are called after the listeners, and when the query ends. */
  readonly waiters: Set<() => void> = new Set();
  result: LiveResult | undefined;
  failure: Failure | undefined;
  stop: (() => void) | undefined;
  phase: Phase = "subscribed";
  #linger: { cancel(): void } | undefined;
  #status: LiveSnapshot<unknown>["status"] = "loading";
  /** They are decoded on demand, because a handler only passes rows on. */
  #snapshot: LiveSnapshot<unknown> | undefined = loadingSnapshot;
  #decoded: { result: LiveResult; byText: ReadonlyMap<string, unknown>; rows: readonly unknown[] } | undefined;

  get snapshot(): LiveSnapshot<unknown> {
    const { result, failure } = this;
    this.#snapshot ??= {
      rows: this.#hasRows ? this.#decode(result as LiveResult) : loadingSnapshot.rows,
      status: this.#status,
      error: failure && new LiveError(failure.error, failure.message),
      warning: this.#hasRows ? result?.warning : undefined,
    };
    return this.#snapshot;
  }

  get #hasRows(): boolean {
    return this.#status === "live" || this.#status === "reconnecting";
  }

  become(phase: Phase, linger?: { cancel(): void }): void {
    assertTransition(transitions, this.phase, phase);
    this.phase = phase;
    this.#linger?.cancel();
    this.#linger = linger;
  }

  /** Returns false if the update is ignored. */
  take(update: Update): boolean {
    const { result, failure } = this;
    if ("error" in update) {
      if (update.error === failure?.error && update.message === failure.message) return false;
      this.failure = update;
      this.#status = update.error !== "unavailable" ? "failed" : this.#hasRows ? "reconnecting" : "loading";
      this.#snapshot = undefined;
    } else {
      // The new server is behind the last one.
      if (result?.view === update.view && update.step < result.step) return false;
      const isSame = haveSameColumns(result, update) && haveSameItems(result.rows, update.rows);
      const completeMs = Math.max(update.completeMs, result?.view === update.view ? result.completeMs : 0);
      this.result = { ...update, completeMs, rows: isSame ? result.rows : update.rows };
      this.failure = undefined;
      this.#status = "live";
      if (!isSame || failure !== undefined || update.warning !== result.warning) this.#snapshot = undefined;
    }
    return true;
  }

  /** Resolves at the epoch, at a failure, when the query ends, or when `signal` aborts. */
  reach(epoch: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      let frontier: Frontier | undefined;
      const check = (): void => {
        const { result, failure, phase } = this;
        frontier?.listeners.delete(check);
        frontier = result?.frontier;
        if (signal.aborted || phase === "ended" || failure || (result && (epochsOf(result)?.[1] ?? -1) >= epoch)) {
          this.waiters.delete(check);
          signal.removeEventListener("abort", check);
          resolve();
        } else frontier?.listeners.add(check);
      };
      this.waiters.add(check);
      signal.addEventListener("abort", check);
      check();
    });
  }

  notifyAll(update?: Update): void {
    for (const listener of [...this.listeners]) if (this.listeners.has(listener)) this.notify(listener, update);
    for (const waiter of this.waiters) waiter();
  }

  forget(): void {
    this.result = this.failure = this.#decoded = undefined;
    this.#status = "loading";
    this.#snapshot = loadingSnapshot;
  }

  /** A listener that throws must not disturb the others. */
  notify(listener: (update: Update) => void, update: Update | undefined = this.failure ?? this.result): void {
    try {
      if (update !== undefined) listener(update);
    } catch (error) {
      console.error("The listener of a live query has failed:", error);
    }
  }

  #decode(result: LiveResult): readonly unknown[] {
    const before = haveSameColumns(this.#decoded?.result, result) ? this.#decoded : undefined;
    if (before?.result.rows === result.rows) return before.rows;
    const byText = new Map(
      result.rows.map((text) => [text, before?.byText.get(text) ?? decodeRow(text, result.columns)]),
    );
    this.#decoded = { result, byText, rows: result.rows.map((text) => byText.get(text)) };
    return this.#decoded.rows;
  }
}

export class SharedQueries {
  readonly source: LiveSource;
  /** By the JSON of their `QueryText`. */
  readonly active: Map<string, SharedQuery> = new Map();
  /** Grows with each reset, close and denial. Rows that were kept from an earlier generation must not be shown. */
  generation = 0;
  /** The updates that a builder's plugins have not yet passed on to their listeners. */
  readonly conversions: Set<Promise<void>> = new Set();
  readonly #timers: Timers;
  readonly #isTogether: boolean;

  constructor(source: LiveSource, timers: Timers, isTogether = false) {
    this.source = source;
    this.#timers = timers;
    this.#isTogether = isTogether;
  }

  follow(key: string, listener: (update: Update) => void, lingerMs: number = defaultLingerMs): () => void {
    const query = this.active.get(key) ?? new SharedQuery();
    this.active.set(key, query);
    query.become("subscribed");
    query.stop ??= this.#start(key, query);
    query.listeners.add(listener);
    query.notify(listener);
    return () => {
      if (query.listeners.delete(listener) && query.listeners.size === 0 && query.phase !== "ended")
        query.become(
          "lingering",
          this.#timers.setTimer(lingerMs, () => this.#end(key, query)),
        );
    };
  }

  /** Waits for these active queries, except wrong and denied ones. If one cannot catch up, it rejects after the others have. */
  async caughtUp(keys: Iterable<string>, signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    const awaited = [...keys].flatMap((key) => {
      const query = this.active.get(key);
      return query === undefined || (query.failure?.error ?? "unavailable") !== "unavailable" ? [] : { key, query };
    });
    if (awaited.length === 0) return;
    const ending = new AbortController();
    const end = (): void => ending.abort(signal?.reason ?? new LiveError("unavailable", "caughtUp has timed out."));
    const timeout = this.#timers.setTimer(caughtUpTimeoutMs, end);
    signal?.addEventListener("abort", end);
    try {
      const epochs = await this.source.freshEpochs(
        awaited.map(({ key }) => JSON.parse(key)),
        ending.signal,
      );
      for (const [index, { query }] of awaited.entries()) {
        const epoch = epochs[index];
        if (!isFailure(epoch)) await query.reach(epoch ?? -1, ending.signal);
      }
      if (this.conversions.size > 0) await Promise.all(this.conversions);
      ending.signal.throwIfAborted();
      const outages = awaited.flatMap(({ query: { failure } }) => (failure?.error === "unavailable" ? failure : []));
      const failure = epochs.find(isFailure) ?? outages[0];
      if (failure !== undefined) throw new LiveError(failure.error, failure.message);
    } finally {
      timeout.cancel();
      signal?.removeEventListener("abort", end);
    }
  }

  reset(): void {
    const queries = [...this.active];
    this.generation++;
    // All stop first, which ends the connection and the request that have the former login.
    for (const [, query] of queries) query.stop?.();
    for (const [key, query] of queries) {
      query.forget();
      query.stop = this.#start(key, query);
    }
    for (const [, query] of queries) query.notifyAll({ error: "unavailable", message: "The client was reset." });
  }

  close(): void {
    this.generation++;
    for (const [key, query] of this.active) this.#end(key, query);
  }

  #start(key: string, query: SharedQuery): () => void {
    const text: QueryText = JSON.parse(key);
    return this.source.follow(text, (update) => {
      if (!query.take(update)) return;
      if (query.failure?.error === "denied") this.generation++;
      // A listener can look at the other queries, which get their rows of this epoch in the same turn.
      if (this.#isTogether) queueMicrotask(() => query.notifyAll());
      else query.notifyAll();
    });
  }

  #end(key: string, query: SharedQuery): void {
    this.active.delete(key);
    query.listeners.clear();
    query.become("ended");
    query.stop?.();
    query.stop = undefined;
    query.notifyAll();
  }
}

function isFailure(epoch: FreshEpoch | undefined): epoch is Failure {
  return typeof epoch === "object" && epoch !== null;
}
