/** Sends the rows of a table to the repartition topic under their new keys: first the old value, then the new one. */
import { requireSynchronous } from "../../checks/synchronous.ts";
import type { RowChange } from "../../records/stream-record.ts";
import type { OperatorFactory } from "../operator.ts";

export interface TableRegroupOptions<Key, Value, NewKey, Result> {
  /** A row whose new key or value is null belongs to no group. */
  readonly map: (value: Value, key: Key) => readonly [NewKey | null, Result | null];
  readonly isSameKey: (one: NewKey, other: NewKey) => boolean;
}

export function tableRegroupOperator<Key, Value, NewKey, Result>({
  map,
  isSameKey,
}: TableRegroupOptions<Key, Value, NewKey, Result>): OperatorFactory<Key, RowChange<Value>> {
  const grouped = (value: Value | null, key: Key): { key: NewKey; value: Result } | null => {
    if (value === null) return null;
    const [newKey, result] = requireSynchronous(map(value, key));
    return newKey === null || result === null ? null : { key: newKey, value: result };
  };
  return ({ forward }) => ({
    process(record) {
      if (record.value.isLate === true) return;
      const now = grouped(record.value.value, record.key);
      const before = grouped(record.value.old, record.key);
      const emit = (key: NewKey, change: RowChange<Result>): void => forward({ ...record, key, value: change });
      // Both in one record, so that the group's total never lacks the row.
      if (now !== null && before !== null && isSameKey(now.key, before.key))
        return emit(now.key, { value: now.value, old: before.value });
      if (before !== null) emit(before.key, { value: null, old: before.value });
      if (now !== null) emit(now.key, { value: now.value, old: null });
    },
  });
}
