/**
 * Reads the stores of all open tasks of an instance. The results may include uncommitted changes, as in Kafka Streams.
 */
import { KafkaError } from "@samsa/client";
import { checkOptionNames } from "../checks/option-names.ts";
import type { KeyValueStore, StoreRange, ValueAndTimestamp } from "../stores/key-value-store.ts";
import { VersionedStore } from "../stores/versioned-store.ts";
import type { StoreChange } from "../stores/watchers.ts";
import { type Windowed, WindowStore, type WindowTimes } from "../stores/window-store.ts";
import { StoreChangeQueue } from "./change-queue.ts";

/** Identifies the store of a table and its types: `table.view`. */
export interface View<Key, Value> {
  readonly store: string;
  /** Exists only at compile time. */
  readonly types?: readonly [Key, Value];
}

/** The part of a task that queries need. */
export interface QueryableTask {
  store(name: string): unknown;
}

export interface InteractiveQueriesContext {
  /** The tasks that are open now. */
  readonly tasks: () => Iterable<QueryableTask>;
  /** Whether a task with this store is being opened. Some existing rows are then not readable yet. */
  readonly isOpening: (store: string) => boolean;
  /**
   * Returns undefined if the open tasks have the key's partition, or without a key all partitions. Otherwise it finds
   * the name of the instance that has a missing one. Without this function, all rows count as present.
   */
  readonly absenceOf?:
    | (<Key>(view: View<Key, unknown>, key: Key | undefined) => Promise<string | undefined> | undefined)
    | undefined;
  /** Lets other work on the event loop run. */
  readonly turn: () => Promise<void>;
}

type ReadableStore<Key, Value> = Pick<KeyValueStore<Key, Value>, "get" | "range" | "watchers" | "approximateCount">;
/** The key inside a windowed key. */
type InWindow<Key> = Key extends Windowed<infer Inner> ? Inner : never;

type Row = ValueAndTimestamp<unknown>;

/** After this many rows, other work on the event loop may run. */
const rowsPerTurn = 500;

export class InteractiveQueries {
  readonly #context: InteractiveQueriesContext;
  readonly #changes = new Set<{ refresh(): void; close(): void }>();
  #isClosed = false;

  constructor(context: InteractiveQueriesContext) {
    this.#context = context;
  }

