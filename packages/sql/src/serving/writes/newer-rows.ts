/**
 * Lays rows that are newer than a table's copy over the store of that copy. Each layer hides the rows with its keys in
 * the older layers and in the store. A read merges them as it goes, so a LIMIT also ends the work on the layers.
 */

import type { Row } from "../../common/values/sql-value.ts";
import { indexPrefix, rowsPrefix } from "../../engine/views/task/result-indexes.ts";
import type { RangeRequest } from "../../engine/views/task/result-snapshot.ts";
import type { ViewIndex } from "../../language/sources/source.ts";
import { sortAtOnce } from "../../storage/stores/incremental-sort.ts";
import { lowerBound } from "../../storage/stores/lsm/layer.ts";
import type { StoreEntry } from "../../storage/stores/operator-store.ts";
import { compareKeys, orderedKeyOfColumns } from "../../storage/stores/sort-keys.ts";
import type { StoreReader } from "../reads/access/store-reader.ts";

const entriesPerBatchMax = 64;

interface SortedRows {
  readonly keys: string[];
  readonly rows: readonly Row[];
}

/** One layer. It is immutable, so several statements can share it. */
export class NewerRows {
  /** The keys of its rows and of the rows that it deletes, without the store's prefix. */
  readonly keys: ReadonlySet<string>;
  readonly rows: readonly Row[];
  readonly #layout: readonly string[];
  readonly #keyOf: (row: Row) => string;
  /** By the id of an index. */
  readonly #sorted = new Map<number | undefined, SortedRows>();

  constructor(keys: ReadonlySet<string>, rows: readonly Row[], layout: readonly string[], keyOf: (row: Row) => string) {
    this.keys = keys;
    this.rows = rows;
    this.#layout = layout;
    this.#keyOf = keyOf;
  }

  /** Yields the entries that a store would have for these rows. */
  *read({ ranges, isBackward }: RangeRequest, index: ViewIndex | undefined): Generator<StoreEntry, void, undefined> {
    const sorted = this.#sorted.get(index?.id) ?? this.#sort(index);
    this.#sorted.set(index?.id, sorted);
    const { keys, rows } = sorted;
    for (const [firstKey, endKey] of isBackward ? ranges.toReversed() : ranges) {
      const [first, end] = [lowerBound(keys, firstKey, 0), lowerBound(keys, endKey, 0)];
      for (let at = isBackward ? end - 1 : first; at >= first && at < end; at += isBackward ? -1 : 1)
        yield [keys[at] as string, rows[at] as Row];
    }
  }

  #sort(index: ViewIndex | undefined): SortedRows {
    const order = index?.columns.map((each) => ({ ...each, index: this.#layout.indexOf(each.name) })) ?? [];
    const prefix = index === undefined ? rowsPrefix : indexPrefix(index.id);
    const all = sortAtOnce(this.rows, (row) => ({
      key: prefix + orderedKeyOfColumns(row, order) + this.#keyOf(row),
      row,
    }));
    return { keys: all.map(({ key }) => key), rows: all.map(({ row }) => row) };
  }
}

interface OlderRows {
  readonly store: StoreReader;
  /** Set if the transaction has truncated the table. */
  readonly isHidden: boolean;
  readonly keyOf: (row: Row) => string;
  /** Sees each row of the store that is read. */
  readonly keep: (row: Row) => Row;
}

/** The newest layer comes first. */
export function overlay(layers: readonly NewerRows[], { store, isHidden, keyOf, keep }: OlderRows): StoreReader {
  /** Whether no layer above that depth has the row. */
  const isVisible = (row: Row, depth: number): boolean => {
    const key = keyOf(row);
    return !layers.some(({ keys }, at) => at < depth && keys.has(key));
  };
  async function* read(request: RangeRequest): AsyncGenerator<readonly StoreEntry[], void, undefined> {
    const index = store.indexes.find(({ id }) => id === request.index);
    if (index?.search) return yield* store.read(request);
    const isBefore = ([one]: StoreEntry, [other]: StoreEntry): boolean =>
      (request.isBackward ? compareKeys(other, one) : compareKeys(one, other)) < 0;
    function* readVisible(layer: NewerRows, depth: number): Generator<StoreEntry, void, undefined> {
      for (const entry of layer.read(request, index)) if (isVisible(entry[1], depth)) yield entry;
    }
    const newer = merge(layers.map(readVisible), isBefore);
    const batch: StoreEntry[] = [];
    let next = newer.next();
    /** Adds the newer entries that precede `end` to the batch, and yields each full batch. */
    function* addNewer(end?: StoreEntry): Generator<StoreEntry[], void, undefined> {
      for (; !next.done && (end === undefined || isBefore(next.value, end)); next = newer.next())
        if (batch.push(next.value) >= entriesPerBatchMax) yield batch.splice(0);
    }
    for await (const entries of isHidden ? [] : store.read(request)) {
      for (const entry of entries) {
        if (!next.done) for (const full of addNewer(entry)) yield full;
        const row = store.rowOf(entry);
        if (isVisible(row, layers.length)) batch.push([entry[0], keep(row)]);
      }
      yield batch.splice(0);
    }
    yield* addNewer();
    yield batch;
  }
  const unindexedKeys = (): string[] =>
    layers.flatMap(({ rows }, depth) => rows.filter((row) => isVisible(row, depth)).map(keyOf)).sort();
  return { indexes: store.indexes, prefetch: store.prefetch, read, unindexedKeys, rowOf: ([, row]) => row };
}

function* merge(
  sorted: readonly Iterator<StoreEntry>[],
  isBefore: (one: StoreEntry, other: StoreEntry) => boolean,
): Generator<StoreEntry, void, undefined> {
  const heads = sorted.map((rest) => ({ rest, next: rest.next() }));
  for (;;) {
    let first: (typeof heads)[number] | undefined;
    for (const head of heads)
      if (!head.next.done && (first === undefined || isBefore(head.next.value, first.next.value))) first = head;
    if (first === undefined) return;
    yield first.next.value;
    first.next = first.rest.next();
  }
}
