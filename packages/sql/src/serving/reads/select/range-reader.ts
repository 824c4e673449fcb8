/**
 * The index scan of a SELECT: reads the key ranges of one feed from a store, one after the other or merged in order.
 * For `WHERE customer IN (7, 8) ORDER BY at LIMIT 10` and an index on (customer, at), each customer is one range in the
 * order of `at`, and the two ranges are merged.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import type { RangeRequest, RowBatch } from "../../../engine/views/task/result-snapshot.ts";
import type { KeyRange } from "../../../storage/stores/key-ranges.ts";
import { compareRows, mapKeyOfColumns, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import { type AccessPath, type FilterPaths, usedKeysOf } from "../access/access-path.ts";
import type { RangeFeed } from "../access/feeds.ts";
import { orderedRangesOf, rangesOf } from "../access/path-ranges.ts";
import type { StoreReader } from "../access/store-reader.ts";
import type { MemoryAccount } from "../query-memory.ts";
import { searchesForKeys } from "../search/plan-search.ts";
import { type ReadRanges, withSearch } from "../search/searched-ranges.ts";
import { filterLeadRows, RangeRace } from "./raced-ranges.ts";
import { isWait, type Wait, type WaitingBatches, withWaits } from "./waits.ts";

/** Yielded between batches when the rows so far precede all unread rows in the needed order. */
export const inOrder = "in order";
export type OrderedBatches = Generator<Row[] | Wait | typeof inOrder, void, undefined>;

/** A range of a merge, and its next row. */
interface Cursor {
  readonly batches: WaitingBatches;
  rows: Row[];
  next: number;
}

/** With more ranges than this, the ranges are read completely instead of being merged. */
const mergedRangesMax = 5000;
const batchLengthMax = 500;
/** What one request to another server gets for the limits of several keys. */
export const prefetchedEntries = 500;
/** Up to this many ranges of one key are prefetched together with the ranges of other keys. */
const fewRanges = 2;

interface FeedColumns {
  /** Rows are compared and told apart by the columns of their paths, which end with the key. */
  readonly compared: readonly number[];
  readonly usedKeys: readonly number[];
}

const knownColumns = new WeakMap<RangeFeed, FeedColumns>();

function columnsOf(feed: RangeFeed): FeedColumns {
  const known = knownColumns.get(feed);
  if (known !== undefined) return known;
  const { paths, relation, orderedBy } = feed;
  const ofPaths = paths.flatMap((path) => (path.isOrderUsed || paths.length > 1 ? path.columns : []));
  const own: FeedColumns = {
    compared: [
      ...ofPaths.map(({ column }) => relation.columns.indexOf(column)),
      ...orderedBy.map(({ index }) => index),
      ...(searchesForKeys(paths) ? feed.rowKey : []),
    ],
    usedKeys: usedKeysOf(paths),
  };
  knownColumns.set(feed, own);
  return own;
}

export class RangeReader {
  readonly #feed: RangeFeed;
  readonly #store: StoreReader;
  /** `#readAll` reads all rows of its ranges, and `#readRanges` only the rows that the search finds. */
  readonly #readAll: ReadRanges;
  readonly #readRanges: ReadRanges;
  readonly #memory: MemoryAccount;
  readonly #usedKeys: readonly number[];
  /** The join keys that were read, so that no range is read twice. */
  readonly #readKeys = new Set<string | number>();
  /** The keys of the rows so far, if several paths or searches can have a row. */
  #readRows: Set<string | number> | undefined;
  #race: RangeRace | undefined;

  /** The rows are laid out as in `ReadNode`. Only `columns` must have their values. */
  constructor(feed: RangeFeed, store: StoreReader, columns: readonly number[], memory: MemoryAccount) {
    const { compared, usedKeys } = columnsOf(feed);
    this.#readAll = rangeReaderOf(store, compared.length === 0 ? columns : [...columns, ...compared]);
    this.#readRanges = withSearch(this.#readAll, feed.paths, feed.relation.columns, store, memory);
    this.#feed = feed;
    this.#store = store;
    this.#memory = memory;
    this.#usedKeys = usedKeys;
  }

