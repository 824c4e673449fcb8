/**
 * The operator that stores a view's result by key, for lookups and for the view's topic. Its input is rows with
 * weights: 1 inserts a row, and -1 retracts it. The operator buffers these changes, and a flush applies them key by
 * key. For each changed key it emits the new row, or retracts the old row if the key has none left.
 *
 * An update is a retraction and an insertion, which can take different paths through the plan. So the insertion can
 * arrive first, and a key then has several rows for a while.
 */

import type { ValueAndTimestamp } from "@samsa/streams";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { newRow } from "../../../common/values/new-row.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { type Change, ChangeSet, consolidate } from "../../../storage/stores/change-set.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { keyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { ChangeContext, ChangeOperator } from "./operator.ts";
import { requireWeight, timestampOfRow } from "./operator.ts";

/** The columns of the unique key. Those in `partitionBy` choose the task. */
export interface ResultKey {
  readonly partitionBy: readonly number[];
  readonly others: readonly number[];
}

export function resultStoreKey(row: Row, { partitionBy, others }: ResultKey): string {
  return groupPrefix(keyOfColumns(row, partitionBy)) + keyOfColumns(row, others);
}

/**
 * A stored entry is `[timestamp, weight, row, weight, row, …]`. The last row is the newest, and readers get that row.
 */
export function currentResult(entry: Row): ValueAndTimestamp<Row> {
  return { value: entry.at(-1) as Row, timestamp: entry[0] as number };
}

function entryOf(timestamp: number, rows: readonly Change[]): Row | undefined {
  const entry = newRow(1 + 2 * rows.length);
  let at = 0;
  entry[at++] = timestamp;
  for (const { row, weight } of rows) {
    entry[at++] = weight;
    entry[at++] = row;
  }
  return rows.length === 0 ? undefined : entry;
}

function rowsOf(entry: Row): Change[] {
  const rows: Change[] = [];
  for (let at = 1; at < entry.length; at += 2) rows.push({ row: entry[at + 1] as Row, weight: entry[at] as number });
  return rows;
}

const duplicateKeyReason =
  "Several rows have the same key, and only one is shown. The key relies on a unique constraint that the database no longer has. Add it again, or create a view with another name.";

export function resultRowsOperator(
  resultKey: ResultKey,
  context: ChangeContext,
  { reportsDuplicates = false } = {},
): ChangeOperator {
  const { store, emit, origin } = context;
  const buffered = new ChangeSet();
  const buffer = buffered.input(context);
  // `origin` has the timestamp of a row's source record only during the call, so a buffered row must remember it.
  const timestamps = new Map<Row | undefined, number>();
  const add = (row: Row, weight: number): void => {
    if (origin.timestamp >= 0) timestamps.set(row, origin.timestamp);
    buffer(row, weight);
  };
  return {
    inputs: [add],
    *flush() {
      for (const { key, changes } of yield* buffered.takeSmallGroups((row) => resultStoreKey(row, resultKey))) {
        const entry = store.get(key);
        const rows = consolidate(entry === undefined ? changes : rowsOf(entry).concat(changes));
        for (const { weight } of rows) requireWeight(weight);
        const duplicates = reportsDuplicates ? Number(rows.length > 1) - Number(rowsOf(entry ?? []).length > 1) : 0;
        if (duplicates !== 0)
          context.report(
            "storing a row",
            duplicateKeyReason,
            duplicates,
            conditionError("unique_violation", duplicateKeyReason),
          );
        const old = entry && currentResult(entry).value;
        const row = rows.at(-1)?.row;
        origin.timestamp = timestamps.get(row) ?? -1;
        store.put(key, entryOf(timestampOfRow(origin, store.timestamp), rows));
        if (row === undefined) emit(old as Row, -1);
        else if (old === undefined || !isIdentical(old, row)) emit(row, 1);
        origin.timestamp = -1;
        yield;
      }
      timestamps.clear();
    },
  };
}
