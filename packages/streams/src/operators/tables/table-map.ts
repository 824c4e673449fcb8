/** A table whose rows are computed from those of another one, by a filter or by mapping the values. */

import type { RowChange } from "../../records/stream-record.ts";
import type { KeyValueStore } from "../../stores/key-value-store.ts";
import type { OperatorFactory } from "../operator.ts";

export interface TableMapOptions<Key, Value, Result> {
  /** Returns null if the row is not in this table. It is not called for deletions. */
  readonly map: (value: Value, key: Key) => Result | null;
  /** The store for the rows; undefined if they are computed from the other table each time. */
  readonly store: string | undefined;
  /** Whether to drop deletions of rows that were never in this table. That requires the old values. */
  readonly hidesUnseen: boolean;
  /** Whether to send old values with the changes. Later steps request them while the topology is built. */
  readonly old: { isSent: boolean };
}

export function tableMapOperator<Key, Value, Result>(
  mapping: TableMapOptions<Key, Value, Result>,
): OperatorFactory<Key, RowChange<Value>> {
  return ({ forward, store }) => {
    const rows = mapping.store === undefined ? undefined : store<KeyValueStore<Key, Result>>(mapping.store);
    const mapped = (value: Value | null, key: Key): Result | null => (value === null ? null : mapping.map(value, key));
    const oldRow = (change: RowChange<Value>, key: Key): Result | null =>
      rows === undefined ? mapped(change.old, key) : (rows.get(key)?.value ?? null);
    return {
      process(record) {
        const { key, value: change } = record;
        const value = mapped(change.value, key);
        const old = mapping.old.isSent ? oldRow(change, key) : null;
        if (mapping.hidesUnseen && mapping.old.isSent && value === null && old === null) return;
        rows?.put(key, value, record.timestamp);
        // A table with its own store always keeps the latest update, so its changes are never late.
        const isLate = change.isLate === true && rows === undefined;
        const result: RowChange<Result> = isLate ? { value, old, isLate } : { value, old };
        forward({ ...record, value: result });
      },
    };
  };
}
