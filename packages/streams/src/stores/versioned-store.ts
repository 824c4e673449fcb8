/**
 * A store with one value for each key and its earlier versions, as far back as the history goes. Late records can be
 * joined with the version of their own time, and late updates are inserted into the history.
 */
import { checkCall } from "@samsa/client/internals";
import { functions } from "../generated/calls.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { StoreRange, ValueAndTimestamp } from "./key-value-store.ts";
import type { StoreContext, StoreDefinition } from "./store-definition.ts";
import { StoreSerde } from "./store-serde.ts";
import {
  latestVersionKey,
  latestVersionKeyRange,
  VersionedRows,
  type VersionInsertResult,
  versionedKeyPrefixLength,
} from "./versioned-rows.ts";
import { StoreWatchers } from "./watchers.ts";

/** Like a `KeyValueStore` it stores values in serialized form. */
export class VersionedStore<Key, Value> {
  /** Receive changes of the latest versions only. */
  readonly watchers: StoreWatchers<Key, Value> = new StoreWatchers();
  readonly #bytes: StoreSerde<Key, Value>;
  readonly #context: StoreContext;
  readonly #rows: VersionedRows;
  readonly #historyMs: number;
  #sweptMs = 0;

  constructor(types: RecordTypes<Key, Value>, historyMs: number, context: StoreContext) {
    this.#bytes = new StoreSerde(types, context);
    this.#context = context;
    this.#rows = new VersionedRows(context.rows, historyMs);
    this.#historyMs = historyMs;
  }

  /**
   * Returns the latest version, or the one as of `asOfMs`. Returns null if there was no such row, or if its version has
   * expired.
   */
  get(key: Key, asOfMs?: number): ValueAndTimestamp<Value> | null {
    const bytes = this.#keyBytes(key);
    const stored = asOfMs === undefined ? this.#rows.latest(bytes) : this.#rows.asOf(bytes, asOfMs);
    if (stored === undefined) return null;
    return this.#bytes.toStored(stored);
  }

  /** Yields the latest versions, ordered by the bytes of their keys. */
  *range({
    from,
    to,
    isReversed = false,
  }: StoreRange<Key> = {}): Generator<readonly [Key, ValueAndTimestamp<Value>], void, undefined> {
    const range = {
      from: from === undefined ? latestVersionKeyRange.from : latestVersionKey(this.#keyBytes(from)),
      to: to === undefined ? latestVersionKeyRange.to : latestVersionKey(this.#keyBytes(to)),
      isReversed,
    };
    for (const [key, row] of this.#context.rows.range(range))
      yield [this.#bytes.toKey(key.subarray(1)), this.#bytes.toStored(row)];
  }

  /**
   * Sets the value of the key; null deletes it. Updates that are too late still go to the changelog, as in Kafka
   * Streams.
   */
  put(key: Key, value: Value | null, timestamp: number): VersionInsertResult {
    const keyBytes = this.#keyBytes(key);
    const bytes = value === null ? null : this.#bytes.ofValue(value);
    const notify = this.watchers.beforeWrite(key, this);
    this.#context.writeChange(keyBytes, bytes, timestamp);
    const placement = this.#rows.put(keyBytes, bytes, timestamp);
    if (placement === "latest") notify?.();
    this.#sweep(timestamp);
    return placement;
  }

  /** Scans all rows, so it runs only once per history time. */
  #sweep(timestamp: number): void {
    if (timestamp < this.#sweptMs + this.#historyMs) return;
    this.#sweptMs = timestamp;
    this.#context.rows.removeWhere(this.#rows.isGone, true);
  }

  #keyBytes(key: Key): Buffer {
    return this.#bytes.ofKey(key);
  }
}

/**
 * Defines a store that keeps old versions. `historyMs` is how long a version is kept after it was replaced. Updates
 * that are later than this are dropped.
 */
export function versionedStore<Key, Value>(
  types: RecordTypes<Key, Value>,
  historyMs: number,
): StoreDefinition<Key, Value, VersionedStore<Key, Value>> {
  checkCall(functions.versionedStore, [types, historyMs]);
  return {
    key: types.key,
    value: types.value,
    layout: "versions",
    changelog: { cleanup: "compact", historyMs },
    isWriteRefusable: true,
    groupBytes: versionedKeyPrefixLength,
    isOrderedByTime: true,
    open: (context) => new VersionedStore(types, historyMs, context),
    restore: (rows, { key, value, timestamp }) => void new VersionedRows(rows, historyMs).put(key, value, timestamp),
  };
}
