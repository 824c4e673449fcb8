/**
 * The store keys of groups that belong to a time window, and are deleted once the watermark has passed the window. A
 * key begins with `mark`, the window's closing time and the group's other columns, so closed groups are one range.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { groupPrefix, type OperatorStore } from "../../../storage/stores/operator-store.ts";
import { keyOfColumns, sortKey } from "../../../storage/stores/sort-keys.ts";
import { finalAfterMs, type TimeIndex } from "./operator.ts";

/** No other key begins with this character. */
const mark = "\xf0";

/** Returns the beginning of all keys of a row's group. `closing` is one of the group's columns. */
export function groupPrefixFunction(
  { layout: { keyOf } }: OperatorStore,
  columns: readonly number[],
  closing: TimeIndex | undefined,
): (row: Row) => string {
  if (closing === undefined) return (row) => groupPrefix(keyOfColumns(row, columns, keyOf));
  const others = columns.filter((column) => column !== closing.index);
  return (row) => mark + sortKey(finalAfterMs(row, closing)) + groupPrefix(keyOfColumns(row, others, keyOf));
}

export function* clearClosedGroups(store: OperatorStore, watermarkMs: number): Generator<void, void, undefined> {
  yield* store.clear(mark, mark + sortKey(watermarkMs - 1));
}
