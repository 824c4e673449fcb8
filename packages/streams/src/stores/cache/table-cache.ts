/**
 * The record cache of one table in one task. Only the steps that compute the table read it.
 *
 * Invariants: a flush stores a row and forwards its change in one go, so all other readers see the table as it was
 * forwarded; rows are flushed in the order of their last updates.
 */
import type { RowChange, StreamRecord } from "../../records/stream-record.ts";
import type { KeyValueStore, ValueAndTimestamp } from "../key-value-store.ts";
import { CachedRow } from "./cached-row.ts";

/** The approximate memory of a key's entries in the maps. */
const keyOverheadBytes = 100;

export interface TableCacheContext {
  /**
   * Set if the task continues after a bad record. Then each update is encoded and checked, so that one that fails
   * leaves its row as it was.
   */
  readonly checkUpdate: ((bytes: number, timestamp: number) => void) | undefined;
  /** Runs the flush of one row without a current record, and handles its errors. */
  readonly runFlush: (flush: () => void) => void;
}

export interface FlushableCache {
  /** The approximate memory. */
  readonly bytes: number;
  /** An upper bound for the results of the next flush. */
  readonly rowCount: number;
  flush(): void;
}

type CachedStore<Key, Value> = Pick<KeyValueStore<Key, Value>, "serde" | "put">;
export type ChangeListener<Key, Value> = (change: StreamRecord<Key, RowChange<Value>>) => void;

/** An `Entry` is what the cache has for one key of the input. */
export abstract class TableCache<Key, RowKey, Value, Entry> implements FlushableCache {
  bytes = 0;
  readonly #store: CachedStore<RowKey, Value>;
  readonly #context: TableCacheContext;
  readonly #forward: ChangeListener<RowKey, Value>;
  /** By the key's bytes as a latin1 string, because different keys can have the same bytes. */
  readonly #entries = new Map<string, Entry>();
  /** Saves the encoding of keys that are no objects. */
  readonly #entriesByKey = new Map<Key, Entry>();
  #rows: CachedRow<RowKey, Value>[] = [];
  #sequence = 0;

  constructor(store: CachedStore<RowKey, Value>, context: TableCacheContext, forward: ChangeListener<RowKey, Value>) {
    this.#store = store;
    this.#context = context;
    this.#forward = forward;
  }

  protected abstract encodeKey(key: Key): Buffer;
  protected abstract createEntry(keyBytes: Buffer): Entry;

  get rowCount(): number {
    return this.#rows.length;
  }

  entryOf(key: Key): Entry {
    const known = typeof key === "object" ? undefined : this.#entriesByKey.get(key);
    if (known !== undefined) return known;
    const bytes = this.encodeKey(key);
    const id = bytes.toString("latin1");
    let entry = this.#entries.get(id);
    if (entry === undefined) {
      entry = this.createEntry(Buffer.from(bytes));
      this.#entries.set(id, entry);
      if (typeof key !== "object") this.#entriesByKey.set(key, entry);
      this.bytes += keyOverheadBytes + 2 * id.length;
    }
    return entry;
  }

  /** Null deletes the row. */
  update(row: CachedRow<RowKey, Value>, value: Value | null, timestamp: number, input: StreamRecord): void {
    const { checkUpdate } = this.#context;
    const isEncoded = value !== null && (checkUpdate !== undefined || row.needsEncoding(value, input));
    const encoded = isEncoded ? this.#store.serde.ofValue(value) : undefined;
    checkUpdate?.(encoded?.length ?? 0, timestamp);
    this.bytes -= row.bytes;
    row.update(value, encoded, timestamp, input);
    this.moveToEnd(row);
    this.bytes += row.bytes;
  }

  flush(): void {
    const rows = this.#rows;
    this.#rows = [];
    this.#entries.clear();
    this.#entriesByKey.clear();
    this.bytes = 0;
    this.flushRows(rows);
  }

  protected moveToEnd(row: CachedRow<RowKey, Value>): void {
    row.sequence = ++this.#sequence;
  }

  protected addRow(key: RowKey, stored: ValueAndTimestamp<Buffer> | undefined): CachedRow<RowKey, Value> {
    const row = new CachedRow(key, stored, this.#store.serde);
    this.#rows.push(row);
    this.bytes += row.bytes;
    return row;
  }

  protected flushRows(rows: readonly CachedRow<RowKey, Value>[]): void {
    const changed = rows.filter(({ sequence }) => sequence > 0).sort((one, other) => one.sequence - other.sequence);
    for (const row of changed) {
      row.sequence = 0;
      this.#context.runFlush(() => {
        const change = row.toRecord();
        this.#store.put(change.key, change.value.value, change.timestamp);
        this.#forward(change);
      });
    }
  }
}
