/**
 * One total for each group of a table's rows. When a row changes, its old value is subtracted and its new value added.
 */

import { requireSynchronous } from "../../checks/synchronous.ts";
import type { RowChange } from "../../records/stream-record.ts";
import { KeyValueCache } from "../../stores/cache/key-value-cache.ts";
import type { KeyValueStore } from "../../stores/key-value-store.ts";
import type { AggregationDefinition } from "../aggregate.ts";
import type { OperatorFactory } from "../operator.ts";

export interface TableAggregation<Key, Value, Total> extends AggregationDefinition<Key, Value, Total> {
  readonly subtract: (total: Total, value: Value, key: Key) => Total;
}

export function tableAggregateOperator<Key, Value, Total>({
  store: storeName,
  initial,
  add,
  subtract,
}: TableAggregation<Key, Value, Total>): OperatorFactory<Key, RowChange<Value>> {
  return ({ forward, store, cache }) => {
    const totals = store<KeyValueStore<Key, Total>>(storeName);
    const cached = cache(storeName, (context) => new KeyValueCache(totals, context, forward));
    return {
      process(record) {
        const { key, value: row } = record;
        const cachedRow = cached?.entryOf(key);
        const before = cachedRow === undefined ? totals.get(key) : cachedRow.read();
        let total: Total | null = before?.value ?? null;
        if (total !== null && row.old !== null) total = requireSynchronous(subtract(total, row.old, key));
        if (row.value !== null) total = add(total ?? initial(), row.value, key);
        const timestamp = before === null ? record.timestamp : Math.max(record.timestamp, before.timestamp);
        if (cachedRow !== undefined) return cached?.update(cachedRow, total, timestamp, record);
        // Read an object again, because `add` and `subtract` may have changed it in place.
        const old = (typeof before?.value === "object" ? totals.get(key) : before)?.value ?? null;
        // A deleted total has no timestamp of its own. The changelog shows when it was deleted.
        totals.put(key, total, total === null ? record.timestamp : timestamp);
        const change: RowChange<Total> = { value: total, old };
        forward({ ...record, value: change, timestamp });
      },
    };
  };
}
