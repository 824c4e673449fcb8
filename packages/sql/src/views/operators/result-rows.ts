/**
 * Keeps the rows of a view by their key, for lookups and for its topic. It emits each key's new row, or retracts the old
 * one if there is none.
 */
import type { Row } from "../../values/sql-value.ts";
import { ChangeSet, consolidate } from "../state/change-set.ts";
import { groupPrefix } from "../state/operator-store.ts";
import { keyOfColumns, rowText } from "../state/sort-keys.ts";
import { bufferedInput } from "./buffered-input.ts";
import type { ChangeContext, ChangeOperator } from "./operator.ts";

/** The columns of the unique key. Those in `partitionBy` choose the task. */
export interface ResultKey {
  readonly partitionBy: readonly number[];
  readonly others: readonly number[];
}

/** A key has several rows while an update's insertion has overtaken its retraction. The last one counts. */
type StoredRows = readonly (readonly [row: Row, weight: number])[];

export function resultStoreKey(row: Row, { partitionBy, others }: ResultKey): string {
  return groupPrefix(keyOfColumns(row, partitionBy)) + keyOfColumns(row, others);
}

export function currentResultRow(stored: Row): Row | undefined {
  return (stored as StoredRows).at(-1)?.[0];
}

export function resultRowsOperator(resultKey: ResultKey, context: ChangeContext): ChangeOperator {
  const { store, emit } = context;
  const buffered = new ChangeSet();
  return {
    inputs: [bufferedInput(buffered, context)],
    *flush() {
      for (const [key, changes] of Map.groupBy(buffered.take(), ({ row }) => resultStoreKey(row, resultKey))) {
        const before = (store.get(key) ?? []) as StoredRows;
        const all = consolidate([...before.map(([row, weight]) => ({ row, weight })), ...changes]);
        const after: StoredRows = all.map(({ row, weight }) => [row, weight]);
        store.put(key, after.length === 0 ? undefined : after, before.length > 0);
        const [old, row] = [currentResultRow(before), currentResultRow(after)];
        if (row === undefined) emit(old as Row, -1);
        else if (old === undefined || rowText(old) !== rowText(row)) emit(row, 1);
        yield;
      }
    },
  };
}
