/** What a query reads: the store of a view at one step, on this server or on the view's owner. */

import type { Row } from "../../../common/values/sql-value.ts";
import type { RangeRequest, RowBatch } from "../../../engine/views/task/result-snapshot.ts";
import type { ViewIndex } from "../../../language/sources/source.ts";
import type { StoreEntry } from "../../../storage/stores/operator-store.ts";

export interface StoreReader {
  /** The indexes that are built. */
  readonly indexes: readonly ViewIndex[];
  read(request: RangeRequest): Iterable<readonly StoreEntry[]> | AsyncIterable<readonly StoreEntry[]>;
  /** Gets the first entries of each range in one round trip, for reads of single ranges. Only for another server. */
  readonly prefetch?: ((request: RangeRequest) => Promise<void>) | undefined;
  /**
   * Set only for a store on this server. The returned function yields the same rows as `read`, but they may have NULL
   * in every column that is not in `columns`. The function returns undefined for a request that needs `read`.
   */
  readonly rowReaderOf?:
    | ((columns: readonly number[]) => (request: RangeRequest) => Iterable<RowBatch> | undefined)
    | undefined;
  /** Only for a live query. Like `read`, but these ranges count only after `dependOn`. */
  readonly probe?: StoreReader["read"];
  readonly dependOn?: (request: RangeRequest) => void;
  /** Only within a transaction: the ascending keys, without their prefix, of the rows that search indexes can lack. */
  readonly unindexedKeys?: () => readonly string[];
  /** The row is laid out as in `ReadNode`. */
  rowOf(entry: StoreEntry): Row;
}
