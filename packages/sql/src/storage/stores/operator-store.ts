/**
 * The state of one operator in one task: rows by sorted keys, which are latin1 strings. A key is a *group* and a
 * suffix. The group is what an operator scans together, such as the rows with one join key. It begins with its length,
 * so no group is the beginning of another: `groupPrefix("ab")` is "\x02ab".
 */

import type { StoreContext } from "@samsa/streams/internals";
import type { Row } from "../../common/values/sql-value.ts";
import { hashKey } from "./sort-keys.ts";
import type { StoreLayout } from "./store-layout.ts";

export interface OperatorStore {
  /** The timestamp of further writes. */
  timestamp: number;
  /** The number of entries. */
  readonly size: number;
  readonly layout: StoreLayout;
  get(key: string): Row | undefined;
  /** An undefined value deletes the entry. The value must not be changed afterwards. */
  put(key: string, value: Row | undefined): void;
  /** Like `put`, for entries that `size` does not count. */
  write(key: string, value: Row | undefined): void;
  /** Yields the entries from `first` up to the last key that begins with `last`. The store may be written meanwhile. */
  scan(first: string, last?: string): Generator<StoreEntry, void, undefined>;
  /** Returns the last entry of the group before the key `end`. */
  lastBefore(prefix: string, end: string): StoreEntry | undefined;
  /** Deletes the entries that `scan` yields. */
  clear(first: string, last?: string): Generator<void, void, undefined>;
  /** Must be called before a commit. */
  save(): void;
  /** Does the work of `save`, if that can take long. Others may read in between, but not write. */
  saveIncrementally?(): Generator<void, void, undefined>;
}

export type StoreEntry = readonly [key: string, value: Row];

export interface PageStorage extends Pick<StoreContext, "writeChange"> {
  readonly rows: Pick<StoreContext["rows"], "get" | "set" | "between" | "lastBetween">;
}

export const groupLengthMax = 200;

/** The beginning of all keys of a group. */
export function groupPrefix(group: string): string {
  const short = group.length <= groupLengthMax ? group : hashKey(group);
  return String.fromCharCode(short.length) + short;
}

export function groupPrefixOf(key: string): string {
  return key.slice(0, 1 + key.charCodeAt(0));
}

/** The keys of all pages are one group. */
export function groupPrefixLength(key: Buffer): number {
  return Math.min(key.length, 1 + (key[0] ?? 0));
}

export function keyBytes(key: string): Buffer {
  return Buffer.from(key, "latin1");
}
