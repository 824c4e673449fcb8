/**
 * Keeps the rows that a temporary view (a live query's operators in memory) has taken from one source, with only the
 * columns that it reads. A step names its changed keys, the store has their new rows, and the old rows are here. So a
 * refresh can retract each old row (weight -1) and add the new row (weight 1) without an earlier step of the store,
 * which can be on another server.
 *
 * Invariant: the operators have received exactly these rows. So a refresh that fails can continue at a later step.
 */

import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes } from "../../../common/values/value-bytes.ts";
import type { ScanNode } from "../../../engine/dataflow/nodes.ts";
import { type Emit, pickColumns, type Work } from "../../../engine/dataflow/operators/operator.ts";
import { rowsPrefix } from "../../../engine/views/task/result-indexes.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import type { KeyRange } from "../../../storage/stores/key-ranges.ts";
import { groupPrefixLength } from "../../../storage/stores/operator-store.ts";
import { PagedStore } from "../../../storage/stores/paged-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { afterAllKeys } from "../../../storage/stores/sort-keys.ts";
import type { StoreReader } from "../../reads/access/store-reader.ts";
import { isWait, type Wait, withWaits } from "../../reads/select/waits.ts";
import type { ViewChanges } from "../key-changes.ts";

/** A generator that yields wherever it may be paused. It yields a `Wait` when it needs rows from another server. */
export type WorkWithWaits<Result = void> = Generator<unknown, Result, undefined>;

/** With more changed keys, all rows are compared. */
const changedKeysMax = 250_000;
const keysPerRequest = 2000;
const rowsEnd = rowsPrefix + afterAllKeys;

export class SourceRows {
  readonly #pages = new InMemoryStoreRows(groupPrefixLength);
  readonly #rows = new PagedStore({ rows: this.#pages, writeChange: () => {} });
  readonly #columns: readonly number[];
  readonly #inlets: readonly { readonly positions: readonly number[]; readonly emit: Emit }[];
  readonly #isNeeded: (row: Row) => boolean;
  /** The keys that steps have changed, and that no refresh has taken yet. */
  #noted: Set<string> | "all" = new Set();
  /** What the refresh must still read: these keys, and all from `#scanFrom` on. */
  readonly #due = new Set<string>();
  #scanFrom: string | undefined = rowsPrefix;
  /** No row has a greater key. */
  #greatestKey = "";
  #readCounts = { rows: 0, ranges: 0 };

  constructor(inlets: readonly (readonly [ScanNode, Emit])[], isNeeded: (row: Row) => boolean) {
    const all = [...new Set(inlets.flatMap(([{ columns }]) => columns))];
    this.#columns = all;
    this.#inlets = inlets.map(([{ columns }, emit]) => ({ positions: columns.map((at) => all.indexOf(at)), emit }));
    this.#isNeeded = isNeeded;
  }

  get bytes(): number {
    return this.#pages.bytes + entryBytes * (this.#due.size + (this.#noted === "all" ? 0 : this.#noted.size));
  }

  note(changes: ViewChanges): void {
    const noted = this.#noted;
    if (changes === "none" || noted === "all") return;
    if (changes !== "unknown") for (const key of changes.keys) if (key.startsWith(rowsPrefix)) noted.add(key);
    if (changes === "unknown" || noted.size > changedKeysMax) this.#noted = "all";
  }

  /** Gives the noted keys to the next refresh. They must stay noted if it reads a step before the last noted step. */
  takeNoted({ staysNoted }: { readonly staysNoted: boolean }): void {
    if (this.#noted !== "all") for (const key of this.#noted) this.#due.add(key);
    else {
      this.#due.clear();
      this.#scanFrom = rowsPrefix;
    }
    if (!staysNoted) this.#noted = new Set();
  }

  /** Keeps the noted keys when a view loads again, because it may load at a step before those that were noted. */
  takeOverNoted(former: SourceRows | undefined): void {
    this.#noted = former === undefined ? "all" : former.#noted;
  }

  /** Returns the rows and ranges that it has read from the store since the last call. */
  takeReadCounts(): { readonly rows: number; readonly ranges: number } {
    const counts = this.#readCounts;
    this.#readCounts = { rows: 0, ranges: 0 };
    return counts;
  }

  /** Passes the differences to the operators, and yields after each row. */
  *refresh(store: StoreReader): WorkWithWaits {
    if (this.#scanFrom !== undefined) yield* this.#scan(store, this.#scanFrom);
    const sorted = yield* sortIncrementally([...this.#due], (key) => ({ key }));
    for (let at = 0; at < sorted.length; at += keysPerRequest) {
      const keys = sorted.slice(at, at + keysPerRequest).map(({ key }) => key);
      const ranges = keys.map((key): KeyRange => [key, `${key}\0`]);
      for (const rows of this.#read(store, ranges))
        if (isWait(rows)) yield rows;
        else
          for (const [key, row] of rows) {
            this.#due.delete(key);
            yield this.#set(key, row);
          }
      for (const key of keys) if (this.#due.delete(key)) yield this.#set(key, undefined);
    }
    this.#rows.save();
  }

  *#scan(store: StoreReader, first: string): WorkWithWaits {
    let next = first;
    for (const rows of this.#read(store, [[first, rowsEnd]]))
      if (isWait(rows)) yield rows;
      else
        for (const [key, row] of rows) {
          if (next <= this.#greatestKey) yield* this.#deleteRange([next, key]);
          yield this.#set(key, row);
          next = `${key}\0`;
          this.#scanFrom = next;
        }
    yield* this.#deleteRange([next, rowsEnd]);
    this.#scanFrom = undefined;
  }

  *#read(
    store: StoreReader,
    ranges: readonly KeyRange[],
  ): Generator<(readonly [string, Row])[] | Wait, void, undefined> {
    this.#readCounts.ranges += ranges.length;
    for (const entries of withWaits(store.read({ index: undefined, ranges, isBackward: false, count: undefined })))
      if (isWait(entries)) yield entries;
      else {
        this.#readCounts.rows += entries.length;
        yield entries.map((entry) => [entry[0], store.rowOf(entry)] as const);
      }
  }

  *#deleteRange([first, end]: KeyRange): Work {
    for (const [key] of this.#rows.scan(first, rowsPrefix)) {
      if (key >= end) return;
      yield this.#set(key, undefined);
    }
  }

  /** `whole` is laid out as in `ReadNode`. */
  #set(key: string, whole: Row | undefined): void {
    const row = whole && this.#isNeeded(whole) ? pickColumns(whole, this.#columns) : undefined;
    const old = key > this.#greatestKey ? undefined : this.#rows.get(key);
    if (isIdentical(old ?? null, row ?? null)) return;
    this.#rows.write(key, row);
    if (key > this.#greatestKey) this.#greatestKey = key;
    for (const { positions, emit } of this.#inlets) {
      if (old !== undefined) emit(pickColumns(old, positions), -1);
      if (row !== undefined) emit(pickColumns(row, positions), 1);
    }
  }
}
