/** The queries that a client follows. Equal ones share a subscription, whose state never goes back. */
import {
  type Failure,
  haveSameColumns,
  haveSameItems,
  LiveError,
  type LiveResult,
  type LiveSource,
  type Timers,
  type Update,
  type ViewWarning,
} from "./protocol.ts";
import { decodeRow } from "./values.ts";

/** The state of a live query. It stays the same object until one of its members changes. */
export interface LiveSnapshot<Row> {
  /** An unchanged row stays the same object. There are none while the status is `loading` or `failed`. */
  readonly rows: readonly Row[];
  /** `reconnecting` keeps the last rows. A query that has `failed` is wrong or denied, and is also tried again. */
  readonly status: "loading" | "live" | "reconnecting" | "failed";
  /** Why it is not live. */
  readonly error: LiveError | undefined;
  /** Set while the rows come from a view that is stopped, may be wrong or is not current. */
  readonly warning: ViewWarning | undefined;
}

export const loadingSnapshot: LiveSnapshot<never> = {
  rows: [],
  status: "loading",
  error: undefined,
  warning: undefined,
};

/** A query outlives its last subscriber, because components and pages subscribe again at once. */
const lingerMs = 1000;

class SharedQuery {
  readonly listeners: Set<(update: Update) => void> = new Set();
  result: LiveResult | undefined;
  failure: Failure | undefined;
  stop: (() => void) | undefined;
  linger: { cancel(): void } | undefined;
  /** False before the first result, and after a refusal. */
  #hasRows = false;
  /** They are decoded on demand, because a handler only passes rows on. */
  #snapshot: LiveSnapshot<unknown> | undefined = loadingSnapshot;
  #decoded: { result: LiveResult; byText: ReadonlyMap<string, unknown>; rows: readonly unknown[] } | undefined;

  get snapshot(): LiveSnapshot<unknown> {
    const { result, failure } = this;
    const waiting = this.#hasRows ? "reconnecting" : "loading";
    this.#snapshot ??= {
      rows: this.#hasRows ? this.#decode(result as LiveResult) : loadingSnapshot.rows,
      status: failure === undefined ? "live" : failure.error === "unavailable" ? waiting : "failed",
      error: failure && new LiveError(failure.error, failure.message),
      warning: this.#hasRows ? result?.warning : undefined,
    };
    return this.#snapshot;
  }

  take(update: Update): void {
    const { result, failure } = this;
    if ("error" in update) {
      if (update.error === failure?.error && update.message === failure.message) return;
      this.failure = update;
      this.#hasRows &&= update.error === "unavailable";
      this.#snapshot = undefined;
    } else {
      // The new server is behind the last one.
      if (result?.view === update.view && update.step < result.step) return;
      const isSame = haveSameColumns(result, update) && haveSameItems(result.rows, update.rows);
      const completeMs = Math.max(update.completeMs, result?.view === update.view ? result.completeMs : 0);
      this.result = { ...update, completeMs, rows: isSame ? result.rows : update.rows };
      this.failure = undefined;
      this.#hasRows = true;
      if (!isSame || failure !== undefined || update.warning !== result.warning) this.#snapshot = undefined;
    }
    this.notifyAll();
  }

  notifyAll(update?: Update): void {
    for (const listener of [...this.listeners]) if (this.listeners.has(listener)) this.notify(listener, update);
  }

  forget(): void {
    this.result = this.failure = this.#decoded = undefined;
    this.#hasRows = false;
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
  readonly #timers: Timers;

  constructor(source: LiveSource, timers: Timers) {
    this.source = source;
    this.#timers = timers;
  }

  follow(key: string, listener: (update: Update) => void): () => void {
    const query = this.active.get(key) ?? new SharedQuery();
    this.active.set(key, query);
    query.linger?.cancel();
    query.stop ??= this.source.follow(JSON.parse(key), (update) => query.take(update));
    query.listeners.add(listener);
    query.notify(listener);
    return () => {
      if (query.listeners.delete(listener) && query.listeners.size === 0)
        query.linger = this.#timers.setTimer(lingerMs, () => this.#end(key, query));
    };
  }

  reset(): void {
    const queries = [...this.active];
    // All stop first, which ends the connection and the request that have the former login.
    for (const [, query] of queries) query.stop?.();
    for (const [key, query] of queries) {
      query.forget();
      query.stop = this.source.follow(JSON.parse(key), (update) => query.take(update));
    }
    for (const [, query] of queries) query.notifyAll({ error: "unavailable", message: "The client was reset." });
  }

  close(): void {
    for (const [key, query] of this.active) this.#end(key, query);
  }

  #end(key: string, query: SharedQuery): void {
    this.active.delete(key);
    query.listeners.clear();
    query.linger?.cancel();
    query.stop?.();
  }
}
