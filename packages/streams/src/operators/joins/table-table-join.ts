/**
 * Joins two tables by key. Each side has a step for its own updates, and a merging step forwards the results of both.
 */
import { requireSynchronous } from "../../checks/synchronous.ts";
import type { RowChange } from "../../records/stream-record.ts";
import type { KeyValueStore } from "../../stores/key-value-store.ts";
import type { OperatorFactory } from "../operator.ts";
import type { TableValueGetter } from "../tables/table-rows.ts";

/** One side of a join: `Own` are its rows, `Other` those of the other table. */
export interface TableJoinSide<Own, Other, Result> {
  readonly joiner: (own: Own | null, other: Other | null) => Result | null;
  /** Whether there is a result only if this side has a row. */
  readonly needsOwn: boolean;
  readonly needsOther: boolean;
}

export function tableTableJoinOperator<Key, Own, Other, Result>(
  side: TableJoinSide<Own, Other, Result>,
  others: TableValueGetter<Key, Other>,
  old: { readonly isSent: boolean },
): OperatorFactory<Key, RowChange<Own>> {
  return (context) => {
    const findOther = others.open(context);
    return {
      process(record) {
        const { value, old: before, isLate } = record.value;
        if (isLate === true) return;
        const other = findOther(record.key);
        if (other === null && (side.needsOther || (value === null && before === null))) return;
        const row = other === null ? null : other.value;
        const change: RowChange<Result> = {
          value: joinRows(side, value, row),
          old: old.isSent ? joinRows(side, before, row) : null,
        };
        const timestamp = other === null ? record.timestamp : Math.max(record.timestamp, other.timestamp);
        context.forward({ ...record, value: change, timestamp });
      },
    };
  };
}

/** `storeName` is the store for the results. */
export function tableJoinMergeOperator<Key, Result>(
  storeName: string | undefined,
): OperatorFactory<Key, RowChange<Result>> {
  return ({ forward, store }) => {
    const rows = storeName === undefined ? undefined : store<KeyValueStore<Key, Result>>(storeName);
    return {
      process(record) {
        rows?.put(record.key, record.value.value, record.timestamp);
        forward(record);
      },
    };
  };
}

/** Computes the results from the rows of both tables if they are not stored. */
export function joinedValueGetter<Key, Own, Other, Result>(
  side: TableJoinSide<Own, Other, Result>,
  own: TableValueGetter<Key, Own>,
  others: TableValueGetter<Key, Other>,
): TableValueGetter<Key, Result> {
  return {
    stores: [...new Set([...own.stores, ...others.stores])],
    open(context) {
      const findOwn = own.open(context);
      const findOther = others.open(context);
      return (key) => {
        const one = findOwn(key);
        const two = findOther(key);
        const value = joinRows(side, one?.value ?? null, two?.value ?? null);
        return value === null ? null : { value, timestamp: Math.max(one?.timestamp ?? 0, two?.timestamp ?? 0) };
      };
    },
  };
}

function joinRows<Own, Other, Result>(
  { joiner, needsOwn, needsOther }: TableJoinSide<Own, Other, Result>,
  own: Own | null,
  other: Other | null,
): Result | null {
  const isMissing = own === null ? needsOwn || other === null : needsOther && other === null;
  return isMissing ? null : requireSynchronous(joiner(own, other));
}
