/**
 * Rows on disk with their changes in memory. Only committed rows are written to disk. A commit seals the changes, and
 * they are written together, so that a row that has changed many times is written once.
 */
import type { ValueAndTimestamp } from "../stores/key-value-store.ts";
import type { KeyPrefixLengthFunction, KeyRange, StoreRow, StoreRows } from "../stores/rows.ts";
import type { LmdbStoreTable } from "./disk-table.ts";
import type { KeyHashFunction } from "./key-hash.ts";
import { SortedKeyIndex } from "./key-order.ts";
import { RowHashTable } from "./row-table.ts";

/** The memory that a store may use to cache rows from disk. */
const readBytesMax = 8 * 1024 * 1024;

/** The parts that all stores share. */
export interface DiskStoreRowsContext {
  readonly hash: KeyHashFunction;
  /** Counts the changed bytes. */
  readonly pace: { changedBytes: number };
}

/** Committed changes that are being written to disk. */
export interface RowsBeingFlushed {
  readonly table: RowHashTable;
  /** The number of entries to write. */
  readonly count: number;
  /** How often the store had been cleared when these rows were sealed. */
  readonly clears: number;
  /** True if the store was cleared, so that its rows on disk are invalid. */
  readonly clearsDisk: boolean;
}

export class DiskStoreRows implements StoreRows {
  readonly disk: LmdbStoreTable;
  readonly #groupBytes: KeyPrefixLengthFunction;
  readonly #hash: KeyHashFunction;
  readonly #pace: DiskStoreRowsContext["pace"];
  #changes: RowHashTable;
  #order: SortedKeyIndex;
  /**
   * The changes that are being written to disk. Afterwards they serve as a cache, which also receives rows that are
   * read from disk.
   */
  #sealed: RowHashTable;
  #sealedOrder: SortedKeyIndex;
  #isSealedOnDisk = true;
  #clears = 0;
  #clearsOnDisk = 0;
  /** Returns whether a row has expired. Expired rows are removed from disk later. */
  isGone: ((key: Buffer) => boolean) | undefined;

  constructor(disk: LmdbStoreTable, groupBytes: KeyPrefixLengthFunction, { hash, pace }: DiskStoreRowsContext) {
    this.disk = disk;
    this.#groupBytes = groupBytes;
    this.#hash = hash;
    this.#pace = pace;
    this.#changes = new RowHashTable(hash);
    this.#order = new SortedKeyIndex(this.#changes, groupBytes);
    this.#sealed = new RowHashTable(hash);
    this.#sealedOrder = new SortedKeyIndex(this.#sealed, groupBytes);
  }

  /** The memory for changes that are not being written to disk yet. */
  get changedBytes(): number {
    return this.#changes.bytes;
  }

  get approximateCount(): number {
    return this.#changes.count + (this.#isDiskVoid ? 0 : this.disk.count);
  }

  get(key: Buffer): ValueAndTimestamp<Buffer> | undefined {
    const row = this.#changes.get(key);
    return row === undefined ? this.#below(key) : (row ?? undefined);
  }

  set(key: Buffer, row: ValueAndTimestamp<Buffer> | null): void {
    const toggled = this.#changes.set(key, row);
    if (toggled !== undefined) this.#order.toggled(toggled);
    this.#pace.changedBytes += key.length + (row === null ? 0 : row.value.length);
  }

  between(first: Buffer, last: Buffer, countMax: number = Number.POSITIVE_INFINITY): StoreRow[] {
    const rows: StoreRow[] = [];
    for (const row of this.#inGroup(first, last, false)) {
      rows.push(row);
      if (rows.length === countMax) break;
    }
    return rows;
  }

  lastBetween(first: Buffer, last: Buffer): StoreRow | undefined {
    return this.#inGroup(first, last, true).next().value ?? undefined;
  }

