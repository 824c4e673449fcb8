/**
 * The record cache of a table with windows or sessions.
 *
 * Invariant: a window is flushed when it closes, so before its final result is read and before it expires.
 */
import { PriorityQueue } from "@samsa/protocol";
import type { StreamRecord } from "../../records/stream-record.ts";
import { laterSessionsMax, type Windowed, type WindowStore } from "../window-store.ts";
import type { CachedRow } from "./cached-row.ts";
import { type ChangeListener, TableCache, type TableCacheContext } from "./table-cache.ts";

type WindowRow<Key, Value> = CachedRow<Windowed<Key>, Value>;

export interface CachedWindows<Key, Value> {
  readonly key: Key;
  /** Ordered by their ends, and then by their starts. */
  readonly rows: WindowRow<Key, Value>[];
}

export class WindowCache<Key, Value> extends TableCache<Key, Windowed<Key>, Value, CachedWindows<Key, Value>> {
  readonly #store: WindowStore<Key, Value>;
  /** The keys that have had a row with each end. */
  readonly #byEnd = new Map<number, CachedWindows<Key, Value>[]>();
  #ends = new PriorityQueue<number>(isSmaller);

  constructor(
    store: WindowStore<Key, Value>,
    context: TableCacheContext,
    forward: ChangeListener<Windowed<Key>, Value>,
  ) {
    super(store, context, forward);
    this.#store = store;
  }

  protected encodeKey(key: Key): Buffer {
    return this.#store.keyBytes({ key, startMs: 0, endMs: 0 });
  }

  protected createEntry(keyBytes: Buffer): CachedWindows<Key, Value> {
    return { key: this.#store.serde.toKey(keyBytes).key, rows: [] };
  }

  rowOf(windows: CachedWindows<Key, Value>, startMs: number, endMs: number): WindowRow<Key, Value> {
    const { key, rows } = windows;
    const index = lowerBound(rows, startMs, endMs);
    const found = rows[index];
    if (found?.key.startMs === startMs && found.key.endMs === endMs) return found;
    const window = { key, startMs, endMs };
    const row = this.addRow(window, this.#store.getEncoded(window));
    if (found === undefined) rows.push(row);
    else rows.splice(index, 0, row);
    if (this.#byEnd.get(endMs)?.push(windows) === undefined) {
      this.#byEnd.set(endMs, [windows]);
      this.#ends.add(endMs);
    }
    return row;
  }

  override update(row: WindowRow<Key, Value>, value: Value | null, timestamp: number, input: StreamRecord): void {
    super.update(row, value, timestamp, input);
    this.#store.advanceTo(row.key.endMs);
  }

  /** Like that of the store, with the cached changes. */
  sessionsTouching(windows: CachedWindows<Key, Value>, fromMs: number, toMs: number): Windowed<Key>[] {
    const { key, rows } = windows;
    for (const { startMs, endMs } of this.#store.sessionsTouching(key, fromMs, toMs))
      this.rowOf(windows, startMs, endMs);
    const found: Windowed<Key>[] = [];
    let laterCount = 0;
    for (let index = lowerBound(rows, 0, fromMs); index < rows.length && laterCount < laterSessionsMax; index++) {
      const row = rows[index] as WindowRow<Key, Value>;
      if (!row.exists) continue;
      if (row.key.startMs > toMs) laterCount++;
      else found.push(row.key);
    }
    return found;
  }

  /** The total is set first, because that can fail. It is flushed after the tombstones. */
  replaceSessions(
    windows: CachedWindows<Key, Value>,
    merged: readonly Windowed<Key>[],
    session: Windowed<Key>,
    total: Value | null,
    input: StreamRecord,
  ): void {
    const successor = this.rowOf(windows, session.startMs, session.endMs);
    const rows = merged
      .map(({ startMs, endMs }) => this.rowOf(windows, startMs, endMs))
      .filter((row) => row !== successor);
    if (rows.length === 1) successor.continueFrom(rows[0] as WindowRow<Key, Value>);
    this.update(successor, total, input.timestamp, input);
    for (const row of rows) {
      this.update(row, null, input.timestamp, input);
      if (row.isStored) continue;
      // A session that was never flushed needs no tombstone.
      row.sequence = 0;
      windows.rows.splice(lowerBound(windows.rows, row.key.startMs, row.key.endMs), 1);
    }
    this.moveToEnd(successor);
  }

  /** Flushes the windows that end at this time or earlier. Their memory is freed by the next `flush`. */
  flushUntil(timeMs: number): void {
    for (let endMs = this.#ends.first; endMs !== undefined && endMs <= timeMs; endMs = this.#ends.first) {
      this.#ends.takeFirst();
      const closed: WindowRow<Key, Value>[] = [];
      for (const { rows } of this.#byEnd.get(endMs) ?? [])
        while (rows[0]?.key.endMs === endMs) closed.push(rows.shift() as WindowRow<Key, Value>);
      this.#byEnd.delete(endMs);
      this.flushRows(closed);
    }
  }

  override flush(): void {
    this.#byEnd.clear();
    this.#ends = new PriorityQueue(isSmaller);
    super.flush();
  }
}

function isSmaller(one: number, other: number): boolean {
  return one < other;
}

/** Returns the index of the first row that is not before the window. */
function lowerBound(rows: readonly { readonly key: Windowed<unknown> }[], startMs: number, endMs: number): number {
  let from = 0;
  let to = rows.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    const { key } = rows[middle] as (typeof rows)[number];
    if ((key.endMs - endMs || key.startMs - startMs) < 0) from = middle + 1;
    else to = middle;
  }
  return from;
}
