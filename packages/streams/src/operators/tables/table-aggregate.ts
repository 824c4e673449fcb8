/**
 * One total for each group of a table's rows. When a row changes, its old value is subtracted and its new value added.
 */
import { requireSynchronous } from "../../checks/synchronous.ts";
import type { RowChange } from "../../records/stream-record.ts";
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
  return ({ forward, store }) => {
    const totals = store<KeyValueStore<Key, Total>>(storeName);
    return {
      process(record) {
        const { key, value: row } = record;
        const before = totals.get(key);
        // Read the total again, because `add` and `subtract` may change it in place.
        let total: Total | null = totals.get(key)?.value ?? null;
        if (total !== null && row.old !== null) total = requireSynchronous(subtract(total, row.old, key));
        if (row.value !== null) total = add(total ?? initial(), row.value, key);
        const timestamp = before === null ? record.timestamp : Math.max(record.timestamp, before.timestamp);
        // A deleted total has no timestamp of its own. The changelog shows when it was deleted.
        totals.put(key, total, total === null ? record.timestamp : timestamp);
        const change: RowChange<Total> = { value: total, old: before === null ? null : before.value };
        forward({ ...record, value: change, timestamp });
      },
    };
  };
}