  range(range: KeyRange = {}): Generator<StoreRow, void, undefined> {
    return this.#merged(
      (order) => order.range(range),
      range,
      () => true,
    );
  }

  removeWhere(isGone: (key: Buffer) => boolean): void {
    this.isGone = isGone;
  }

  commit(): void {
    this.#changes.commit();
  }

  revert(): void {
    this.#changes.revert();
    this.#order.forget();
  }

  clear(): void {
    this.#clears++;
    this.#changes = new RowHashTable(this.#hash);
    this.#order = new SortedKeyIndex(this.#changes, this.#groupBytes);
    this.#dropSealed();
  }

  /** Seals the changes for writing. They must be committed, and those sealed before must be on disk. */
  seal(): RowsBeingFlushed {
    const table = this.#changes;
    this.#sealed = table;
    this.#sealedOrder = this.#order;
    this.#isSealedOnDisk = false;
    this.#changes = new RowHashTable(this.#hash);
    this.#order = new SortedKeyIndex(this.#changes, this.#groupBytes);
    return { table, count: table.count, clears: this.#clears, clearsDisk: this.#isDiskVoid };
  }

  /** Called when the sealed changes are on disk. */
  arrived({ clears }: RowsBeingFlushed): void {
    this.#clearsOnDisk = clears;
    this.#isSealedOnDisk = true;
  }

  get #isDiskVoid(): boolean {
    return this.#clears !== this.#clearsOnDisk;
  }

  #below(key: Buffer): ValueAndTimestamp<Buffer> | undefined {
    const sealed = this.#sealed.get(key);
    if (sealed !== undefined) return sealed ?? undefined;
    if (this.#isDiskVoid) return undefined;
    const row = this.disk.get(key);
    if (this.#isSealedOnDisk) {
      if (this.#sealed.bytes > readBytesMax) this.#dropSealed();
      this.#sealed.set(key, row ?? null);
    }
    return row;
  }

  #dropSealed(): void {
    this.#sealed = new RowHashTable(this.#hash);
    this.#sealedOrder = new SortedKeyIndex(this.#sealed, this.#groupBytes);
    this.#isSealedOnDisk = true;
  }

  #inGroup(first: Buffer, last: Buffer, isReversed: boolean): Generator<StoreRow, void, undefined> {
    const groupBytes = this.#groupBytes(first);
    const isInGroup = (key: Buffer): boolean =>
      this.#groupBytes(key) === groupBytes && key.compare(first, 0, groupBytes, 0, groupBytes) === 0;
    const range = { from: first, to: last, isReversed };
    return this.#merged((order) => order.inGroup(first, range), range, isInGroup);
  }

  /** `keysOf` returns the keys whose rows in memory may differ from those on disk. It may omit deleted ones. */
  *#merged(
    keysOf: (order: SortedKeyIndex) => Iterable<string>,
    range: KeyRange,
    isMeant: (key: Buffer) => boolean,
  ): Generator<StoreRow, void, undefined> {
    const changed = keysOf(this.#order);
    const keys = (this.#isSealedOnDisk ? changed : union(changed, keysOf(this.#sealedOrder), range))[Symbol.iterator]();
    let next = keys.next();
    if (!this.#isDiskVoid) {
      for (const row of this.disk.range(range)) {
        if (!isMeant(row[0])) continue;
        const id = row[0].toString("latin1");
        for (; !next.done && isBefore(next.value, id, range); next = keys.next()) yield* this.#row(next.value);
        if (next.done || next.value !== id) {
          if (!this.#isDeleted(row[0])) yield row;
          continue;
        }
        yield* this.#row(id);
        next = keys.next();
      }
    }
    for (; !next.done; next = keys.next()) yield* this.#row(next.value);
  }

  #isDeleted(key: Buffer): boolean {
    const row = this.#changes.get(key);
    return row === null || (row === undefined && !this.#isSealedOnDisk && this.#sealed.get(key) === null);
  }

  /** Returns an empty list if the row was deleted. */
  #row(id: string): StoreRow[] {
    const key = Buffer.from(id, "latin1");
    const row = this.get(key);
    return row === undefined ? [] : [[key, row]];
  }
}

function isBefore(one: string, other: string, { isReversed = false }: KeyRange): boolean {
  return isReversed ? one > other : one < other;
}

/** Merges two sorted lists without duplicates. */
function* union(one: Iterable<string>, other: Iterable<string>, range: KeyRange): Generator<string, void, undefined> {
  const others = other[Symbol.iterator]();
  let next = others.next();
  for (const id of one) {
    for (; !next.done && isBefore(next.value, id, range); next = others.next()) yield next.value;
    if (!next.done && next.value === id) next = others.next();
    yield id;
  }
  for (; !next.done; next = others.next()) yield next.value;
}
