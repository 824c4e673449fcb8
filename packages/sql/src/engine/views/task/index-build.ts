/**
 * Builds an index in bulk, over any number of transactions. The build scans the rows into a sorter, and then stores the
 * sorted entries as whole runs. No snapshot reads an index before it is ready, so the entries need no undo log. One
 * `IndexBuild` does one *round*, which covers a range of the rows. A restart repeats only the last round.
 *
 * Rows keep changing meanwhile, and write their entries to the store as usual. Suppose that the scan finds row 7 with
 * the city Oslo, and a step then changes the city to Rome. The sorter's entry (Oslo, 7) is now outdated. A Bloom filter
 * contains the keys of all changed entries, and a sorted entry that matches the filter is checked against its row.
 */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { type Block, BlockBuilder } from "../../../storage/stores/lsm/block.ts";
import { type DecodeValue, Entry } from "../../../storage/stores/lsm/entry.ts";
import { bulkLoad, type EntrySorter, type SortedEntries } from "../../../storage/stores/lsm/entry-sorter.ts";
import { prefixHashOf } from "../../../storage/stores/lsm/key-filter.ts";
import type { LsmStore } from "../../../storage/stores/lsm/lsm-store.ts";
import { afterAllKeys, orderedKeyOfColumns, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import type { Work } from "../../dataflow/operators/operator.ts";
import { currentResult } from "../../dataflow/operators/result-rows.ts";
import type { SearchEntries } from "./search-entries.ts";

export interface BuiltIndex {
  readonly id: number;
  readonly prefix: string;
  readonly order: readonly SortIndex[];
  readonly search: SearchEntries | undefined;
  /** Returns the columns of an entry's row. Undefined if the row has the indexed columns at their own positions. */
  readonly rowOf?: ((entry: Row) => Row) | undefined;
}

/** Returns the key of a row's entry in an ordered index. `rowKey` has no prefix. */
export function entryKeyOf({ prefix, order, rowOf }: BuiltIndex, rowKey: string, entry: Row): string {
  return prefix + orderedKeyOfColumns(rowOf?.(entry) ?? currentResult(entry).value, order) + rowKey;
}

/** The filter takes 2 MB. After 100,000 changes, 0.6 % of the unchanged entries are checked in vain. */
const filterBits = 24;
const entriesPerYield = 64;

export class IndexBuild {
  readonly index: BuiltIndex;
  /** The size of the rows that were scanned. */
  scannedBytes = 0;
  /** The key at which the next round begins; undefined if this round has scanned the last row. */
  restKey: string | undefined;
  readonly #store: LsmStore;
  readonly #sorter: EntrySorter;
  readonly #decode: DecodeValue;
  readonly #key = new Entry();
  /** The first character of all keys of rows. */
  readonly #rowsPrefix: string;
  readonly #round: "first" | "later";
  /** The key at which the scan continues. After the scan, the sorted entries that remain to be stored. */
  #next: string | SortedEntries;
  #scannedRows = 0;
  #filter: Uint8Array | undefined;

  /** The rows before `firstKey` have their entries. */
  constructor(index: BuiltIndex, store: LsmStore, sorter: EntrySorter, firstKey: string) {
    this.index = index;
    this.#store = store;
    this.#sorter = sorter;
    const { order, rowOf } = index;
    this.#decode = rowOf ? (reader) => rowOf(reader.value() as Row) : decoderOf(order);
    this.#rowsPrefix = firstKey.charAt(0);
    this.#round = firstKey === this.#rowsPrefix ? "first" : "later";
    this.#next = firstKey;
  }

  get isComplete(): boolean {
    return typeof this.#next !== "string" && this.#next.entry === undefined;
  }

  /** A row counts half until its entries are stored. */
  get builtRows(): number {
    return Math.floor((this.#scannedRows * (1 + (typeof this.#next === "string" ? 0 : this.#next.passedShare))) / 2);
  }

  /** Must be called for each entry that a change of a row writes or deletes. */
  entryChanges(key: string): void {
    const bit = bitOf(this.#key.setKey(key));
    this.#filter ??= new Uint8Array(2 ** (filterBits - 3));
    (this.#filter[bit >>> 3] as number) |= 1 << (bit & 7);
  }

  /** Does the work of one transaction. All changes of rows must have written their entries. */
  *advance(): Work {
    if (typeof this.#next === "string") yield* this.#scan(this.#next);
    if (typeof this.#next !== "string") yield* this.#storeSlice(this.#next);
  }

  /** Ends this round, which must be complete. */
  nextRound(firstKey: string): IndexBuild {
    return new IndexBuild(this.index, this.#store, this.#sorter.nextRound(), firstKey);
  }

  close(): void {
    this.#sorter.close();
  }

  *#scan(firstKey: string): Work {
    const [sorter, end, endBytes] = [
      this.#sorter,
      this.#rowsPrefix + afterAllKeys,
      this.scannedBytes + bulkLoad.sliceBytes,
    ];
    let left = 0;
    const visit = (row: Entry): boolean => {
      if (left-- === 0 || sorter.isFull) return false;
      this.#addRow(row);
      return true;
    };
    let next: string | undefined = firstKey;
    for (; next !== undefined && !sorter.isRoundOver; yield) {
      this.#next = next;
      if (sorter.isFull || this.scannedBytes > endBytes) {
        sorter.countSlice();
        return sorter.isFull ? yield* sorter.spill() : undefined;
      }
      left = this.index.search === undefined ? entriesPerYield : 1;
      next = this.#store.visitEntries([next, end], visit);
    }
    this.restKey = next;
    this.#next = yield* sorter.finish();
    // The memtable can have the deletions of a former index with this id, which would hide the entries.
    if (this.#next.entry !== undefined) yield* this.#store.flush();
  }

  /** The tag of an entry is the length of its row's key. */
  #addRow(row: Entry): void {
    const { prefix, order, search } = this.index;
    const rowKey = row.source.bytes.latin1Slice(row.keyStart + 1, row.keyEnd);
    if (search === undefined)
      this.#sorter.add(prefix + orderedKeyOfColumns(row.decode(this.#decode), order) + rowKey, row, rowKey.length);
    else
      for (const [key, value = []] of search(rowKey, undefined, row.value)) this.#sorter.add(key, value, rowKey.length);
    this.scannedBytes += row.end - row.start;
    this.#scannedRows++;
  }

  *#storeSlice(sorted: SortedEntries): Work {
    const blocks: Block[] = [];
    const builder = new BlockBuilder((block) => blocks.push(block));
    for (sorted.beginSlice(); sorted.isInSlice; yield)
      for (let count = 0; count < entriesPerYield && sorted.isInSlice; count++, sorted.advance())
        if (!this.#isOutdated(sorted.entry as Entry, sorted.tag)) builder.add(sorted.entry as Entry);
    builder.finish();
    yield* this.#store.load(blocks, 0, this.#round);
  }

  #isOutdated(entry: Entry, rowKeyLength: number): boolean {
    if (this.#filter === undefined) return false;
    const bit = bitOf(entry);
    if (((this.#filter[bit >>> 3] as number) & (1 << (bit & 7))) === 0) return false;
    const { key } = entry;
    if (this.#store.has(key)) return true;
    const { search } = this.index;
    const rowKey = key.slice(key.length - rowKeyLength);
    const row = this.#store.get(this.#rowsPrefix + rowKey);
    if (row === undefined) return true;
    if (search !== undefined) return search(rowKey, undefined, row).every(([own]) => own !== key);
    return entryKeyOf(this.index, rowKey, row) !== key;
  }
}

const bitOf = (entry: Entry): number =>
  Math.imul(prefixHashOf(entry, entry.keyLength), 0x9e3779b1) >>> (32 - filterBits);

/** The decoder returns these columns of the row, which is an entry's last item. Each call reuses the same array. */
function decoderOf(order: readonly SortIndex[]): DecodeValue {
  const length = Math.max(0, ...order.map(({ index }) => index + 1));
  const isRead = Array.from({ length }, (_, at) => order.some(({ index }) => index === at));
  const row = newRow(length);
  return (reader): Row => {
    for (let left = reader.enterArray(); left > 1; left--) reader.skipValue();
    for (let at = 0, count = reader.enterArray(); at < length; at++)
      if (at >= count) row[at] = null;
      else if (isRead[at]) row[at] = reader.value();
      else reader.skipValue();
    return row;
  };
}
