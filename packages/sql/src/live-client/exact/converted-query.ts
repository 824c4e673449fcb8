/**
 * A live query whose rows a query builder (Drizzle or Kysely) converts. Equal SQL shares one subscription, but each
 * query object converts for itself, because two builders with the same SQL can have other names, modes or functions.
 * Subscribers in this process get the builder's objects. The `encoded` side serializes them for a web page.
 */
import { createLiveQuery, type LiveQuery } from "../live-query.ts";
import { type Failure, LiveError, type LiveResult, type ResultColumn, type SqlText } from "../protocol.ts";
import { type LiveSnapshot, loadingSnapshot, type SharedQueries } from "../shared-queries.ts";
import { Conversion, type ConvertRows, followConverted } from "./conversion.ts";
import { serializeRows } from "./page-rows.ts";

export interface CompiledBuilder {
  readonly compiled: unknown;
  readonly exact: NonNullable<SqlText["exact"]>;
  readonly convert: ConvertRows;
}

const wholeRow: readonly ResultColumn[] = [["", "row"]];

export function createConvertedQuery<Row>(queries: SharedQueries, text: SqlText, convert: ConvertRows): LiveQuery<Row> {
  const raw = createLiveQuery<Row>(queries, text);
  const objects = (): Conversion<Row> => new Conversion(convert, (row) => row as Row);
  const texts = (): Conversion<string> => new Conversion(convert, (row) => serializeRows([row]));
  const own = new Subscribers(queries, raw.encoded.key, objects());
  return {
    subscribe: (listener) => own.add(listener),
    getSnapshot: () => own.snapshot,
    getServerSnapshot: raw.getServerSnapshot,
    read: async (options = {}) => [...(await objects().rowsOf(await raw.encoded.readCaughtUp(options)))],
    get completeMs() {
      return raw.completeMs;
    },
    encoded: {
      ...raw.encoded,
      follow(listener, lingerMs) {
        const take = (update: LiveResult | Failure, rows: readonly string[]): void =>
          listener("error" in update ? update : { ...update, columns: wholeRow, rows });
        return followConverted(queries, this.key, texts(), take, lingerMs);
      },
      watch: (listener) => own.add(listener),
      async read(options) {
        const result = await raw.encoded.read(options);
        return { ...result, columns: wholeRow, rows: await texts().rowsOf(result) };
      },
    },
  };
}

type Listener<Row> = Parameters<LiveQuery<Row>["subscribe"]>[0];

interface Subscription {
  readonly stop: () => void;
  readonly shared: { readonly phase: string } | undefined;
}

/** The subscribers in this process, and the snapshot that they share. */
class Subscribers<Row> {
  readonly #start: () => Subscription;
  readonly #listeners = new Set<() => void>();
  #subscription: Subscription | undefined;
  #snapshot: LiveSnapshot<Row> = loadingSnapshot;

  constructor(queries: SharedQueries, key: string, conversion: Conversion<Row>) {
    this.#start = () => ({
      stop: followConverted(queries, key, conversion, (update, rows) => this.#take(update, rows)),
      shared: queries.active.get(key),
    });
  }

  get snapshot(): LiveSnapshot<Row> {
    this.#endIfClosed();
    return this.#snapshot;
  }

  add(listener: Listener<Row>): () => void {
    const notify = (): void => {
      try {
        listener(this.#snapshot.rows, this.#snapshot);
      } catch (error) {
        console.error("The listener of a live query has failed:", error);
      }
    };
    this.#endIfClosed();
    this.#subscription ??= this.#start();
    this.#listeners.add(notify);
    if (this.#snapshot !== loadingSnapshot) notify();
    return () => {
      if (this.#listeners.delete(notify) && this.#listeners.size === 0) this.#end();
    };
  }

  /** The client's `close` calls no listener. */
  #endIfClosed(): void {
    if (this.#subscription?.shared?.phase === "ended") this.#end();
  }

  #end(): void {
    this.#subscription?.stop();
    this.#listeners.clear();
    [this.#subscription, this.#snapshot] = [undefined, loadingSnapshot];
  }

  #take(update: LiveResult | Failure, rows: readonly Row[]): void {
    if (this.#subscription?.shared?.phase === "ended") return;
    const before = this.#snapshot;
    if ("error" in update) {
      const error = new LiveError(update.error, update.message);
      const hasRows = before.status === "live" || before.status === "reconnecting";
      if (update.error !== "unavailable") this.#snapshot = { ...loadingSnapshot, status: "failed", error };
      else this.#snapshot = hasRows ? { ...before, status: "reconnecting", error } : { ...loadingSnapshot, error };
    } else if (before.status === "live" && before.rows === rows && before.warning === update.warning) return;
    else this.#snapshot = { rows, status: "live", error: undefined, warning: update.warning };
    for (const notify of [...this.#listeners]) if (this.#listeners.has(notify)) notify();
  }
}
