/**
 * The rows of a store, by the bytes of their keys, which are the same as in the changelog. The functions are
 * synchronous, so that steps need not wait.
 *
 * The first part of a key is its group: for example, all windows of one record's key are a group. Rows of a group can
 * be read quickly in order.
 */
import type { ValueAndTimestamp } from "./key-value-store.ts";

export type StoreRow = readonly [key: Buffer, row: ValueAndTimestamp<Buffer>];

export interface KeyRange {
  /** The first key (inclusive). */
  readonly from?: Buffer;
  /** The last key (inclusive). */
  readonly to?: Buffer;
  /** Returns the keys in descending order. */
  readonly isReversed?: boolean;
}

export interface StoreRows {
  /** An estimate: recently changed rows may be counted twice, and deleted rows may still be counted. */
  readonly approximateCount: number;
  /** A row from the disk is read into `spare` if it fits. */
  get(key: Buffer, spare?: Buffer): ValueAndTimestamp<Buffer> | undefined;
  /** Sets the row of the key. Null deletes it. */
  set(key: Buffer, row: ValueAndTimestamp<Buffer> | null): void;
  /** Returns the rows of one group between two keys, both included, at most `countMax`. */
  between(first: Buffer, last: Buffer, countMax?: number): StoreRow[];
  /** Returns the last row of that range. */
  lastBetween(first: Buffer, last: Buffer): StoreRow | undefined;
  /** Yields the rows of all groups, ordered by their bytes. Only for queries from outside. */
  range(range?: KeyRange): Iterable<StoreRow>;
  /** Scans all rows, on disk only after the next commit. Without `readsRows`, the result must depend on the key alone. */
  removeWhere(isGone: (key: Buffer) => boolean, readsRows?: boolean): void;
}

/** Returns the length of a key's group in bytes. */
export type KeyPrefixLengthFunction = (key: Buffer) => number;
