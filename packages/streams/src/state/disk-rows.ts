/**
 * Rows on disk with their changes in memory. Only committed rows are written to disk. A commit seals the changes, and
 * they are written together, so that a row that has changed many times is written once.
 */

import type { ValueAndTimestamp } from "../stores/key-value-store.ts";
import type { KeyPrefixLengthFunction, KeyRange, StoreRow, StoreRows } from "../stores/rows.ts";
import { DeletedRuns, type ScannedRow } from "./deleted-runs.ts";
import { DiskKeyBounds } from "./disk-key-bounds.ts";
import type { LmdbStoreTable } from "./disk-table.ts";
import type { KeyHashFunction } from "./key-hash.ts";
import { SortedKeyIndex } from "./key-order.ts";
import { RowHashTable } from "./row-table.ts";

/** The memory that a store may use to cache rows from disk. */
const readBytesMax = 8 * 1024 * 1024;
/** The scan of a key takes about as long as a write of this many more bytes. */
const scannedKeyBytes = 64;

/** The parts that all stores share. */
export interface DiskStoreRowsContext {
  readonly hash: KeyHashFunction;
  /** Set if the stores have their own caches. */
  readonly isUncached?: boolean;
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
  readonly expiry: Expiry | undefined;
}

/** The arguments of `removeWhere`. */
export interface Expiry {
  readonly isGone: (key: Buffer) => boolean;
  readonly readsRows: boolean;
}

export class DiskStoreRows implements StoreRows {
  readonly disk: LmdbStoreTable;
  readonly #groupBytes: KeyPrefixLengthFunction;
  readonly #deletedRuns: DeletedRuns;
  readonly #isUncached: boolean;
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
  /** Undefined while the disk has keys that were not seen since the start. */
  #bounds: DiskKeyBounds | undefined;
  /** Rows expire on disk only after a commit, because the records after it may be processed again. */
  #uncommittedExpiry: Expiry | undefined;
  #expiry: Expiry | undefined;

