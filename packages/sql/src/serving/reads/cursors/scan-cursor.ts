/** The leaf of a tree of cursors: reads a table or view through the index ranges that the planner has chosen. */

import type { Row } from "../../../common/values/sql-value.ts";
import type { Scan } from "../../../language/postgresql/relations/relation.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { usedKeysOf } from "../access/access-path.ts";
import type { RangeFeed } from "../access/feeds.ts";
import { searchesForKeys } from "../search/plan-search.ts";
import { RangeReader } from "../select/range-reader.ts";
import type { Batches, CursorPlan } from "./cursor.ts";
import type { CursorRun } from "./cursor-run.ts";

/** The rows have a position for each column of the scan, but only the `needed` columns are decoded. */
export function scanPlan(scan: Scan, feed: RangeFeed, needed: readonly Column[]): CursorPlan {
  const columns = positionsIn(scan, needed);
  // A search join opens a new cursor for each key and needs all its matches, so rows read earlier are not skipped.
  const isSearched = searchesForKeys(feed.paths);
  return {
    layout: scan.columns,
    usedKeys: usedKeysOf(feed.paths),
    open(run) {
      const store = run.storeOf(scan.source);
      const reader = new RangeReader(feed, store, columns, run.memory);
      return {
        read: (keys: readonly Row[], count) =>
          withPauses(isSearched ? reader.search(keys, false) : reader.read(keys, count), run),
        prefetch: (keys, count) => store.prefetch && reader.prefetch(keys, count),
      };
    },
  };
}

export const positionsIn = (scan: Scan, columns: readonly Column[]): number[] =>
  scan.columns.flatMap((column, at) => (columns.includes(column) ? [at] : []));

/**
 * Counts the rows read, and offers a pause after each batch. It also offers one first, because a range can be empty.
 */
export function* withPauses(batches: Batches, run: CursorRun): Batches {
  yield* run.pause();
  for (const item of batches) {
    if (Array.isArray(item)) run.rowsRead += item.length;
    yield item;
    yield* run.pause();
  }
}
