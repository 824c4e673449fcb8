/** Converts the records of a topic or stream to rows of a table. */

import type { RowChange } from "../../records/stream-record.ts";
import { KeyValueCache } from "../../stores/cache/key-value-cache.ts";
import type { KeyValueStore } from "../../stores/key-value-store.ts";
import type { VersionedStore } from "../../stores/versioned-store.ts";
import type { OperatorFactory } from "../operator.ts";

/** Without a store, the old value of a row is unknown. */
export function tableSourceOperator<Key, Value>(
  storeName: string | undefined,
): OperatorFactory<Key | null, Value | null> {
  return ({ forward, skip, store, cache }) => {
    const rows = storeName === undefined ? undefined : store<KeyValueStore<Key, Value>>(storeName);
    const cached = rows && cache(storeName as string, (context) => new KeyValueCache(rows, context, forward));
    return {
      process(record) {
        const { key, value } = record;
        if (key === null) return skip("a record without a key cannot be a row of a table");
        if (cached !== undefined) return cached.update(cached.entryOf(key), value, record.timestamp, record);
        const old = rows?.get(key)?.value ?? null;
        rows?.put(key, value, record.timestamp);
        const change: RowChange<Value> = { value, old };
        forward({ ...record, value: change });
      },
    };
  };
}

/** Late updates are inserted into the history and marked as late. */
export function versionedTableSourceOperator<Key, Value>(storeName: string): OperatorFactory<Key | null, Value | null> {
  return ({ forward, reportLate, skip, store }) => {
    const rows = store<VersionedStore<Key, Value>>(storeName);
    return {
      process(record) {
        const { key, value } = record;
        if (key === null) return skip("a record without a key cannot be a row of a table");
        const old = rows.get(key)?.value ?? null;
        const placement = rows.put(key, value, record.timestamp);
        if (placement === "too late") return reportLate("it is older than the history of the table");
        const change: RowChange<Value> = placement === "latest" ? { value, old } : { value, old, isLate: true };
        forward({ ...record, value: change });
      },
    };
  };
}