  constructor(
    disk: LmdbStoreTable,
    groupBytes: KeyPrefixLengthFunction,
    { hash, pace, isUncached = false }: DiskStoreRowsContext,
  ) {
    this.disk = disk;
    this.#groupBytes = groupBytes;
    this.#bounds = disk.count === 0 ? new DiskKeyBounds(groupBytes) : undefined;
    this.#deletedRuns = new DeletedRuns(disk, (key) => this.#isDeleted(key));
    this.#hash = hash;
    this.#isUncached = isUncached;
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

  get(key: Buffer, spare?: Buffer): ValueAndTimestamp<Buffer> | undefined {
    const row = this.#changes.get(key);
    return row === undefined ? this.#below(key, spare) : (row ?? undefined);
  }

  set(key: Buffer, row: ValueAndTimestamp<Buffer> | null): void {
    const toggled = this.#changes.set(key, row);
    if (toggled !== undefined) this.#order.toggled(toggled);
    this.#pace.changedBytes += key.length + (row === null ? 0 : row.value.length);
  }

  between(first: Buffer, last: Buffer, countMax: number = Number.POSITIVE_INFINITY): StoreRow[] {
    if (this.#isSealedOnDisk && this.#diskLacks(first))
      return this.#order.firstInGroup(first, last, countMax).map((id) => this.#row(id)[0] as StoreRow);
    const rows: StoreRow[] = [];
    for (const row of this.#inGroup(first, last, false, countMax)) {
      rows.push(row);
      if (rows.length === countMax) break;
    }
    return rows;
  }

  lastBetween(first: Buffer, last: Buffer): StoreRow | undefined {
    return this.#inGroup(first, last, true, 1).next().value ?? undefined;
  }

  range(range: KeyRange = {}): Generator<StoreRow, void, undefined> {
    return this.#merged(
      (order) => order.range(range),
      range,
      () => true,
      this.#isDiskVoid ? [] : this.disk.range(range),
    );
  }

  removeWhere(isGone: (key: Buffer) => boolean, readsRows = false): void {
    this.#uncommittedExpiry = { isGone, readsRows };
  }

  commit(): void {
    this.#changes.commit();
    this.#expiry = this.#uncommittedExpiry ?? this.#expiry;
    this.#uncommittedExpiry = undefined;
  }

  revert(): void {
    this.#changes.revert();
    this.#uncommittedExpiry = undefined;
    this.#order.forget();
    this.#deletedRuns.forget();
  }

  clear(): void {
    this.#clears++;
    this.#expiry = undefined;
    this.#changes = new RowHashTable(this.#hash);
    this.#order = new SortedKeyIndex(this.#changes, this.#groupBytes);
    this.#dropSealed();
  }

  /** Seals the changes for writing. They must be committed, and those sealed before must be on disk. */
  seal(): RowsBeingFlushed {
    const table = this.#changes;
    const expiry = this.#expiry;
    this.#expiry = undefined;
    this.#sealed = table;
    this.#sealedOrder = this.#order;
    this.#isSealedOnDisk = false;
    this.#changes = new RowHashTable(this.#hash);
    this.#order = new SortedKeyIndex(this.#changes, this.#groupBytes);
    return { table, count: table.count, clears: this.#clears, clearsDisk: this.#isDiskVoid, expiry };
  }

  /** Writes a sealed entry in a transaction, and returns its size. Rows that came and went in memory cost no write. */
  writeEntry({ table, expiry }: RowsBeingFlushed, entry: number): number {
    const key = table.keyOf(entry);
    const timeAndValue = expiry?.readsRows === false && expiry.isGone(key) ? null : table.timeAndValueOf(entry);
    if (timeAndValue !== null) this.#bounds?.add(key);
    if (timeAndValue !== null || !this.#bounds?.excludes(key)) this.disk.set(key, timeAndValue);
    return key.length + (timeAndValue?.length ?? 0);
  }

  /** Removes expired rows from the disk in a transaction. Yields the work for each row, in bytes. */
  *removeExpired({ isGone }: Expiry): Generator<number, void, undefined> {
    const bounds = new DiskKeyBounds(this.#groupBytes);
    for (const key of this.disk.keys()) {
      if (isGone(key)) this.disk.set(key, null);
      else bounds.add(key);
      yield key.length + scannedKeyBytes;
    }
    this.#bounds = bounds;
  }

  /** Called when the sealed changes are on disk. */
  arrived({ clears }: RowsBeingFlushed): void {
    this.#deletedRuns.forget();
    this.#clearsOnDisk = clears;
    this.#isSealedOnDisk = true;
    if (this.#isUncached) this.#dropSealed();
  }

  get #isDiskVoid(): boolean {
    return this.#clears !== this.#clearsOnDisk;
  }

  /** True if the disk has neither this key nor a later one of its group. */
  #diskLacks(key: Buffer): boolean {
    return this.#isDiskVoid || this.#bounds?.excludes(key) === true;
  }

  #below(key: Buffer, spare: Buffer | undefined): ValueAndTimestamp<Buffer> | undefined {
    const isLacking = this.#diskLacks(key);
    if (isLacking && this.#isSealedOnDisk) return undefined;
    const sealed = this.#sealed.get(key);
    if (sealed !== undefined || isLacking) return sealed ?? undefined;
    const row = this.disk.get(key, spare);
    if (this.#isSealedOnDisk && !this.#isUncached) {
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

  #inGroup(first: Buffer, last: Buffer, isReversed: boolean, countMax: number): Generator<StoreRow, void, undefined> {
    const groupBytes = this.#groupBytes(first);
    const isInGroup = (key: Buffer): boolean =>
      this.#groupBytes(key) === groupBytes && key.compare(first, 0, groupBytes, 0, groupBytes) === 0;
    const range = { from: first, to: last, isReversed, countMax };
    const onDisk = this.#diskLacks(first) ? [] : this.#deletedRuns.scan(range);
    return this.#merged((order) => order.inGroup(first, range), range, isInGroup, onDisk);
  }

  /** `keysOf` returns the keys whose rows in memory may differ from those on disk. It may omit deleted ones. */
  *#merged(
    keysOf: (order: SortedKeyIndex) => Iterable<string>,
    range: KeyRange,
    isMeant: (key: Buffer) => boolean,
    onDisk: Iterable<ScannedRow>,
  ): Generator<StoreRow, void, undefined> {
    const changed = keysOf(this.#order);
    const keys = (this.#isSealedOnDisk ? changed : union(changed, keysOf(this.#sealedOrder), range))[Symbol.iterator]();
    let next = keys.next();
    for (const [key, row, isDeleted] of onDisk) {
      if (!isMeant(key)) continue;
      const id = key.toString("latin1");
      for (; !next.done && isBefore(next.value, id, range); next = keys.next()) yield* this.#row(next.value);
      if (next.done || next.value !== id) {
        if (!(isDeleted ?? this.#isDeleted(key))) yield [key, row];
        continue;
      }
      yield* this.#row(id);
      next = keys.next();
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
