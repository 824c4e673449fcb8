/**
 * `percent_rank`, `cume_dist` and `ntile`, the window functions that need the size of the partition.
 *
 * An operator walks the sorted rows of a partition. `stateOf` computes a row's state from the previous row's, and
 * `rowAt(n)` is the row n places later. *Peers* are rows with equal sort values. `seesLater` is always true here,
 * because a change of any row can change the results of all rows before it.
 */
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { type RowAt, type RowRelation, rank, type WindowFunction } from "./window-function.ts";

/** Only the first row counts. The others take the size from the state before them. */
function sizeFromFirstRow(rowAt: RowAt): number {
  let size = 1;
  while (rowAt(size) !== undefined) size++;
  return size;
}

const seesLater = (): boolean => true;

export function percentRank(
  arePeers: RowRelation,
): WindowFunction<readonly [size: number, number: number, rank: number]> {
  const ranks = rank(arePeers);
  return {
    stateOf: (rowAt, [size, ...previous] = [sizeFromFirstRow(rowAt), 0, 0]) => [
      size,
      ...ranks.stateOf(rowAt, previous),
    ],
    result: ([size, , own]) => (size === 1 ? 0 : (own - 1) / (size - 1)),
    seesLater,
  };
}

export function cumulativeDistribution(
  arePeers: RowRelation,
): WindowFunction<readonly [size: number, number: number, lastPeer: number]> {
  return {
    stateOf(rowAt, [size, before, lastPeer] = [sizeFromFirstRow(rowAt), 0, 0]) {
      if (before < lastPeer) return [size, before + 1, lastPeer];
      let peers = 1;
      while (before + peers < size && arePeers(rowAt(0) as Row, rowAt(peers) as Row, peers)) peers++;
      return [size, before + 1, before + peers];
    },
    result: ([size, , lastPeer]) => lastPeer / size,
    seesLater,
  };
}

/** The first row with a value in the column `count` gives the number of buckets. Earlier buckets get the spare rows. */
export function ntile(count: number): WindowFunction<readonly [size: number, index: number, buckets: number | null]> {
  return {
    stateOf: (rowAt, [size, index, buckets] = [sizeFromFirstRow(rowAt), 0, null]) =>
      buckets === null ? [size, 0, (rowAt(0)?.[count] ?? null) as number | null] : [size, index + 1, buckets],
    result([size, index, buckets]) {
      if (buckets === null) return null;
      if (buckets < 1)
        throw conditionError("invalid_argument_for_ntile_function", "The argument of ntile must be greater than zero.");
      const [rows, spare] = [Math.floor(size / buckets), size % buckets];
      return 1 + Math.floor(index < spare * (rows + 1) ? index / (rows + 1) : (index - spare) / rows);
    },
    seesLater,
  };
}
