/** A store with one value for each key. Its functions are synchronous, so that steps need not wait. */
import { checkCall } from "@samsa/client/internals";
import { functions } from "../generated/calls.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { KeyRange } from "./rows.ts";
import type { StoreContext, StoreDefinition } from "./store-definition.ts";
import { StoreSerde } from "./store-serde.ts";
import { StoreWatchers } from "./watchers.ts";

/** A stored value, with the timestamp of the record that it comes from. */
export interface ValueAndTimestamp<Value> {
  readonly value: Value;
  /** The timestamp of the record that the value comes from. */
  readonly timestamp: number;
}

/** The keys between which rows are read, and their order. */
export interface StoreRange<Key> {
  readonly from?: Key;
  readonly to?: Key;
  readonly isReversed?: boolean;
}

/**
 * Stores one value for each key, in serialized form. Each `get` returns a new object, which the application may change
 * without affecting the store.
 */
export class KeyValueStore<Key, Value> {
  readonly watchers: StoreWatchers<Key, Value> = new StoreWatchers();
  readonly #bytes: StoreSerde<Key, Value>;
  readonly #context: StoreContext;
  #lastKey: Key | undefined;
  #lastKeyBytes: Buffer = Buffer.alloc(0);

  constructor(types: RecordTypes<Key, Value>, context: StoreContext) {
    this.#bytes = new StoreSerde(types, context);
    this.#context = context;
  }

  /** Returns the value with its timestamp, or null if the key has none. */
  get(key: Key): ValueAndTimestamp<Value> | null {
    const stored = this.#context.rows.get(this.#keyBytes(key));
    if (stored === undefined) return null;
    return this.#bytes.toStored(stored);
  }

  /** @internal */
  getEncoded(key: Buffer): ValueAndTimestamp<Buffer> | undefined {
    return this.#context.rows.get(key);
  }

  /** @internal */
  get serde(): StoreSerde<Key, Value> {
    return this.#bytes;
  }

  /** Yields the rows ordered by the bytes of their keys: all rows, or those between two keys, both included. */
  *range({
    from,
    to,
    isReversed = false,
  }: StoreRange<Key> = {}): Generator<readonly [Key, ValueAndTimestamp<Value>], void, undefined> {
    const range: KeyRange = {
      isReversed,
      ...(from !== undefined && { from: this.#keyBytes(from) }),
      ...(to !== undefined && { to: this.#keyBytes(to) }),
    };
    for (const [key, row] of this.#context.rows.range(range)) yield [this.#bytes.toKey(key), this.#bytes.toStored(row)];
  }

  /** An estimate: recently changed rows may be counted twice, and deleted rows may still be counted. */
  get approximateCount(): number {
    return this.#context.rows.approximateCount;
  }

  /** Sets the value of the key. Null deletes it. */
  put(key: Key, value: Value | null, timestamp: number): void {
    const keyBytes = this.#keyBytes(key);
    const bytes = value === null ? null : this.#bytes.ofValue(value);
    const notify = this.watchers.beforeWrite(key, this);
    this.#context.writeChange(keyBytes, bytes, timestamp);
    this.#context.rows.set(keyBytes, bytes === null ? null : { value: bytes, timestamp });
    notify?.();
  }

  /**
   * A key is often written right after it was read, so the last one is cached. Objects are not, because they may
   * change.
   */
  #keyBytes(key: Key): Buffer {
    if (key === this.#lastKey && typeof key !== "object") return this.#lastKeyBytes;
    this.#lastKeyBytes = this.#bytes.ofKey(key);
    this.#lastKey = key;
    return this.#lastKeyBytes;
  }
}

/** Defines a store with one value for each key. */
export function keyValueStore<Key, Value>(
  types: RecordTypes<Key, Value>,
): StoreDefinition<Key, Value, KeyValueStore<Key, Value>> {
  checkCall(functions.keyValueStore, [types]);
  return {
    key: types.key,
    value: types.value,
    layout: "rows",
    changelog: { cleanup: "compact" },
    isWriteRefusable: true,
    groupBytes: (key) => key.length,
    open: (context) => new KeyValueStore(types, context),
  };
}
