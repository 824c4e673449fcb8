/** Lets other steps look up the rows of a table, either from its store or computed from the rows of another one. */
import type { KeyValueStore, ValueAndTimestamp } from "../../stores/key-value-store.ts";
import type { VersionedStore } from "../../stores/versioned-store.ts";
import type { Windowed, WindowStore } from "../../stores/window-store.ts";
import type { OperatorContext } from "../operator.ts";

/** `asOfMs` selects the version at that time, if the table keeps versions. */
export type RowLookup<Key, Value> = (key: Key, asOfMs?: number) => ValueAndTimestamp<Value> | null;

export interface TableValueGetter<Key, Value> {
  /** The stores that a step needs for the lookup. */
  readonly stores: readonly string[];
  /** The store with exactly these rows, if there is one. */
  readonly view?: string;
  readonly open: (context: OperatorContext) => RowLookup<Key, Value>;
}

export function materializedValueGetter<Key, Value>(storeName: string): TableValueGetter<Key, Value> {
  return {
    stores: [storeName],
    view: storeName,
    open({ store }) {
      const rows = store<KeyValueStore<Key, Value>>(storeName);
      return (key) => rows.get(key);
    },
  };
}

export function versionedValueGetter<Key, Value>(storeName: string): TableValueGetter<Key, Value> {
  return {
    stores: [storeName],
    view: storeName,
    open({ store }) {
      const rows = store<VersionedStore<Key, Value>>(storeName);
      return (key, asOfMs) => rows.get(key, asOfMs);
    },
  };
}

export function windowedValueGetter<Key, Value>(storeName: string): TableValueGetter<Windowed<Key>, Value> {
  return {
    stores: [storeName],
    view: storeName,
    open({ store }) {
      const rows = store<WindowStore<Key, Value>>(storeName);
      return (window) => rows.get(window);
    },
  };
}

/** The timestamp of a session is its end, whichever record came last. */
export function sessionValueGetter<Key, Value>(storeName: string): TableValueGetter<Windowed<Key>, Value> {
  return {
    stores: [storeName],
    view: storeName,
    open({ store }) {
      const rows = store<WindowStore<Key, Value>>(storeName);
      return (session) => {
        const row = rows.get(session);
        return row === null ? null : { value: row.value, timestamp: session.endMs };
      };
    },
  };
}

/** `map` returns null if there is no such row. */
export function mappedValueGetter<Key, Value, Result>(
  rows: TableValueGetter<Key, Value>,
  map: (value: Value, key: Key) => Result | null,
): TableValueGetter<Key, Result> {
  return {
    stores: rows.stores,
    open(context) {
      const find = rows.open(context);
      return (key, asOfMs) => {
        const row = find(key, asOfMs);
        const value = row === null ? null : map(row.value, key);
        return row === null || value === null ? null : { value, timestamp: row.timestamp };
      };
    },
  };
}