  read<Key, Value>(view: View<Key, Value>): Reader<Key, Value> {
    const name = view.store;
    const newQueue = (): StoreChangeQueue<Key, Value> => {
      const queue: StoreChangeQueue<Key, Value> = new StoreChangeQueue({
        name,
        stores: () => storesOf(name, this.#context.tasks()),
        ended: () => void this.#changes.delete(queue),
      });
      if (this.#isClosed) queue.close();
      else this.#changes.add(queue);
      return queue;
    };
    return new Reader(view, this.#context, newQueue, ({ value }) => value as Value);
  }

  /** Must be called when tasks have been added or removed, before new ones process anything. */
  tasksChanged(): void {
    for (const queue of this.#changes) queue.refresh();
  }

  /** Ends all iterations over changes. */
  close(): void {
    this.#isClosed = true;
    for (const queue of this.#changes) queue.close();
  }
}

/**
 * Reads the rows of a table. Rows come from one task after the other, so they are ordered only within a partition. A
 * read rejects with NOT_LEADER_OR_FOLLOWER if another instance has rows that it needs, and with REBALANCE_IN_PROGRESS
 * while they move or are restored.
 */
export class Reader<Key, Value> {
  readonly #view: View<Key, Value>;
  readonly #context: InteractiveQueriesContext;
  readonly #newQueue: () => StoreChangeQueue<Key, Value>;
  /** Converts a row to the reader's result. */
  readonly #valueOf: (row: Row) => Value;

  /** @internal */
  constructor(
    view: View<Key, Value>,
    context: InteractiveQueriesContext,
    newQueue: () => StoreChangeQueue<Key, Value>,
    shown: (row: Row) => Value,
  ) {
    this.#view = view;
    this.#context = context;
    this.#newQueue = newQueue;
    this.#valueOf = shown;
  }

  /** Reads only the rows of this instance, as if the others did not exist. Use it to combine those of all instances. */
  local(): Reader<Key, Value> {
    return new Reader(this.#view, { ...this.#context, absenceOf: undefined }, this.#newQueue, this.#valueOf);
  }

  /** Reads the same rows, each with the timestamp of the record that its value comes from. */
  withTimes(): Pick<Reader<Key, ValueAndTimestamp<Value>>, "get" | "range" | "windows"> {
    const view: View<Key, ValueAndTimestamp<Value>> = { store: this.#view.store };
    const none = (): never => {
      throw this.#refusal("cannot report changes with timestamps");
    };
    return new Reader(view, this.#context, none, ({ value, timestamp }) => ({ value: value as Value, timestamp }));
  }

  /** Returns the value, or null if the table has no such row. */
  async get(key: Key): Promise<Value | null> {
    return this.#firstOf<ReadableStore<Key, Value>>(key, (store) => store.get(key));
  }

  /** Yields the rows ordered by the bytes of their keys: all rows, or those between two keys, both included. */
  range(range: StoreRange<Key> = {}): AsyncGenerator<readonly [Key, Value], void, undefined> {
    checkOptionNames("range", range, ["from", "to", "isReversed"]);
    return this.#rows(undefined, (store: ReadableStore<Key, Value>) => store.range(range));
  }

  /** Yields the windows of a key, the earliest first. */
  async *windows(key: InWindow<Key>, times: WindowTimes = {}): AsyncGenerator<readonly [Key, Value], void, undefined> {
    checkOptionNames("windows", times, ["fromMs", "toMs"]);
    const stores = storesOf(this.#view.store, this.#context.tasks());
    if (stores.some((store) => !(store instanceof WindowStore))) throw this.#refusal("has no windows");
    // All windows of a key are in the same partition.
    const anyWindow = { key, startMs: 0, endMs: 0 } as Key;
    yield* this.#rows(
      anyWindow,
      (store: WindowStore<InWindow<Key>, Value>) => store.windowsOf(key, times) as Iterable<readonly [Key, Row]>,
    );
  }

  /** Reads the rows as of a time, from a store that keeps versions. */
  versions(options: { readonly asOfMs: number }): { get(key: Key): Promise<Value | null> } {
    checkOptionNames("versions", options, ["asOfMs"]);
    const { asOfMs } = options;
    return {
      get: async (key) =>
        this.#firstOf<VersionedStore<Key, Value>>(key, (store) => {
          if (!(store instanceof VersionedStore)) throw this.#refusal("keeps no versions");
          return store.get(key, asOfMs);
        }),
    };
  }

  /** Returns an estimate: recently changed rows may be counted twice, and deleted rows may still be counted. */
  async approximateCount(): Promise<number> {
    await this.#refusalOf(undefined);
    return this.#allStores<ReadableStore<Key, Value>>().reduce((sum, store) => sum + store.approximateCount, 0);
  }

  /**
   * Yields all changes from this call on, in all current and future tasks of this instance. If more than 10,000 changes
   * are waiting, the iteration throws KafkaError CLOSED after them.
   */
  changes(): AsyncGenerator<StoreChange<Key, Value>, void, undefined> {
    return this.#newQueue().take();
  }

  async *#rows<Store extends object>(
    wanted: Key | undefined,
    rowsOf: (store: Store) => Iterable<readonly [Key, Row]>,
  ): AsyncGenerator<readonly [Key, Value], void, undefined> {
    const refusal = this.#refusalOf(wanted);
    if (refusal !== undefined) await refusal;
    let count = 0;
    for (const store of this.#allStores<Store>()) {
      for (const [key, row] of rowsOf(store)) {
        yield [key, this.#valueOf(row)];
        if (++count % rowsPerTurn === 0) await this.#context.turn();
        // The task may have been closed in the meantime.
        if (!this.#allStores<Store>().includes(store)) throw this.#moved();
      }
    }
  }

  async #firstOf<Store>(key: Key, rowOf: (store: Store) => Row | null): Promise<Value | null> {
    for (const store of storesOf<Store>(this.#view.store, this.#context.tasks())) {
      const row = rowOf(store);
      if (row !== null) return this.#valueOf(row);
    }
    const refusal = this.#refusalOf(key);
    if (refusal !== undefined) return refusal;
    this.#allStores();
    return null;
  }

  /** Returns undefined if this instance has the key's partition, or without a key all partitions. */
  #refusalOf(key: Key | undefined): Promise<never> | undefined {
    return this.#context.absenceOf?.(this.#view, key)?.then((owner) => {
      if (owner === undefined) throw this.#moved();
      const message =
        key === undefined
          ? `some rows of the store ${this.#view.store} belong to ${owner}. read(view).local() has those of this instance`
          : `this key of the store ${this.#view.store} belongs to ${owner}. Forward the lookup to the endpoint that application.locate returns`;
      throw new KafkaError("NOT_LEADER_OR_FOLLOWER", message, { retriable: false });
    });
  }

  /** Throws if a task with the store is not complete yet. */
  #allStores<Store>(): Store[] {
    if (this.#context.isOpening(this.#view.store)) throw this.#moved();
    const stores = storesOf<Store>(this.#view.store, this.#context.tasks());
    if (stores.length === 0) throw this.#moved();
    return stores;
  }

  #moved(): KafkaError {
    const message = `the store ${this.#view.store} is not open here: its tasks are starting, or another instance has them`;
    return new KafkaError("REBALANCE_IN_PROGRESS", message, { retriable: true });
  }

  #refusal(what: string): KafkaError {
    return new KafkaError("BAD_OPTION", `the store ${this.#view.store} ${what}`);
  }
}

function storesOf<Store>(name: string, tasks: Iterable<QueryableTask>): Store[] {
  return Array.from(tasks, (task) => task.store(name) as Store | undefined).filter((store) => store !== undefined);
}
