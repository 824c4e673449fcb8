/**
 * Reads the first rows of a query such as `WHERE customer = 7 ORDER BY at LIMIT 10`, if one index has the order and
 * another index has the rows of the filter. The ordered index is quick if many rows pass the filter, and the filter's
 * index is quick if few rows do. A guess would also be wrong whenever the matching rows lie at one end of the order. So
 * both indexes are read in turns:
 *
 * - The rows of the ordered index are yielded at once. The reader stops as soon as it has enough rows.
 * - The rows of the filter's index are kept. If that index ends first, its rows are sorted and yielded.
 *
 * A short query thus reads about twice as many rows as the better index alone. In a long query, the index that the
 * planner expects to win, the *favourite*, gets most of the turns. Only the favourite's rows count towards the limit of
 * a live query.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { compareRows, mapKeyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { FilterPaths } from "../access/access-path.ts";
import type { RangeFeed } from "../access/feeds.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { isWait, type WaitingBatches } from "./waits.ts";

/** Beyond this size, only the first half of the filter's rows is kept. The favourite is read again for the rest. */
const keptBytesMax = 768 * 1024;
const batchLengthMax = 500;
/** The rows that a probably narrow filter reads before the ordered index gets its first turn. */
export const filterLeadRows = 200;
const evenRowsMax = 4000;
/** After `evenRowsMax` rows, the favourite reads this many rows for each row of the other index. */
const favouriteShare = 8;

export class RangeRace {
  /** False once the race yields filter rows that it could not keep. A plan with a narrow filter sorts its rows. */
  isInOrder = true;
  readonly #feed: RangeFeed;
  readonly #filter: FilterPaths;
  readonly #memory: MemoryAccount;
  #kept: Row[] = [];
  #keptBytes = 0;
  /** The first of the filter's rows that was not kept. */
  #firstDropped: Row | undefined;
  /** The last row that was yielded, and the keys of the rows that tie with it. */
  #last: Row | undefined;
  readonly #ties = new Set<string | number>();

  constructor(feed: RangeFeed, filter: FilterPaths, memory: MemoryAccount) {
    this.#feed = feed;
    this.#filter = filter;
    this.#memory = memory;
  }

  /**
   * Yields each row once, in the feed's order. The reader will probably stop after `count` rows. `again` is a second
   * read of the same rows as `filtered`.
   */
  *read(ordered: WaitingBatches, filtered: WaitingBatches, again: WaitingBatches, count: number): WaitingBatches {
    try {
      const { isProbablyNarrow } = this.#filter;
      for (let [lead, total] = [isProbablyNarrow ? filterLeadRows : 0, 0]; ;) {
        const isFiltered = lead > 0;
        const { done, value: rows } = (isFiltered ? filtered : ordered).next();
        if (done && !isFiltered) return;
        if (done) break;
        if (isWait(rows)) yield rows;
        else {
          total += rows.length;
          const weight = total > evenRowsMax && isFiltered !== isProbablyNarrow ? favouriteShare : 1;
          lead += weight * (isFiltered ? -rows.length : rows.length);
          if (isFiltered) this.#keep(rows);
          // An empty batch lets the reader pause.
          yield isFiltered ? [] : this.#takeNew(rows);
        }
      }
      const kept = this.#sortKept();
      for (let [at, length] = [0, count]; at < kept.length; [at, length] = [at + length, 2 * length]) {
        length = Math.min(length, batchLengthMax);
        yield this.#takeNew(kept.slice(at, at + length));
      }
      if (this.#firstDropped === undefined) return;
      this.isInOrder = !isProbablyNarrow;
      if (this.isInOrder) for (const rows of ordered) yield isWait(rows) ? rows : this.#takeNew(rows);
      else for (const rows of again) yield isWait(rows) ? rows : rows.filter((row) => this.#isNew(row));
    } finally {
      this.#memory.add(-this.#keptBytes - entryBytes * this.#ties.size);
      ordered.return();
      filtered.return();
    }
  }

  #keep(rows: readonly Row[]): void {
    for (const row of rows) {
      if (this.#firstDropped && compareRows(row, this.#firstDropped, this.#filter.order) >= 0) continue;
      this.#kept.push(row);
      this.#account(bytesOf(row));
      if (this.#keptBytes <= keptBytesMax) continue;
      const dropped = this.#sortKept().splice(this.#kept.length >> 1);
      this.#firstDropped = dropped[0];
      for (const each of dropped) this.#account(-bytesOf(each));
    }
  }

  #account(bytes: number): void {
    this.#keptBytes += bytes;
    this.#memory.add(bytes);
  }

  #sortKept(): Row[] {
    return this.#kept.sort((one, other) => compareRows(one, other, this.#filter.order));
  }

  /** Takes sorted rows, and leaves out each row that was already yielded or precedes a yielded row. */
  #takeNew(rows: readonly Row[]): Row[] {
    const { size } = this.#ties;
    const fresh = rows.filter((row) => {
      const sign = this.#signOf(row);
      if (sign < 0) return false;
      if (sign > 0) this.#ties.clear();
      this.#last = row;
      const key = mapKeyOfColumns(row, this.#feed.rowKey);
      return !this.#ties.has(key) && this.#ties.add(key);
    });
    this.#memory.add(entryBytes * (this.#ties.size - size));
    return fresh;
  }

  #isNew(row: Row): boolean {
    const sign = this.#signOf(row);
    return sign === 0 ? !this.#ties.has(mapKeyOfColumns(row, this.#feed.rowKey)) : sign > 0;
  }

  #signOf(row: Row): number {
    return this.#last === undefined ? 1 : compareRows(row, this.#last, this.#feed.orderedBy);
  }
}

const bytesOf = (row: Row): number => entryBytes + estimateBytes(row);
