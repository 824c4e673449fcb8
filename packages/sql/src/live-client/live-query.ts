/**
 * The `LiveQuery` that a user holds. It is only a key into the client's cache of subscriptions, and has no state of its
 * own, so it can be created in each render. Its `encoded` side passes rows on as JSON, without decoding them.
 */
import type { QueryText, ResultRows, Update, ViewWarning } from "./protocol.ts";
import { type LiveSnapshot, loadingSnapshot, type SharedQueries } from "./shared-queries.ts";
import { decodeRow } from "./values.ts";

/** The options of a read. */
export interface ReadOptions {
  /** Waits until the rows have everything that was committed before the call, and the subscribers have them too. False by default. */
  readonly fresh?: boolean | undefined;
  /** Aborts the read. There is none by default. */
  readonly signal?: AbortSignal | undefined;
  /** Is called if the rows come from a view that is not current. By default nothing is called. */
  readonly onWarning?: ((warning: ViewWarning) => void) | undefined;
}

/** The options of `caughtUp`. */
export interface CaughtUpOptions {
  /** Aborts the wait. There is none by default. */
  readonly signal?: AbortSignal | undefined;
}

/** A SELECT that stays current. It runs while it has subscribers. Its functions need no `this`. */
export interface LiveQuery<Row> {
  /** Calls `listener` with each new snapshot, and at once if the query is loaded. Returns the function that ends this. */
  readonly subscribe: (listener: (rows: readonly Row[], snapshot: LiveSnapshot<Row>) => void) => () => void;
  /** Returns the current state, as React's `useSyncExternalStore` needs it. */
  readonly getSnapshot: () => LiveSnapshot<Row>;
  /** Returns the state `loading`, for rendering on a server. */
  readonly getServerSnapshot: () => LiveSnapshot<Row>;
  /** Returns the rows once, without a subscription. Rejects with a `LiveError`. */
  readonly read: (options?: ReadOptions) => Promise<Row[]>;
  /** The rows have everything that the view's sources had committed at this time; undefined before the first rows. */
  readonly completeMs: number | undefined;
  /** @internal */
  readonly encoded: {
    readonly client: SharedQueries;
    readonly key: string;
    /** The name of a handler's query. */
    readonly name: string | undefined;
    /** It follows the `key` of the object that it is called on. */
    follow(listener: (update: Update) => void, lingerMs?: number): () => void;
    /** Subscribes, and calls `listener` whenever `getSnapshot` may have another result. */
    watch(listener: () => void): () => void;
    read(options: ReadOptions): Promise<ResultRows>;
    /** Also waits for the subscribers of a fresh read, and reports a warning. */
    readCaughtUp(options: ReadOptions): Promise<ResultRows>;
  };
}

export function createLiveQuery<Row>(queries: SharedQueries, text: QueryText): LiveQuery<Row> {
  const key = JSON.stringify(text);
  const getSnapshot = (): LiveSnapshot<Row> =>
    (queries.active.get(key)?.snapshot ?? loadingSnapshot) as LiveSnapshot<Row>;
  const encoded: LiveQuery<Row>["encoded"] = {
    client: queries,
    key,
    name: "name" in text ? text.name : undefined,
    follow(listener, lingerMs) {
      return queries.follow(this.key, listener, lingerMs);
    },
    watch: (listener) => encoded.follow(listener),
    read: async ({ fresh = false, signal }) => queries.source.read(text, fresh, signal),
    async readCaughtUp(options) {
      const result = await encoded.read(options);
      const shared = queries.active.get(key);
      // The read has succeeded. A subscription that cannot catch up has a status or a warning that says so.
      if (options.fresh && shared !== undefined && shared.failure === undefined)
        await queries.caughtUp([key], options.signal).catch(() => options.signal?.throwIfAborted());
      if (result.warning !== undefined) options.onWarning?.(result.warning);
      return result;
    },
  };
  return {
    encoded,
    getSnapshot,
    getServerSnapshot: () => loadingSnapshot,
    subscribe(listener) {
      let last: LiveSnapshot<Row> | undefined;
      return encoded.follow(() => {
        if (last === getSnapshot()) return;
        last = getSnapshot();
        listener(last.rows, last);
      });
    },
    async read(options = {}) {
      const { columns, rows } = await encoded.readCaughtUp(options);
      return rows.map((row) => decodeRow(row, columns));
    },
    get completeMs() {
      return queries.active.get(key)?.result?.completeMs;
    },
  };
}
