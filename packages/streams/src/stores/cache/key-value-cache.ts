/** The record cache of a table without windows. */
import type { KeyValueStore } from "../key-value-store.ts";
import type { CachedRow } from "./cached-row.ts";
import { type ChangeListener, TableCache, type TableCacheContext } from "./table-cache.ts";

export class KeyValueCache<Key, Value> extends TableCache<Key, Key, Value, CachedRow<Key, Value>> {
  readonly #store: KeyValueStore<Key, Value>;

  constructor(store: KeyValueStore<Key, Value>, context: TableCacheContext, forward: ChangeListener<Key, Value>) {
    super(store, context, forward);
    this.#store = store;
  }

  protected encodeKey(key: Key): Buffer {
    return this.#store.serde.ofKey(key);
  }

  protected createEntry(keyBytes: Buffer): CachedRow<Key, Value> {
    return this.addRow(this.#store.serde.toKey(keyBytes), this.#store.getEncoded(keyBytes));
  }
}