  /** `count` is the number of rows after which the caller will probably stop. It may stop only after `inOrder`. */
  read(keys: readonly Row[], count: number | undefined): OrderedBatches {
    if (searchesForKeys(this.#feed.paths)) return this.search(keys, true);
    const { batches, isOrdered } = this.#batchesOf(keys, count);
    return isOrdered && count !== undefined ? this.#withStops(batches, count) : batches;
  }

  /** For paths that get their queries from a join. Without `skipsRead`, a row can come again for another key. */
  *search(keys: readonly Row[], skipsRead: boolean): WaitingBatches {
    const { paths, relation } = this.#feed;
    for (const key of this.#unreadKeys(keys)) {
      const read = withSearch(this.#readAll, paths, relation.columns, this.#store, this.#memory, key);
      const requests = paths.map((path) => requestOf(path, this.#rangesOf(rangesOf, path, [key]), undefined));
      yield* this.#inTurn(requests, skipsRead || paths.length > 1, read);
    }
  }

  /** Adds the `inOrder` marks. Each mark costs the caller some work, so their distance doubles. */
  *#withStops(batches: WaitingBatches, count: number): OrderedBatches {
    const { order, orderedBy } = this.#feed;
    let [passed, due] = [0, count];
    let lastRow: Row | undefined;
    for (const rows of batches) {
      if (isWait(rows) || this.#race?.isInOrder === false) {
        yield rows;
        continue;
      }
      const holdsTies = order === "first columns" && rows.length > 0;
      const end = holdsTies ? startOfLastTie(rows, lastRow, orderedBy) : order === "first columns" ? -1 : rows.length;
      lastRow = rows.at(-1) ?? lastRow;
      if (end >= 0 && passed + end >= due) {
        due = 2 * (passed + end);
        yield holdsTies ? rows.slice(0, end) : rows;
        yield inOrder;
        if (holdsTies) yield rows.slice(end);
      } else yield rows;
      passed += rows.length;
    }
  }

  #batchesOf(
    given: readonly Row[],
    count: number | undefined,
  ): { readonly batches: WaitingBatches; readonly isOrdered: boolean } {
    const { paths, order } = this.#feed;
    const keys = this.#unreadKeys(given);
    // Rows with equal first columns are passed together, so the row after them must be read too.
    const wanted = count === undefined ? count : Math.max(1, count + Number(order === "first columns"));
    const isMerged = wanted !== undefined && order !== "none" && paths.some(({ merge }) => merge !== undefined);
    const ranges = isMerged ? paths.map((path) => this.#rangesOf(orderedRangesOf, path, keys)) : [];
    if (isMerged && ranges.every((each) => each !== undefined) && ranges.flat().length <= mergedRangesMax)
      return { batches: this.#raced(this.#merged(ranges, wanted), keys, wanted), isOrdered: true };
    const [{ filter, merge }] = paths as [AccessPath];
    if (filter?.isProbablyNarrow && merge !== undefined)
      return { batches: this.#filtered(filter, keys, undefined, filter.paths.length > 1), isOrdered: false };
    const requests = paths.map((path) =>
      requestOf(path, this.#rangesOf(rangesOf, path, keys), isMerged ? undefined : wanted),
    );
    const batches = this.#inTurn(requests, paths.length > 1);
    return { batches: merge ? batches : this.#raced(batches, keys, wanted), isOrdered: !isMerged };
  }

  #raced(ordered: WaitingBatches, keys: Row[], count = batchLengthMax): WaitingBatches {
    const filter = this.#feed.paths[0]?.filter;
    if (filter === undefined) return ordered;
    const filtered = this.#filtered(filter, keys, filter.isProbablyNarrow ? filterLeadRows : count, false);
    const again = { ...filter, paths: filter.paths.map((path) => ({ ...path, isExtra: true })) };
    this.#race = new RangeRace(this.#feed, filter, this.#memory);
    return this.#race.read(ordered, filtered, this.#filtered(again, keys, undefined, filter.paths.length > 1), count);
  }

  *#filtered({ paths }: FilterPaths, keys: Row[], count: number | undefined, skipsRead: boolean): WaitingBatches {
    const requests = paths.map((path) => requestOf(path, this.#rangesOf(rangesOf, path, keys), count));
    yield* this.#inTurn(requests, skipsRead);
  }

  /** Prepares `read` for each of these keys alone. */
  async prefetch(keys: readonly Row[], count: number): Promise<void> {
    const { paths, order } = this.#feed;
    const [path] = paths as [AccessPath];
    if (this.#store.prefetch === undefined || paths.length > 1 || path.search) return;
    const alternatives = path.bounds.alternatives();
    const ranges = alternatives.length === 1 && (path.merge ? orderedRangesOf : rangesOf)(path, alternatives, keys);
    if (ranges) await this.#store.prefetch(requestOf(path, ranges, count + Number(order === "first columns")));
  }

  #unreadKeys(keys: readonly Row[]): Row[] {
    return (this.#usedKeys.length === 0 ? [[]] : keys).filter((key) => {
      const id = mapKeyOfColumns(key, this.#usedKeys);
      return !this.#readKeys.has(id) && this.#readKeys.add(id);
    });
  }

  #rangesOf<Ranges>(of: (...given: Parameters<typeof rangesOf>) => Ranges, path: AccessPath, keys: Row[]): Ranges {
    const alternatives = keys.length === 0 ? [] : path.bounds.alternatives();
    this.#memory.add(entryBytes * keys.length * (1 + alternatives.length));
    return of(path, alternatives, keys);
  }

  *#inTurn(requests: readonly RangeRequest[], skipsRead: boolean, read = this.#readRanges): WaitingBatches {
    for (const request of requests)
      if (request.ranges.length > 0)
        for (const rows of read(request))
          yield skipsRead && !isWait(rows) ? rows.filter((row) => this.#isNew(row)) : rows;
  }

  #isNew(row: Row): boolean {
    const key = mapKeyOfColumns(row, this.#feed.rowKey);
    this.#readRows ??= new Set();
    if (this.#readRows.has(key)) return false;
    this.#readRows.add(key);
    this.#memory.add(entryBytes + (typeof key === "string" ? key.length : 0));
    return true;
  }

  *#merged(ranges: readonly (readonly KeyRange[])[], count: number): WaitingBatches {
    /** Sorted so that the cursor with the first row comes last. */
    const cursors: Cursor[] = [];
    const total = ranges.flat().length;
    const countOfEach = total <= fewRanges ? count : 1 + Math.ceil(count / total);
    try {
      for (const [at, path] of this.#feed.paths.entries())
        for (let first = 0, own = ranges[at] ?? []; first < own.length; first += batchLengthMax) {
          const part = own.slice(first, first + batchLengthMax);
          if (total > fewRanges && this.#store.prefetch && !path.search)
            yield this.#store.prefetch(requestOf(path, part, countOfEach));
          for (const range of part) {
            const batches = this.#inTurn([requestOf(path, [range], countOfEach)], false);
            const cursor = { batches, rows: [], next: 0 };
            if (yield* refill(cursor)) this.#insert(cursor, cursors);
          }
        }
      let [batch, length] = [[] as Row[], Math.min(count, batchLengthMax)];
      for (let cursor = cursors.at(-1); cursor !== undefined; cursor = cursors.at(-1)) {
        const row = cursor.rows[cursor.next++] as Row;
        if ((this.#feed.paths.length === 1 || this.#isNew(row)) && batch.push(row) === length) {
          yield batch;
          [batch, length] = [[], Math.min(2 * length, batchLengthMax)];
        }
        cursors.pop();
        if (cursor.next < cursor.rows.length || (yield* refill(cursor))) this.#insert(cursor, cursors);
      }
      yield batch;
    } finally {
      for (const { batches } of cursors) batches.return();
    }
  }

  #insert(cursor: Cursor, cursors: Cursor[]): void {
    const row = nextRowOf(cursor);
    let low = 0;
    for (let high = cursors.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (compareRows(nextRowOf(cursors[middle] as Cursor), row, this.#feed.orderedBy) >= 0) low = middle + 1;
      else high = middle;
    }
    cursors.splice(low, 0, cursor);
  }
}

/** The rows are laid out as in `ReadNode`. Only `columns` must have their values. */
export function rangeReaderOf(store: StoreReader, columns: readonly number[]): ReadRanges {
  const readRows = store.rowReaderOf?.(columns);
  return (request) => rowsOf(store, request, readRows?.(request));
}

function* rowsOf(store: StoreReader, request: RangeRequest, decoded: Iterable<RowBatch> | undefined): WaitingBatches {
  if (decoded !== undefined) for (const { rows } of decoded) yield rows;
  else for (const entries of withWaits(store.read(request))) yield isWait(entries) ? entries : entries.map(store.rowOf);
}

const nextRowOf = ({ rows, next }: Cursor): Row => rows[next] as Row;

/** Returns false at the end of its range. */
function* refill(cursor: Cursor): Generator<Wait, boolean, undefined> {
  for (;;) {
    const { done, value } = cursor.batches.next();
    if (done) return false;
    if (isWait(value)) yield value;
    else if (value.length > 0) {
      [cursor.rows, cursor.next] = [value, 0];
      return true;
    }
  }
}

export function requestOf(
  { index, isBackward, isExtra }: AccessPath,
  ranges: readonly KeyRange[],
  count: number | undefined,
): RangeRequest {
  return { index: index?.id, ranges, isBackward, count, isExtra };
}

/** Returns the position of the first row that ties with the last row, or -1 if the row `before` ties too. */
function startOfLastTie(rows: readonly Row[], before: Row | undefined, order: readonly SortIndex[]): number {
  const last = rows.at(-1) as Row;
  const start = rows.findLastIndex((row) => compareRows(row, last, order) !== 0) + 1;
  return start === 0 && before !== undefined && compareRows(before, last, order) === 0 ? -1 : start;
}
