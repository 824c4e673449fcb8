/** One total for each key, updated by each of its records: count, reduce and aggregate. */

import { requireSynchronous } from "../checks/synchronous.ts";
import type { RowChange } from "../records/stream-record.ts";
import { KeyValueCache } from "../stores/cache/key-value-cache.ts";
import type { KeyValueStore } from "../stores/key-value-store.ts";
import type { OperatorFactory } from "./operator.ts";

export interface AggregationDefinition<Key, Value, Total> {
  readonly store: string;
  /** Returns the initial total of a key, or null for none. */
  readonly initial: () => Total | null;
  readonly add: (total: Total | null, value: Value, key: Key) => Total;
}

/** An aggregation whose store is chosen later. */
export type Aggregator<Key, Value, Total> = Omit<AggregationDefinition<Key, Value, Total>, "store">;

export const countAggregator: Aggregator<unknown, unknown, number> = {
  initial: () => 0,
  add: (count) => (count ?? 0) + 1,
};

/** The first value is the initial total. */
export function reduceAggregator<Value>(
  combine: (total: Value, value: Value) => Value,
): Aggregator<unknown, Value, Value> {
  return {
    initial: () => null,
    add: (total, next) => (total === null ? next : requireSynchronous(combine(total, next))),
  };
}

export function customAggregator<Key, Value, Total>(
  initial: () => Total,
  add: (total: Total, value: Value, key: Key) => Total,
): Aggregator<Key, Value, Total> {
  const first = (): Total => requireSynchronous(initial());
  return { initial: first, add: (total, value, key) => requireSynchronous(add(total ?? first(), value, key)) };
}

export function aggregateOperator<Key, Value, Total>(
  aggregation: AggregationDefinition<Key, Value, Total>,
): OperatorFactory<Key | null, Value | null> {
  return ({ forward, skip, store, cache, isRegrouped }) => {
    const isSubtracted = isRegrouped();
    const totals = store<KeyValueStore<Key, Total>>(aggregation.store);
    const cached = cache(aggregation.store, (context) => new KeyValueCache(totals, context, forward));
    return {
      process(record) {
        const { key, value } = record;
        if (key === null || value === null) return skip("a record without a key or a value cannot be aggregated");
        const row = cached?.entryOf(key);
        const old = row === undefined ? totals.get(key) : row.read();
        const before = old === null ? aggregation.initial() : old.value;
        const total = aggregation.add(before, value, key);
        // A late record does not lower the timestamp of the total.
        const timestamp = old === null ? record.timestamp : Math.max(record.timestamp, old.timestamp);
        if (row !== undefined) return cached?.update(row, total, timestamp, record);
        // Read an object again, because `add` may have changed it in place.
        const previous = typeof before === "object" ? (totals.get(key)?.value ?? aggregation.initial()) : before;
        // A deleted total has no timestamp of its own. The changelog shows when it was deleted.
        totals.put(key, total, total === null ? record.timestamp : timestamp);
        const change: RowChange<Total> = { value: total, old: old === null && isSubtracted ? null : previous };
        forward({ ...record, value: change, timestamp });
      },
    };
  };
}
